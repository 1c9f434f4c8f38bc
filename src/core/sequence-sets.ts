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
  /** By client: the lowest that is missing; while something came early, −1 − that. */
  readonly #next: number[] = [];
  /** Of clients of whom something came early and something before it is missing. */
  readonly #early = new Map<number, IntervalSet>();

  has(client: number, sequence: number): boolean {
    const next = this.#nextOf(client);
    return next >= 0 ? sequence < next : sequence < -1 - next || this.#early.get(client)!.has(sequence);
  }

  /** False if it was there. */
  add(client: number, sequence: number): boolean {
    return this.addNext(client, sequence) || this.#addAny(client, sequence);
  }

  /**
   * Adds the number if it follows the client's highest and none is missing. Otherwise returns false and changes nothing,
   * as may happen with a client's first number.
   */
  addNext(client: number, sequence: number): boolean {
    const next = this.#next;
    if (client >= next.length || (next[client] ?? 0) !== sequence) return false;
    next[client] = sequence + 1;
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
    const early = begins ? intervals.slice(2) : intervals;
    this.#keep(client, begins ? last! + 1 : 0, IntervalSet.of(early));
  }

  /** From 0 on. */
  firstMissing(client: number): number {
    const next = this.#nextOf(client);
    return next >= 0 ? next : -1 - next;
  }

  /** -1: there is none. */
  highest(client: number): number {
    const next = this.#nextOf(client);
    return next >= 0 ? next - 1 : this.#early.get(client)!.highest;
  }

  #nextOf(client: number): number {
    return this.#next[client] ?? 0;
  }

  #addAny(client: number, sequence: number): boolean {
    let missing = this.firstMissing(client);
    const early = this.#early.get(client) ?? new IntervalSet();
    if (sequence < missing || early.has(sequence)) return false;
    if (sequence > missing) early.add(sequence);
    else for (missing++; early.has(missing);) missing++;
    this.#keep(client, missing, early);
    return true;
  }

  #keep(client: number, missing: number, early: IntervalSet): void {
    const isEarly = early.highest > missing;
    this.#next[client] = isEarly ? -1 - missing : missing;
    if (isEarly) this.#early.set(client, early);
    else this.#early.delete(client);
  }
}
