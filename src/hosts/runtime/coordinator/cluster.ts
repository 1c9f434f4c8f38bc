/**
 * The interfaces between the coordinator and the nodes of a run, which may be threads, processes or an external system.
 */
import type { ReplicaId } from "../../../sdk/core/ids.ts";
import type { Treachery } from "../../../sdk/core/treachery.ts";
import type { MaintenanceRequest } from "../../../cluster/faults/maintenance.ts";
import type { Unsynced } from "../../../cluster/faults/scenario.ts";
import type { MoveOrder } from "../../../cluster/group/range-map.ts";
import type { GroupId } from "../../../cluster/group/spec.ts";
import type { SliceMessage } from "../node/control.ts";
import type { ConfChangeRequest } from "../node/members.ts";
import type { Phase } from "../node/phase.ts";
import type { Report } from "../node/reports.ts";
import type { Speed } from "../node/slow-core.ts";
import type { LinkCondition } from "../../../cluster/network/condition.ts";
import type { RoundTrips } from "../../../cluster/network/round-trips.ts";

/** Lets the coordinator control the nodes of a run. They are numbered as in hosts/runtime/nodes.ts. */
export interface Cluster {
  /** The number of nodes that have not ended. */
  readonly running: number;
  /** The number of requests answered so far. */
  readonly completed: number;
  /** A cluster may end the warm-up or the measured window early, by setting this and calling `changed`. */
  readonly isDone?: boolean;
  /** The processes of its nodes, if other clusters may have processes at the same time. */
  readonly pids?: readonly number[];
  /** A running cluster measures its round trips before the load starts, and tells the loads where they are. */
  measureRoundTrips?(): Promise<RoundTrips | undefined>;
  enter(phase: Phase): void;
  /**
   * Sets the conditions of a node's outgoing links. When a cut ends, both ends see the link go down and up again before
   * any later frame arrives.
   */
  impose(from: ReplicaId, links: readonly LinkCondition[]): void;
  /** Tells the loads whether the cluster is free of faults from now on. */
  setHealthy(healthy: boolean): void;
  /** Passes the last writes of a further load to the first one, if the cluster can have several. */
  handOver?(lastWrites: string): void;
  /**
   * Sends an operator's request to a replica, which answers with reports. A cluster with fixed members leaves this out.
   */
  ask?(replica: ReplicaId, change: ConfChangeRequest, group: GroupId): void;
  /** Asks a replica for a snapshot, a leadership transfer or an empty command, if the cluster supports that. */
  maintain?(replica: ReplicaId, request: MaintenanceRequest): void;
  /** Asks a node of the manager to move a range, if the cluster can have partitions. */
  move?(node: number, order: MoveOrder): void;
  /** Makes a node misbehave in this way, also after a restart, if the cluster supports that. */
  betray?(node: number, treachery: Treachery): void;
  /** Changes the speed of a node, also after a restart, if the cluster supports that. */
  setSpeed?(node: number, change: Partial<Speed>): void;
  /** Asks each replica for a `state` report, if the cluster supports that. */
  requestStatus?(): void;
  /** Freezes or thaws all nodes, if the cluster supports that. */
  tellAll?(message: SliceMessage): void;
  /** This is null if the run did not start the nodes. */
  readonly machines: Machines | null;
  /** Ends all nodes, whatever they are doing. */
  terminate(): Promise<void>;
}

/** The machines of the replicas, into which a scenario injects faults. A fault hits all replicas of a node. */
export interface Machines {
  /**
   * Ends the node at once, so that nothing in its memory survives. With `unsynced` its machine also loses power, and
   * the value says what becomes of the records that were not synced.
   */
  kill(replica: ReplicaId, unsynced?: Unsynced): void;
  /** Changes one byte in the journal of a killed node. This is left out if the journal is not paxbench's. */
  damage?(replica: ReplicaId): void;
  /** Empties the disk of a killed node. This is left out if a node cannot start without its journal. */
  wipe?(replica: ReplicaId): void;
  /** Starts a killed node on the journals that it left. */
  restart(replica: ReplicaId): void;
  /** Suspends a node until `resume`. */
  pause(replica: ReplicaId): void;
  resume(replica: ReplicaId): void;
}

export interface ClusterListener {
  reported(node: number, report: Report): void;
  /** The node was killed, and all its earlier reports have arrived. */
  killed(replica: ReplicaId): void;
  /** A power cut took records that a replica of this group had treated as durable. */
  recordsLost(group: GroupId): void;
  /**
   * The node stopped by itself because its machine failed, or it does not start again. `brokenGroups` is given if it
   * stopped on a broken invariant, and names the groups that have lost records and may be the cause.
   */
  lost(replica: ReplicaId, reason: string, brokenGroups?: readonly GroupId[]): void;
  /** The node has restarted, and all further reports come from its new incarnation. */
  restarted(replica: ReplicaId): void;
  /** A node ended unexpectedly, so the run cannot go on. */
  failed(name: string, reason: unknown): void;
  /** A property of the `Cluster`, such as `running`, has changed. */
  changed(): void;
}
