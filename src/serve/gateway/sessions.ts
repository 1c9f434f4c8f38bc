/**
 * Submits operations to the replicas with the same client as a run uses. Each open operation has a session, which tries
 * one replica after another and makes the operation take effect once. Their timers do not keep the process alive.
 */
import { Client, type ClientHost } from "../../client/client.ts";
import { askOrder, Route } from "../../client/route.ts";
import type { ReadObserver } from "../../client/session.ts";
import { InvariantError } from "../../core/assert.ts";
import { millisecond, second, type Micros, type ReplicaId, type ReplicaSet } from "../../core/ids.ts";
import type { KeyResult, Operation, OperationResult } from "../../core/operation.ts";
import type { ReadKind } from "../../core/read-kind.ts";
import type { Request } from "../../core/request.ts";
import { firstGatewayClient, randomClientOffset } from "../../runtime/client-numbers.ts";
import { nearestTo } from "../../runtime/node/settings.ts";
import type { Members } from "../../transport/replies.ts";
import type { Links } from "./links.ts";

/** A session tries the next replica after this time without a reply. */
const attemptTimeout: Micros = second;

const now = (): Micros => Math.round(performance.now() * millisecond);

const neverCalled = (): never => {
  throw new InvariantError("a session of a gateway asks by itself");
};

export interface Answered {
  readonly result: KeyResult;
  /** The replica that has answered. */
  readonly replica: ReplicaId;
}

interface Session {
  readonly client: Client;
  timer?: NodeJS.Timeout;
  settle?: (answered: Answered | null) => void;
}

export class Sessions implements ClientHost {
  readonly readObservers: readonly ReadObserver[];
  readonly #links: Links;
  /**
   * Client numbers are random, because replicas remember the sessions of other gateways and of earlier incarnations of
   * this one.
   */
  readonly #firstClient = firstGatewayClient + randomClientOffset();
  readonly #sessions: Session[] = [];
  /** These two are indexed by home, which is the replica that a session tries first. */
  readonly #routes: readonly Route[];
  readonly #idle: readonly Session[][];
  #answering: ReplicaId = 0;

  constructor(links: Links, { members }: Members, witnesses: ReplicaSet, readBy: ReadKind) {
    const { replicas } = links;
    this.readObservers = [{ by: readBy, hasReads: false, began: () => {}, answered: () => {} }];
    this.#links = links;
    this.#routes = replicas.map(
      (home) =>
        new Route(
          askOrder("nearest", home, nearestTo(home, { replicas: replicas.length, topology: null }), witnesses),
          members,
        ),
    );
    this.#idle = replicas.map(() => []);
    links.on("linked", (replica, up) => {
      if (!up) for (const { client } of this.#sessions) client.disconnected(replica);
    });
    links.on("received", (replica, message) => {
      if (message.type !== "reply") return;
      this.#answering = replica;
      this.#sessions[message.client - this.#firstClient]?.client.reply(message.sequence, message.result, now());
    });
  }

  /**
   * Submits an operation on one key. Resolves to null if there is no reply by `deadline`, in ms. The operation may then
   * have taken effect, or may do so later.
   */
  submit(operation: Operation, home: ReplicaId, deadline: number): Promise<Answered | null> {
    const session = this.#idle[home]!.pop() ?? this.#newSession(home);
    return new Promise((resolve) => {
      const timer = setTimeout(() => {
        session.client.abandon(now());
        session.settle!(null);
      }, deadline - performance.now()).unref();
      session.settle = (answered) => {
        clearTimeout(timer);
        this.#idle[home]!.push(session);
        resolve(answered);
      };
      session.client.submit(operation, now());
    });
  }

  membersChanged({ members, changes }: Members): void {
    for (const route of this.#routes) route.membersChanged(members, changes);
    for (const { client } of this.#sessions) client.membersChanged();
  }

  // --- ClientHost ---

  reachable(replica: ReplicaId): boolean {
    return this.#links.isResponsive(replica);
  }

  send(to: ReplicaId, request: Request): void {
    this.#links.send(to, { type: "request", request });
  }

  setTimer(delay: Micros, index: number): void {
    const session = this.#sessions[index]!;
    clearTimeout(session.timer);
    session.timer = setTimeout(() => session.client.timer(now()), delay / millisecond).unref();
  }

  clearTimer(index: number): void {
    clearTimeout(this.#sessions[index]!.timer);
  }

  completed(
    _: Request,
    result: OperationResult,
    _latency: Micros,
    _shared: boolean,
    _sent: Micros,
    index: number,
  ): void {
    this.#sessions[index]!.settle!({ result: result as KeyResult, replica: this.#answering });
  }

  failed(): void {
    // A client fails only after `giveUp`, and these clients are abandoned instead.
  }

  #newSession(home: ReplicaId): Session {
    const index = this.#sessions.length;
    const route = this.#routes[home]!;
    const client = new Client(this.#firstClient + index, route, { next: neverCalled }, attemptTimeout, this, index);
    this.#sessions.push({ client });
    return this.#sessions[index]!;
  }
}
