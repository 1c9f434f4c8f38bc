/** Interns keys as small integers, so that the checkers can keep their per-key data in flat arrays. */
import { Reader, Writer } from "../sdk/core/bytes.ts";
import { readText, skipText, writeText } from "../sdk/core/text.ts";

/** A slot has two words: the key's hash, and the offset of its entry plus 1, which is 0 in a free slot. */
const slotWords = 2;

/** `readAll` looks up this many keys at a time. All tables of a thread share these lists of their hashes and offsets. */
const blockKeys = 128;
const [hashes, offsets] = [new Int32Array(blockKeys), new Int32Array(blockKeys + 1)];

/**
 * Numbers keys from 0, in the order in which they appear. A `Map` of many strings would follow several pointers per
 * lookup, and the garbage collector would visit every key. The store has its own table, because a bug in a shared one
 * would be invisible to the checkers.
 */
export class KeyNumbers {
  /** A hash table with linear probing, at most half full. */
  #slots = new Int32Array(16 * slotWords);
  /** Each key in its wire encoding, followed by its number. */
  readonly #entries = new Writer();
  /** The offset of each key's entry, by number. */
  readonly #starts: number[] = [];
  readonly #key = new Writer();
  readonly #reader = new Reader(this.#key.bytes);
  /** Stops V8 from removing the prefetching reads. */
  prefetched = 0;

  get count(): number {
    return this.#starts.length;
  }

  of(key: string): number {
    const writer = this.#key.reset();
    writeText(writer, key);
    return this.#find(skipText(this.#readerAt(writer, 0)) | 0, writer.bytes, 0, writer.length);
  }

  /** Reads keys up to the reader's end, enters their numbers in `numbers`, and returns how many they are. May throw a `DecodeError`. */
  readAll(reader: Reader, numbers: number[]): number {
    let total = 0;
    while (!reader.done) {
      let count = 0;
      for (offsets[0] = reader.position; count < blockKeys && !reader.done; offsets[++count] = reader.position)
        hashes[count] = skipText(reader);
      this.#prefetch(count);
      for (let i = 0; i < count; i++)
        numbers[total++] = this.#find(hashes[i]!, reader.bytes, offsets[i]!, offsets[i + 1]! - offsets[i]!);
    }
    return total;
  }

  /** Brings the first slot of each hash, and its entry, into the cache. Cache misses overlap in loops this short. */
  #prefetch(count: number): void {
    const slots = this.#slots;
    const entries = this.#entries.bytes;
    const mask = slots.length - 1;
    let sum = 0;
    for (let i = 0; i < count; i++) sum ^= slots[(hashes[i]! << 1) & mask]!;
    for (let i = 0; i < count; i++) sum ^= entries[slots[((hashes[i]! << 1) & mask) + 1]!]!;
    this.prefetched = sum;
  }

  #find(hash: number, bytes: Uint8Array, start: number, length: number): number {
    const slots = this.#slots;
    const mask = slots.length - 1;
    let at = (hash << 1) & mask;
    for (; slots[at + 1] !== 0; at = (at + slotWords) & mask) {
      const entry = slots[at + 1]! - 1;
      if (slots[at] === hash && this.#begins(entry, bytes, start, length))
        return this.#readerAt(this.#entries, entry + length).uint();
    }
    const number = this.#starts.push(this.#entries.length) - 1;
    slots[at] = hash;
    slots[at + 1] = this.#entries.length + 1;
    this.#entries.raw(bytes, length, start);
    this.#entries.uint(number);
    if (2 * slotWords * this.count > mask) this.#grow();
    return number;
  }

  keyOf(number: number): string {
    return readText(this.#readerAt(this.#entries, this.#starts[number]!));
  }

  #readerAt({ bytes, length }: Writer, position: number): Reader {
    const reader = this.#reader;
    reader.bytes = bytes;
    reader.position = position;
    reader.end = length;
    return reader;
  }

  /** An encoded key starts with its length, so it is never a prefix of another. */
  #begins(entry: number, bytes: Uint8Array, start: number, length: number): boolean {
    const own = this.#entries.bytes;
    for (let i = 0; i < length; i++) if (own[entry + i] !== bytes[start + i]) return false;
    return true;
  }

  #grow(): void {
    const old = this.#slots;
    const slots = (this.#slots = new Int32Array(2 * old.length));
    const mask = slots.length - 1;
    for (let from = 0; from < old.length; from += slotWords) {
      if (old[from + 1] === 0) continue;
      let at = (old[from]! << 1) & mask;
      while (slots[at + 1] !== 0) at = (at + slotWords) & mask;
      slots[at] = old[from]!;
      slots[at + 1] = old[from + 1]!;
    }
  }
}
