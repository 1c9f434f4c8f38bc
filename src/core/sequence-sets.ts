import { IntervalSet } from "./interval-set.ts";

/** Requests that took effect, by client: intervals as `IntervalSet` has them. */
export type Executed = ReadonlyMap<number, readonly number[]>;

/**
 * Sequence numbers of requests, a set for each client; clients are numbered from 0 on. Nearly always a client's come in
 * order: then its set is one number, in a row with the others', where the cache finds it. Protocols that order by
 * conflict execute one client's requests in any order (M. Whittaker, thesis, §5.2): what comes early waits in an
 * `IntervalSet`.
 */
export class SequenceSets {
  /** By client: the lowest that is missing. */
  readonly #missing: number[] = [];
  /** Of clients of whom something came early and something before it is missing. */
  readonly #early = new Map<number, IntervalSet>();

  has(client: number, sequence: number): boolean {
    return (
      sequence < this.firstMissing(client) || (this.#early.size > 0 && this.#early.get(client)?.has(sequence) === true)
    );
  }

  /** False if it was there. */
  add(client: number, sequence: number): boolean {
    const missing = this.firstMissing(client);
    if (sequence < missing) return false;
    if (sequence === missing) {
      this.#missing[client] = missing + 1;
      if (this.#early.size > 0) this.#join(client);
      return true;
    }
    let early = this.#early.get(client);
    if (early === undefined) this.#early.set(client, (early = new IntervalSet()));
    return early.add(sequence);
  }

  /** So many from `sequence` on, if that is the first that is missing and none came early. False: nothing is added. */
  addNext(client: number, sequence: number, count: number): boolean {
    if (sequence !== this.firstMissing(client) || (this.#early.size > 0 && this.#early.has(client))) return false;
    this.#missing[client] = sequence + count;
    return true;
  }

  /** Of a client, as `IntervalSet` has them. */
  intervalsOf(client: number): readonly number[] {
    const missing = this.firstMissing(client);
    return [...(missing === 0 ? [] : [0, missing - 1]), ...(this.#early.get(client)?.intervals ?? [])];
  }

  /** In place of what there was of the client. */
  set(client: number, intervals: readonly number[]): void {
    const [first, last] = intervals;
    const begins = first === 0;
    this.#missing[client] = begins ? last! + 1 : 0;
    const early = begins ? intervals.slice(2) : intervals;
    if (early.length === 0) this.#early.delete(client);
    else this.#early.set(client, IntervalSet.of(early));
  }

  /** From 0 on. */
  firstMissing(client: number): number {
    return this.#missing[client] ?? 0;
  }

  #join(client: number): void {
    const early = this.#early.get(client);
    if (early === undefined) return;
    let missing = this.firstMissing(client);
    while (early.has(missing)) missing++;
    this.#missing[client] = missing;
    if (missing > early.highest) this.#early.delete(client);
  }
}
