/**
 * Each node of a cluster with partitions has an agent, which is a client of the groups. It registers the node with the
 * manager. On the manager's nodes it also moves ranges. Like a replica, it has no I/O and no clock of its own.
 */
import { hasReplica, millisecond, second, type Micros, type ReplicaId, type ReplicaSet } from "../../sdk/core/ids.ts";
import type { KeyResult, OperationResult } from "../../sdk/core/operation.ts";
import { firstAgent, type RangeId } from "../../sdk/core/ranges.ts";
import type { Request } from "../../sdk/core/request.ts";
import type { StateMachine } from "../engine/machine.ts";
import type { Layout } from "../group/layout.ts";
import { decodeMap, isMoving, mapKey, nodeKey, type MoveOrder, type RangeMap } from "../group/range-map.ts";
import type { GroupId, NodeId } from "../group/spec.ts";
import { Client, noWorkload, type ClientHost } from "./client.ts";
import type { Learner } from "./learner.ts";
import { Mover, type Call, type Task } from "./mover.ts";
import { Route } from "./route.ts";

/** The host calls `tick` at this interval, unless the agent is done. */
export const agentInterval: Micros = 50 * millisecond;
/** A call goes to the next replica after this time without a reply. */
const callTimeout: Micros = second;
/** Replica n of the manager looks into a move that has not advanced for n + 1 times this long. */
const takeOverTimeout: Micros = second;
const defaultPartBytes = 2 ** 18;

/** An agent's client number consists of the node's start, the lane and the node, so any replica can send it a reply. */
const [maxNodes, maxLanes] = [2 ** 13, 2 ** 9];
export const maxStarts = 2 ** 28;
export const nodeOfAgent = (client: number): NodeId => client % maxNodes;

export interface AgentSettings {
  readonly layout: Layout;
  readonly node: NodeId;
  /** This number is below `maxStarts`, and differs for each start of the node, because replicas remember sessions. */
  readonly start: number;
  /** The node registers with this address. */
  readonly address: string;
  /** All sites, by their distance from the node. */
  readonly sites: readonly number[];
  /** The witnesses of each group, which get no requests. */
  readonly witnesses: readonly ReplicaSet[];
  /** The learner of each group, where it has one. Agents use it only if they cannot trust a single replica. */
  readonly learners: readonly (Learner | null)[];
  /** See `Partitioning` for these two. */
  readonly partBytes?: number | undefined;
  readonly minParts?: number | undefined;
}

export interface AgentHost {
  readonly now: Micros;
  reachable(node: NodeId): boolean;
  send(node: NodeId, group: GroupId, request: Request): void;
  /** The agent has seen a later map than before. */
  mapChanged(map: RangeMap): void;
}

export class Agent {
  /** The latest map that the agent has seen. */
  map: RangeMap;
  readonly #settings: AgentSettings;
  readonly #host: AgentHost;
  /** Lane r moves range r, and the last one registers the node. So a group that is down holds up no other move. */
  readonly #lanes = new Map<number, Lane>();
  readonly #movers: Mover[] = [];
  /** For each range that has moved, when its entry last changed or was last looked into. */
  readonly #since: Micros[] = [];

  constructor(settings: AgentSettings, host: AgentHost) {
    const { layout, node, address } = settings;
    this.#settings = settings;
    this.#host = host;
    this.map = decodeMap(null, layout.ranges);
    const operation = { type: "put", key: nodeKey(node), value: new TextEncoder().encode(address) } as const;
    this.#lane(layout.ranges).run(once({ group: layout.manager!, operation }));
  }

  /** This is true while the agent waits for a reply. */
  get isBusy(): boolean {
    return this.#lanes.values().some(({ isBusy }) => isBusy);
  }

  /** This is true if the agent needs no more ticks. */
  get isDone(): boolean {
    const { layout, node } = this.#settings;
    return !layout.isManager(node) && !this.isBusy;
  }

  /** Repeats overdue calls. On a node of the manager, `state` is that of its replica, which shows the open moves. */
  tick(state: StateMachine | undefined): void {
    const { layout, node } = this.#settings;
    const { now } = this.#host;
    for (const lane of this.#lanes.values()) lane.tick();
    if (state === undefined) return;
    this.#see(decodeMap((state.read({ type: "get", key: mapKey }) as KeyResult).value, layout.ranges));
    const timeout = (layout.peersOf(node).indexOf(node) + 1) * takeOverTimeout;
    for (const [range, entry] of this.map.ranges.entries()) {
      if (!isMoving(entry) || now - this.#since[range]! < timeout || this.#lane(range).isBusy) continue;
      this.#since[range] = now;
      this.#lane(range).run(this.#mover(range).takeOver(entry));
    }
  }

  /** Begins a move, unless the agent is at work on that range. The sender repeats its order until the map shows it. */
  move(order: MoveOrder): void {
    const lane = order.range in this.map.ranges ? this.#lane(order.range) : undefined;
    if (lane?.isBusy === false) lane.run(this.#mover(order.range).begin(order));
  }

  /** Takes a reply to any start of this node's agent, and ignores those to earlier ones. */
  reply(from: NodeId, group: GroupId, client: number, sequence: number, result: OperationResult | null): void {
    this.#lanes.get(client)?.reply(from, group, sequence, result);
  }

  /** The connection to this node has broken. */
  disconnected(node: NodeId): void {
    for (const lane of this.#lanes.values()) lane.disconnected(node);
  }

  #lane(index: number): Lane {
    const { node, start } = this.#settings;
    const number = firstAgent + (start * maxLanes + index) * maxNodes + node;
    if (!this.#lanes.has(number)) this.#lanes.set(number, new Lane(number, this.#settings, this.#host));
    return this.#lanes.get(number)!;
  }

  #mover(range: RangeId): Mover {
    const { layout, partBytes = defaultPartBytes, minParts = 1 } = this.#settings;
    const settings = { manager: layout.manager!, ranges: layout.ranges, partBytes, minParts, seen: this.#see };
    return (this.#movers[range] ??= new Mover(range, settings));
  }

  readonly #see = (map: RangeMap): void => {
    if (map.version <= this.map.version) return;
    for (const [range, { epoch, to }] of map.ranges.entries()) {
      const before = this.map.ranges[range]!;
      if (epoch !== before.epoch || to !== before.to) this.#since[range] = this.#host.now;
    }
    this.map = map;
    this.#host.mapChanged(map);
  };
}

function* once(call: Call): Task {
  yield call;
}

/** Runs one task at a time. It has a client for each group, and uses the group as that client's index. */
class Lane implements ClientHost {
  readonly #number: number;
  readonly #settings: AgentSettings;
  readonly #host: AgentHost;
  readonly #clients: Client[] = [];
  #task: Task | null = null;
  #call: Call | null = null;
  #deadline: Micros = Infinity;

  constructor(number: number, settings: AgentSettings, host: AgentHost) {
    this.#number = number;
    this.#settings = settings;
    this.#host = host;
  }

  get isBusy(): boolean {
    return this.#call !== null;
  }

  run(task: Task): void {
    this.#task = task;
    this.#continueWith(task.next());
  }

  tick(): void {
    const { now } = this.#host;
    if (this.#deadline <= now) this.#clients[this.#call!.group]!.timer(now);
  }

  reply(from: NodeId, group: GroupId, sequence: number, result: OperationResult | null): void {
    const { now } = this.#host;
    const learner = this.#learnerOf(group);
    if (learner === null) return this.#clients[group]?.reply(sequence, result, now);
    const replica = this.#nodesOf(group).indexOf(from);
    const accepted = replica < 0 ? null : learner.count(replica, this.#number, sequence, result, undefined, now);
    if (accepted !== null) this.#clients[group]!.reply(sequence, accepted.result, now);
  }

  disconnected(node: NodeId): void {
    const group = this.#call?.group;
    if (group !== undefined) this.#clients[group]!.disconnected(this.#nodesOf(group).indexOf(node), this.#host.now);
  }

  // --- ClientHost ---

  reachable(replica: ReplicaId, group: GroupId): boolean {
    return this.#host.reachable(this.#nodesOf(group)[replica]!);
  }

  send(to: ReplicaId, request: Request, group: GroupId): void {
    const sent: Request = this.#call!.exclusive === true ? { ...request, exclusive: true } : request;
    const toAll = this.#learnerOf(group)?.multicast(sent, this.#host.now) ?? null;
    if (toAll === null) return this.#host.send(this.#nodesOf(group)[to]!, group, sent);
    for (const node of this.#nodesOf(group)) if (this.#host.reachable(node)) this.#host.send(node, group, toAll);
  }

  setTimer(delay: Micros): void {
    this.#deadline = this.#host.now + delay;
  }

  clearTimer(): void {
    this.#deadline = Infinity;
  }

  completed(_: Request, result: OperationResult): void {
    this.#continueWith(this.#task!.next(result as KeyResult));
  }

  failed(): void {
    // Only `giveUp` makes a request fail, and an agent never gives up.
  }

  // --- Helpers. ---

  #continueWith({ done, value: call }: IteratorResult<Call, void>): void {
    this.#call = done === true ? null : call;
    if (done !== true)
      (this.#clients[call.group] ??= this.#clientOf(call.group)).submit(call.operation, this.#host.now);
  }

  /** An agent does not hear of changes of members, so it tries the spares too, after the first members. */
  #clientOf(group: GroupId): Client {
    const { layout, sites, node, witnesses } = this.#settings;
    const isSpare = (replica: ReplicaId): number => Number(!hasReplica(layout.groups[group]!.members, replica));
    const order = layout
      .nearest(group, sites, node)
      .filter((replica) => !hasReplica(witnesses[group]!, replica))
      .sort((a, b) => isSpare(a) - isSpare(b));
    return new Client(this.#number, new Route(order), noWorkload, callTimeout, this, group);
  }

  #learnerOf(group: GroupId): Learner | null {
    const learner = this.#settings.learners[group];
    return learner?.trustsReplicas === false ? learner : null;
  }

  #nodesOf(group: GroupId): readonly NodeId[] {
    return this.#settings.layout.groups[group]!.nodes;
  }
}
