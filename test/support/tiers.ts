/**
 * The two tiers of tests. `npm test` runs the quick tier: every file but `*.long.test.ts`, with few seeds.
 * `npm run test:long` runs the long tier: `*.long.test.ts`, and again the files that import this module, in full.
 */

/** False only in the quick tier. `test.runIf(isLong)` keeps a slow test out of that tier. */
export const isLong = process.env["PAXBENCH_TEST_TIER"] !== "quick";

/** Returns the value for the current tier. */
export const byTier = <T>(quick: T, long: T): T => (isLong ? long : quick);

/** Returns the seeds from 1 to the current tier's count. Both tiers also get `regressions`, seeds that once failed. */
export const seeds = (quick: number, long: number, regressions: readonly number[] = []): number[] => [
  ...new Set([...Array.from({ length: byTier(quick, long) }, (_, index) => index + 1), ...regressions]),
];

/**
 * Returns every nth case in the quick tier. For a grid, choose an `n` that shares no factor with its dimensions.
 * Subjects that share their cases get different ones if each passes its index as `offset`.
 */
export const everyNth = <T>(n: number, cases: readonly T[], offset = 0): T[] =>
  cases.filter((_, index) => isLong || index % n === offset % n);
