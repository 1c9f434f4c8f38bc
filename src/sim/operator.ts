import { Operator, type OperatorHost } from "../client/operator.ts";
import { firstReplicas, replicaSetOf, type Micros, type ReplicaId, type ReplicaSet } from "../core/ids.ts";
import type { OperationResult } from "../core/operation.ts";
import type { RangeId } from "../core/ranges.ts";
import type { FaultEvent } from "../faults/bands.ts";
import { lastFaultOf, Liveness, type OpenChange } from "../faults/liveness.ts";
import { Moves, orderInterval } from "../faults/moves.ts";
import { quorumsOf } from "../faults/quorums.ts";
import type { GroupId } from "../group/spec.ts";
import { nearestFirst, oneWay } from "../network/topology.ts";
import { operatorNumber } from "./checked-shard.ts";
import type { Actor } from "./event-queue.ts";
import { nodeEvent } from "./node-events.ts";
import type { SimulatedReplica } from "./simulated-replica.ts";
import type { World } from "./world.ts";

const operatorEvent = { reply: 0, timer: 1, members: 2, moves: 3 } as const;

/** Hosts the operator in virtual time, at the site of replica 0. */
export class SimulatedOperator implements Actor, OperatorHost {
  readonly moves: Moves;
  readonly #world: World;
  readonly #operator: Operator;
  readonly #liveness: Liveness;
  #deadline: Micros = Infinity;
  #repeatsOrders = false;
  /** When the latest change completed. */
  completedAt: Micros = 0;

  constructor(world: World) {
    const { topology, replicas, spares = 0, requestTimeout, protocol, protocolOptions } = world.settings;
    const members = firstReplicas(replicas - spares);
    this.#world = world;
    this.#liveness = new Liveness(quorumsOf(protocol, replicas, protocolOptions));
    this.#operator = new Operator(operatorNumber, nearestFirst(topology, replicas, 0), members, requestTimeout, this);
    const { layout, nodes, queue } = world;
    this.moves = new Moves(layout.ranges, {
      get now(): Micros {
        return queue.now;
      },
      managers: layout.groups[layout.manager ?? -1]?.nodes ?? [],
      isUp: (node) => nodes[node]!.up,
      order: (to, order) =>
        nodes[to]!.toAgent(queue.now + oneWay(topology, 0, nodes[to]!.site), (agent) => agent.move(order)),
    });
  }

  move(range: RangeId, to: GroupId): void {
    this.moves.want(range, to);
    if (!this.#repeatsOrders) this.#awaitRepeat();
  }

  #awaitRepeat(): void {
    this.#repeatsOrders = this.moves.open.length > 0;
    if (this.#repeatsOrders) this.#world.queue.push(this.now + orderInterval, this, operatorEvent.moves);
  }

  get wanted(): ReplicaSet {
    return this.#operator.wanted;
  }

  get busy(): boolean {
    return this.#operator.busy;
  }

  want(members: ReplicaSet): void {
    this.#liveness.requested({ before: this.wanted, after: members, since: this.now });
    this.#operator.want(members);
  }

  /** The replica has crashed. As in a live run, the operator knows that at once. */
  lost(replica: ReplicaId): void {
    this.#operator.lost(replica);
  }

  /** See `Liveness.check`. Times count from `opens`. */
  openChanges(opens: Micros, events: readonly FaultEvent[]): OpenChange[] | null {
    const open = this.#liveness.check({
      loadEnd: opens + this.#world.settings.duration,
      lastFault: opens + lastFaultOf(events),
      down: this.#down,
      interrupted: false,
    });
    return open && open.map((change) => ({ ...change, since: change.since - opens }));
  }

  /** Returns true while a change is open that the running replicas can complete. */
  get isWorking(): boolean {
    return this.#liveness.expectsCompletion(this.#down);
  }

  get #down(): ReplicaSet {
    return replicaSetOf(this.#world.layout.peersOf(0).filter((node) => !this.#world.nodes[node]!.up));
  }

  /** Sends the operator the members that this replica knows. */
  sendMembers({ self, members, changes }: SimulatedReplica): void {
    const { queue, settings } = this.#world;
    queue.push(queue.now + oneWay(settings.topology, self, 0), this, operatorEvent.members, members, changes);
  }

  replyFrom(replica: SimulatedReplica, sequence: number, result: OperationResult | null): void {
    const { queue, settings } = this.#world;
    if (replica.changes > 0) this.sendMembers(replica);
    queue.push(queue.now + oneWay(settings.topology, replica.self, 0), this, operatorEvent.reply, sequence, 0, result);
  }

  handle(kind: number, a: number, b: number, payload: unknown): void {
    if (kind === operatorEvent.members) return this.#operator.membersChanged(a as ReplicaSet, b);
    if (kind === operatorEvent.reply) return this.#operator.reply(a, payload as OperationResult | null);
    if (kind === operatorEvent.moves) {
      this.moves.repeat();
      return this.#awaitRepeat();
    }
    if (this.#deadline > this.now) return;
    this.#deadline = Infinity;
    this.#operator.timer();
  }

  // --- OperatorHost ---

  get now(): Micros {
    return this.#world.queue.now;
  }

  reachable(replica: ReplicaId): boolean {
    return this.#world.nodes[replica]!.up;
  }

  ask(to: ReplicaId, sequence: number, members: ReplicaSet): void {
    const { queue, settings, nodes } = this.#world;
    const arrival = queue.now + oneWay(settings.topology, 0, to);
    queue.push(arrival, nodes[to]!, nodeEvent.change, sequence, members);
  }

  setTimer(delay: Micros): void {
    this.#deadline = this.now + delay;
    this.#world.queue.push(this.#deadline, this, operatorEvent.timer);
  }

  clearTimer(): void {
    this.#deadline = Infinity;
  }

  changeRequested(before: ReplicaSet, after: ReplicaSet): void {
    this.#world.changes?.requested(before, after, this.now);
  }

  changeCompleted(): void {
    this.completedAt = this.now;
    this.#liveness.completed(this.now);
    this.#world.recovery.completed(this.now);
    this.#world.changes?.completed(this.now);
  }
}
