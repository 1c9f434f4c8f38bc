/** Tracks which requests of each client have been executed, so that a retry can be recognized. */
import { IntervalSet } from "./interval-set.ts";

/** The sequence numbers of executed requests per client, in the format of `IntervalSet.intervals`. */
export type Executed = ReadonlyMap<number, readonly number[]>;

/**
 * One set of sequence numbers for each client. Clients are numbered from 0.
 *
 * A client's numbers almost always arrive in order. Its set is then a single number in an array, which is
 * cache-friendly. Protocols that order by conflict may execute a client's requests in any order (M. Whittaker, thesis,
 * §5.2), so numbers that arrive early wait in an `IntervalSet`.
 */
export class SequenceSets {
  /** Each client's lowest missing number n. It is stored as −1 − n while the client has an entry in `#early`. */
  readonly #next: number[] = [];
  /** The numbers above the first gap, for the clients that have any. */
  readonly #early = new Map<number, IntervalSet>();

  has(client: number, sequence: number): boolean {
    const next = this.#nextOf(client);
    return next >= 0 ? sequence < next : sequence < -1 - next || this.#early.get(client)!.has(sequence);
  }

  /** Adds a number. Returns false if it was already in the client's set. */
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

  /** Returns a client's set in the format of `IntervalSet.intervals`. */
  intervalsOf(client: number): readonly number[] {
    const missing = this.firstMissing(client);
    // Early numbers stay in their set after the gap before them is filled.
    const early = this.#early.get(client)?.intervals.filter((bound) => bound > missing) ?? [];
    return [...(missing === 0 ? [] : [0, missing - 1]), ...early];
  }

  /** Replaces a client's set. */
  set(client: number, intervals: readonly number[]): void {
    const [first, last] = intervals;
    const begins = first === 0;
    const early = begins ? intervals.slice(2) : intervals;
    this.#keep(client, begins ? last! + 1 : 0, IntervalSet.of(early));
  }

  firstMissing(client: number): number {
    const next = this.#nextOf(client);
    return next >= 0 ? next : -1 - next;
  }

  /** Returns the client's highest number, or -1 if it has none. */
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
