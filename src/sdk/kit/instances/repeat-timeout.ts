import { second, type Micros } from "../../core/ids.ts";

/** Sweeps are one timeout apart, so without this bound the samples of a long outage would delay catching up after it. */
const maxRoundTrip: Micros = 4 * second;
const maxBackoff = 4;

/**
 * The adaptive timeout after which a request is resent: `retry`, or twice the longest recent round trip if that is
 * more. On a saturated link a request waits in a queue, and resending it would only make the queue longer.
 */
export class RepeatTimeout {
  readonly #retry: Micros;
  #value: Micros;
  /** The longest round trip since the last sweep, and between the two sweeps before. */
  #longest: Micros = 0;
  #longestBefore: Micros = 0;

  constructor(retry: Micros) {
    this.#retry = this.#value = retry;
  }

  get value(): Micros {
    return this.#value;
  }

  /** A sample at most doubles the timeout, because it may include a pause of either replica. */
  observe(roundTrip: Micros): void {
    if (roundTrip > this.#longest) this.#longest = Math.min(roundTrip, this.#value, maxRoundTrip);
  }

  /**
   * Returns the timeout when the oldest request has been open for `age`. If replies are late, and not just lost, each
   * repeat waits as long as all before it.
   */
  withBackoff(age: Micros): Micros {
    if (this.#value === this.#retry) return this.#value;
    return Math.min(Math.max(this.#value, age / 2), maxBackoff * this.#value);
  }

  update(atLeast = this.#retry): void {
    this.#value = Math.max(atLeast, 2 * this.#longest, 2 * this.#longestBefore);
  }

  sweep(): void {
    this.#longestBefore = this.#longest;
    this.#longest = 0;
  }
}
