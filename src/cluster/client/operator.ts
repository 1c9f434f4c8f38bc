import { InvariantError } from "../../sdk/core/assert.ts";
import type { Micros, ReplicaId, ReplicaSet } from "../../sdk/core/ids.ts";
import type { Operation, OperationResult } from "../../sdk/core/operation.ts";
import { Client, type ClientHost } from "./client.ts";
import { Route } from "./route.ts";

/** Connects the operator to the replicas, and hears how its changes end. */
export interface OperatorHost extends Pick<ClientHost, "setTimer" | "clearTimer"> {
  readonly now: Micros;
  reachable(replica: ReplicaId): boolean;
  /** Sends a replica the operator's request for these members. */
  ask(replica: ReplicaId, sequence: number, members: ReplicaSet): void;
  /** The operator is about to request this change for the first time. */
  changeRequested?(before: ReplicaSet, after: ReplicaSet): void;
  /** The change has completed. */
  changeCompleted(): void;
}

/** A change of members does nothing to the store. */
const nothing: Operation = { type: "txn", operations: [] };

const noWorkload = (): never => {
  throw new InvariantError("the operator has no workload");
};

/** A client that requests changes of one group's members, one after the other. */
export class Operator implements ClientHost {
  readonly #host: OperatorHost;
  readonly #route: Route;
  readonly #client: Client;
  readonly #queue: ReplicaSet[] = [];
  #wanted: ReplicaSet;

  /** Replicas are tried in this `order`, as far as they are `members`. */
  constructor(
    number: number,
    order: readonly ReplicaId[],
    members: ReplicaSet,
    requestTimeout: Micros,
    host: OperatorHost,
  ) {
    this.#host = host;
    this.#wanted = members;
    this.#route = new Route(order, members);
    this.#client = new Client(number, this.#route, { next: noWorkload }, requestTimeout, this);
  }

  /** The members after all changes that were requested so far. */
  get wanted(): ReplicaSet {
    return this.#queue.at(-1) ?? this.#wanted;
  }

  /** Returns true while a change is open. */
  get busy(): boolean {
    return this.#client.busy;
  }

  want(members: ReplicaSet): void {
    this.#queue.push(members);
    if (!this.busy) this.#ask();
  }

  /** A replica reports the members after the group's `changes`-th change. */
  membersChanged(members: ReplicaSet, changes: number): void {
    this.#route.membersChanged(members, changes);
    this.#client.membersChanged(this.#host.now);
  }

  /** A null `result` is a rejection. */
  reply(sequence: number, result: OperationResult | null): void {
    this.#client.reply(sequence, result, this.#host.now);
  }

  /** The connection to this replica has broken. */
  lost(replica: ReplicaId): void {
    this.#client.disconnected(replica, this.#host.now);
  }

  timer(): void {
    this.#client.timer(this.#host.now);
  }

  /** Gives up the open change, and drops those in the queue. */
  stop(): void {
    this.#queue.length = 0;
    this.#client.giveUp();
  }

  #ask(): void {
    const before = this.#wanted;
    this.#wanted = this.#queue.shift()!;
    this.#host.changeRequested?.(before, this.#wanted);
    this.#client.submit(nothing, this.#host.now);
  }

  // --- ClientHost ---

  reachable(replica: ReplicaId): boolean {
    return this.#host.reachable(replica);
  }

  send(to: ReplicaId, { sequence }: { readonly sequence: number }): void {
    this.#host.ask(to, sequence, this.#wanted);
  }

  setTimer(delay: Micros, client: number): void {
    this.#host.setTimer(delay, client);
  }

  clearTimer(client: number): void {
    this.#host.clearTimer(client);
  }

  completed(): void {
    this.#host.changeCompleted();
    if (this.#queue.length > 0) this.#ask();
  }

  failed(): void {
    // Only `stop` makes a request fail, and then the run is over.
  }
}
