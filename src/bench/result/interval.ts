/** Computes confidence intervals at 95 %. */
import { createRequire } from "node:module";
import { mean, sum } from "../../sdk/core/lists.ts";

/** Represents a ratio and its interval. */
export interface Ratio {
  readonly ratio: number;
  readonly low: number;
  readonly high: number;
}

/** Returns the geometric mean of two or more independent ratios, with Student's interval of their logarithms. */
export const meanRatio = (ratios: readonly number[]): Ratio => {
  const logarithms = ratios.map(Math.log);
  return around(mean(logarithms), variance(logarithms) / ratios.length, ratios.length - 1);
};

/** Returns the ratio of two geometric means with Welch's interval, or null without two positive values on each side. */
export const unpairedRatio = (ours: readonly number[], theirs: readonly number[]): Ratio | null => {
  const [a, b] = [ours.map(Math.log), theirs.map(Math.log)];
  if (a.length < 2 || b.length < 2 || ![...a, ...b].every(Number.isFinite)) return null;
  const [left, right] = [variance(a) / a.length, variance(b) / b.length];
  const freedom = (left + right) ** 2 / (left ** 2 / (a.length - 1) + right ** 2 / (b.length - 1));
  return around(mean(a) - mean(b), left + right, freedom);
};

const around = (logarithm: number, squaredError: number, freedom: number): Ratio => {
  const margin = Math.sqrt(squaredError) * (squaredError > 0 ? quantile(freedom) : 1);
  return { ratio: Math.exp(logarithm), low: Math.exp(logarithm - margin), high: Math.exp(logarithm + margin) };
};

/**
 * Returns the two-sided 95 % quantile of Student's t from the inverse beta function, because `stdtri` takes only whole
 * degrees of freedom. The library loads on first use, which a single run never reaches.
 */
const quantile = (freedom: number): number => {
  if (quantiles.has(freedom)) return quantiles.get(freedom)!;
  const { incbi } = createRequire(import.meta.url)("cephes") as { incbi: (a: number, b: number, y: number) => number };
  return quantiles.set(freedom, Math.sqrt(freedom / incbi(freedom / 2, 0.5, 0.05) - freedom)).get(freedom)!;
};

const quantiles = new Map<number, number>();

/** Returns how far chance may move a count of independent events, in so many standard deviations of a Poisson count. */
export const byChance = (expected: number, deviations: number): number => deviations * Math.sqrt(expected);

export const variance = (values: readonly number[]): number => {
  const centre = mean(values);
  return sum(values.map((value) => (value - centre) ** 2)) / (values.length - 1);
};

export function median(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b);
  const middle = sorted.length / 2;
  return Number.isInteger(middle) ? (sorted[middle - 1]! + sorted[middle]!) / 2 : sorted[Math.floor(middle)]!;
}
