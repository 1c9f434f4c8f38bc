/**
 * Decides when a replica calls recover(). The paper leaves that to a failure detector. This one uses heartbeats, and a pre-vote so
 * that a replica with a broken link does not depose a leader that the others still hear.
 */
import { hasReplica, majorityOf, millisecond, noReplicas, replicaSetOf, sizeOf, withoutReplica } from "paxbench";
import { withReplica, type Env, type Micros, type ReplicaId, type ReplicaSet } from "paxbench";
import type { Output } from "./messages.ts";
import type { Options } from "./options.ts";

export class Election {
  /** This is the shortest election timeout. */
  readonly timeout: Micros;
  readonly #env: Env;
  readonly #effects: Output;
  readonly #heartbeat: Micros;
  /** This says when each replica last acknowledged anything. Its other messages do not count, because a deaf one sends those too. */
  readonly #heardAt: Micros[];
  #linked: ReplicaSet;
  #leader: ReplicaId | null = null;
  #leaderHeardAt: Micros = -Infinity;
  /** The number of leaders in a row that have sent Sync, but no heartbeat. A new leader may need long to copy its state. */
  #silentLeaders = 0;
  #preVote: { readonly round: number; granted: ReplicaSet } | null = null;

  constructor(env: Env, effects: Output, { heartbeat, electionTimeout }: Options) {
    this.#env = env;
    this.#effects = effects;
    this.#heartbeat = heartbeat * millisecond;
    this.timeout = electionTimeout * millisecond;
    this.#heardAt = env.nearest.map(() => Infinity);
    this.#linked = env.everyone;
  }

  start(): void {
    this.#heardAt.fill(this.#env.now);
    this.resetTimer();
  }

  /** Returns the replicas that are linked and have acknowledged something within that time, and this one. */
  upWithin(time: Micros): ReplicaSet {
    const { self, now, nearest } = this.#env;
    const heard = nearest.filter((replica) => replica === self || now - this.#heardAt[replica]! < time);
    return (replicaSetOf(heard) & this.#linked) as ReplicaSet;
  }

  /** The leader that this follower has heard from lately, or null. */
  get leader(): ReplicaId | null {
    return this.#env.now - this.#leaderHeardAt < this.timeout ? this.#leader : null;
  }

  isLinked(peer: ReplicaId): boolean {
    return hasReplica(this.#linked, peer);
  }

  heardFrom(peer: ReplicaId): void {
    this.#heardAt[peer] = this.#env.now;
  }

  heardFromLeader(leader: ReplicaId, what: "sync" | "heartbeat" | "entry"): void {
    if (what === "sync") this.#silentLeaders = Math.min(this.#silentLeaders + 1, 6);
    else this.#silentLeaders = 0;
    // Entries are frequent, so they reset the timer no more often than heartbeats do.
    if (what === "entry" && leader === this.#leader && this.#env.now - this.#leaderHeardAt < this.#heartbeat) return;
    [this.#leader, this.#leaderHeardAt] = [leader, this.#env.now];
    this.resetTimer();
  }

  /** This replica has joined a ballot that has no leader yet. */
  joined(): void {
    this.#leaderHeardAt = -Infinity;
    this.resetTimer();
  }

  won(): void {
    this.#preVote = null;
    this.#effects.clearTimer("election");
  }

  onLink(peer: ReplicaId, up: boolean): void {
    this.#linked = up ? withReplica(this.#linked, peer) : withoutReplica(this.#linked, peer);
  }

  /** The election timeout ends early. A short random delay remains, so that candidates rarely preempt each other. */
  onPeerDown(peer: ReplicaId): void {
    this.#heardAt[peer] = -Infinity;
    if (peer !== this.#leader) return;
    this.#leaderHeardAt = -Infinity;
    this.#effects.setTimer("election", this.#env.random.below(this.#heartbeat));
  }

  beginPreVote(committed: number): void {
    this.resetTimer();
    const round = this.#env.random.below(2 ** 31);
    this.#preVote = { round, granted: noReplicas };
    this.#effects.broadcast(this.#env.everyone, { type: "preVote", round, committed });
  }

  /** Returns true when this reply completes a majority. */
  countPreVote(from: ReplicaId, round: number): boolean {
    const preVote = this.#preVote;
    if (preVote?.round !== round) return false;
    preVote.granted = withReplica(preVote.granted, from);
    return sizeOf(preVote.granted) >= majorityOf(this.#env.replicas);
  }

  /** This also ends a pre-vote. */
  resetTimer(): void {
    const timeout = this.timeout * 2 ** Math.max(0, this.#silentLeaders - 1);
    this.#preVote = null;
    this.#effects.setTimer("election", timeout + this.#env.random.below(this.timeout));
  }
}
