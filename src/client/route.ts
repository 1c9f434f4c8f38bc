/** Chooses the replica of a group that a client sends a request to. */
import { hasReplica, noReplicas, sizeOf, type Micros, type ReplicaId, type ReplicaSet } from "../core/ids.ts";
import type { RoutingHint } from "../core/protocol.ts";
import type { Request } from "../core/request.ts";

/** The replica that a client tries first: the nearest one, or the initial leader. */
export type Ask = "nearest" | "leader";

/** Returns the replicas in the order in which a client tries them. `nearest` has all of them, by their distance. */
export const askOrder = (
  ask: Ask,
  leader: ReplicaId,
  nearest: readonly ReplicaId[],
  witnesses = noReplicas,
): readonly ReplicaId[] =>
  (ask === "nearest" ? nearest : [leader, ...nearest.filter((replica) => replica !== leader)]).filter(
    (replica) => !hasReplica(witnesses, replica),
  );

/** The requests that go to a client's first replica even after that has timed out. */
export type Sticky = "none" | "reads" | "all";

/**
 * Returns how sticky a site's `nth` client is; see `Workload.stickyClients`. The first one takes its writes elsewhere, because each
 * write to an isolated replica would keep it from reading there for a whole timeout.
 */
export const stickyAt = (nth: number): Sticky => (["reads", "all", "none", "none"] as const)[nth % 4]!;

/** The sessions of an open-loop client share its route, so only one of them has to notice a failure. */
export class Route {
  /** All replicas, spares included, in the order in which they are tried. */
  readonly #order: readonly ReplicaId[];
  /** Those of them that are members, as far as the client knows. */
  replicas: readonly ReplicaId[];
  /** The number of the latest change of members that the client knows of. */
  #changes = 0;
  /** The index in `replicas` at which new requests begin. */
  preferred = 0;
  sticky: Sticky = "none";
  /** When the first request went to `preferred` after a failover. */
  failedOverAt: Micros | null = null;
  hint: RoutingHint | null = null;
  /** The hint is ignored for a while after a replica that it names has timed out. */
  ignoresHintUntil: Micros = 0;

  /** Without `members`, all replicas are members. */
  constructor(order: readonly ReplicaId[], members?: ReplicaSet) {
    this.#order = order;
    this.replicas =
      members === undefined || sizeOf(members) === order.length
        ? order
        : order.filter((replica) => hasReplica(members, replica));
  }

  /** Returns a route with the same members and hint, on which no request has failed. */
  copy(sticky = this.sticky): Route {
    const copy = new Route(this.#order);
    copy.replicas = this.replicas;
    copy.#changes = this.#changes;
    copy.sticky = sticky;
    copy.hint = this.hint;
    return copy;
  }

  /**
   * Takes the hint unless it is outdated, and returns whether it replaces an earlier one. Only then must open requests be
   * sent again, because replicas forward those that were sent without any hint.
   */
  setHint(hint: RoutingHint): boolean {
    const before = this.hint;
    if (before !== null && hint.epoch <= before.epoch) return false;
    this.hint = hint;
    this.ignoresHintUntil = 0;
    return before !== null;
  }

  /** Returns the index in `replicas` at which a request begins if no hint names one. */
  firstIndex(isRead: boolean): number {
    return this.preferred === 0 || this.sticky === "all" || (isRead && this.sticky === "reads") ? 0 : this.preferred;
  }

  /** Returns the index in `replicas` that the hint names for this request, or -1 if it names none. */
  hintedIndex({ read }: Request, now: Micros): number {
    const { hint } = this;
    if (hint === null || now < this.ignoresHintUntil || read?.by === "local" || read?.by === "snapshot") return -1;
    return this.replicas.indexOf((read === undefined ? hint.writes : hint.reads) ?? -1);
  }

  /** Takes the members after the group's `changes`-th change, unless the route knows of a later one. */
  membersChanged(members: ReplicaSet, changes: number): void {
    if (changes <= this.#changes) return;
    this.#changes = changes;
    this.replicas = this.#order.filter((replica) => hasReplica(members, replica));
    this.preferred = 0;
    this.failedOverAt = null;
  }
}
