import {
  hasReplica,
  membersOf,
  noReplicas,
  sizeOf,
  withoutReplica,
  withReplica,
  type ReplicaId,
  type ReplicaSet,
} from "../../core/ids.ts";
import type { Env } from "../../core/protocol.ts";
import type { Peers } from "./peers.ts";

/**
 * Tracks which replicas are *quorate*, that is, reach enough peers to form a recovery quorum. A quorate replica
 * finishes its own instances, and the quorate replica with the lowest number finishes those of the replicas that are
 * not.
 *
 * Each replica reports whether it is quorate, and which of its reachable peers say that they are. Any two quorums
 * intersect, so all quorate replicas arrive at the same set, even if they have no link to each other. The set only
 * decides when to recover: if it is wrong, recoveries compete, and each is still safe.
 */
export class Quorate {
  readonly #env: Env;
  readonly #peers: Peers;
  readonly #quorum: number;
  /** The last report of each peer. */
  readonly #reports: ReplicaSet[];
  #report: ReplicaSet;
  #all: ReplicaSet;
  /** The report that was last sent to all peers, and the number of such broadcasts since the last tick. */
  #announced: ReplicaSet;
  #announcements = 0;

  constructor(env: Env, peers: Peers, quorum: number) {
    this.#env = env;
    this.#peers = peers;
    this.#quorum = quorum;
    this.#reports = env.nearest.map(() => env.everyone);
    this.#announced = this.#report = this.#all = env.everyone;
  }

  /** The quorate replicas that this replica knows at first hand. */
  get report(): ReplicaSet {
    return this.#report;
  }

  /** The quorate replicas that this replica or a reachable peer knows at first hand. */
  get all(): ReplicaSet {
    return this.#all;
  }

  /** The replicas whose instances this one has to recover. */
  get leadersToRecover(): ReplicaSet {
    const isLowest = membersOf(this.#all)[0] === this.#env.self;
    return isLowest ? ((this.#env.everyone & ~this.#all) as ReplicaSet) : noReplicas;
  }

  /** Whether some report shows a failure. Reports may be lost, so they are repeated while this is true. */
  get isDegraded(): boolean {
    const { everyone } = this.#env;
    return this.#report !== everyone || this.#reports.some((report) => report !== everyone);
  }

  /**
   * Returns whether the report has changed and is to be sent to all peers now. Duplicates of old reports can change it
   * back and forth, and each change would cause more reports, so further changes wait for the next tick.
   */
  takeChange(): boolean {
    if (this.#report === this.#announced || this.#announcements >= this.#env.replicas) return false;
    this.#announced = this.#report;
    this.#announcements++;
    return true;
  }

  tick(): void {
    this.#announcements = 0;
  }

  onReport(from: ReplicaId, report: ReplicaSet): void {
    this.#reports[from] = report;
  }

  /** Recomputes the sets after a report has arrived or the reachable peers have changed. */
  update(): void {
    const { self } = this.#env;
    const { reachable } = this.#peers;
    let report = sizeOf(reachable) + 1 >= this.#quorum ? withReplica(noReplicas, self) : noReplicas;
    let reported = noReplicas;
    for (let peer = 0; peer < this.#reports.length; peer++) {
      if (!hasReplica(reachable, peer)) continue;
      const theirs = this.#reports[peer]!;
      if (hasReplica(theirs, peer)) report = withReplica(report, peer);
      reported = (reported | theirs) as ReplicaSet;
    }
    // For a reachable replica only its own report counts, because what others say about it may be older.
    this.#report = report;
    this.#all = (report | (withoutReplica(reported, self) & ~reachable)) as ReplicaSet;
  }
}
