/** Leader election: it tracks which replica leads, and decides when this one runs phase 1. */
import {
  noBallot,
  noReplicas,
  proposerOf,
  withoutReplica,
  withReplica,
  type Ballot,
  type Env,
  type Micros,
  type ReplicaId,
  type ReplicaSet,
} from "paxbench";
import type { Configuration } from "./configuration.ts";
import type { MessageOf, Output } from "./messages.ts";

/** A pre-vote in progress, which finds out whether a campaign could succeed. */
interface PreVote {
  /** The replicas whose last reply was yes. */
  supporters: ReplicaSet;
  /** The highest ballot that any reply has named as promised. */
  ballot: Ballot;
}

/**
 * Tracks the current leader, and decides when this replica campaigns. The paper asks for a distinguished proposer
 * (§2.4) and leaves its election open. Pre-votes come from D. Ongaro, "Consensus: Bridging Theory and Practice" (2014),
 * §9.6.
 */
export class Election {
  readonly #env: Env;
  readonly #effects: Output;
  readonly #heartbeat: Micros;
  readonly #timeout: Micros;
  /** The leader of the promised ballot, once this replica has heard from it. A leader has its own id here. */
  #leader: ReplicaId | null = null;
  #leaderHeardAt: Micros = 0;
  /** This is the latest `#leader` that was not null. */
  #lastLeader: ReplicaId | null = null;
  /** This is true if the link to the leader broke and nothing has arrived from it since. */
  #unlinked = false;
  /** This is true if the election timer was reset for a candidate and no leader has been heard since. */
  #yielded = false;
  #preVote: PreVote | null = null;

  constructor(env: Env, effects: Output, heartbeat: Micros, timeout: Micros) {
    this.#env = env;
    this.#effects = effects;
    this.#heartbeat = heartbeat;
    this.#timeout = timeout;
  }

  /** The leader to send commands to, or null if none is known or the link to it is broken. */
  get leader(): ReplicaId | null {
    return this.#unlinked ? null : this.#leader;
  }

  get isPreCandidate(): boolean {
    return this.#preVote !== null;
  }

  /** The timeout is random, so that candidates do not preempt each other for ever. */
  setTimer(): void {
    this.#yielded = false;
    this.#effects.setTimer("election", this.#timeout + this.#env.random.below(this.#timeout));
  }

  /**
   * Gives a candidate time to finish its campaign, but only once until a leader is heard. Otherwise a series of
   * candidates that cannot win would keep postponing the one that can.
   */
  yieldToCandidate(): void {
    if (this.#yielded) return;
    this.setTimer();
    this.#yielded = true;
  }

  /**
   * Handles any message from the leader of `ballot`. Returns true if that leader has just become known or reachable.
   */
  heard(ballot: Ballot): boolean {
    const wasSilent = this.isPreCandidate;
    this.setTimer();
    this.#preVote = null;
    this.#leaderHeardAt = this.#env.now;
    const leader = proposerOf(ballot);
    if (this.leader === leader) return wasSilent;
    this.#leader = this.#lastLeader = leader;
    this.#unlinked = false;
    return true;
  }

  linkBroke(peer: ReplicaId): void {
    if (peer === this.#leader) this.#unlinked = true;
  }

  /** The election timeout ends early. A short random delay remains, so that candidates rarely preempt each other. */
  peerDown(peer: ReplicaId): void {
    if (peer !== this.#lastLeader) return;
    this.#leaderHeardAt = -Infinity;
    this.#effects.setTimer("election", this.#env.random.below(this.#heartbeat));
  }

  won(): void {
    this.#leader = this.#lastLeader = this.#env.self;
    this.#unlinked = false;
    this.#preVote = null;
    this.#effects.clearTimer("election");
  }

  /** Called when a higher ballot is promised, or when this replica steps down. */
  forgetLeader(): void {
    this.#leader = null;
    this.#preVote = null;
  }

  /**
   * Returns whether this replica leads, or has heard from a leader other than `candidate` within the election timeout.
   */
  hearsLeaderOtherThan(candidate: ReplicaId): boolean {
    if (this.#leader === null || this.#leader === candidate) return false;
    return this.#leader === this.#env.self || this.#env.now - this.#leaderHeardAt < this.#timeout;
  }

  // --- Pre-votes: a replica does not raise its ballot for a campaign that it cannot win. ---

  /** Replies change over time, so this repeats every heartbeat interval until a quorum agrees or a leader is heard. */
  requestPreVotes({ voters }: Configuration): void {
    this.#preVote ??= { supporters: noReplicas, ballot: noBallot };
    this.#effects.setTimer("election", this.#heartbeat);
    this.#effects.broadcast(voters, { type: "requestPreVote" });
  }

  /** A pre-vote promises nothing and changes no state. */
  onRequestPreVote(from: ReplicaId, promised: Ballot): void {
    this.#effects.send(from, { type: "preVote", granted: !this.hearsLeaderOtherThan(from), promised });
  }

  /** Returns the ballot that the campaign must exceed once a phase-1 quorum has agreed, and null until then. */
  onPreVote(from: ReplicaId, { granted, promised }: MessageOf<"preVote">, configuration: Configuration): Ballot | null {
    const preVote = this.#preVote;
    if (preVote === null) return null;
    preVote.supporters = (granted ? withReplica : withoutReplica)(preVote.supporters, from);
    if (promised > preVote.ballot) preVote.ballot = promised;
    return configuration.isPhase1Quorum(preVote.supporters) ? preVote.ballot : null;
  }
}
