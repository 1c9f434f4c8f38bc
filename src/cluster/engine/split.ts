/**
 * Says when requests on contended keys get a command of their own. That saves all other requests a round trip, but it
 * multiplies the commands, which is what a loaded LAN pays for. With `auto`, a replica with `manyRequests` open therefore
 * stops splitting once its commands have more than one conflicting request on average. Between regions it should always split.
 */
export const splits = ["auto", "always", "never"] as const;
/** A fuzzed run has too few requests for `auto` to stop splitting, so with `alternate` a replica does that at regular intervals. */
export const fuzzedSplits = [...splits, "alternate"] as const;
export type Split = (typeof fuzzedSplits)[number];

export const manyRequests = 16;
