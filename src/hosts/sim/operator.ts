import { Operator, type OperatorHost } from "../../cluster/client/operator.ts";
import type { Micros, ReplicaId, ReplicaSet } from "../../sdk/core/ids.ts";
import type { OperationResult } from "../../sdk/core/operation.ts";
import { firstAgent } from "../../sdk/core/ranges.ts";
import type { Layout } from "../../cluster/group/layout.ts";
import type { GroupId } from "../../cluster/group/spec.ts";
import { operatorNumber } from "./checked-shard.ts";
import type { Actor } from "./event-queue.ts";
import { eventFor, nodeEvent } from "./node-events.ts";
import { behaviourOf } from "./revisions.ts";
import type { SimulatedNode } from "./simulated-node.ts";
import type { SimulatedReplica } from "./simulated-replica.ts";
import type { World } from "./world.ts";

/** With partitions each client has a number for every range, so the numbers of a large load pass `operatorNumber`. */
export const operatorNumberIn = ({ manager }: Layout): number => (manager === null ? operatorNumber : firstAgent - 1);

const operatorEvent = { reply: 0, timer: 1, members: 2 } as const;

/** Hosts the operator of one group in virtual time, at the first site. */
export class SimulatedOperator implements Actor, OperatorHost {
  readonly operator: Operator;
  readonly #world: World;
  readonly #group: GroupId;
  #deadline: Micros = Infinity;
  /** When the latest change completed. */
  completedAt: Micros = 0;

  constructor(world: World, group: GroupId) {
    const { layout, settings } = world;
    const order = layout.nearest(group, behaviourOf(settings).nearestFirst(settings.topology, settings.replicas, 0));
    this.#world = world;
    this.#group = group;
    const { members } = layout.groups[group]!;
    this.operator = new Operator(operatorNumberIn(layout), order, members, settings.requestTimeout, this);
  }

  /** Sends the operator the members that this replica knows. */
  sendMembers({ node, members, changes }: SimulatedReplica): void {
    this.#world.queue.push(this.#arrivalFrom(node), this, operatorEvent.members, members, changes);
  }

  replyFrom(replica: SimulatedReplica, sequence: number, result: OperationResult | null): void {
    if (replica.changes > 0) this.sendMembers(replica);
    this.#world.queue.push(this.#arrivalFrom(replica.node), this, operatorEvent.reply, sequence, 0, result);
  }

  handle(kind: number, a: number, b: number, payload: unknown): void {
    if (kind === operatorEvent.members) return this.operator.membersChanged(a as ReplicaSet, b);
    if (kind === operatorEvent.reply) return this.operator.reply(a, payload as OperationResult | null);
    if (this.#deadline > this.now) return;
    this.#deadline = Infinity;
    this.operator.timer();
  }

  // --- OperatorHost ---

  get now(): Micros {
    return this.#world.queue.now;
  }

  reachable(replica: ReplicaId): boolean {
    return this.#nodeOf(replica).up || !behaviourOf(this.#world.settings).noticesCrashes;
  }

  ask(to: ReplicaId, sequence: number, members: ReplicaSet): void {
    const { queue, network } = this.#world;
    const node = this.#nodeOf(to);
    const arrival = network.fromSite(0, node.id, queue.now);
    queue.push(arrival, node, eventFor(this.#group, nodeEvent.change), sequence, members);
  }

  setTimer(delay: Micros): void {
    this.#deadline = this.now + delay;
    this.#world.queue.push(this.#deadline, this, operatorEvent.timer);
  }

  clearTimer(): void {
    this.#deadline = Infinity;
  }

  changeRequested(before: ReplicaSet, after: ReplicaSet): void {
    this.#world.steps[this.#group]!.changeRequested(before, after);
  }

  changeCompleted(): void {
    this.completedAt = this.now;
    this.#world.recovery.completed(this.now);
    this.#world.steps[this.#group]!.changeCompleted();
  }

  // --- Helpers. ---

  #nodeOf(replica: ReplicaId): SimulatedNode {
    const { nodes, layout } = this.#world;
    return nodes[layout.groups[this.#group]!.nodes[replica]!]!;
  }

  #arrivalFrom({ id }: SimulatedNode): Micros {
    return this.#world.network.toSite(id, 0, this.now);
  }
}
