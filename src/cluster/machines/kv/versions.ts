/**
 * The past values of a range's keys, and the times that order its writes (Corbett et al., Spanner, §4.1.3). The store has the
 * present values. The time of a write depends only on its command, its own keys and the closed time, so all replicas of a
 * leaderless protocol compute the same one.
 */
import { bytes, list, nullable, struct, text, uint, type Infer } from "../../../sdk/core/codec.ts";

/** The key held `value` until a write at the time `until`. */
const version = struct({ until: uint, value: nullable(bytes) });
type Version = Infer<typeof version>;

export const storedVersions = struct({
  closed: uint,
  horizon: uint,
  keys: list(struct({ key: text, accessed: uint, past: list(version) })),
});
type Stored = Infer<typeof storedVersions>;

interface KeyHistory {
  /** The time of the latest transaction that wrote the key, or read it under a lock. */
  accessed: number;
  /** This is in ascending order of time. */
  readonly past: Version[];
}

export class Versions {
  /** Every write at this time or before is either applied or prepared. */
  closed: number;
  /** The values before this time have been dropped. */
  horizon: number;
  /** The keys are in the order of their latest access, so the expired ones come first. */
  readonly #byKey = new Map<string, KeyHistory>();
  /** The keys among them that are absent now. A scan in the past may find them. */
  readonly deleted = new Set<string>();

  /** Values are copied, so that a snapshot can be freed. */
  constructor(stored?: Stored, isAbsent?: (key: string) => boolean) {
    this.closed = stored?.closed ?? 0;
    this.horizon = stored?.horizon ?? 0;
    for (const { key, accessed, past } of stored?.keys.toSorted((a, b) => a.accessed - b.accessed) ?? []) {
      const copies = past.map(({ until, value }) => ({ until, value: value && new Uint8Array(value) }));
      this.#byKey.set(key, { accessed, past: copies });
      if (isAbsent!(key)) this.deleted.add(key);
    }
  }

  /** Leaves out what has expired, because replicas drop that at different moments. */
  get stored(): Stored {
    const { closed, horizon } = this;
    const keys = [...this.#byKey.keys()].sort().flatMap((key) => {
      const { accessed, past } = this.#byKey.get(key)!;
      return accessed > horizon ? { key, accessed, past: past.slice(firstAfter(past, horizon)) } : [];
    });
    return { closed, horizon, keys };
  }

  /** Returns the earliest time, from `proposed` on, that is after the closed time and after all accesses of the keys. */
  timeFor(keys: Iterable<string>, proposed: number): number {
    let time = Math.max(proposed, this.closed + 1);
    for (const key of keys) time = Math.max(time, (this.#byKey.get(key)?.accessed ?? 0) + 1);
    return time;
  }

  accessed(key: string, time: number): KeyHistory {
    const history = this.#byKey.get(key) ?? { accessed: 0, past: [] };
    history.accessed = Math.max(history.accessed, time);
    // Expired versions go in bulk, so that a hot key does not shift its whole list for each write.
    const expired = firstAfter(history.past, this.horizon);
    if (2 * expired > history.past.length) history.past.splice(0, expired);
    this.#byKey.delete(key);
    this.#byKey.set(key, history);
    return history;
  }

  written(key: string, time: number, before: Uint8Array | null, isDeleted: boolean): void {
    this.accessed(key, time).past.push({ until: time, value: before });
    if (isDeleted) this.deleted.add(key);
    else this.deleted.delete(key);
  }

  /**
   * Returns the key's value at a time from the horizon on, or undefined if that is its present value. `since` is the time at
   * which it was written, or 0 if that has expired.
   */
  at(key: string, time: number): { readonly since: number; readonly value: Uint8Array | null | undefined } {
    const past = this.#byKey.get(key)?.past ?? [];
    const index = firstAfter(past, time);
    return { since: past[index - 1]?.until ?? 0, value: past[index]?.value };
  }

  close(time: number, horizon: number): void {
    this.closed = Math.max(this.closed, time);
    this.horizon = Math.max(this.horizon, horizon);
    for (const [key, { accessed }] of this.#byKey) {
      if (accessed > this.horizon) return;
      this.#byKey.delete(key);
      this.deleted.delete(key);
    }
  }
}

/** Returns the index of the first version that lasted beyond `time`. */
const firstAfter = (past: readonly Version[], time: number): number => {
  let low = 0;
  for (let high = past.length; low < high;) {
    const middle = (low + high) >>> 1;
    if (past[middle]!.until <= time) low = middle + 1;
    else high = middle;
  }
  return low;
};
