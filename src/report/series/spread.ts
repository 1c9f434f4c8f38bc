/** Summarizes repeated measurements by their median and a confidence interval. */
import { median } from "../../bench/result/interval.ts";

/** A median with its lower and upper bound. */
export interface Spread {
  readonly median: number;
  readonly low: number;
  readonly high: number;
}

/**
 * Fewer measurements have no 95 % interval. Their bounds are the smallest and the largest value, and are labelled so.
 */
export const fewestForInterval = 6;

/**
 * Returns the median with distribution-free bounds: the sorted values that enclose it with at least 95 % confidence, by
 * the binomial distribution (Conover, Practical Nonparametric Statistics, ch. 3.2).
 */
export function spread(values: readonly number[]): Spread {
  const sorted = values.toSorted((a, b) => a - b);
  const cut = values.length < fewestForInterval ? 0 : leftOut(values.length);
  return { median: median(values), low: sorted[cut]!, high: sorted[sorted.length - 1 - cut]! };
}

/** Returns null if any repeat lacks the value, because the median of the others would look better than it was. */
export function spreadOver<T>(repeats: readonly T[], of: (repeat: T) => number | null | undefined): Spread | null {
  const values = repeats.map((repeat) => of(repeat));
  return values.length > 0 && values.every((value) => typeof value === "number") ? spread(values) : null;
}

/** Describes the bounds that `spread` gives for `count` values. */
export function spreadName(count: number): string {
  return count < fewestForInterval ? "range of the runs" : "95 % confidence interval of the median";
}

/**
 * Returns how many of `count` sorted values can be dropped at each end, with at most 2.5 % risk of passing the median.
 */
function leftOut(count: number): number {
  let probability = 0.5 ** count;
  let below = probability;
  let cut = 0;
  while (below <= 0.025) {
    cut++;
    probability *= (count - cut + 1) / cut;
    below += probability;
  }
  return cut - 1;
}
