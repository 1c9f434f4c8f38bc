/** Defines the progress that the coordinator reports during a live run, and the outcome that it returns. */
import type { Status } from "../../../sdk/core/protocol.ts";
import type { Histogram } from "hdr-histogram-js";
import type { Evidence } from "../../../check/violation.ts";
import type { BudgetEffect } from "../../../cluster/client/history-budget.ts";
import type { Micros, ReplicaId } from "../../../sdk/core/ids.ts";
import type { OpenChange } from "../../../cluster/faults/liveness.ts";
import type { RangesOutcome } from "../../../cluster/faults/range-liveness.ts";
import type { Fault, Scope } from "../../../cluster/faults/scenario.ts";
import type { Treason } from "../../../cluster/group/checks.ts";
import type { Elected } from "../../../cluster/measure/leaders.ts";
import type { Recorder } from "../../../cluster/measure/recorder.ts";
import type { WarmedUp } from "../../../cluster/measure/steady.ts";
import type { IoUsage, MachineUsage, Usage } from "../../../cluster/measure/usage.ts";
import type { RoundTrips } from "../../../cluster/network/round-trips.ts";
import type { WorkDone } from "../../../cluster/measure/work.ts";
import type { ReplicaState } from "../node/request-stats.ts";
import type { LiveFaultsOutcome } from "./live-faults.ts";
import type { Slices } from "./time-slices.ts";

export interface Progress {
  readonly phase: "start" | "prepare" | "warm-up" | "measure" | "drain";
  /** The time since the phase began. */
  readonly elapsed: Micros;
  /** The requests answered so far, including those of the warm-up. */
  readonly completed: number;
  /** The share of the workload's preparation that is done, from 0 to 1. */
  readonly prepared: number;
}

export interface RunHooks {
  /** This is called about five times a second. */
  progress?(progress: Progress): void;
  /** This is called just as often for each replica that responds. */
  state?(replica: ReplicaId, state: ReplicaState): void;
  /** This is called with each step of the scenario that is about to be injected. */
  readonly fault?: (fault: Fault) => void;
  /** This is set if the cluster takes turns with others. */
  readonly slices?: Slices | undefined;
}

/** A replica that stopped by itself while the others went on, with its error message. */
export interface LostReplica {
  readonly replica: ReplicaId;
  readonly reason: string;
}

export interface RunOutcome extends Evidence {
  readonly recorder: Recorder;
  /** The µs by which delayed frames left later than they were due. It is empty if no frame was delayed. */
  readonly lateness: Histogram;
  /** The length of the measured window on the clients' clock. Throughput is based on it. */
  readonly measured: Micros;
  readonly warmedUp: WarmedUp;
  /** See `LeaderHistory`. */
  readonly electedByGroup: readonly (readonly Elected[])[];
  /** The group that served each range at the end. */
  readonly owners: readonly number[];
  /** The requests that were given up at the end because every attempt was rejected. */
  readonly failed: number;
  /** The requests that were still open when the run ended. */
  readonly unknown: number;
  /**
   * The commands that each replica of the first group had executed when the run stopped waiting for them to catch up.
   */
  readonly executedCommands: readonly number[];
  /** The same for each further group. */
  readonly executedInMoreGroups?: readonly (readonly number[])[];
  /**
   * The work of the measured window. A replica's entry is null if it did not live to report it. `judge` is the
   * coordinator, which runs the checkers.
   */
  readonly work: {
    readonly replicas: readonly (WorkDone | null)[];
    readonly loads: readonly WorkDone[];
    readonly judge: { readonly cpu: number };
  };
  /** The usage of each node, replicas first. An entry is null if the node was down at the end. */
  readonly usage: readonly (Usage | null)[];
  readonly machine: MachineUsage;
  /** For how long the coordinator was suspended while the clients were active. */
  readonly suspended?: Micros;
  readonly io?: IoUsage;
  /** Only a run on a running cluster has this. */
  readonly roundTrips?: RoundTrips | undefined;
  /** `Replica.chosenOptions` of each replica of the first group, at the end of the run. */
  readonly chosenOptions?: readonly (Status | undefined)[];
  /** The nodes with members that were down at the end. What they lack is not checked. */
  readonly gone: readonly ReplicaId[];
  readonly lost: readonly LostReplica[];
  readonly treasonByGroup?: readonly Treason[];
  /** The members after each change, whether a scenario or an operator requested it. */
  readonly changedTo?: readonly (readonly ReplicaId[])[];
  /** This is false if a replica was killed, because its message counts were lost with it. */
  readonly messagesCounted: boolean;
  /** This is true if the run was cut short. Convergence is then not checked. */
  readonly interrupted: boolean;
  /**
   * This is true if states differ because a replica was still at work when the run ended, either on open requests or on
   * what it had missed while it was down.
   */
  readonly lagging: boolean;
  /** This is true if the replicas agreed only after one more command; see `SimulationHooks.neededCommand`. */
  readonly neededCommand?: boolean;
  /** This is null if the run had no scenario. */
  readonly faults:
    | (LiveFaultsOutcome &
        RangesOutcome & {
          readonly recoveredAfter: Micros | null;
          /** This is null if no membership change was requested. */
          readonly openChanges: readonly (OpenChange & Scope)[] | null;
        })
    | null;
  /** For an external system, these describe what the run has left in it and the errors of its adapter. */
  readonly outside?: Readonly<Record<"remains" | "errors", string | null> & { freedBy?: string | undefined }>;
  /** The first leader of an external system whose leader paxbench cannot choose. */
  readonly ownLeader?: number | undefined;
  /** The scheduling policy of the processes that the run has started. */
  readonly scheduling?: "batch" | "ordinary";
  /** The number of worker threads that held the nodes. */
  readonly threads?: number;
  /** This is true if a replica has its files where a sync does nothing. */
  readonly inMemory?: boolean;
  /** The clients' history in JSON Lines, or null if none was requested. */
  readonly history: string | null;
  /** This is the final sample of a whole history as a history of its own, or "". */
  readonly sample: string;
  readonly budgetEffect: BudgetEffect | null;
}
