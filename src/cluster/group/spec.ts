/**
 * A group is a set of replicas that run one protocol, and a node is a machine that holds at most one replica of each
 * group. A `ReplicaId` is an index within its group, so protocols know nothing of nodes or of other groups.
 */
import type { ReplicaId, ReplicaSet } from "../../sdk/core/ids.ts";
import type { Protocol } from "../../sdk/core/protocol.ts";
import type { StateMachine } from "../engine/machine.ts";
import type { RangeSettings } from "../engine/range-router.ts";

/** The index of a group in its cluster's list of groups. */
export type GroupId = number;
export type NodeId = number;

/** Where a group's replicas run. It is plain data, so it can be sent to threads and processes. */
export interface Placement {
  /** The node of each replica. */
  readonly nodes: readonly NodeId[];
  /** The members of a new cluster. The other replicas are spares. */
  readonly members: ReplicaSet;
  readonly initialLeader: ReplicaId;
  /** This is set if the group is a partition. */
  readonly ranges?: RangeSettings;
}

export interface GroupSpec extends Placement {
  readonly protocol: Protocol;
  readonly options: object;
  /** Creates the empty state of one incarnation of a replica. */
  readonly machine: (isSpeculative?: boolean) => StateMachine;
}

/** Returns the group's replica on that node, or -1 if it has none there. */
export const replicaOn = ({ nodes }: Placement, node: NodeId): ReplicaId => nodes.indexOf(node);
