/** Shows the ranges of a running cluster, and moves them. It is a client of the manager, and starts no node. */
import { setTimeout as sleep } from "node:timers/promises";
import { UsageError } from "../../sdk/core/errors.ts";
import { noReplicas, replicaSetOf, type Micros } from "../../sdk/core/ids.ts";
import type { RangeId } from "../../sdk/core/ranges.ts";
import { Moves, orderInterval } from "../../cluster/faults/moves.ts";
import { hasQuorum, type Quorums } from "../../cluster/faults/quorums.ts";
import { decodeMap, mapKey, nodeKey, type RangeMap } from "../../cluster/group/range-map.ts";
import type { GroupId, NodeId } from "../../cluster/group/spec.ts";
import type { ReplicaState } from "../../hosts/runtime/node/request-stats.ts";
import type { ClusterConfig } from "../../hosts/runtime/processes/config.ts";
import { Links } from "./gateway/links.ts";
import { Sessions } from "./gateway/sessions.ts";
import { lostMove } from "./map-audit.ts";

/** A node of the manager must respond within this many ms. */
const reachTimeout = 5000;
/** The manager gets this many ms to reply, which allows for an election. */
const managerTimeout = 10_000;
/** A node that has not reported its state this many ms after the manager's reply counts as not reached. */
const stateTimeout = 500;
/** During a move the map is read at this interval, in ms. */
const pollInterval = 50;

export interface RunningRange {
  readonly range: RangeId;
  /** The range's first key. */
  readonly from: string;
  readonly partition: GroupId;
  /** The partition to which it is being copied, or null. */
  readonly movingTo: GroupId | null;
}

export interface RunningNode {
  readonly node: string;
  readonly address: string;
  /** This is true if the node has ever registered with the manager. */
  readonly registered: boolean;
  readonly reached: boolean;
}

export interface PartitionsView {
  readonly version: number;
  readonly ranges: readonly RunningRange[];
  readonly nodes: readonly RunningNode[];
}

export class RunningPartitions {
  readonly #config: ClusterConfig;
  readonly #links: Links;
  readonly #sessions: Sessions;
  readonly #states = new Map<NodeId, ReplicaState>();

  /** The cluster must have partitions. */
  constructor(config: ClusterConfig) {
    this.#config = config;
    this.#links = new Links(config);
    this.#sessions = new Sessions(this.#links, noReplicas, "log");
    this.#links.on("received", (node, message) => message.type === "state" && this.#states.set(node, message.state));
  }

  /** Rejects with a `UsageError` if the manager does not reply, or has lost a move. */
  async look(): Promise<PartitionsView> {
    const links = this.#links;
    const { nodes: managers } = links.layout.groups.at(-1)!;
    if (!(await links.untilResponsive(managers, reachTimeout)))
      throw new UsageError(`no node of the manager is reached: ${links.unreached(managers)}`);
    const registered = await Promise.all(links.replicas.map((node) => this.#get(nodeKey(node))));
    const isKnown = (node: NodeId): boolean => links.isResponsive(node) || links.dialErrors.has(node);
    for (let waited = 0; waited < stateTimeout && !links.replicas.every(isKnown); waited += 10) await sleep(10);
    const reported = new Map(this.#states);
    const map = await this.#map();
    const lost = lostMove(links, reported, map);
    if (lost !== null) throw new UsageError(lost);
    const { version, ranges } = map;
    const starts = ["", ...this.#config.partitioning!.splits];
    return {
      version,
      ranges: ranges.map(({ owner, to }, range) => ({ range, from: starts[range]!, partition: owner, movingTo: to })),
      nodes: this.#config.replicas.map(({ host, port }, node) => ({
        node: links.layout.nameOf(node),
        address: `${host}:${port}`,
        registered: registered[node] !== null,
        reached: links.isResponsive(node),
      })),
    };
  }

  /** Returns whether the nodes that `look` has reached form a quorum of the partition. */
  reachesQuorum(partition: GroupId, quorums: Quorums): boolean {
    const { nodes, members: first } = this.#links.layout.groups[partition]!;
    const states = nodes.flatMap(
      (node) => this.#states.get(node)?.groups?.find(({ group }) => group === partition) ?? [],
    );
    const { members } = states.reduce((a, b) => (b.changes > a.changes ? b : a), { members: first, changes: 0 });
    const down = nodes.flatMap((node, replica) => (this.#links.isResponsive(node) ? [] : [replica]));
    return hasQuorum(quorums, members, replicaSetOf(down));
  }

  /** Resolves when the manager names the new owner. Rejects with a `UsageError` if the manager stops replying. */
  async move(range: RangeId, to: GroupId): Promise<void> {
    const links = this.#links;
    const moves = new Moves({
      get now(): Micros {
        return performance.now() * 1000;
      },
      layout: links.layout,
      isRunning: (node) => links.isResponsive(node),
      orderMove: (node, order) => links.send(node, { type: "move", order }),
    });
    moves.mapChanged(await this.#map());
    moves.want(range, to);
    const repeating = setInterval(() => moves.repeat(), orderInterval / 1000);
    try {
      for (; moves.open.length > 0; moves.mapChanged(await this.#map())) await sleep(pollInterval);
    } finally {
      clearInterval(repeating);
    }
  }

  close(): void {
    this.#links.close();
  }

  async #map(): Promise<RangeMap> {
    return decodeMap(await this.#get(mapKey), this.#links.layout.ranges);
  }

  async #get(key: string): Promise<Uint8Array | null> {
    const answered = await this.#sessions.submitToManager({ type: "get", key }, performance.now() + managerTimeout);
    if (answered !== null) return answered.result.value;
    const missing = this.#links.unreached(this.#links.layout.groups.at(-1)!.nodes);
    throw new UsageError(`the manager has not replied within ${managerTimeout / 1000} s${missing && `: ${missing}`}`);
  }
}
