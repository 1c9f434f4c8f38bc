/**
 * Decides whether a cluster is in service, for any protocol. The links and the leader predict an outage at once and name
 * its cause. Executed commands overrule that prediction, and writes that wait in vain reveal an outage without a cause.
 */
import { membersOf, replicaSetOf, sizeOf, type ReplicaId, type ReplicaSet } from "../../sdk/core/ids.ts";
import { quorumSizeOf, type Quorums } from "../../cluster/faults/quorums.ts";

export const states = ["starting", "serving", "no-quorum", "no-leader", "stalled", "ended"] as const;
export type State = (typeof states)[number];

/** Writes that wait for this many ms, while no command is executed, are an outage. */
const stallAfter = 2000;
/** A replica's report may describe the cluster as it was this many ms ago. */
const reportLag = 600;

export interface Observation {
  readonly members: ReplicaSet;
  /** The peers that each replica's messages reach, or null if the replica does not run. */
  readonly reaches: readonly (readonly ReplicaId[] | null)[];
  /** The latest leader, or null if it has gone. This is undefined if the protocol has never had one. */
  readonly leader: ReplicaId | null | undefined;
  /** The age of the oldest open write, in ms. */
  readonly waited: number;
}

export interface Verdict {
  readonly state: State;
  /** The member that is linked with most members, or the leader if it has a quorum. It is null if no member runs. */
  readonly hub: ReplicaId | null;
  /** The hub and the members that are linked with it in both directions. */
  readonly connected: readonly ReplicaId[];
  readonly members: number;
  readonly quorum: number;
  /** An outage is noticed a little late. This is how long it has lasted by now, in ms. */
  readonly lasted: number;
}

export const areLinked = (reaches: Observation["reaches"], a: ReplicaId, b: ReplicaId): boolean =>
  reaches[a] !== null && (a === b || (reaches[a]!.includes(b) && reaches[b]?.includes(a) === true));

/** All times are in ms. */
export class Availability {
  readonly #quorums: Quorums;
  #observed = "";
  #changedAt = -Infinity;
  #progressAt = -Infinity;
  /** When the links or the leader began to predict an outage, or null if they do not. */
  #predictedAt: number | null = null;
  #isStalled = false;
  #isServing = false;

  constructor(quorums: Quorums) {
    this.#quorums = quorums;
  }

  /** Notes that a replica has executed a command that none had executed before. */
  progressed(now: number): void {
    this.#progressAt = now;
    this.#isStalled = false;
  }

  /** Notes a change, after which earlier progress proves nothing. */
  changed(now: number): void {
    this.#changedAt = now;
    this.#isStalled = false;
  }

  /** Returns whether only a write can show that the cluster is in service. */
  needsProbe(now: number, isWaiting: boolean): boolean {
    const isUnproven = !this.#isServing || isWaiting || this.#progressAt < this.#changedAt + stallAfter;
    return isUnproven && now - this.#progressAt > reportLag / 2;
  }

  assess(now: number, { members, reaches, leader, waited }: Observation): Verdict {
    const observed = JSON.stringify([members, reaches, leader]);
    if (observed !== this.#observed) this.changed(now);
    this.#observed = observed;

    const quorum = quorumSizeOf(this.#quorums, members);
    const groupOf = (hub: ReplicaId): ReplicaSet =>
      replicaSetOf(membersOf(members).filter((member) => areLinked(reaches, hub, member)));
    const leads = typeof leader === "number" && sizeOf(groupOf(leader)) >= quorum;
    // Between equally large groups, links to spares tell which side is cut off.
    const reach = (hub: ReplicaId): number => reaches.filter((_, peer) => areLinked(reaches, hub, peer)).length;
    const [best = null] = membersOf(members)
      .filter((member) => reaches[member] !== null)
      .sort((a, b) => sizeOf(groupOf(b)) - sizeOf(groupOf(a)) || reach(b) - reach(a));
    const hub = leads ? leader : best;
    const connected = hub === null ? [] : membersOf(groupOf(hub));

    const cause = connected.length < quorum ? "no-quorum" : leader !== undefined && !leads ? "no-leader" : null;
    this.#predictedAt = cause === null ? null : (this.#predictedAt ?? now);
    const quiet = now - this.#progressAt;
    this.#isStalled ||= Math.min(waited, quiet) > stallAfter;
    // With flexible quorums, for example, a leader goes on with fewer members than an election needs.
    const isOverruled = quiet < reportLag || this.#progressAt > this.#changedAt + reportLag;
    const state = this.#isStalled ? (cause ?? "stalled") : cause === null || isOverruled ? "serving" : cause;
    this.#isServing = state === "serving";
    const lasted = Math.min(quiet, Math.max(waited, now - (this.#predictedAt ?? now)));
    return { state, hub, connected, members: sizeOf(members), quorum, lasted };
  }
}
