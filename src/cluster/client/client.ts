/**
 * A client has at most one request open. In a closed loop it sends the next one when the reply arrives, and in an open
 * loop when `open-loop.ts` says so. After a timeout, which `retries.ts` decides, it sends the same request to the next replica.
 * Its session in the engine makes the request take effect once. Like a replica, a client has no I/O and no clock of its own.
 */
import { InvariantError } from "../../sdk/core/assert.ts";
import { faultInDraw } from "../../sdk/core/bad-operation.ts";
import { UsageError } from "../../sdk/core/errors.ts";
import { hasReplica, noReplicas, withReplica, type Micros, type ReplicaId } from "../../sdk/core/ids.ts";
import { isOperation, type Operation, type OperationResult } from "../../sdk/core/operation.ts";
import type { RangeId } from "../../sdk/core/ranges.ts";
import type { ResponseHeader } from "../../sdk/core/read-kind.ts";
import type { Request } from "../../sdk/core/request.ts";
import type { Draw, DrawKind, OperationSource } from "../../sdk/core/workload.ts";
import type { GroupId } from "../group/spec.ts";
import type { Route } from "./route.ts";
import { Session, type ReadObserver } from "./session.ts";
import type { Think } from "./think.ts";

/** Gives clients their timers and their network. One host can serve many clients, which it tells apart by `index`. */
export interface ClientHost {
  /** One for each range. Without them, reads go through the log. */
  readonly readObservers?: readonly ReadObserver[];
  /** Returns false if a request to this replica would certainly be lost. */
  reachable(replica: ReplicaId, index: number, group: GroupId): boolean;
  send(to: ReplicaId, request: Request, index: number, group: GroupId): void;
  /** A client has one timer, so setting it again moves it. */
  setTimer(delay: Micros, index: number): void;
  clearTimer(index: number): void;
  /** An attempt has timed out, or was rejected. */
  counted?(event: "timeouts" | "rejections"): void;
  /** Returns how long a closed loop must wait before it asks again to begin a request, or 0 if it may. */
  delay?(): Micros;
  /** The client is about to send this operation for the first time. */
  began?(operation: Operation, index: number): void;
  /** `latency` counts from the time at which the request was due, and `sinceSent` from its first attempt. */
  completed(
    request: Request,
    result: OperationResult,
    latency: Micros,
    shared: boolean,
    sinceSent: Micros,
    index: number,
  ): void;
  /** One part of an operation on several ranges is done. `began` follows for the next, and `completed` for the last. */
  completedPart?(request: Request, result: OperationResult, index: number): void;
  /** A write is being sent again, although an earlier attempt may have taken effect. */
  repeated?(index: number, group: GroupId): void;
  /** The open request was given up, and has certainly taken no effect. */
  failed(index: number): void;
}

/** A client waits this long after a rejection before it tries the next replica. */
const rejectionBackoff: Micros = 10_000;

/** The source of a client that only gets operations through `submit`. */
export const noWorkload: OperationSource = {
  next: () => {
    throw new InvariantError("this client has no workload");
  },
};

/** Returns the workload's next operation. Throws a `UsageError` if that is invalid. */
export const drawFrom = (source: OperationSource, request: number): Draw => {
  const draw = source.next(request);
  if (!isOperation(draw?.operation)) throw new UsageError(`the workload's next(${request}): ${faultInDraw(draw)}`);
  return draw;
};

/**
 * This is the client of one group; routed-client.ts extends it to several. Thousands of clients take turns, so each object
 * that a request touches is a cache miss. That is why a client is its own session.
 */
export class Client extends Session {
  /** The group of the latest request, with its session and route. */
  group: GroupId = 0;
  session: Session = this;
  protected route: Route;
  readonly #source: OperationSource;
  protected readonly timeout: Micros;
  protected readonly host: ClientHost;
  readonly index: number;
  readonly #think: Think | null;
  /** The requests that the client has begun, and those that were answered. */
  requests = 0;
  answered = 0;
  protected open: Request | null = null;
  /** The attempts at the open request that were not rejected. Each of them may have taken effect, or may yet. */
  protected outstanding = 0;
  /** These four describe the latest request. The first two are from its `Draw`. */
  shared = false;
  kind: DrawKind | undefined;
  due: Micros = 0;
  sent: Micros = 0;
  /** This is true if the latest request has timed out, and was then answered because of a repeat. */
  neededRepeat = false;
  /** The replica that got the latest attempt, when it got that, and whether it has rejected it. */
  #asked: ReplicaId = -1;
  #askedAt: Micros = 0;
  #wasRejected = false;
  /** This is true if a timeout or a rejection has moved the open request to another replica. */
  #hasMoved = false;
  /** The replicas that got the open request after its first timeout. */
  #repeatedTo = noReplicas;
  #isClosedLoop = false;
  #stopped = false;
  protected hasGivenUp = false;

  constructor(
    number: number,
    route: Route,
    source: OperationSource,
    timeout: Micros,
    host: ClientHost,
    index = 0,
    think: Think | null = null,
  ) {
    super(number, host.readObservers?.[0]);
    this.route = route;
    this.#source = source;
    this.timeout = timeout;
    this.host = host;
    this.index = index;
    this.#think = think;
  }

  /** Returns true while a request is open, so that its outcome is unknown. */
  get busy(): boolean {
    return this.open !== null;
  }

  get operation(): Operation | undefined {
    return this.open?.operation;
  }

  /** The clients that send this one's requests, and need the news of their groups. See transactions/lanes.ts. */
  get lanes(): readonly Client[] {
    return [this];
  }

  /** The number of replies so far, including those to the steps of transactions. */
  get replies(): number {
    return this.lanes.reduce((all, lane) => (lane === this ? all : all + lane.answered), this.answered);
  }

  /** See `Session.acknowledged`. A group without partitions has only range 0. */
  acknowledgedBy(_range: RangeId): number {
    return this.acknowledged;
  }

  /** Begins a closed loop with its first request. */
  start(now: Micros): void {
    this.#isClosedLoop = true;
    this.#next(now, now);
  }

  /** Sends the workload's next operation, which was due at that time. No request may be open. */
  sendNext(now: Micros, due: Micros): void {
    this.#next(now, due);
  }

  /** Sends an operation that is not from the workload. No request may be open. */
  submit(operation: Operation, now: Micros): void {
    this.#count(false, now, now);
    this.begin(operation, now);
  }

  /** Begins no further request, but keeps trying the open one. */
  stop(): void {
    this.#stopped = true;
  }

  /** Makes no further attempt. The open request fails once all its attempts are rejected; until then it stays open. */
  giveUp(): void {
    this.#stopped = true;
    this.hasGivenUp = true;
    this.host.clearTimer(this.index);
    this.#failIfRejected();
  }

  /**
   * A null `result` is a rejection. A reply to any attempt at the open request counts, and all others are ignored. By default it
   * is `from` the replica that got the latest attempt.
   */
  reply(
    sequence: number,
    result: OperationResult | null,
    now: Micros,
    header?: ResponseHeader,
    _group?: GroupId,
    _range?: RangeId,
    from = this.#asked,
  ): void {
    if (result === null) return this.awaits(sequence) ? this.onRejection() : undefined;
    const request = this.accept(sequence);
    if (request === null) return;
    this.session.onReply(request, result, header);
    this.updateRoute(request, from, now);
    this.finish(request, result, now);
  }

  /** Drops the open request, whose outcome will never be known. */
  abandon(now: Micros): void {
    // No reply will name a better replica than the one that would have got the repeat.
    if (this.open !== null && this.#hasMoved) this.route.answeredBy(this.#asked, this.open, this.#askedAt, now);
    this.open = null;
    this.#wasRejected = false;
    this.host.clearTimer(this.index);
    this.continueLoop(now);
  }

  /** The connection to this replica of `this.group` has broken, so a request that is open there moves on at once. */
  disconnected(replica: ReplicaId, now: Micros): void {
    if (this.open === null || this.hasGivenUp || this.#asked !== replica) return;
    // Another session with the same route may have learned that the replica is no longer a member.
    this.#send(this.open, Math.max(0, this.#askedIndex), now);
  }

  /** Resends a request that is open at a removed replica, because that replica may never learn its outcome. */
  membersChanged(now: Micros): void {
    if (this.open !== null && !this.hasGivenUp && this.#askedIndex < 0) this.#send(this.open, 0, now);
  }

  /** Resends the open request if the route's new hint names another replica for it. */
  hintChanged(now: Micros): void {
    const open = this.open;
    if (open === null || this.hasGivenUp) return;
    const hinted = this.route.hint === null ? 0 : this.route.hintedIndex(open, now); // A new leader comes first.
    if (hinted >= 0 && hinted !== this.#askedIndex) this.#send(open, hinted, now);
  }

  /** Sends the open request to the next replica if it was rejected or has timed out. If none is open, the think time is over. */
  timer(now: Micros): void {
    const { open, route } = this;
    if (this.hasGivenUp) return;
    if (open === null) return this.#next(now, now);
    const asked = this.#askedIndex;
    const hasTimedOut = !this.#wasRejected;
    if (hasTimedOut) {
      const remaining = route.retries.remaining(now - this.#askedAt);
      // Replies to other clients may shorten the timeout meanwhile, so the client looks again.
      if (remaining > 0) return this.host.setTimer(Math.min(remaining, this.timeout), this.index);
      this.onTimeout(now);
      route.timedOut(asked, open, now, this.timeout);
    }
    this.#wasRejected = false;
    this.#hasMoved = true;
    this.#send(open, route.nextAfter(asked, this.#askedAt, now), now, hasTimedOut);
  }

  // --- The steps of a request. `ClientBatch` takes the public ones for many clients at a time. ---

  /** Returns the workload's next operation, and starts its clock. */
  draw(now: Micros, due: Micros): Operation {
    const draw = drawFrom(this.#source, this.requests);
    this.#count(draw.shared, now, due, draw.kind);
    return draw.operation;
  }

  protected begin(operation: Operation, now: Micros): void {
    this.host.began?.(operation, this.index);
    this.openRequest(operation);
    this.sendFirst(now);
  }

  openRequest(operation: Operation): Request {
    this.outstanding = 0;
    this.#hasMoved = false;
    this.#repeatedTo = noReplicas;
    return (this.open = this.session.request(operation));
  }

  /** Returns the replica to which the caller must send the first attempt, or -1 if that needs `sendFirst`. */
  askUsual(now: Micros): ReplicaId {
    const replica = (this.#asked = this.route.usualReplica(this.open!, now));
    if (replica >= 0) this.outstanding = 1;
    this.#askedAt = now;
    return replica;
  }

  /** That replica is unreachable, so the caller has sent nothing. */
  askAnother(now: Micros): void {
    this.outstanding = 0;
    this.sendFirst(now);
  }

  /** Sends the open request to the replica that the route prefers. */
  sendFirst(now: Micros): void {
    const route = this.route;
    const open = this.open!;
    if (route.preferred !== 0) route.failBack(now, this.timeout);
    const hinted = route.hint === null ? -1 : route.hintedIndex(open, now);
    const first = hinted < 0 ? route.firstIndex(this.session.isRead) : hinted;
    this.#send(open, first, now);
    if (hinted < 0 && first > 0 && route.probesWith(open)) this.#probe(open, Math.min(first, this.#askedIndex), now);
  }

  protected transmit(to: ReplicaId, request: Request): void {
    this.host.send(to, request, this.index, this.group);
  }

  awaits(sequence: number): boolean {
    return this.open !== null && sequence === this.session.sequence;
  }

  /** Closes and returns the open request if it has this sequence number. Otherwise returns null. */
  accept(sequence: number): Request | null {
    if (!this.awaits(sequence)) return null;
    const { open } = this;
    this.#wasRejected = false;
    this.open = null;
    return open;
  }

  updateRoute(request: Request, from: ReplicaId, now: Micros): void {
    const { route } = this;
    route.retries.replied(now - this.#askedAt, now);
    if (this.#hasMoved) route.answeredBy(from, request, this.#askedAt, now);
    if (this.#repeatedTo !== noReplicas)
      this.neededRepeat ||= hasReplica(this.#repeatedTo, from) || !route.isAnsweredWhereAsked(request);
    if (route.hint !== null) route.served(request, now, this.timeout);
  }

  protected finish(request: Request, result: OperationResult, now: Micros): void {
    this.answered++;
    this.host.clearTimer(this.index);
    this.host.completed(request, result, now - this.due, this.shared, now - this.sent, this.index);
    this.continueLoop(now);
  }

  get continuesAtOnce(): boolean {
    return this.#isClosedLoop && this.#think === null && !this.#stopped;
  }

  continueLoop(now: Micros): void {
    if (!this.#isClosedLoop || this.#stopped) return;
    if (this.#think === null) this.#next(now, now);
    else this.host.setTimer(this.#think(now), this.index);
  }

  protected onTimeout(_now: Micros): void {
    this.host.counted?.("timeouts");
  }

  protected onRejection(): void {
    this.host.counted?.("rejections");
    this.outstanding--;
    if (this.hasGivenUp) return this.#failIfRejected();
    this.#wasRejected = true;
    this.host.setTimer(rejectionBackoff, this.index);
  }

  // --- Helpers. ---

  /** The index in the route of the replica that got the latest attempt, or -1 if it is no longer a member. */
  get #askedIndex(): number {
    return this.route.replicas.indexOf(this.#asked);
  }

  #next(now: Micros, due: Micros): void {
    if (this.#stopped) return;
    const delay = this.#isClosedLoop ? (this.host.delay?.() ?? 0) : 0;
    if (delay > 0) return this.host.setTimer(delay, this.index);
    this.begin(this.draw(now, due), now);
  }

  #count(shared: boolean, now: Micros, due: Micros, kind?: DrawKind): void {
    this.kind = kind;
    this.requests++;
    this.shared = shared;
    this.due = due;
    this.sent = now;
    this.neededRepeat = false;
  }

  /** Probes the replicas before this index of the route. A copy may take effect, so it counts as an attempt. */
  #probe(request: Request, end: number, now: Micros): void {
    const { host, route } = this;
    const probes = route.probes!;
    for (let at = 0; at < end; at++) {
      const replica = route.replicas[at]!;
      if (!probes.isDue(replica, now) || !host.reachable(replica, this.index, this.group)) continue;
      this.outstanding++;
      const probe = probes.begin(replica, request, now);
      this.transmit(replica, at === 0 ? probe : probes.markFailedOver(probe));
    }
  }

  #failIfRejected(): void {
    if (this.open === null || this.outstanding > 0) return;
    this.open = null;
    this.host.failed(this.index);
  }

  /** Sends the request to the replica at this index of the route, or to the next one that is reachable. */
  #send(request: Request, first: number, now: Micros, hasTimedOut = false): void {
    const { replicas, probes, retries } = this.route;
    const host = this.host;
    const index = this.index;
    const { group } = this;
    let at = first;
    for (let tried = 1; tried < replicas.length && !host.reachable(replicas[at]!, index, group); tried++)
      at = (at + 1) % replicas.length;
    this.#asked = replicas[at]!;
    this.#askedAt = now;
    if (hasTimedOut || this.#repeatedTo !== noReplicas) this.#repeatedTo = withReplica(this.#repeatedTo, this.#asked);
    if (this.outstanding++ > 0 && !this.session.isRead) host.repeated?.(index, group);
    host.setTimer(this.timeout + retries.margin(request, this.outstanding), index);
    this.transmit(replicas[at]!, first === 0 || probes === null ? request : probes.markFailedOver(request));
  }
}
