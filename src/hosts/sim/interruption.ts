import type { Micros } from "../../sdk/core/ids.ts";

/**
 * A crash in the middle of an exchange that is rare in a run, such as a snapshot transfer or a recovery. A fault at a
 * drawn time would hardly ever fall between two such messages.
 */
export interface Interruption {
  /** A message is rare if no message of its type was delivered before this time. */
  readonly from: Micros;
  /** Nothing crashes after this time. */
  readonly until: Micros;
  /** The crash comes just before a link delivers its `nth` message of one rare type. */
  readonly nth: number;
  readonly victim: "sender" | "receiver";
  /** How long the victim stays down. */
  readonly down: Micros;
}

/** The most crashes in one run. */
const maxCrashes = 2;

/** Watches deliveries, and says when an `Interruption` is due. */
export class RareMessages {
  readonly #interruption: Interruption;
  readonly #common = new Set<number>();
  /** The number of deliveries for each type and link. */
  readonly #counts = new Map<number, number>();
  #crashes = 0;

  constructor(interruption: Interruption) {
    this.#interruption = interruption;
  }

  /** Call this before each delivery. `type` is the message's first byte. */
  isDue(now: Micros, sender: number, receiver: number, type: number): boolean {
    const { from, until, nth } = this.#interruption;
    if (now < from) this.#common.add(type);
    if (this.#common.has(type) || now > until || this.#crashes === maxCrashes) return false;
    const key = (type * 32 + sender) * 32 + receiver;
    const count = (this.#counts.get(key) ?? 0) + 1;
    this.#counts.set(key, count);
    if (count === nth) this.#crashes++;
    return count === nth;
  }
}
