/** The leader's view of its followers' logs, with flow control. */
import {
  firstReplicas,
  hasReplica,
  invariant,
  mebibyte,
  noReplicas,
  SendWindow,
  withoutReplica,
  withReplica,
  type Env,
  type Micros,
  type ReplicaId,
  type ReplicaSet,
} from "paxbench";
import type { Log } from "./log.ts";

/**
 * About this many bytes may be unacknowledged at one follower. A gigabit link with a round trip of 100 ms holds about
 * as much.
 */
export const maxInFlight = 16 * mebibyte;

/** A message whose round trip is being measured. Each follower has at most one. */
interface Timed {
  /** The index of its last entry. */
  readonly index: number;
  readonly sentAt: Micros;
  /** The bytes in flight just after it was sent. */
  readonly bytes: number;
}

/**
 * Holds `nextIndex[]` and `matchIndex[]` of Figure 2. A follower is in one of two states. If its log is known to match,
 * entries are pipelined: `nextIndex` advances before they are acknowledged (thesis §10.2.2). At the start of a term,
 * and after messages were lost, it is *probed* instead: it gets one message at a time until its log matches at
 * `nextIndex` - 1.
 */
export class ProgressTracker {
  readonly #env: Env;
  readonly #log: Log;
  readonly #nextIndex: number[];
  readonly #matchIndex: number[];
  #probed: ReplicaSet;
  /** The bytes of the entries between `matchIndex` and `nextIndex`. This is 0 while a follower is probed. */
  readonly #inFlight: number[];
  /** These limit `#inFlight` for a lagging follower, so that heartbeats still reach it in time. */
  readonly #windows: readonly SendWindow[];
  readonly #timed: (Timed | null)[];
  /** The highest index that was ever sent to each follower. */
  readonly #sentIndex: number[];
  /** This holds the last index of each follower's latest probe. Its entries may be sent again before their reply arrives. */
  readonly #probeEnd: number[];

  /**
   * As in Figure 2, `nextIndex` starts at the last log index + 1. `matchIndex` starts at 0, except that the logs of
   * voters are already known to match up to `match`.
   */
  constructor(env: Env, log: Log, match: number, electionTimeout: Micros) {
    const { replicas } = env;
    this.#env = env;
    this.#log = log;
    this.#nextIndex = Array.from({ length: replicas }, () => log.lastIndex + 1);
    this.#matchIndex = Array.from({ length: replicas }, (_, replica) =>
      log.configurations.isVoter(replica) ? match : 0,
    );
    this.#inFlight = Array.from({ length: replicas }, () => 0);
    this.#windows = Array.from({ length: replicas }, () => new SendWindow(undefined, electionTimeout / 4));
    this.#timed = Array.from({ length: replicas }, () => null);
    this.#sentIndex = Array.from({ length: replicas }, () => 0);
    this.#probeEnd = Array.from({ length: replicas }, () => 0);
    this.#probed = firstReplicas(replicas);
  }

  nextIndex(replica: ReplicaId): number {
    return this.#nextIndex[replica]!;
  }

  matchIndex(replica: ReplicaId): number {
    return this.#matchIndex[replica]!;
  }

  /** Returns whether a new entry may be sent before earlier ones are acknowledged. */
  hasRoom(replica: ReplicaId): boolean {
    return !this.#isProbed(replica) && this.#inFlight[replica]! < maxInFlight;
  }

  /** Returns whether a lagging follower's window has room for older entries. */
  takesMore(replica: ReplicaId): boolean {
    return !this.#isProbed(replica) && this.room(replica) > 0;
  }

  /** Returns how many bytes may be sent to a lagging follower now. */
  room(replica: ReplicaId): number {
    if (this.#isProbed(replica)) return this.messageBytes(replica);
    return this.#windows[replica]!.bytes - this.#inFlight[replica]!;
  }

  /** Returns the size limit of one message to a lagging follower. */
  messageBytes(replica: ReplicaId): number {
    return this.#windows[replica]!.bytes / 4;
  }

  /** Returns the followers that were sent the entry at `index`. */
  sentTo(index: number): ReplicaSet {
    let replicas = noReplicas;
    for (let replica = 0; replica < this.#sentIndex.length; replica++) {
      if (this.#sentIndex[replica]! >= index) replicas = withReplica(replicas, replica);
    }
    return replicas;
  }

  /**
   * Records that `count` entries from `nextIndex` on were sent. A probe does not advance `nextIndex` until it succeeds.
   * A message that gets no reply cannot measure a round trip.
   */
  sent(replica: ReplicaId, count: number, bytes: number, getsReply = true): void {
    const next = this.nextIndex(replica);
    this.#sentIndex[replica] = Math.max(this.#sentIndex[replica]!, next + count - 1);
    if (this.#isProbed(replica)) {
      if (count > 0) this.#probeEnd[replica] = next + count - 1;
      return;
    }
    this.#nextIndex[replica] = next + count;
    this.#inFlight[replica]! += bytes;
    // The reply to the probe would end the measurement of its copy too early (Karn's algorithm).
    if (this.#timed[replica] === null && count > 0 && getsReply && next + count - 1 > this.#probeEnd[replica]!)
      this.#timed[replica] = { index: next + count - 1, sentAt: this.#env.now, bytes: this.#inFlight[replica]! };
  }

  /** Records that the follower's log matches up to `index`, and that this part is durable. */
  matched(replica: ReplicaId, index: number): void {
    const timed = this.#timed[replica]!;
    if (timed !== null && index >= timed.index) {
      this.#windows[replica]!.acknowledged(this.#env.now - timed.sentAt, timed.bytes);
      this.#timed[replica] = null;
    }
    const next = this.nextIndex(replica);
    const match = this.matchIndex(replica);
    if (index >= next - 1) {
      this.#probed = withoutReplica(this.#probed, replica);
      this.#inFlight[replica] = 0;
      this.#nextIndex[replica] = index + 1;
    } else if (index > match && !this.#isProbed(replica)) {
      this.#inFlight[replica]! -= this.#log.bytesBetween(match + 1, index + 1);
      invariant(this.#inFlight[replica]! >= 0, "no more is acknowledged than was in flight");
    }
    if (index > match) this.#matchIndex[replica] = index;
  }

  /**
   * Records that the follower's log does not match at `prevLogIndex`, and probes from `hint` next. Returns false if the
   * reply is stale: the log has matched there since, or the reply is for a message before the last probe.
   */
  mismatched(replica: ReplicaId, prevLogIndex: number, hint: number): boolean {
    if (prevLogIndex <= this.matchIndex(replica)) return false;
    if (this.#isProbed(replica) && prevLogIndex !== this.nextIndex(replica) - 1) return false;
    this.#probe(replica, Math.max(this.matchIndex(replica) + 1, Math.min(hint, prevLogIndex)));
    return true;
  }

  /** Records that the messages in flight to the follower may have been lost. */
  lost(replica: ReplicaId): void {
    if (!this.#isProbed(replica)) this.#probe(replica, this.matchIndex(replica) + 1);
  }

  #probe(replica: ReplicaId, nextIndex: number): void {
    this.#probed = withReplica(this.#probed, replica);
    this.#nextIndex[replica] = nextIndex;
    this.#inFlight[replica] = 0;
    this.#timed[replica] = null;
    this.#windows[replica]!.lost();
  }

  /** Returns the highest index that a quorum of `members` has stored, or `committed` if that is higher. */
  quorumMatch(members: ReplicaSet, committed: number): number {
    const match = this.#matchIndex;
    const quorum = this.#log.configurations.commitQuorum(members);
    let highest = committed;
    for (let replica = 0; replica < match.length; replica++) {
      const index = match[replica]!;
      if (index <= highest || !hasReplica(members, replica)) continue;
      let matching = 0;
      for (let other = 0; other < match.length; other++)
        if (match[other]! >= index && hasReplica(members, other)) matching++;
      if (matching >= quorum) highest = index;
    }
    return highest;
  }

  #isProbed(replica: ReplicaId): boolean {
    return hasReplica(this.#probed, replica);
  }
}
