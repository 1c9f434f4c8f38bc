/** The names of the checks that a run can fail, and the form in which checkers report a failure. */
export type CheckName =
  | "linearizable"
  | "serializable"
  | "reads"
  | "ledger"
  | "converged"
  | "exactlyOnce"
  | "durable"
  | "agreement"
  | "leaders"
  | "invariants"
  | "liveness";

/** A failed check. `detail` says what was seen, such as the key, the position and the replicas. */
export interface Violation {
  readonly check: CheckName;
  readonly detail: string;
}
