/**
 * A client has at most one request open. In a closed loop it sends the next one when the reply arrives, and in an open
 * loop when `open-loop.ts` says so. After a timeout it sends the same request to the next replica, and its session in the
 * engine makes the request take effect once. Like a replica, a client has no I/O and no clock of its own.
 */
import { UsageError } from "../core/errors.ts";
import type { Micros, ReplicaId } from "../core/ids.ts";
import { isOperation, type Operation, type OperationResult } from "../core/operation.ts";
import type { ResponseHeader } from "../core/read-kind.ts";
import type { Request } from "../core/request.ts";
import type { DrawKind, OperationSource } from "../core/workload.ts";
import { groupOf, type GroupId } from "../group/spec.ts";
import type { Route } from "./route.ts";
import { Session, type ReadObserver } from "./session.ts";
import type { Think } from "./think.ts";

/** Gives clients their timers and their network. One host can serve many clients, which it tells apart by `index`. */
export interface ClientHost {
  /** One for each group. Without them, reads go through the log. */
  readonly readObservers?: readonly ReadObserver[];
  /** Returns false if a request to this replica would certainly be lost. */
  reachable(replica: ReplicaId, index: number, group: GroupId): boolean;
  send(to: ReplicaId, request: Request, index: number, group: GroupId): void;
  /** A client has one timer, so setting it again moves it. */
  setTimer(delay: Micros, index: number): void;
  clearTimer(index: number): void;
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
  /** A write is being sent again, although an earlier attempt may have taken effect. */
  repeated?(index: number, group: GroupId): void;
  /** The open request was given up, and has certainly taken no effect. */
  failed(index: number): void;
}

/** A client waits this long after a rejection before it tries the next replica. */
const rejectionBackoff: Micros = 10_000;

/**
 * After a failover the client waits this many timeouts before it tries its nearest replica again, because each failed
 * try costs it one timeout.
 */
const failbackTimeouts = 10;

const invalidDraw = (draw: unknown, request: number): UsageError =>
  new UsageError(
    `the workload's next(${request}) returned ${JSON.stringify(draw)}; allowed: { operation, shared }, a txn with operations`,
  );

/**
 * A client has a route and a session for each group. Thousands of clients take turns, so each object that a request
 * touches is a cache miss. That is why a client is itself its session with the first group.
 */
export class Client extends Session {
  /** The group of the latest request, with its session and route. */
  group: GroupId = 0;
  session: Session = this;
  #route: Route;
  /** This is null if there is only one group. */
  readonly #groups: readonly { readonly session: Session; readonly route: Route }[] | null;
  readonly #source: OperationSource;
  readonly #timeout: Micros;
  readonly #host: ClientHost;
  readonly #index: number;
  readonly #think: Think | null;
  /** The requests that the client has begun, and those that were answered. */
  requests = 0;
  answered = 0;
  #open: Request | null = null;
  /** The attempts at the open request that were not rejected. Each of them may have taken effect, or may yet. */
  #outstanding = 0;
  #shared = false;
  /** The kind of the latest request, if its workload names one. */
  kind: DrawKind | undefined;
  #due: Micros = 0;
  #sent: Micros = 0;
  /** The replica that got the latest attempt. */
  #asked: ReplicaId = -1;
  /** That replica has rejected the attempt. It is alive, so the client does not avoid it afterwards. */
  #rejected = false;
  #isClosedLoop = false;
  #stopped = false;
  #givenUp = false;

  constructor(
    number: number,
    routes: readonly Route[],
    source: OperationSource,
    timeout: Micros,
    host: ClientHost,
    index = 0,
    think: Think | null = null,
  ) {
    super(number, host.readObservers?.[0]);
    const sessionOf = (group: GroupId): Session =>
      group === 0 ? this : new Session(number, host.readObservers?.[group]);
    this.#groups = routes.length === 1 ? null : routes.map((route, group) => ({ session: sessionOf(group), route }));
    this.#route = routes[0]!;
    this.#source = source;
    this.#timeout = timeout;
    this.#host = host;
    this.#index = index;
    this.#think = think;
  }

  /** Returns true while a request is open, so that its outcome is unknown. */
  get busy(): boolean {
    return this.#open !== null;
  }

  /** See `Session.acknowledged`. */
  acknowledgedBy(group: GroupId): number {
    return (this.#groups?.[group]!.session ?? this).acknowledged;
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
    this.#begin(operation, false, now, now);
  }

  /** Begins no further request, but keeps trying the open one. */
  stop(): void {
    this.#stopped = true;
  }

  /** Makes no further attempt. The open request fails once all its attempts are rejected; until then it stays open. */
  giveUp(): void {
    this.#stopped = true;
    this.#givenUp = true;
    this.#host.clearTimer(this.#index);
    this.#failIfRejected();
  }

  /** A null `result` is a rejection. A reply to any attempt at the open request counts, and all others are ignored. */
  reply(sequence: number, result: OperationResult | null, now: Micros, header?: ResponseHeader, group = 0): void {
    const open = this.#open;
    const { session } = this;
    if (open === null || sequence !== session.sequence || group !== this.group) return;
    if (result === null) return this.#onRejection();
    this.#rejected = false;
    this.#open = null;
    this.answered++;
    session.onReply(open, result, header);
    this.#host.clearTimer(this.#index);
    this.#host.completed(open, result, now - this.#due, this.#shared, now - this.#sent, this.#index);
    if (this.#isClosedLoop) this.#continueLoop(now);
  }

  /** Drops the open request, whose outcome will never be known. */
  abandon(now: Micros): void {
    this.#open = null;
    this.#rejected = false;
    this.#host.clearTimer(this.#index);
    if (this.#isClosedLoop) this.#continueLoop(now);
  }

  /** The connection to this replica of `this.group` has broken, so a request that is open there moves on at once. */
  disconnected(replica: ReplicaId): void {
    if (this.#open === null || this.#givenUp || this.#asked !== replica) return;
    // Another session with the same route may have learned that the replica is no longer a member.
    this.#send(this.#open, Math.max(0, this.#askedIndex));
  }

  /** Resends a request that is open at a removed replica, because that replica may never learn its outcome. */
  membersChanged(): void {
    if (this.#open !== null && !this.#givenUp && this.#askedIndex < 0) this.#send(this.#open, 0);
  }

  /** Resends the open request if the route's new hint names another replica for it. */
  hintChanged(now: Micros): void {
    const open = this.#open;
    if (open === null || this.#givenUp) return;
    const hinted = this.#route.hintedIndex(open, now);
    if (hinted >= 0 && hinted !== this.#askedIndex) this.#send(open, hinted);
  }

  /** Sends the open request to the next replica. If none is open, the think time is over. */
  timer(now: Micros): void {
    if (this.#givenUp) return;
    if (this.#open === null) return this.#next(now, now);
    const route = this.#route;
    const next = (this.#askedIndex + 1) % route.replicas.length;
    if (!this.#rejected) {
      route.preferred = next;
      route.failedOverAt = null;
      if (route.hintedIndex(this.#open, now) === this.#askedIndex)
        route.ignoresHintUntil = now + failbackTimeouts * this.#timeout;
    }
    this.#rejected = false;
    this.#send(this.#open, next);
  }

  /** The index in the route of the replica that got the latest attempt, or -1 if it is no longer a member. */
  get #askedIndex(): number {
    return this.#route.replicas.indexOf(this.#asked);
  }

  #onRejection(): void {
    this.#outstanding--;
    if (this.#givenUp) return this.#failIfRejected();
    this.#rejected = true;
    this.#host.setTimer(rejectionBackoff, this.#index);
  }

  #continueLoop(now: Micros): void {
    if (this.#think === null) this.#next(now, now);
    else if (!this.#stopped) this.#host.setTimer(this.#think(now), this.#index);
  }

  #next(now: Micros, due: Micros): void {
    if (this.#stopped) return;
    const draw = this.#source.next(this.requests);
    if (!isOperation(draw?.operation)) throw invalidDraw(draw, this.requests);
    this.#begin(draw.operation, draw.shared, now, due, draw.kind);
  }

  #begin(operation: Operation, shared: boolean, now: Micros, due: Micros, kind?: DrawKind): void {
    if (this.#groups !== null) this.#selectGroup(groupOf(operation, this.#groups.length));
    this.#host.began?.(operation, this.#index);
    this.kind = kind;
    this.requests++;
    this.#open = this.session.request(operation);
    this.#outstanding = 0;
    this.#shared = shared;
    this.#due = due;
    this.#sent = now;
    const route = this.#route;
    if (route.preferred !== 0 && now - (route.failedOverAt ??= now) > failbackTimeouts * this.#timeout)
      route.preferred = 0;
    const hinted = route.hint === null ? -1 : route.hintedIndex(this.#open, now);
    this.#send(this.#open, hinted < 0 ? route.preferred : hinted);
  }

  #selectGroup(group: GroupId): void {
    this.group = group;
    this.#route = this.#groups![group]!.route;
    this.session = this.#groups![group]!.session;
  }

  #failIfRejected(): void {
    if (this.#open === null || this.#outstanding > 0) return;
    this.#open = null;
    this.#host.failed(this.#index);
  }

  /** Sends the request to the replica at this index of the route, or to the next one that is reachable. */
  #send(request: Request, first: number): void {
    const { replicas } = this.#route;
    const host = this.#host;
    const index = this.#index;
    const { group } = this;
    let at = first;
    for (let tried = 1; tried < replicas.length && !host.reachable(replicas[at]!, index, group); tried++)
      at = (at + 1) % replicas.length;
    this.#asked = replicas[at]!;
    if (this.#outstanding++ > 0 && !this.session.isRead) host.repeated?.(index, group);
    host.setTimer(this.#timeout, index);
    host.send(replicas[at]!, request, index, group);
  }
}
