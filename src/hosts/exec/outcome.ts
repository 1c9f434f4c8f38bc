/** Defines what a run of `exec:` has seen of its nodes besides their replies, however it ends. */
import type { ReplicaId } from "../../sdk/core/ids.ts";
import type { TracedRun } from "../sim/trace.ts";

export interface NodeLogs {
  /** The standard error of each node. */
  readonly stderr: readonly string[];
  /** These are JSON Lines with times on one clock. This is null if the run has certainly not failed. */
  readonly trace: { readonly messages: string; readonly faults: string } | null;
}

/** This says how the nodes have served in a run of `fuzz` or `test`. */
export interface NodesProgress {
  /** These nodes were asked for a write after the first fault, which succeeded before the next heal or restart. */
  readonly writersInFault: readonly ReplicaId[];
  /** See `ExecSetup.healedAfter`. This is true if replies came after that time. */
  readonly haveRecovered: boolean;
  /** This says on which side of the faults a time limit came before the nodes had served enough. */
  readonly servedTooLittle: "before" | "after" | null;
  /** A write succeeded in the warm-up, or during the load if the run has no warm-up. */
  readonly hadData: boolean;
  /** These restarted nodes had served too few reads when the time limit came. */
  readonly unproven: readonly ReplicaId[];
  /** In the end all nodes but one refused reads. */
  readonly onlyOneServes: boolean;
}

export interface NodesOutcome extends NodeLogs, NodesProgress {
  /** This names a file that some node has left in its folder, if there is one. */
  readonly file: string | null;
  /** This has the messages around a violation of linearizability, if there is one. */
  readonly diagram: TracedRun | null;
}

/** A node has ended the run. */
export class NodeFailure extends Error {
  readonly logs: NodeLogs;

  constructor(cause: Error, logs: NodeLogs) {
    super(cause.message, { cause });
    this.logs = logs;
  }
}
