/** Detects the end of the warm-up from throughput alone, for `--warmup auto`. */
import type { Micros } from "../../sdk/core/ids.ts";
import { mean } from "../../sdk/core/lists.ts";

/** The sampling window of throughput. MSER-5 batches five of them. */
export const steadyWindow: Micros = 40_000;
const batch = 5;
/** No decision is made before this many batches, which take 2 s. */
const fewest = 10;

export const steadyRule =
  "MSER-5 over replies in windows of 40 ms: the truncation point that leaves the smallest error of the mean lies in the first half of at least 2 s, " +
  "and the means of the two halves of what it leaves differ by at most a tenth, or by three standard deviations of Poisson arrivals";

/**
 * Implements MSER-5 (White, Cobb, Spratt, "A comparison of five steady-state truncation heuristics for simulation", WSC
 * 2000). It takes batches of five windows, and truncates the first ones so that the variance of the rest, divided by
 * its length, is smallest. A truncation point in the second half is rejected, because too little follows it.
 *
 * The test is repeated after each batch. A step or a rise that has only just begun can be too small a part of the whole
 * for MSER-5, so the two halves of the rest must also be level.
 */
export class SteadyState {
  readonly #batches: number[] = [];
  #open = 0;
  #windows = 0;

  /** Adds the number of replies in the next window. Returns whether throughput is steady now. */
  add(answered: number): boolean {
    this.#open += answered;
    if (++this.#windows % batch !== 0) return false;
    this.#batches.push(this.#open);
    this.#open = 0;
    return (
      this.#batches.length >= fewest &&
      this.#truncated < this.#batches.length / 2 &&
      levelled(this.#batches.slice(this.#truncated))
    );
  }

  /** The time from the start to the truncation point. */
  get transient(): Micros {
    return this.#truncated * batch * steadyWindow;
  }

  /** The number of batches to truncate. It scans backwards, with running sums of the remaining batches. */
  get #truncated(): number {
    let best = 0;
    let least = Infinity;
    let sum = 0;
    let squares = 0;
    for (let from = this.#batches.length - 1; from >= 0; from--) {
      const value = this.#batches[from]!;
      sum += value;
      squares += value * value;
      const left = this.#batches.length - from;
      const error = (squares - (sum * sum) / left) / (left * left);
      // A very short tail is always level by chance. Among equal errors, the earliest point wins.
      if (left >= batch && error <= least) {
        least = error;
        best = from;
      }
    }
    return best;
  }
}

const levelled = (values: readonly number[]): boolean => {
  const middle = Math.floor(values.length / 2);
  const [one, other] = [values.slice(0, middle), values.slice(middle)];
  const difference = Math.abs(mean(one) - mean(other));
  const chance = Math.sqrt(mean(one) / one.length + mean(other) / other.length);
  return difference <= 0.05 * (mean(one) + mean(other)) || difference <= 3 * chance;
};

/** The length of a warm-up. `transient` is how long throughput was unsteady, or null if unmeasured or never steady. */
export interface WarmedUp {
  readonly took: Micros;
  readonly transient: Micros | null;
  /** This is absent if the rule was `steadyRule`. */
  readonly rule?: string;
}

/** Feeds a `SteadyState` in real time, where replies are counted once per turn of the event loop. */
export class SteadyWatch {
  readonly state = new SteadyState();
  #ends: Micros;
  /** The number of replies at the start of the window, and at the last call. */
  #before: number;
  #seen: number;

  constructor(now: Micros, answered: number) {
    this.#ends = now + steadyWindow;
    this.#before = answered;
    this.#seen = answered;
  }

  /**
   * Takes the total number of replies, of which the new ones arrived just now. Returns whether throughput is steady.
   */
  update(now: Micros, answered: number): boolean {
    let steady = false;
    for (; now >= this.#ends; this.#ends += steadyWindow) {
      steady = this.state.add(this.#seen - this.#before);
      this.#before = this.#seen;
    }
    this.#seen = answered;
    return steady;
  }
}
