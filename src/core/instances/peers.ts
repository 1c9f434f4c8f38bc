import {
  hasReplica,
  majorityOf,
  noReplicas,
  sizeOf,
  withReplica,
  withoutReplica,
  type ReplicaId,
  type ReplicaSet,
} from "../ids.ts";
import type { Env } from "../protocol.ts";

/**
 * Whom it makes sense to ask. A peer is in reach while its link stands and it answers: links are cut without a word,
 * too, so who was asked and kept silent is out of reach until it answers. Chooses quorums, and has no part in what they
 * decide.
 */
export class Peers {
  readonly #env: Env;
  #linked: ReplicaSet;
  #silent: ReplicaSet = noReplicas;
  /** Asked at the last sweep, and no answer since. */
  #owing: ReplicaSet = noReplicas;
  /** Back from an absence, and busy with their journals or with what they missed: they would answer late. */
  #behind: ReplicaSet = noReplicas;
  /** By peer: what was committed here when it came back, by command leader. */
  readonly #missed: (readonly number[])[] = [];

  constructor(env: Env) {
    this.#env = env;
    this.#linked = env.others;
  }

  get reachable(): ReplicaSet {
    return (this.#linked & ~this.#silent) as ReplicaSet;
  }

  /** Whose link stands, but who was asked and has not answered. */
  get silent(): ReplicaSet {
    return (this.#linked & this.#silent) as ReplicaSet;
  }

  /** Without it nothing can be decided here. */
  get majorityInReach(): boolean {
    return sizeOf(this.reachable) + 1 >= majorityOf(this.#env.replicas);
  }

  /** `committed`: here, by command leader. */
  link(peer: ReplicaId, up: boolean, committed: readonly number[]): void {
    if (!up) this.#behind = withoutReplica(this.#behind, peer);
    else if (!hasReplica(this.#linked, peer)) {
      this.#behind = withReplica(this.#behind, peer);
      this.#missed[peer] = [...committed];
    }
    this.#linked = up ? withReplica(this.#linked, peer) : withoutReplica(this.#linked, peer);
    this.answered(peer);
  }

  /** The peer knows so many instances of each command leader as committed. */
  hasCommitted(peer: ReplicaId, committed: readonly number[]): void {
    if (this.#missed[peer]?.every((last, leader) => last <= committed[leader]!) === true)
      this.#behind = withoutReplica(this.#behind, peer);
  }

  /** Whether an answer of this one would change anything. */
  isAwaited(peer: ReplicaId): boolean {
    return hasReplica((this.#silent | this.#owing) as ReplicaSet, peer);
  }

  answered(peer: ReplicaId): void {
    this.#silent = withoutReplica(this.#silent, peer);
    this.#owing = withoutReplica(this.#owing, peer);
  }

  keptSilent(peers: ReplicaSet): void {
    this.#silent = (this.#silent | peers) as ReplicaSet;
  }

  /** At the beginning of a sweep: who was asked at the last one has had the time to answer. */
  sweep(): void {
    this.keptSilent(this.#owing);
  }

  /** The peers that this sweep asks: `all`, or the ones that are silent or behind. */
  ask(all: boolean): ReplicaSet {
    return (this.#owing = all ? this.#env.others : ((this.silent | this.#behind) as ReplicaSet));
  }

  /** The nearest that make a quorum of `size` with this replica, those first that are in reach and not behind. */
  nearest(size: number): ReplicaSet {
    const first = this.#take(noReplicas, (this.reachable & ~this.#behind) as ReplicaSet, size - 1);
    if (sizeOf(first) === size - 1) return first;
    return this.#take(this.#take(first, this.reachable, size - 1), this.#env.others, size - 1);
  }

  /** Adds the nearest of these, until there are `size`. */
  #take(taken: ReplicaSet, of: ReplicaSet, size: number): ReplicaSet {
    let set = taken;
    const { nearest } = this.#env;
    for (let i = 0; i < nearest.length && sizeOf(set) < size; i++)
      if (hasReplica(of, nearest[i]!)) set = withReplica(set, nearest[i]!);
    return set;
  }
}
