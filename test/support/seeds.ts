/** Returns the seeds from 1 to `count`, and `regressions`, which are seeds that once failed. */
export const seeds = (count: number, regressions: readonly number[] = []): number[] => [
  ...new Set([...Array.from({ length: count }, (_, index) => index + 1), ...regressions]),
];

/** Divides the seeds from 1 to `count` into two rows for `sampled`. The first has `always` of them, and the `regressions`. */
export const seedGroups = (always: number, count: number, regressions: readonly number[] = []) => {
  const first = seeds(always, regressions);
  return [
    { name: "the first seeds", seeds: first },
    { name: "further seeds", seeds: seeds(count).filter((seed) => !first.includes(seed)) },
  ];
};
