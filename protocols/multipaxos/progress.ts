/** The leader's view of its followers, with flow control. */
import {
  hasReplica,
  mebibyte,
  membersOf,
  noReplicas,
  replicaSetOf,
  withoutReplica,
  withReplica,
  type Env,
  type Micros,
  type ReplicaId,
  type ReplicaSet,
} from "paxbench";
import type { Log } from "./log.ts";

/** A follower with this many unacknowledged accepts of decided slots is sent no more. */
const maxUnacknowledged = 65_536;
/**
 * This is the same limit in bytes. It counts only decided slots, because the leader's window bounds the undecided ones.
 */
const maxUnacknowledgedBytes = 32 * mebibyte;
/** The set of followers that keep up is recomputed after this many slots or bytes. */
const refreshSlots = 512;
const refreshBytes = mebibyte;

/** Tracks which followers respond, and which keep up with the leader's accepts. */
export class ProgressTracker {
  readonly #env: Env;
  readonly #log: Log;
  /** When each replica last replied. */
  readonly #repliedAt: Micros[];
  /** This says when each replica last replied to a message from before the latest decision. */
  readonly #lateAt: Micros[];
  /** This says when each replica last forwarded a command. */
  readonly #forwardedAt: Micros[];
  /** For each replica, a slot below which no accept is still in flight to it. */
  readonly #acknowledged: number[];
  /** The replicas that the leader sends to, including itself. */
  #recipients = noReplicas;
  #keepingUp = noReplicas;
  /** The replicas whose link is down. */
  #unlinked = noReplicas;
  #refreshAt = 0;
  /** The bytes proposed since the last refresh. */
  #bytes = 0;

  /** `slot` is the first slot that the leader will propose for. */
  constructor(env: Env, log: Log, slot: number) {
    this.#env = env;
    this.#log = log;
    this.#repliedAt = Array.from({ length: env.replicas }, () => env.now);
    this.#lateAt = Array.from({ length: env.replicas }, () => -Infinity);
    this.#forwardedAt = Array.from({ length: env.replicas }, () => -Infinity);
    this.#acknowledged = Array.from({ length: env.replicas }, () => slot);
  }

  get recipients(): ReplicaSet {
    return this.#recipients;
  }

  /** The leader sends to these replicas and to itself from now on. `slot` is the next slot. */
  setRecipients(replicas: ReplicaSet, slot: number): void {
    const recipients = withReplica(replicas, this.#env.self);
    for (const added of membersOf((recipients & ~this.#recipients) as ReplicaSet)) {
      this.#repliedAt[added] = this.#env.now;
      this.#acknowledged[added] = slot;
    }
    this.#recipients = recipients;
    this.refresh(slot);
  }

  /**
   * Returns the replicas that get accepts and decisions, including the leader. The others catch up with `learn`. `slot`
   * is the next slot, and `bytes` the size of the command that is proposed for it.
   */
  keepingUp(slot: number, bytes = 0): ReplicaSet {
    this.#bytes += bytes;
    if (slot >= this.#refreshAt || this.#bytes >= refreshBytes) this.refresh(slot);
    return this.#keepingUp;
  }

  refresh(slot: number): void {
    this.#refreshAt = slot + refreshSlots;
    this.#bytes = 0;
    for (let replica = 0; replica < this.#env.replicas; replica++) {
      const keepsUp =
        hasReplica(this.#recipients, replica) &&
        (replica === this.#env.self || this.#keepsUp(this.#acknowledged[replica]!));
      this.#keepingUp = (keepsUp ? withReplica : withoutReplica)(this.#keepingUp, replica);
    }
  }

  /** Undecided slots do not count towards these limits, because they may be waiting for this follower's vote. */
  #keepsUp(acknowledged: number): boolean {
    const { start, decided } = this.#log;
    return (
      decided - acknowledged < maxUnacknowledged &&
      this.#log.bytesBetween(Math.max(start, acknowledged), decided) < maxUnacknowledgedBytes
    );
  }

  accepted(replica: ReplicaId, slot: number): void {
    // A vote also shows that the follower is alive, because on a slow link heartbeats queue behind accepts.
    this.#repliedAt[replica] = this.#env.now;
    if (slot < this.#log.decided) this.#lateAt[replica] = this.#env.now;
    if (slot >= this.#acknowledged[replica]!) this.#acknowledged[replica] = slot + 1;
  }

  /** The replica has answered a heartbeat, which followed the accepts of all slots below `upTo` on the link. */
  heard(replica: ReplicaId, upTo: number): void {
    this.#repliedAt[replica] = this.#env.now;
    if (upTo < this.#log.decided) this.#lateAt[replica] = this.#env.now;
    if (upTo > this.#acknowledged[replica]!) this.#acknowledged[replica] = upTo;
  }

  forwarded(replica: ReplicaId): void {
    this.#forwardedAt[replica] = this.#env.now;
  }

  /** Returns the followers from which only old replies or forwarded commands arrive, which shows a queue on their links. */
  queueing(timeout: Micros): ReplicaSet {
    const { now } = this.#env;
    const queues = (replica: ReplicaId): boolean =>
      now - this.#repliedAt[replica]! < timeout / 2
        ? this.#lateAt[replica] === this.#repliedAt[replica]
        : now - this.#forwardedAt[replica]! < timeout;
    return replicaSetOf(membersOf(withoutReplica(this.#recipients, this.#env.self)).filter(queues));
  }

  /** The link is up again, so nothing is in flight on it. */
  linked(replica: ReplicaId, slot: number): void {
    this.#unlinked = withoutReplica(this.#unlinked, replica);
    this.#acknowledged[replica] = slot;
    this.refresh(slot);
  }

  unlinked(replica: ReplicaId): void {
    this.#unlinked = withReplica(this.#unlinked, replica);
  }

  /** Returns the replicas that replied within that time and whose link is not down, including the leader. */
  reachable(time: Micros): ReplicaSet {
    return (this.responding(time) & ~this.#unlinked) as ReplicaSet;
  }

  /** Returns the replicas that replied within that time, including the leader. */
  responding(time: Micros): ReplicaSet {
    const responds = (replica: ReplicaId): boolean =>
      replica === this.#env.self || this.#env.now - this.#repliedAt[replica]! < time;
    return replicaSetOf(membersOf(this.#recipients).filter(responds));
  }

  /** Returns the one of these replicas that has accepted the most. */
  mostAdvanced(replicas: ReplicaSet): ReplicaId {
    return membersOf(replicas).reduce((best, each) =>
      this.#acknowledged[each]! > this.#acknowledged[best]! ? each : best,
    );
  }
}
