/** Tracks the members of one group during a run, and the replicas whose executions its ledger follows. */
import { hasReplica, membersOf, type ReplicaId, type ReplicaSet } from "../../../sdk/core/ids.ts";
import type { Ledgers } from "../../../cluster/group/ledgers.ts";
import type { Members } from "../../../sdk/core/replies.ts";
import type { GroupSettings } from "../node/settings.ts";

export class Membership {
  /** The members according to the replica that knows of the most changes. */
  latest: Members;
  /** The members after each change since the clients began. */
  readonly changedTo: ReplicaId[][] = [];
  readonly #replicas: number;
  readonly #ledger: Pick<Ledgers, "markDown">;
  readonly #keepsAll: boolean;
  /** Witnesses have no state, so they do not count as members here. */
  readonly #witnesses: ReplicaSet;
  /** The ledger has dropped records for these replicas, so it can no longer tell what they lack. */
  readonly #unfollowed = new Set<ReplicaId>();
  #hasBegun = false;
  #isFinal = false;

  /** `keepsAll` says that the ledger drops nothing, so that it can also follow a new member. */
  constructor(
    { nodes, members, witnesses }: Pick<GroupSettings, "nodes" | "members" | "witnesses">,
    ledger: Pick<Ledgers, "markDown">,
    keepsAll: boolean,
  ) {
    this.latest = { members, changes: 0 };
    this.#replicas = nodes.length;
    this.#ledger = ledger;
    this.#keepsAll = keepsAll;
    this.#witnesses = witnesses;
  }

  get all(): ReplicaId[] {
    return membersOf(this.latest.members).filter((member) => this.has(member));
  }

  has(replica: ReplicaId): boolean {
    return hasReplica(this.latest.members, replica) && !hasReplica(this.#witnesses, replica);
  }

  follows(replica: ReplicaId): boolean {
    return !this.#unfollowed.has(replica);
  }

  /** A replica has reported the members. */
  onReport(members: Members): void {
    if (this.#isFinal || members.changes <= this.latest.changes) return;
    this.latest = members;
    if (!this.#hasBegun) return;
    this.changedTo.push(this.all);
    this.#unfollowNonMembers();
  }

  /** Call this when the clients begin. The replicas of a running cluster have reported their members by then. */
  begin(): void {
    this.#hasBegun = true;
    this.#unfollowNonMembers();
  }

  /**
   * Fixes the members that the run is checked by. A later change must not count, because its new members can no longer
   * report the state that they receive.
   */
  freeze(): void {
    this.#isFinal = true;
  }

  #unfollowNonMembers(): void {
    if (this.#keepsAll) return;
    for (let replica = 0; replica < this.#replicas; replica++) {
      if (this.has(replica) || !this.follows(replica)) continue;
      this.#unfollowed.add(replica);
      this.#ledger.markDown(replica);
    }
  }
}
