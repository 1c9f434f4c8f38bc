/** The ledger's table of reads that some replicas have executed and others not yet. */
import { withReplica, type ReplicaId, type ReplicaSet } from "../sdk/core/ids.ts";
import { mixBits } from "../sdk/core/random.ts";

/** The words of a row. A row is free if its `seenBy` is empty. */
const [keyAt, clientAt, sequenceAt, positionAt, byAt, seenByAt, rowWords] = [0, 1, 2, 3, 4, 5, 6];

/**
 * Stores how many writes of its key preceded a read at the first replica that executed it. This is a flat hash table
 * with linear probing, at most half full. A row number is valid until the next `add` or `delete`.
 */
export class ReadPositions {
  #rows = new Uint32Array(16 * rowWords);
  #count = 0;
  /** The number of rows, less one. */
  #mask = 15;

  /** Returns the read's row, or the free row that it would get. */
  find(key: number, client: number, sequence: number): number {
    const rows = this.#rows;
    let row = this.#home(key, client, sequence);
    while (
      rows[row + seenByAt] !== 0 &&
      (rows[row + sequenceAt] !== sequence || rows[row + clientAt] !== client || rows[row + keyAt] !== key)
    )
      row = this.#after(row);
    return row;
  }

  isFree(row: number): boolean {
    return this.#rows[row + seenByAt] === 0;
  }

  /** Returns how many writes of the key preceded the read at the first replica, modulo 2³². */
  position(row: number): number {
    return this.#rows[row + positionAt]!;
  }

  /** Returns the replica that executed the read first. */
  by(row: number): ReplicaId {
    return this.#rows[row + byAt]!;
  }

  /** `row` must be the free row that `find` returned. */
  add(row: number, key: number, client: number, sequence: number, position: number, by: ReplicaId): void {
    const rows = this.#rows;
    rows[row + keyAt] = key;
    rows[row + clientAt] = client;
    rows[row + sequenceAt] = sequence;
    rows[row + positionAt] = position;
    rows[row + byAt] = by;
    this.seenBy(row, by);
    if (2 * ++this.#count * rowWords > rows.length) this.#rebuild(2 * rows.length, (seenBy) => seenBy);
  }

  /** Adds a replica to those that have executed the read, and returns them all. */
  seenBy(row: number, replica: ReplicaId): ReplicaSet {
    return (this.#rows[row + seenByAt] = withReplica(this.#rows[row + seenByAt] as ReplicaSet, replica));
  }

  /** Moves later rows up if a search for them would stop at the gap (Knuth, TAOCP vol. 3, §6.4, algorithm R). */
  delete(row: number): void {
    const rows = this.#rows;
    let gap = row;
    for (let next = this.#after(gap); !this.isFree(next); next = this.#after(next)) {
      const home = this.#home(rows[next + keyAt]!, rows[next + clientAt]!, rows[next + sequenceAt]!);
      if (gap < next ? gap < home && home <= next : gap < home || home <= next) continue;
      for (let word = 0; word < rowWords; word++) rows[gap + word] = rows[next + word]!;
      gap = next;
    }
    rows[gap + seenByAt] = 0;
    this.#count--;
  }

  /** Replaces each read's set of replicas with what `after` returns, and deletes the read if that is null. */
  revise(after: (seenBy: ReplicaSet, client: number, sequence: number) => ReplicaSet | null): void {
    this.#rebuild(this.#rows.length, after);
  }

  #home(key: number, client: number, sequence: number): number {
    const hash = mixBits(Math.imul(key, 0x9e3779b1) ^ Math.imul(client, 0x85ebca77) ^ sequence);
    return (hash & this.#mask) * rowWords;
  }

  #after(row: number): number {
    return row + rowWords === this.#rows.length ? 0 : row + rowWords;
  }

  #rebuild(words: number, after: (seenBy: ReplicaSet, client: number, sequence: number) => ReplicaSet | null): void {
    const old = this.#rows;
    const rows = (this.#rows = new Uint32Array(words));
    this.#count = 0;
    this.#mask = words / rowWords - 1;
    for (let from = 0; from < old.length; from += rowWords) {
      if (old[from + seenByAt] === 0) continue;
      const seenBy = after((old[from + seenByAt]! | 0) as ReplicaSet, old[from + clientAt]!, old[from + sequenceAt]!);
      if (seenBy === null) continue;
      const row = this.find(old[from + keyAt]!, old[from + clientAt]!, old[from + sequenceAt]!);
      for (let word = 0; word < rowWords; word++) rows[row + word] = old[from + word]!;
      rows[row + seenByAt] = seenBy;
      this.#count++;
    }
  }
}
