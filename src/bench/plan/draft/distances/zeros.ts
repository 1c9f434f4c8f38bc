/**
 * Tells zeros that mean "not measured" from those between sites in one place. The matrices here are in ms, and have NaN
 * where a file has no delay.
 */
export type Matrix = readonly (readonly number[])[];
export type Pair = readonly [from: number, to: number];

/** Rounding and noise explain differences up to this many ms, plus this share of the longer delay. */
const [slackMs, slackShare] = [2, 0.25];

const differ = (a: number, b: number): boolean => Math.abs(a - b) > slackMs + slackShare * Math.max(a, b);

/** Returns the cells beside the diagonal that are 0. */
export const zerosIn = (matrix: Matrix): Pair[] =>
  matrix.flatMap((row, from) => row.flatMap((ms, to) => (ms === 0 && from !== to ? [[from, to] as const] : [])));

/**
 * Returns the zeros that other delays contradict. Two sites in one place are close in both directions, and about equally
 * far from every third site. A site with nothing but zeros cannot be close to sites that are far from each other.
 */
export const impossibleZeros = (matrix: Matrix): Pair[] => {
  const positive = matrix.map((row, from) =>
    row.map((ms, to) => (from === to ? NaN : ms || matrix[to]![from]! || NaN)),
  );
  // In a LAN whose delays are rounded to whole ms, any zero is possible.
  if (!positive.some((row) => row.some((ms) => differ(ms, 0) || ms % 1 > 0))) return [];
  const hasOnlyZeros = positive.map((row) => row.every(Number.isNaN));
  return zerosIn(matrix).filter(
    ([a, b]) =>
      hasOnlyZeros[a]! ||
      hasOnlyZeros[b]! ||
      differ(positive[a]![b]!, 0) ||
      positive[a]!.some((ms, third) => differ(ms, positive[b]![third]!)),
  );
};
