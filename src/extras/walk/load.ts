/**
 * Hosts the load generator in a walk. The steps decide when a request is sent, and to which node. Only with partitions or
 * transactions does a client act on a reply by itself, and only with transactions do its timers fire, in `run` steps.
 */
import type { RecordedHistory } from "../../check/recorded-history.ts";
import type { Client } from "../../cluster/client/client.ts";
import type { LoadHost } from "../../cluster/client/load-host.ts";
import { Load } from "../../cluster/client/load.ts";
import { atEachTimer } from "../../cluster/client/retries.ts";
import { millisecond, type Micros, type ReplicaSet } from "../../sdk/core/ids.ts";
import type { Operation, OperationResult } from "../../sdk/core/operation.ts";
import type { ResponseHeader } from "../../sdk/core/read-kind.ts";
import type { Request } from "../../sdk/core/request.ts";
import type { ClientEnv, Draw, OperationSource } from "../../sdk/core/workload.ts";
import type { GroupId, NodeId } from "../../cluster/group/spec.ts";
import { targetOf } from "../../hosts/sim/checked-group.ts";
import { origin } from "../../hosts/sim/true-time.ts";
import { WatchedTransactions } from "../../hosts/sim/watched-transactions.ts";
import type { Walk } from "./walk.ts";

export interface Attempt {
  /** This is the node that the client has chosen. Steps override that, unless the request goes to all nodes. */
  readonly node: NodeId;
  readonly group: GroupId;
  readonly request: Request;
}

/** With transactions, this is the clients' `requestTimeout`. It is that of a hundred steps. */
const timeout: Micros = 500 * millisecond;

/** Timers fire no sooner than this, or the closer's commands would fill the walk. */
const shortestDelay: Micros = 20 * millisecond;

/** A source whose next operation can be seen before it is drawn. */
class Lookahead implements OperationSource {
  readonly #source: OperationSource;
  #next: Draw | null = null;

  constructor(source: OperationSource) {
    this.#source = source;
  }

  peek(sequence: number): Draw {
    return (this.#next ??= this.#source.next(sequence));
  }

  next(sequence: number): Draw {
    const draw = this.peek(sequence);
    this.#next = null;
    return draw;
  }
}

export class WalkedLoad implements LoadHost {
  /** The clients that begin operations. With transactions, the load has further ones that act for them. */
  readonly clients: readonly Client[];
  readonly watcher: WatchedTransactions | undefined;
  readonly #walk: Walk;
  readonly #sources: Lookahead[] = [];
  readonly #load: Load;
  readonly #hasTransactions: boolean;
  /** With transactions, when the timer of each client is due, if it is set. */
  readonly #deadlines = new Map<number, Micros>();
  /** This is null except during `attempt`. */
  #attempts: Attempt[] | null = null;

  constructor(walk: Walk, history: RecordedHistory) {
    const { replicas, clients, seed, workload, workloadOptions, partitioning, transactions } = walk.settings;
    const nodes = Array.from({ length: replicas }, (_, node) => node);
    const create = (env: ClientEnv, options: object): OperationSource =>
      (this.#sources[env.client] = new Lookahead(workload.create(env, options)));
    this.#walk = walk;
    this.#hasTransactions = transactions !== undefined;
    const { coverage, death } = walk.settings;
    this.watcher = new WatchedTransactions({ clock: walk, trace: walk.trace, coverage }, death);
    this.#load = new Load(
      {
        workload: { create },
        workloadOptions,
        partitioning,
        transactions,
        layout: walk.layout,
        groups: walk.groups.map(targetOf),
        clients,
        sites: nodes,
        nearest: () => nodes,
        seed,
        ask: "nearest",
        openLoop: null,
        // With 0, a lost request for the map is repeated with the next attempt.
        requestTimeout: this.#hasTransactions ? timeout : 0,
        // The steps decide when a client repeats its request.
        retries: atEachTimer,
        think: 0,
        drawsStarts: false,
        unicast: walk.settings.unicast,
        lockRules: walk.settings.lockRules,
        history,
      },
      this,
    );
    this.clients = [...this.#load.clients];
  }

  /** The clients that have a request open, including those that act for others. */
  get busy(): Client[] {
    return this.#load.clients.filter(({ busy }) => busy);
  }

  /** The time until the next timer is due, or Infinity if none is set. */
  get wait(): Micros {
    return Math.min(...this.#deadlines.values()) - this.now;
  }

  fireDueTimers(): void {
    // A timer that is set meanwhile is not due, so the loop ends.
    for (const [index, deadline] of this.#deadlines) if (deadline <= this.now) this.#fire(index, this.now);
  }

  /** Clients that send requests by themselves must know the members. */
  membersChanged(members: ReplicaSet, change: number): void {
    if (this.#hasTransactions) this.#load.membersChanged(0, members, change);
  }

  reply(
    node: NodeId,
    group: GroupId,
    client: number,
    sequence: number,
    result: OperationResult | null,
    header?: ResponseHeader,
  ): void {
    this.#load.reply(node, group, client, sequence, result, header);
  }

  /** Returns the operation of the client's next request. */
  peek(index: number): Operation {
    return this.#sources[index]!.peek(this.clients[index]!.requests).operation;
  }

  /** Makes the client send its open request again, or else its next one. A request for the map may come with it. */
  attempt(index: number): Attempt[] {
    const attempts: Attempt[] = (this.#attempts = []);
    const client = this.clients[index]!;
    if (this.#hasTransactions) {
      const closer = this.#load.capacity - 1;
      for (const each of [index, index + closer / 2, closer]) this.#fire(each, this.now + timeout);
    } else if (client.busy) client.timer(this.now);
    if (!client.busy) client.sendNext(this.now, this.now);
    this.#attempts = null;
    return attempts;
  }

  /** Fires the client's timer, if it is set, as if it were that time. */
  #fire(index: number, now: Micros): void {
    if (this.#deadlines.delete(index)) this.#load.clients[index]!.timer(now);
  }

  // --- LoadHost ---

  get now(): Micros {
    return this.#walk.now;
  }

  /** Clocks are right, or as wrong as epsilon allows. */
  clockOf(index: number): Micros {
    const { seed, transactions } = this.#walk.settings;
    return origin + this.now + (((seed + index) % 3) - 1) * (transactions?.epsilon ?? 0);
  }

  reachable(node: NodeId): boolean {
    return !this.#hasTransactions || this.#walk.nodes[node]!.up;
  }

  send(node: NodeId, group: GroupId, request: Request): void {
    if (this.#attempts !== null) this.#attempts.push({ node, group, request });
    else if (this.#walk.layout.manager !== null || this.#hasTransactions)
      this.#walk.agents.send(null, node, group, request);
  }

  setTimer(delay: Micros, index: number): void {
    if (this.#hasTransactions) this.#deadlines.set(index, this.now + Math.max(delay, shortestDelay));
  }

  clearTimer(index: number): void {
    this.#deadlines.delete(index);
  }

  returned({ client: number, operation }: Request, result: OperationResult, index: number): void {
    const { trace, groups, layout, checked } = this.#walk;
    const range = number % layout.ranges;
    const { checks, registers } = groups[range]!;
    trace?.returned(this.now, index, operation, result);
    trace?.clientViolations(this.now, index, checks.reads.violations);
    if (registers) return;
    for (const each of this.#hasTransactions ? Array(layout.ranges).keys() : [range])
      checked.acknowledged(each, index, this.clients[index]!.acknowledgedBy(each));
  }
}
