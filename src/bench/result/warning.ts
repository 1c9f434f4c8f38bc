/** The warnings in `result.json`. */

/** results/README.md describes these rules. */
export type WarningRule =
  | "aborts"
  | "ask"
  | "bandwidth"
  | "batches"
  | "behind"
  | "congestion"
  | "copies"
  | "crypto"
  | "disk"
  | "dispersion"
  | "dropped"
  | "errors"
  | "exceptions"
  | "expired"
  | "failover"
  | "generator"
  | "history"
  | "idle"
  | "invalid"
  | "lagging"
  | "late"
  | "leaderChanges"
  | "lost"
  | "machine"
  | "maintenance"
  | "members"
  | "noop"
  | "operations"
  | "profiler"
  | "quorum"
  | "reads"
  | "rejections"
  | "remains"
  | "scans"
  | "share"
  | "shortened"
  | "silent"
  | "slowed"
  | "starved"
  | "stolen"
  | "stopped"
  | "suspended"
  | "throttled"
  | "timeouts"
  | "traitors"
  | "uneven"
  | "unsteady"
  | "unwritable"
  | "warmup";

export interface Warning {
  readonly rule: WarningRule;
  /** What was observed, and the rule. */
  readonly detail: string;
  /** The flags or commands that would help. Only some rules have them, and older results do not. */
  readonly flags?: readonly string[];
}
