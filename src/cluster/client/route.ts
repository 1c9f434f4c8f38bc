/** Chooses the replica of a group that a client sends a request to. */
import {
  hasReplica,
  noReplicas,
  replicaSetOf,
  type Micros,
  type ReplicaId,
  type ReplicaSet,
} from "../../sdk/core/ids.ts";
import type { RoutingHint } from "../../sdk/core/protocol.ts";
import type { Hint } from "../../sdk/core/replies.ts";
import type { Request } from "../../sdk/core/request.ts";
import type { Probes } from "./probes.ts";
import { atEachTimer, type Retries } from "./retries.ts";

/** Says which replica a client tries first: the nearest one, or the leader. With `own`, it tries no other than the nearest. */
export type Ask = "nearest" | "leader" | "own";

/** Returns the replicas that a client may ask. `nearest` has all of them, by their distance. */
export const askOrder = (nearest: readonly ReplicaId[], witnesses = noReplicas): readonly ReplicaId[] =>
  nearest.filter((replica) => !hasReplica(witnesses, replica));

/** Says which requests go to a client's first replica even after that has timed out. */
export type Sticky = "none" | "reads" | "all";

/**
 * Returns how sticky a site's `nth` client is; see `Workload.stickyClients`. The first one takes its writes elsewhere, because each
 * write to an isolated replica would keep it from reading there for a whole timeout.
 */
export const stickyAt = (nth: number): Sticky => (["reads", "all", "none", "none"] as const)[nth % 4]!;

/** Without probes, a client waits this many timeouts before it tries a replica again, because a failed try costs one. */
const failbackTimeouts = 10;

/** The sessions of an open-loop client share its route, so only one of them has to notice a failure. */
export class Route {
  /** This lists all replicas, spares included, by their distance. */
  readonly #order: readonly ReplicaId[];
  readonly #most: number;
  /** This lists those that are members, as far as the client knows, in the order in which they are tried. */
  replicas: readonly ReplicaId[];
  hint: RoutingHint | null = null;
  /** This is the latest leader's hint, if the client asks the leader. */
  #leader: Hint | null = null;
  /** The number of the latest change of members that the client knows of. */
  #changes = 0;
  /** The index in `replicas` at which new requests begin. */
  preferred = 0;
  /** When a reply or a probe last changed `preferred`. */
  #changedAt: Micros = -1;
  sticky: Sticky = "none";
  /** When the first request went to `preferred` after a failover. */
  #failedOverAt: Micros | null = null;
  /** The clients of a site share these. */
  readonly probes: Probes | null;
  readonly retries: Retries;
  /** A replica that the client has left must have served a probe that was sent after this time. */
  #leftAt: Micros = 0;
  /** A request through the log has failed. Reads beside it then prove nothing, because an isolated replica may serve them. */
  #needsLog = false;
  /** The hint is ignored for a while after a replica that it names has timed out. */
  #ignoresHintUntil: Micros = 0;
  /** This says when the hint last got a second chance; see `served`. */
  #hintResumedAt: Micros = -Infinity;

  /** Without `members`, all replicas are members. The client tries at most the nearest `most` of them. */
  constructor(
    order: readonly ReplicaId[],
    members?: ReplicaSet,
    probes: Probes | null = null,
    retries = atEachTimer,
    most = order.length,
  ) {
    this.probes = probes;
    this.retries = retries;
    this.#order = order;
    this.#most = most;
    this.replicas =
      members === undefined ? order : order.filter((replica) => hasReplica(members, replica)).slice(0, most);
  }

  /** Returns a route with the same members and hint, on which no request has failed. */
  copy(sticky = this.sticky): Route {
    const copy = new Route(this.#order, undefined, this.probes, this.retries, this.#most);
    copy.replicas = this.replicas;
    copy.#leader = this.#leader;
    copy.#changes = this.#changes;
    copy.sticky = sticky;
    copy.hint = this.hint;
    return copy;
  }

  /**
   * Takes the hint unless it is outdated, and returns whether it replaces an earlier one. Only then must open requests be
   * sent again, because replicas forward those that were sent without any hint.
   */
  setHint(hint: Hint): boolean {
    if (hint.isLeader === true) return this.#follow(hint);
    const before = this.hint;
    if (before !== null && hint.epoch <= before.epoch) return false;
    this.hint = hint;
    this.#ignoresHintUntil = 0;
    this.#hintResumedAt = -Infinity;
    return before !== null;
  }

  /** An attempt at the replica with this index has timed out. */
  timedOut(at: number, request: Request, now: Micros, timeout: Micros): void {
    if (!this.retries.followsAnswers) this.#moveTo((at + 1) % this.replicas.length, request, now - timeout);
    if (this.hintedIndex(request, now) === at && now - timeout >= this.#hintResumedAt)
      this.#ignoresHintUntil = now + failbackTimeouts * timeout;
  }

  /** This replica has answered a request that had moved on, and that was last sent at `askedAt`. New requests begin there. */
  answeredBy(replica: ReplicaId, request: Request, askedAt: Micros, now: Micros): void {
    if (!this.retries.followsAnswers) return;
    const at = Math.max(0, this.replicas.indexOf(replica));
    if (at !== this.preferred) this.#changedAt = now;
    this.#moveTo(at, request, askedAt);
  }

  /**
   * Returns the index of the replica that gets a request after the one at `asked`. If a probe or another session has found a
   * replica that answers since the request was sent at `askedAt`, the request follows there.
   */
  nextAfter(asked: number, askedAt: Micros, now: Micros): number {
    const next = (asked + 1) % this.replicas.length;
    if (!this.retries.followsAnswers) return next;
    this.#followProbes(now);
    return this.#changedAt > askedAt && this.preferred !== asked ? this.preferred : next;
  }

  /** Returns to the nearest replica that has served a probe since the failover, or without probes to the first after a while. */
  failBack(now: Micros, timeout: Micros): void {
    if (this.probes !== null) this.#followProbes(now);
    else if (now - (this.#failedOverAt ??= now) > failbackTimeouts * timeout) this.preferred = 0;
  }

  /** Where there are hints, the reply to a write may come from any replica, so it says nothing about the one that was asked. */
  isAnsweredWhereAsked(request: Request): boolean {
    return this.probes !== null && this.probes.accepts(request) && (this.hint === null || request.read !== undefined);
  }

  /** Returns whether a reply to a copy of this request would let the client return. */
  probesWith(request: Request): boolean {
    return this.isAnsweredWhereAsked(request) && (request.read === undefined || !this.#needsLog || this.hint !== null);
  }

  /**
   * The group has served a request. If it has kept a hint that is being ignored, the whole group was probably stalled, so the
   * hint gets a second chance.
   */
  served(request: Request, now: Micros, timeout: Micros): void {
    if (now >= this.#ignoresHintUntil || this.probes === null || request.read !== undefined) return;
    if (now - this.#hintResumedAt < failbackTimeouts * timeout) return;
    this.#ignoresHintUntil = 0;
    this.#hintResumedAt = now;
  }

  /** Returns the replica that gets a new request, or -1 if the request may need a probe or the mark of a failover. */
  usualReplica(request: Request, now: Micros): ReplicaId {
    if (this.preferred !== 0) return -1;
    const first = this.hint === null ? 0 : Math.max(0, this.hintedIndex(request, now));
    return first > 0 && this.probes?.markFailedOver(request).failedOver === true ? -1 : this.replicas[first]!;
  }

  /** Returns the index in `replicas` at which a request begins if no hint names one. */
  firstIndex(isRead: boolean): number {
    return this.preferred === 0 || this.sticky === "all" || (isRead && this.sticky === "reads") ? 0 : this.preferred;
  }

  /** Returns the index in `replicas` that the hint names for this request, or -1 if it names none. */
  hintedIndex({ read }: Request, now: Micros): number {
    const { hint } = this;
    if (hint === null || now < this.#ignoresHintUntil || read?.by === "local" || read?.by === "snapshot") return -1;
    return this.replicas.indexOf((read === undefined ? hint.writes : hint.reads) ?? -1);
  }

  /** Takes the members after the group's `changes`-th change, unless the route knows of a later one. */
  membersChanged(members: ReplicaSet, changes: number): void {
    if (changes <= this.#changes) return;
    this.#changes = changes;
    this.#arrange(members);
  }

  #moveTo(index: number, request: Request, leftAt: Micros): void {
    this.#needsLog =
      (this.#needsLog && this.preferred !== 0) || (request.read === undefined && this.isAnsweredWhereAsked(request));
    this.preferred = index;
    this.#failedOverAt = null;
    this.#leftAt = leftAt;
  }

  #followProbes(now: Micros): void {
    for (let at = 0; at < this.preferred; at++)
      if (this.probes?.hasServed(this.replicas[at]!, this.#leftAt, this.#needsLog && this.hint === null) === true) {
        this.preferred = at;
        this.#changedAt = now;
      }
  }

  /** A leader only changes the order, so that timeouts, probes and sticky clients treat it as they do the nearest replica. */
  #follow(hint: Hint): boolean {
    const before = this.#leader;
    if (before !== null && hint.epoch <= before.epoch) return false;
    this.#leader = hint;
    if (hint.writes === before?.writes) return false;
    this.#arrange(replicaSetOf(this.replicas));
    return this.hint === null && this.replicas[0] === hint.writes;
  }

  #arrange(members: ReplicaSet): void {
    const leader = this.#leader?.writes;
    this.replicas = this.#order
      .filter((replica) => hasReplica(members, replica))
      .sort((a, b) => Number(b === leader) - Number(a === leader))
      .slice(0, this.#most);
    this.preferred = 0;
    this.#failedOverAt = null;
  }
}
