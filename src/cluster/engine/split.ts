/**
 * Says whether requests on contended keys get a command of their own. That saves all other requests a round trip, but it
 * multiplies the commands. ../README.md says why no replica chooses by itself.
 */
export const splits = ["always", "never"] as const;
/** Under `alternate`, a fuzzed replica changes between the two rules at regular intervals. */
export const fuzzedSplits = [...splits, "alternate"] as const;
export type Split = (typeof fuzzedSplits)[number];

/** Stored cluster files, sweeps and fuzz cases may have `auto`, which means `always`. */
export const withoutAuto = <T>(stored: T): T | "always" => (stored === "auto" ? "always" : stored);
