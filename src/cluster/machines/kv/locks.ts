/**
 * The locks of transactions in one range. All state belongs to single keys, so replicas of a leaderless protocol agree on it
 * although they execute commands on different keys in different orders.
 */
import { bool, bytes, list, nullable, struct, text, uint, type Infer } from "../../../sdk/core/codec.ts";
import {
  isOlder,
  isSameAttempt,
  ticket,
  type AttemptId,
  type Holder,
  type Ticket,
} from "../../../sdk/core/transaction-calls.ts";

const lock = struct({
  ticket,
  /** This is false for a shared lock. */
  writes: bool,
  /**
   * This is false while the attempt waits for the key. It then keeps only younger transactions from locking it, so that a
   * transaction with many keys does not starve.
   */
  prepared: bool,
  /** The attempt commits at this time or later. */
  time: uint,
  /** The key gets this value if the attempt writes it and commits. Null deletes the key. */
  value: nullable(bytes),
});
export type Lock = Infer<typeof lock>;

export const storedLocks = list(struct({ key: text, locks: list(lock) }));
type Stored = Infer<typeof storedLocks>;

/** Maps each key of an operation to whether the operation may write it. */
export type Accesses = ReadonlyMap<string, boolean>;

const copy = (each: Lock): Lock => ({ ...each, value: each.value && new Uint8Array(each.value) });

export class Locks {
  readonly #byKey: Map<string, readonly Lock[]>;

  /** Values are copied, so that a snapshot can be freed. */
  constructor(stored: Stored = []) {
    this.#byKey = new Map(stored.map(({ key, locks }) => [key, locks.map(copy)]));
  }

  get isEmpty(): boolean {
    return this.#byKey.size === 0;
  }

  get stored(): Stored {
    return [...this.#byKey.keys()].sort().map((key) => ({ key, locks: this.#byKey.get(key)! }));
  }

  /** Returns the attempts that keep an operation from running now, or that keep a read from seeing the state at `time`. */
  blocking(accesses: Accesses, time = Infinity): Holder[] {
    return this.#holders(accesses, (held) => held.prepared && held.time <= time);
  }

  /** Returns the attempts that keep this one from preparing. */
  blockingPrepare(accesses: Accesses, own: Ticket): Holder[] {
    return this.#holders(accesses, (held) => held.prepared || isOlder(held.ticket, own));
  }

  /** Returns the locked keys from `first` to `last`, as the accesses of a scan. */
  within(first: string, last: string | undefined): Accesses {
    const keys = [...this.#byKey.keys()].filter((key) => key >= first && (last === undefined || key <= last));
    return new Map(keys.sort().map((key) => [key, false]));
  }

  add(key: string, added: Lock): void {
    this.#byKey.set(key, [...(this.#byKey.get(key) ?? []), added]);
  }

  /** Returns the removed lock, or undefined if the attempt has none on this key. */
  remove(key: string, attempt: AttemptId): Lock | undefined {
    const locks = this.#byKey.get(key) ?? [];
    const removed = locks.find((held) => isSameAttempt(held.ticket, attempt));
    const others = locks.filter((held) => held !== removed);
    if (others.length === 0) this.#byKey.delete(key);
    else this.#byKey.set(key, others);
    return removed;
  }

  #holders(accesses: Accesses, blocks: (held: Lock) => boolean): Holder[] {
    const holders = new Map<string, { readonly ticket: Ticket; readonly keys: string[] }>();
    for (const [key, writes] of accesses)
      for (const held of this.#byKey.get(key) ?? []) {
        if (!(writes || held.writes) || !blocks(held)) continue;
        const name = `${held.ticket.client}.${held.ticket.attempt}`;
        if (!holders.has(name)) holders.set(name, { ticket: held.ticket, keys: [] });
        holders.get(name)!.keys.push(key);
      }
    return [...holders.values()];
  }
}
