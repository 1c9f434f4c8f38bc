/** Computes confidence intervals at 95 %. */

/** Represents a ratio and its interval. */
export interface Ratio {
  readonly ratio: number;
  readonly low: number;
  readonly high: number;
}

/** Returns the geometric mean of two or more independent ratios, with Student's interval of their logarithms. */
export const meanRatio = (ratios: readonly number[]): Ratio => {
  const logarithms = ratios.map(Math.log);
  const centre = mean(logarithms);
  const margin = quantile(ratios.length - 1) * Math.sqrt(variance(logarithms) / ratios.length);
  return { ratio: Math.exp(centre), low: Math.exp(centre - margin), high: Math.exp(centre + margin) };
};

/** Returns half the width of the 95 % interval for the difference of two means (Welch). */
export const marginOf = (a: readonly number[], b: readonly number[]): number => {
  const [left, right] = [variance(a) / a.length, variance(b) / b.length];
  const total = left + right;
  if (total === 0) return 0;
  const freedom = total ** 2 / (left ** 2 / (a.length - 1) + right ** 2 / (b.length - 1));
  return quantile(freedom) * Math.sqrt(total);
};

/** The two-sided 95 % quantiles of Student's t. Degrees of freedom between entries use the next lower one. */
const table: readonly (readonly [freedom: number, t: number])[] = [
  [1, 12.706],
  [2, 4.303],
  [3, 3.182],
  [4, 2.776],
  [5, 2.571],
  [6, 2.447],
  [7, 2.365],
  [8, 2.306],
  [9, 2.262],
  [10, 2.228],
  [12, 2.179],
  [15, 2.131],
  [20, 2.086],
  [30, 2.042],
  [60, 2.0],
  [120, 1.98],
];

const quantile = (freedom: number): number => table.findLast(([least]) => least <= Math.max(1, freedom))![1];

export const mean = (values: readonly number[]): number =>
  values.reduce((sum, value) => sum + value, 0) / values.length;

const variance = (values: readonly number[]): number => {
  const centre = mean(values);
  return values.reduce((sum, value) => sum + (value - centre) ** 2, 0) / (values.length - 1);
};
