/** Defines the verdicts in `result.json`, and what they rest on. */
import type { Guarantee } from "../../check/check-history.ts";
import type { OperationCounts } from "../../check/operation-counts.ts";
import type { CheckName, Examined, Violation } from "../../check/violation.ts";

/** A check's verdict. "unknown" means that it was not decided, never that it held. */
export type CheckValue = boolean | "unknown";

export interface Checks extends Readonly<Record<Exclude<CheckName, "liveness" | "serializable">, CheckValue>> {
  readonly linearizable: CheckValue;
  /**
   * No linearizable read returned older data than an earlier response, and no local read went back in time for its
   * client.
   */
  readonly reads: CheckValue;
  /** Every replica executed conflicting commands in the same order. */
  readonly ledger: CheckValue;
  /** All live replicas ended with the same state. */
  readonly converged: CheckValue;
  /** No request took effect twice at any replica. */
  readonly exactlyOnce: CheckValue;
  /**
   * Every write that took effect anywhere, including every acknowledged one, is in every live replica's history at the
   * end. It is "unknown" while replicas differ or requests are open, because a late write is not a lost one.
   */
  readonly durable: CheckValue;
  /**
   * Every log position or instance was decided as one command with one set of attributes, on all replicas and across
   * restarts. Only the simulator checks it, and only if the protocol reports its decisions.
   */
  readonly agreement: CheckValue;
  /** Every ballot or term had at most one leader. It is "unknown" if the protocol reports no leaders. */
  readonly leaders: CheckValue;
  /** The protocol's own assertions held after every step. Only the simulator checks this. */
  readonly invariants: CheckValue;
  /**
   * The transactions were strictly serializable, and every audit held. A snapshot read counts as having begun `staleness`
   * earlier. Absent in a run without transactions.
   */
  readonly serializable?: CheckValue;
  /** See bench/analysis/liveness.ts. Absent unless the scenario changes members or runs on partitions. */
  readonly liveness?: CheckValue;
}

/** Older results lack the optional fields. */
export interface Verdicts {
  readonly checks: Checks;
  /**
   * If `linearizable` was checked on a sample after the load: the sample's operations and keys, and the run's total
   * operations. It is null if all or none were checked, and absent in older results.
   */
  readonly sample?: { readonly operations: number; readonly keys: number; readonly of: number } | null;
  readonly violations: readonly Violation[];
  /** For each check that passed, this says how much it examined. docs/results.md has the units. */
  readonly examined?: Examined;
  /** These checks are "unknown" because the run gave them nothing to examine. */
  readonly unexamined?: readonly CheckName[];
  /** This says what the history or the sample was checked for, and how its operations ended. Both are absent if there was neither. */
  readonly guarantee?: Omit<Guarantee, "staleness">;
  readonly operations?: OperationCounts;
}

export interface Traitors {
  /** The nodes that misbehaved at some time. No checker has looked at them since. */
  readonly replicas: readonly number[];
  /** How many traitors the protocol tolerates in a group. If the manager's size differs, this is the lower number. */
  readonly tolerated: number;
  /** This is true if some group had more than it tolerates. */
  readonly tooMany: boolean;
  /** The messages that correct replicas have dropped because they were invalid, in the whole run. */
  readonly droppedMessages: number;
  /** Describes the first of them whose sender was no traitor, or is null. */
  readonly unexplainedDrop: string | null;
}
