/**
 * Hosts the load generator in a walk. The clients' timers never fire and their routes are ignored, because the steps
 * decide when a request is sent, and to which node. Only with partitions does a client act on a reply by itself.
 */
import type { RecordedHistory } from "../check/recorded-history.ts";
import type { Client } from "../client/client.ts";
import { Load, type LoadHost } from "../client/load.ts";
import type { Micros } from "../core/ids.ts";
import type { Operation, OperationResult } from "../core/operation.ts";
import type { ResponseHeader } from "../core/read-kind.ts";
import type { Request } from "../core/request.ts";
import type { ClientEnv, Draw, OperationSource } from "../core/workload.ts";
import type { GroupId, NodeId } from "../group/spec.ts";
import { targetOf } from "../sim/checked-group.ts";
import type { Walk } from "./walk.ts";

export interface Attempt {
  readonly group: GroupId;
  readonly request: Request;
}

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
  readonly clients: readonly Client[];
  readonly #walk: Walk;
  readonly #sources: Lookahead[] = [];
  readonly #load: Load;
  /** This is null except during `attempt`. */
  #attempts: Attempt[] | null = null;

  constructor(walk: Walk, history: RecordedHistory) {
    const { replicas, clients, seed, workload, workloadOptions, partitioning } = walk.settings;
    const nodes = Array.from({ length: replicas }, (_, node) => node);
    const create = (env: ClientEnv, options: object): OperationSource =>
      (this.#sources[env.client] = new Lookahead(workload.create(env, options)));
    this.#walk = walk;
    this.#load = new Load(
      {
        workload: { create },
        workloadOptions,
        partitioning,
        layout: walk.layout,
        groups: walk.groups.map(targetOf),
        clients,
        sites: nodes,
        nearest: () => nodes,
        seed,
        ask: "nearest",
        openLoop: null,
        // A lost request for the map is then repeated with the next attempt.
        requestTimeout: 0,
        think: 0,
        drawsStarts: false,
        history,
      },
      this,
    );
    this.clients = this.#load.clients;
  }

  reply(
    group: GroupId,
    client: number,
    sequence: number,
    result: OperationResult | null,
    header?: ResponseHeader,
  ): void {
    const range = client % this.#walk.layout.ranges;
    this.clients[this.#load.indexOf(client)]!.reply(sequence, result, this.now, header, group, range);
  }

  /** Returns the operation of the client's next request. */
  peek(index: number): Operation {
    return this.#sources[index]!.peek(this.clients[index]!.requests).operation;
  }

  /** Makes the client send its open request again, or else its next one. A request for the map may come with it. */
  attempt(index: number): Attempt[] {
    const attempts: Attempt[] = (this.#attempts = []);
    const client = this.clients[index]!;
    if (client.busy) client.timer(this.now);
    else client.sendNext(this.now, this.now);
    this.#attempts = null;
    return attempts;
  }

  // --- LoadHost ---

  get now(): Micros {
    return this.#walk.now;
  }

  clockOf(): Micros {
    return this.#walk.now;
  }

  reachable(): boolean {
    return true;
  }

  send(node: NodeId, group: GroupId, request: Request): void {
    if (this.#attempts !== null) this.#attempts.push({ group, request });
    else if (this.#walk.layout.manager !== null) this.#walk.agents.send(null, node, group, request);
  }

  setTimer(): void {}

  clearTimer(): void {}

  returned({ client: number, operation }: Request, result: OperationResult, index: number): void {
    const { trace, groups, layout, checked } = this.#walk;
    const range = number % layout.ranges;
    const { checks, registers } = groups[range]!;
    trace?.returned(this.now, index, operation, result);
    trace?.clientViolations(this.now, index, checks.reads.violations);
    if (!registers) checked.acknowledged(range, index, this.clients[index]!.acknowledgedBy(range));
  }
}
