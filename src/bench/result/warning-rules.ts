/** The warnings in `result.json`. */

/** docs/results.md says when each rule causes a warning. */
export type WarningRule =
  | "unwritable"
  | "quorum"
  | "lost"
  | "suspended"
  | "throttled"
  | "silent"
  | "traitors"
  | "invalid"
  | "stolen"
  | "disk"
  | "exceptions"
  | "errors"
  | "remains"
  | "generator"
  | "behind"
  | "dropped"
  | "starved"
  | "late"
  | "timeouts"
  | "bandwidth"
  | "unsteady"
  | "warmup"
  | "dispersion"
  | "machine"
  | "lagging"
  | "members"
  | "maintenance"
  | "reads"
  | "history"
  | "operations"
  | "shortened"
  | "slowed"
  | "leaderChanges"
  | "copies"
  | "batches"
  | "uneven"
  | "aborts"
  | "expired"
  | "crypto"
  | "profiler";

export interface Warning {
  readonly rule: WarningRule;
  /** What was observed, and the rule. */
  readonly detail: string;
}

export const withoutRule = ({ detail }: Warning): string => detail.replace(/ \(rule: .*\)$/, "");
