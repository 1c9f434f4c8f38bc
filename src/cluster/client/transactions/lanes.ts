/**
 * A client that has calls open in several ranges at once. It has an ordinary client for each range, called a lane, which sends
 * one call after the other with its session. To its host it is one client with one timer.
 */
import type { Micros, ReplicaId } from "../../../sdk/core/ids.ts";
import type { OperationResult } from "../../../sdk/core/operation.ts";
import type { RangeId } from "../../../sdk/core/ranges.ts";
import type { ResponseHeader } from "../../../sdk/core/read-kind.ts";
import type { Request } from "../../../sdk/core/request.ts";
import { decodeReply, type CallReply } from "../../../sdk/core/transaction-calls.ts";
import type { OperationSource } from "../../../sdk/core/workload.ts";
import type { GroupId } from "../../group/spec.ts";
import { Client, noWorkload, type ClientHost } from "../client.ts";
import type { Route } from "../route.ts";
import { RoutedClient, type View } from "../routed-client.ts";
import type { Think } from "../think.ts";
import type { Call } from "./coordinator.ts";
import type { TransactionWatcher } from "./watcher.ts";
import type { LockRules } from "./wait.ts";

/** Says which client this is, and how it reaches the ranges. */
export interface Seat {
  /** See `RoutedClient`. */
  readonly number: number;
  readonly index: number;
  /** The route to the first group. `view` is null without partitions. */
  readonly route: Route;
  readonly view: View | null;
  readonly timeout: Micros;
  readonly lockRules?: LockRules | undefined;
  readonly host: ClientHost & { readonly now: Micros };
  readonly watcher?: TransactionWatcher | undefined;
}

interface Lane {
  readonly client: Client;
  /** The first of these calls is open. */
  readonly queue: { readonly call: Call; answered(reply: CallReply): void }[];
  deadline: Micros;
}

export class LanedClient extends Client {
  protected readonly seat: Seat;
  readonly #lanes = new Map<RangeId, Lane>();
  readonly #laneHost: ClientHost;
  #alarm: { readonly at: Micros; ring(): void } | null = null;

  constructor(seat: Seat, source: OperationSource = noWorkload, think: Think | null = null) {
    super(seat.number, seat.route, source, seat.timeout, seat.host, seat.index, think);
    this.seat = seat;
    this.#laneHost = {
      ...(seat.host.readObservers && { readObservers: seat.host.readObservers }),
      reachable: (replica, _, group) => seat.host.reachable(replica, seat.index, group),
      send: (to, request, range, group) => this.#send(to, request, range, group),
      counted: (event) => seat.host.counted?.(event),
      setTimer: (delay, range) => this.#setDeadline(range, seat.host.now + delay),
      clearTimer: (range) => this.#setDeadline(range, Infinity),
      completed: (_, result, _latency, _shared, _sent, range) => this.#answered(range, result),
      // A lane fails only after `giveUp`. Other calls of its transaction may have taken effect, so that stays open.
      failed: () => {},
    };
  }

  /** Sends the call after the earlier ones to its range. */
  call(call: Call, answered: (reply: CallReply) => void): void {
    const lane = this.#laneOf(call.range);
    this.seat.watcher?.sent(call);
    if (lane.queue.push({ call, answered }) === 1) this.#submitFirst(lane);
  }

  protected isIdle(range: RangeId): boolean {
    return (this.#lanes.get(range)?.queue.length ?? 0) === 0;
  }

  /** Calls `ring` after this time. There is one alarm, so setting it again replaces it. */
  protected setAlarm(delay: Micros, ring: () => void): void {
    this.#alarm = { at: this.seat.host.now + delay, ring };
    this.#setTimer();
  }

  // --- Client ---

  override get lanes(): readonly Client[] {
    return Array.from(this.#lanes.values(), ({ client }) => client);
  }

  override get busy(): boolean {
    return super.busy || this.#lanes.values().some(({ queue }) => queue.length > 0);
  }

  override acknowledgedBy(range: RangeId): number {
    return this.#lanes.get(range)?.client.acknowledgedBy(range) ?? 0;
  }

  override reply(
    sequence: number,
    result: OperationResult | null,
    now: Micros,
    header?: ResponseHeader,
    group = 0,
    range = 0,
    from?: ReplicaId,
  ): void {
    this.#lanes.get(range)?.client.reply(sequence, result, now, header, group, range, from);
  }

  override timer(now: Micros): void {
    if (this.hasGivenUp) return;
    const alarm = this.#alarm;
    if (alarm === null && !this.busy) return super.timer(now);
    for (const lane of this.#lanes.values()) if (lane.deadline <= now) lane.client.timer(now);
    if (alarm !== null && alarm.at <= now) this.#alarm = null;
    this.#setTimer();
    if (alarm !== null && alarm.at <= now) alarm.ring();
  }

  override giveUp(): void {
    this.hasGivenUp = true;
    this.#alarm = null;
    this.stop();
    for (const { client } of this.#lanes.values()) client.giveUp();
  }

  /** Drops the open calls too. They may still take effect. */
  override abandon(now: Micros): void {
    this.#alarm = null;
    for (const lane of this.#lanes.values()) if (lane.queue.splice(0).length > 0) lane.client.abandon(now);
    super.abandon(now);
  }

  // --- Helpers. ---

  #laneOf(range: RangeId): Lane {
    if (!this.#lanes.has(range)) {
      const { number, route, view, timeout } = this.seat;
      const client =
        view === null
          ? new Client(number, route, noWorkload, timeout, this.#laneHost, range)
          : new RoutedClient(number, view, noWorkload, timeout, this.#laneHost, range, null, number + range);
      this.#lanes.set(range, { client, queue: [], deadline: Infinity });
    }
    return this.#lanes.get(range)!;
  }

  #submitFirst({ client, queue }: Lane): void {
    if (this.hasGivenUp) return;
    const { range, operation } = queue[0]!.call;
    if (client instanceof RoutedClient) client.submitTo(range, operation, this.seat.host.now);
    else client.submit(operation, this.seat.host.now);
  }

  #send(to: ReplicaId, request: Request, range: RangeId, group: GroupId): void {
    const { at, exclusive = false } = this.#lanes.get(range)!.queue[0]!.call;
    let sent = request;
    if (group !== this.seat.view?.directory.manager) {
      if (at !== undefined) sent = { ...request, read: { by: "snapshot", minPosition: at } };
      else if (exclusive) sent = { ...request, exclusive };
    }
    this.host.send(to, sent, this.index, group);
  }

  #answered(range: RangeId, result: OperationResult): void {
    const lane = this.#lanes.get(range)!;
    const first = lane.queue.shift()!;
    this.group = lane.client.group;
    this.neededRepeat ||= lane.client.neededRepeat;
    if (lane.queue.length > 0) this.#submitFirst(lane);
    const reply = decodeReply(result);
    this.seat.watcher?.answered(first.call, reply);
    first.answered(reply);
  }

  #setDeadline(range: RangeId, deadline: Micros): void {
    this.#lanes.get(range)!.deadline = deadline;
    this.#setTimer();
  }

  #setTimer(): void {
    let next = this.#alarm?.at ?? Infinity;
    for (const { deadline } of this.#lanes.values()) next = Math.min(next, deadline);
    if (next === Infinity) this.host.clearTimer(this.index);
    else this.host.setTimer(Math.max(0, next - this.seat.host.now), this.index);
  }
}
