/** CI runs a part of the long tier at the lowest priority, on the cores that the other tests leave idle while they wait. */
import { matchesGlob, relative } from "node:path";

/**
 * These files may get almost no CPU time for minutes, so they must not depend on the clock. That rules out commands and
 * `simulatedResult`, whose checker has a time limit. The slowest come first.
 */
const patterns = [
  "test/conformance.test.ts",
  "test/extras/fuzz/{coverage,partitions,transactions}.test.ts",
  "test/mutants/{mutants,checker}.test.ts",
  "test/scenarios/*",
  "test/cluster/{client/transactions,group/faults}.test.ts",
  "test/{recovery,theory}.test.ts",
  "test/protocols/**",
];

/** Returns a file's position in that list, or -1. */
export const backgroundRank = (file: string): number =>
  patterns.findIndex((pattern) => matchesGlob(relative(".", file), pattern));

/** A test in these files that needs its own timeout must use this one. */
export const backgroundTimeout = 3_600_000;
