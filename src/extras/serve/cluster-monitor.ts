/** Keeps a `Monitor` for each group of a cluster, and the latest map of its ranges. */
import type { ReplicaId } from "../../sdk/core/ids.ts";
import type { RangeId } from "../../sdk/core/ranges.ts";
import type { Quorums } from "../../cluster/faults/quorums.ts";
import { changesMembers, groupOfScope, isClusterWide, type Fault } from "../../cluster/faults/scenario.ts";
import { Layout, type ClusterShape } from "../../cluster/group/layout.ts";
import { decodeMap, type RangeMap } from "../../cluster/group/range-map.ts";
import type { GroupId, NodeId } from "../../cluster/group/spec.ts";
import { faultText } from "../../report/faults.ts";
import type { ReplicaState } from "../../hosts/runtime/node/request-stats.ts";
import { Monitor, type Surroundings } from "./monitor.ts";
import { eventOf, type ClusterEvent, type Seen } from "./overview.ts";
import type { RunningRange } from "./running-partitions.ts";

const maxEvents = 100;

export interface ClusterSurroundings extends Pick<Surroundings, "requests"> {
  quorumsOf(group: GroupId): Quorums;
  processOf(node: NodeId): Seen["process"];
  /** Returns the age of the group's oldest open write, in ms. */
  waited(group: GroupId): number;
}

export class ClusterMonitor {
  readonly layout: Layout;
  /** The first has the samples of the whole cluster. */
  readonly groups: readonly Monitor[];
  /** The latest map that a node of the manager has reported. */
  map: RangeMap;
  readonly #starts: readonly string[];
  readonly #notes: ClusterEvent[] = [];

  constructor(shape: ClusterShape, surroundings: ClusterSurroundings) {
    const layout = (this.layout = new Layout(shape));
    this.#starts = ["", ...(shape.partitioning?.splits ?? [])];
    this.map = decodeMap(null, layout.ranges);
    // A node counts its requests once for all its groups, and the manager's are not part of the load.
    const counted = (): Monitor[] => this.groups.slice(0, shape.partitioning?.spread === true ? layout.ranges : 1);
    this.groups = layout.groups.map(
      ({ nodes, members }, group) =>
        new Monitor(
          nodes.length,
          { members, changes: 0 },
          {
            quorums: surroundings.quorumsOf(group),
            processOf: (replica) => surroundings.processOf(nodes[replica]!),
            waited: () => surroundings.waited(group),
            requests: surroundings.requests,
            sampled: () => (group === 0 ? counted() : []),
          },
        ),
    );
  }

  get ranges(): RunningRange[] {
    return this.map.ranges.map(({ owner, to }, range) => ({
      range,
      from: this.#starts[range]!,
      partition: owner,
      movingTo: to,
    }));
  }

  /** The latest events of all groups, oldest first. */
  get events(): ClusterEvent[] {
    const { layout } = this;
    const all = this.groups.flatMap(({ overview }, group) =>
      overview.events.flatMap(({ changesMembers, ...event }) => {
        const sharing = layout.groupsOn(layout.groups[group]!.nodes[0]!);
        // Groups that share a node all notice its faults.
        const isOfNode = (event.kind === "fault" || event.kind === "repair") && changesMembers !== true;
        if (sharing.length > 1 && isOfNode) return group === 0 ? event : [];
        if (layout.manager === null) return event;
        const mark = event.mark && `${group === layout.manager ? "M" : `P${group}`} ${event.mark}`;
        return { ...event, group, text: `${this.nameOf(group)}: ${event.text}`, ...(mark && { mark }) };
      }),
    );
    return [...all, ...this.#notes].sort((a, b) => a.time - b.time).slice(-maxEvents);
  }

  rangesOf(group: GroupId): RangeId[] {
    return this.map.ranges.flatMap(({ owner }, range) => (owner === group ? range : []));
  }

  nameOf(group: GroupId): string {
    return group === this.layout.manager ? "manager" : `partition ${group}`;
  }

  /** Notes an event of the whole cluster. */
  note(text: string, mark?: string): void {
    this.#add({ time: Date.now() / 1000, kind: "info", text, ...(mark !== undefined && { mark }) });
  }

  record(node: NodeId, state: ReplicaState): void {
    const replica = this.#replicaOn(node);
    for (const own of state.groups ?? [{ group: 0 }]) this.groups[own.group]!.record(replica, { ...state, ...own });
    const [before, map] = [this.map, state.map];
    if (map === undefined || map.version <= before.version) return;
    this.map = map;
    for (const [range, { owner }] of map.ranges.entries())
      if (owner !== before.ranges[range]!.owner)
        this.note(`partition ${owner} serves range ${range}`, `P${owner} range ${range}`);
  }

  /** See `Monitor.lost`. */
  lost(node: NodeId): void {
    for (const group of this.layout.groupsOn(node)) this.groups[group]!.lost(this.#replicaOn(node));
  }

  /** Returns the groups that a step hits, which include all that share their nodes. */
  groupsHitBy(fault: Fault): readonly GroupId[] {
    const { layout } = this;
    if (isClusterWide(fault)) return [...layout.groups.keys()];
    return layout.groupsOn(layout.groups[groupOfScope(fault, layout.manager)]!.nodes[0]!);
  }

  /** Notes a step as one event, before its effects show. */
  injecting(fault: Fault): void {
    if (fault.type === "move") return this.note(faultText(fault));
    if (isClusterWide(fault)) {
      for (const { overview } of this.groups) overview.hitBy(fault);
      return this.#add(eventOf(fault));
    }
    // An event gets the name of the group that notes it.
    const { partition: _partition, manager: _manager, ...unscoped } = fault;
    const groups = changesMembers(fault) ? [groupOfScope(fault, this.layout.manager)] : this.groupsHitBy(fault);
    for (const group of groups) this.groups[group]!.overview.injecting(unscoped);
  }

  stop(): void {
    for (const monitor of this.groups) monitor.stop();
  }

  #add(event: ClusterEvent): void {
    this.#notes.push(event);
    if (this.#notes.length > maxEvents) this.#notes.shift();
  }

  #replicaOn(node: NodeId): ReplicaId {
    return this.layout.peersOf(node).indexOf(node);
  }
}
