/**
 * Says which groups a cluster has, and on which nodes. Without partitions it has one group, with replica n on node n. With
 * partitions, group g serves range g at first, and the last group is the manager, which has the last nodes to itself.
 */
import { firstReplicas, type ReplicaId } from "../../sdk/core/ids.ts";
import type { GroupId, NodeId, Placement } from "./spec.ts";

/** Describes a cluster with partitions. It is plain data, so it can be sent to threads and processes. */
export interface Partitioning {
  /** The first key of each range but the first, in ascending order. There are as many partitions as ranges. */
  readonly splits: readonly string[];
  /** If this is true, each partition has nodes of its own. Otherwise all share the same nodes. */
  readonly spread: boolean;
  /** The number of the manager's replicas, and how many of them, the last ones, begin as spares. The default is none. */
  readonly managers: number;
  readonly managerSpares?: number | undefined;
  /** A range moves in parts of this many bytes. The default is 256 KiB. */
  readonly partBytes?: number | undefined;
  /** Even a small range moves in this many parts. The default is 1. */
  readonly minParts?: number | undefined;
}

export interface ClusterShape {
  /** The number of replicas of each partition, spares included. */
  readonly replicas: number;
  readonly spares?: number;
  readonly initialLeader: ReplicaId;
  readonly partitioning?: Partitioning | undefined;
}

/** The groups and the agents must fit into the byte that begins each frame. */
export const maxPartitions = 250;

/** Returns the number of nodes that hold replicas. */
export const nodeCountOf = ({ replicas, partitioning }: Pick<ClusterShape, "replicas" | "partitioning">): number =>
  partitioning === undefined
    ? replicas
    : replicas * (partitioning.spread ? partitioning.splits.length + 1 : 1) + partitioning.managers;

export class Layout {
  readonly groups: readonly Placement[];
  /** This is null without partitions. */
  readonly manager: GroupId | null;
  /** The number of ranges, and of partitions. It is 1 without partitions. */
  readonly ranges: number;
  /** The site of each node. Replica n of a partition is at site n. */
  readonly sites: readonly number[];
  readonly #groupsOn: readonly GroupId[][];

  constructor(shape: ClusterShape) {
    const { replicas, spares = 0, initialLeader, partitioning } = shape;
    const { splits = [], spread = false, managers = 0, managerSpares = 0 } = partitioning ?? {};
    const members = replicas - spares;
    const count = splits.length + 1;
    const firstManager = nodeCountOf(shape) - managers;
    const groups = numbers(0, count).map((first): Placement => ({
      nodes: numbers(spread ? first * replicas : 0, replicas),
      members: firstReplicas(members),
      // On shared nodes the leaders take turns, so that no node does the leader's work for all groups.
      initialLeader: spread || first === 0 ? initialLeader : (initialLeader + first) % members,
      ...(partitioning && { ranges: { count, first } }),
    }));
    if (partitioning !== undefined)
      groups.push({
        nodes: numbers(firstManager, managers),
        members: firstReplicas(managers - managerSpares),
        initialLeader: 0,
      });
    this.groups = groups;
    this.manager = partitioning === undefined ? null : count;
    this.ranges = count;
    this.sites = numbers(0, firstManager + managers).map((node) =>
      node < firstManager ? node % replicas : (node - firstManager) % members,
    );
    this.#groupsOn = this.sites.map(() => []);
    for (const [group, { nodes }] of groups.entries()) for (const node of nodes) this.#groupsOn[node]!.push(group);
  }

  /** The number of nodes that hold replicas. */
  get nodes(): number {
    return this.sites.length;
  }

  /** Returns the groups that have a replica on the node. They all have the same nodes. */
  groupsOn(node: NodeId): readonly GroupId[] {
    return this.#groupsOn[node]!;
  }

  /** Returns the nodes that hold the same groups as this one, including itself. Only they exchange a protocol's messages. */
  peersOf(node: NodeId): readonly NodeId[] {
    return this.groups[this.groupsOn(node)[0]!]!.nodes;
  }

  /** Returns the node's peer at a site, if it has one. The clients at that site reach the node over that peer's links. */
  peerAt(node: NodeId, site: number): NodeId | undefined {
    return this.peersOf(node).find((peer) => this.sites[peer] === site);
  }

  /** Returns the nodes that have one of these replicas of some group, in ascending order. */
  nodesOf(replicasOf: (group: GroupId) => readonly ReplicaId[]): NodeId[] {
    const all = this.groups.flatMap(({ nodes }, group) => replicasOf(group).map((replica) => nodes[replica]!));
    return [...new Set(all)].sort((a, b) => a - b);
  }

  isManager(node: NodeId): boolean {
    return this.groupsOn(node)[0] === this.manager;
  }

  /** Returns whether two nodes exchange any frames. Agents call across groups, but only from or to the manager. */
  areLinked(a: NodeId, b: NodeId): boolean {
    return a !== b && (this.peersOf(a).includes(b) || this.isManager(a) || this.isManager(b));
  }

  /** Returns the group's replicas in the order of their `sites`. The one on the node `self` comes first. */
  nearest(group: GroupId, sites: readonly number[], self?: NodeId): ReplicaId[] {
    const { nodes } = this.groups[group]!;
    const rank = (replica: ReplicaId): number =>
      nodes[replica] === self ? -1 : sites.indexOf(this.sites[nodes[replica]!]!);
    return [...nodes.keys()].sort((a, b) => rank(a) - rank(b));
  }

  /** Returns the name that messages and results use for a node. */
  nameOf(node: NodeId): string {
    const groups = this.groupsOn(node);
    const replica = this.peersOf(node).indexOf(node);
    if (this.isManager(node)) return `manager ${replica}`;
    return groups.length === this.ranges ? `replica ${replica}` : `replica ${replica} of partition ${groups[0]}`;
  }

  /** Names the group in a violation, if the cluster has several. */
  inGroup<V extends { readonly check?: string; readonly detail: string }>(violation: V, group: GroupId): V {
    if (this.manager === null || violation.check === "serializable") return violation;
    return {
      ...violation,
      detail: `${group === this.manager ? "manager" : `partition ${group}`}: ${violation.detail}`,
    };
  }
}

const numbers = (first: number, count: number): number[] => Array.from({ length: count }, (_, index) => first + index);
