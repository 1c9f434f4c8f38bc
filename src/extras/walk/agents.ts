/**
 * Hosts the agents of a walk with partitions. Their requests wait until a `run` step delivers them, and so do those that
 * clients send by themselves when a reply directs them to another group.
 */
import { Agent, agentInterval, nodeOfAgent } from "../../cluster/client/agent.ts";
import { decode } from "../../sdk/core/codec.ts";
import type { Micros } from "../../sdk/core/ids.ts";
import type { OperationResult } from "../../sdk/core/operation.ts";
import type { RangeId } from "../../sdk/core/ranges.ts";
import type { Request } from "../../sdk/core/request.ts";
import { moveCall, type MoveCall } from "../../cluster/engine/move-calls.ts";
import { decodeMap, isMoving, type RangeMap } from "../../cluster/group/range-map.ts";
import type { GroupId, NodeId } from "../../cluster/group/spec.ts";
import { learnerOf } from "../../hosts/sim/checked-group.ts";
import type { WalkedNode } from "./node.ts";
import type { Walk } from "./walk.ts";

interface Waiting {
  /** This is null for a client. */
  readonly from: NodeId | null;
  readonly to: NodeId;
  readonly group: GroupId;
  readonly request: Request;
}

export class WalkedAgents {
  /** The latest map that any agent has seen. */
  map: RangeMap;
  readonly #walk: Walk;
  /** The agent of each node that is up. */
  readonly #agents = new Map<NodeId, Agent>();
  #waiting: Waiting[] = [];
  #nextTick: Micros = 0;

  constructor(walk: Walk) {
    this.#walk = walk;
    this.map = decodeMap(null, walk.layout.ranges);
  }

  /** The time until the agents' next tick, or Infinity if there are none. */
  get wait(): Micros {
    return this.#agents.size === 0 ? Infinity : this.#nextTick - this.#walk.now;
  }

  /** Returns a range whose move is not complete, or -1. */
  get movingRange(): RangeId {
    return this.map.ranges.findIndex(isMoving);
  }

  /** This is true while a range moves, or an agent waits for a reply. */
  get areBusy(): boolean {
    return this.movingRange >= 0 || this.#agents.values().some(({ isBusy }) => isBusy);
  }

  started(node: WalkedNode, start: number): void {
    const walk = this.#walk;
    const { layout, groups, settings } = walk;
    if (settings.partitioning === undefined) return;
    const { id } = node;
    const sites = Array.from({ length: settings.replicas }, (_, distance) => (id + distance) % settings.replicas);
    const witnesses = groups.map((group) => group.witnesses);
    const agent = new Agent(
      {
        ...settings.partitioning,
        layout,
        node: id,
        start,
        address: `node ${id}`,
        sites,
        witnesses,
        learners: groups.map(learnerOf),
      },
      {
        get now(): Micros {
          return node.now;
        },
        reachable: (other) => walk.nodes[other]!.up || walk.now === 0,
        send: (to, group, request) => this.send(id, to, group, request),
        mapChanged: (map) => {
          settings.coverage?.mapChanged(map);
          if (map.version > this.map.version) this.map = map;
        },
      },
    );
    this.#agents.set(id, agent);
  }

  crashed(node: NodeId): void {
    this.#agents.delete(node);
    this.#waiting = this.#waiting.filter(({ to }) => to !== node);
    for (const agent of this.#agents.values()) agent.disconnected(node);
  }

  /** Gives a node of the manager the order to move a range. Returns false if that is impossible now. */
  move(node: NodeId, range: RangeId, to: GroupId): boolean {
    const { layout, trace, now } = this.#walk;
    const [agent, entry] = [this.#agents.get(node), this.map.ranges[range]];
    if (agent === undefined || entry === undefined || !layout.isManager(node)) return false;
    if (isMoving(entry) || to === entry.owner || to >= layout.ranges) return false;
    trace?.injected(now, { type: "move", range, to });
    agent.move({ range, to, epoch: entry.epoch });
    return true;
  }

  send(from: NodeId | null, to: NodeId, group: GroupId, request: Request): void {
    const { trace, now } = this.#walk;
    trace?.requested(now, trace.laneOf(group, to), now, request);
    if (from === null || !this.#walk.isBroken(from, to)) this.#waiting.push({ from, to, group, request });
  }

  /** Replies arrive at once. */
  reply(from: NodeId, group: GroupId, client: number, sequence: number, result: OperationResult | null): void {
    this.#agents.get(nodeOfAgent(client))?.reply(from, group, client, sequence, result);
  }

  /** Returns whether a call of this type from the node's mover is waiting. */
  hasCall(node: NodeId, type: MoveCall["type"]): boolean {
    return this.#waiting.some(
      ({ from, request: { operation } }) =>
        from === node && operation.type === "swap" && decode(moveCall, operation.value).type === type,
    );
  }

  /** Returns whether `advance` would deliver a request. */
  hasRequests(asleep: readonly NodeId[]): boolean {
    return this.#waiting.some((waiting) => isFree(waiting, asleep));
  }

  /** Delivers the waiting requests and makes the due tick, except at the nodes that are `asleep`. */
  advance(asleep: readonly NodeId[]): void {
    const { nodes, layout, now } = this.#walk;
    const free = this.#waiting.filter((waiting) => isFree(waiting, asleep));
    this.#waiting = this.#waiting.filter((waiting) => !isFree(waiting, asleep));
    for (const { to, group, request } of free) nodes[to]!.step(group, (replica) => replica.request([request], false));
    if (this.wait > 0) return;
    this.#nextTick = now + agentInterval;
    for (const [id, agent] of this.#agents)
      if (!asleep.includes(id)) agent.tick(nodes[id]!.byGroup[layout.manager!]?.engine!.machine);
  }
}

const isFree = ({ from, to }: Waiting, asleep: readonly NodeId[]): boolean =>
  !asleep.some((node) => node === from || node === to);
