/** The ledger's table of reads that some replicas have executed and others not yet. */
import { noReplicas, withReplica, type ReplicaId, type ReplicaSet } from "../sdk/core/ids.ts";
import type { Accesses } from "./accesses.ts";

/** The words of a row. A row is free if its `seenBy` is empty. Its length is a power of two, so that a mask wraps offsets. */
const [keyAt, clientAt, sequenceAt, positionAt, byAt, seenByAt, hashAt, rowWords] = [0, 1, 2, 3, 4, 5, 6, 8];

/** The read in `row` of the accesses followed `own` writes of its key, but `position` at the replica that executed it first. */
export interface OtherPosition {
  readonly row: number;
  readonly own: number;
  readonly position: number;
  readonly by: ReplicaId;
}

const hashOf = (key: number, client: number, sequence: number): number => {
  const hash = Math.imul(Math.imul(key, 0x9e3779b1) ^ Math.imul(client, 0x85ebca77) ^ sequence, 0xc2b2ae35);
  return (hash ^ (hash >> 15)) << 3;
};

/**
 * Stores how many writes of its key preceded a read at the first replica that executed it. This is a flat hash table
 * with linear probing, at most half full.
 */
export class ReadPositions {
  #rows = new Int32Array(16 * rowWords);
  #count = 0;

  /**
   * Records the positions of a replica's reads, and returns those that differ from another replica's. A read is kept until
   * all that are `up` have executed it, or for good with `keepAll`. A replica that is down adds none.
   */
  compare(replica: ReplicaId, accesses: Accesses, up: ReplicaSet, keepAll: boolean): OtherPosition[] {
    const { keys, clients, sequences, readCount, readRows, readPositions } = accesses;
    while (2 * (this.#count + readCount) * rowWords > this.#rows.length)
      this.#rebuild(2 * this.#rows.length, (seenBy) => seenBy);
    const rows = this.#rows;
    const mask = rows.length - 1;
    const self = withReplica(noReplicas, replica);
    const differences: OtherPosition[] = [];
    let count = this.#count;
    for (let read = 0; read < readCount; read++) {
      const row = readRows[read]!;
      const own = readPositions[read]!;
      const key = keys[row]!;
      const client = clients[row]!;
      const sequence = sequences[row]!;
      const hash = hashOf(key, client, sequence);
      let at = hash & mask;
      while (
        rows[at + seenByAt] !== 0 &&
        (rows[at + clientAt] !== client || rows[at + sequenceAt] !== sequence || rows[at + keyAt] !== key)
      )
        at = (at + rowWords) & mask;
      if (rows[at + seenByAt] !== 0) {
        if (rows[at + positionAt] !== own)
          differences.push({ row, own: own >>> 0, position: rows[at + positionAt]! >>> 0, by: rows[at + byAt]! });
        if (((rows[at + seenByAt]! |= self) & up) !== up || keepAll) continue;
        deleteRow(rows, at, mask);
        count--;
      } else if ((up & self) !== 0) {
        rows[at + keyAt] = key;
        rows[at + clientAt] = client;
        rows[at + sequenceAt] = sequence;
        rows[at + positionAt] = own;
        rows[at + byAt] = replica;
        rows[at + seenByAt] = self;
        rows[at + hashAt] = hash;
        count++;
      }
    }
    this.#count = count;
    return differences;
  }

  /** Replaces each read's set of replicas with what `after` returns, and deletes the read if that is null. */
  revise(after: (seenBy: ReplicaSet, client: number, sequence: number) => ReplicaSet | null): void {
    this.#rebuild(this.#rows.length, after);
  }

  #rebuild(words: number, after: (seenBy: ReplicaSet, client: number, sequence: number) => ReplicaSet | null): void {
    const old = this.#rows;
    const rows = (this.#rows = new Int32Array(words));
    this.#count = 0;
    for (let from = 0; from < old.length; from += rowWords) {
      if (old[from + seenByAt] === 0) continue;
      const seenBy = after(old[from + seenByAt] as ReplicaSet, old[from + clientAt]!, old[from + sequenceAt]! >>> 0);
      if (seenBy === null) continue;
      let at = old[from + hashAt]! & (words - 1);
      while (rows[at + seenByAt] !== 0) at = (at + rowWords) & (words - 1);
      for (let word = 0; word < rowWords; word++) rows[at + word] = old[from + word]!;
      rows[at + seenByAt] = seenBy;
      this.#count++;
    }
  }
}

/** Moves later rows up if a search for them would stop at the gap (Knuth, TAOCP vol. 3, §6.4, algorithm R). */
const deleteRow = (rows: Int32Array, row: number, mask: number): void => {
  let gap = row;
  for (let next = (gap + rowWords) & mask; rows[next + seenByAt] !== 0; next = (next + rowWords) & mask) {
    if (((next - rows[next + hashAt]!) & mask) < ((next - gap) & mask)) continue;
    for (let word = 0; word < rowWords; word++) rows[gap + word] = rows[next + word]!;
    gap = next;
  }
  rows[gap + seenByAt] = 0;
};
