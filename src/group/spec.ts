/**
 * A group is a set of replicas that run one protocol, and a node is a machine that holds at most one replica of each
 * group. A `ReplicaId` is an index within its group, so protocols know nothing of nodes or of other groups.
 */
import { keyOf } from "../core/command.ts";
import { firstReplicas, type ReplicaId, type ReplicaSet } from "../core/ids.ts";
import { keysOf, type Operation } from "../core/operation.ts";
import type { Protocol } from "../core/protocol.ts";
import type { StateMachine } from "../engine/machine.ts";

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
}

export interface GroupSpec extends Placement {
  readonly protocol: Protocol;
  readonly options: object;
  /** Creates the empty state of one incarnation of a replica. */
  readonly machine: () => StateMachine;
}

interface ClusterSize {
  readonly replicas: number;
  readonly spares?: number | undefined;
  readonly initialLeader: ReplicaId;
}

/**
 * Returns the placement of a cluster's first group, which has replica n on node n. Scenarios, the operator and reports
 * mean this group when they speak of the leader or the members.
 */
export const firstPlacement = ({ replicas, spares = 0, initialLeader }: ClusterSize): Placement => ({
  nodes: Array.from({ length: replicas }, (_, node) => node),
  members: firstReplicas(replicas - spares),
  initialLeader,
});

/** Returns the group's replica on that node, or -1 if it has none there. */
export const replicaOn = ({ nodes }: Placement, node: NodeId): ReplicaId => nodes.indexOf(node);

/** Returns the group's replicas on these nodes, in the same order. */
export const replicasOn = (placement: Placement, nodes: readonly NodeId[]): ReplicaId[] =>
  nodes.map((node) => replicaOn(placement, node)).filter((replica) => replica >= 0);

/** Returns the group that stores the operation's keys. Keys are spread over the groups by their hash. */
export const groupOf = (operation: Operation, groups: number): GroupId => {
  const [group, ...others] = new Set(keysOf(operation)?.map((key) => keyOf(key) % groups));
  if (operation.type === "scan" || others.length > 0)
    throw new RangeError(`a ${operation.type} spans several groups; allowed: operations on the keys of one`);
  return group ?? 0;
};
