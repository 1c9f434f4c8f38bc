/**
 * An ordered set of strings, for scans. Keys are ordered by their UTF-16 code units. It is a sorted array that is cut
 * into blocks, so an insertion or deletion moves the keys of one block and only occasionally the list of blocks.
 */

/** A block with more keys than this is split in half. */
const maxBlockSize = 512;

export class KeyIndex {
  /** No block is empty. */
  readonly #blocks: string[][] = [];

  constructor(keys: Iterable<string>) {
    // Without a comparator, `sort` compares code units, as `<` does.
    const sorted = [...keys].sort();
    for (let at = 0; at < sorted.length; at += maxBlockSize / 2)
      this.#blocks.push(sorted.slice(at, at + maxBlockSize / 2));
  }

  /** The key must be absent. */
  add(key: string): void {
    const at = this.#blockOf(key);
    const block = this.#blocks[at];
    if (block === undefined) {
      this.#blocks.push([key]);
      return;
    }
    block.splice(firstNotBelow(block, key), 0, key);
    if (block.length > maxBlockSize) this.#blocks.splice(at + 1, 0, block.splice(maxBlockSize / 2));
  }

  /** The key must be present. */
  delete(key: string): void {
    const at = this.#blockOf(key);
    const block = this.#blocks[at]!;
    block.splice(firstNotBelow(block, key), 1);
    if (block.length === 0) this.#blocks.splice(at, 1);
  }

  /** Returns the first `limit` keys that are not below `start`, in ascending order. */
  from(start: string, limit: number): string[] {
    const keys: string[] = [];
    for (let at = this.#blockOf(start); keys.length < limit && at < this.#blocks.length; at++) {
      const block = this.#blocks[at]!;
      const first = firstNotBelow(block, start);
      keys.push(...block.slice(first, first + limit - keys.length));
    }
    return keys;
  }

  /** Counts the keys that are not below `start`, and below `end` unless that is null. */
  count(start: string, end: string | null): number {
    const blocks = this.#blocks;
    if (blocks.length === 0 || (end !== null && end <= start)) return 0;
    const [first, last] = [this.#blockOf(start), end === null ? blocks.length : this.#blockOf(end)];
    let count = (end === null ? 0 : firstNotBelow(blocks[last]!, end)) - firstNotBelow(blocks[first]!, start);
    for (let at = first; at < last; at++) count += blocks[at]!.length;
    return count;
  }

  /** Returns the only block that can contain `key`: the last one that does not begin above it, or else the first. */
  #blockOf(key: string): number {
    let low = 0;
    let high = this.#blocks.length;
    while (high - low > 1) {
      const middle = (low + high) >>> 1;
      if (this.#blocks[middle]![0]! <= key) low = middle;
      else high = middle;
    }
    return low;
  }
}

/** Returns the index of the first element that is not below `key`, or the length if there is none. */
const firstNotBelow = (sorted: readonly string[], key: string): number => {
  let low = 0;
  let high = sorted.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (sorted[middle]! < key) low = middle + 1;
    else high = middle;
  }
  return low;
};
