/** Estimates how much each replica knows, so that a walk of reigns can form the quorum that knows least. */
import type { ReplicaId } from "../../../sdk/core/ids.ts";

/** These fractions order the replicas that have stored a proposal of the same reign. */
const leaderBonus = 0.5;
const doubt = 0.25;
/** A replica that has lost records comes even before one that has never stored a proposal. */
const lost = -1;

export class Knowledge {
  /**
   * A replica's level is the number of the reign whose proposal it stored last, or 0 at first. It is lower if the replica may have
   * forgotten that proposal, and higher if it was that reign's leader, but it never reaches the number of the next reign.
   */
  readonly #levels: number[];

  constructor(replicas: number) {
    this.#levels = Array.from({ length: replicas }, () => 0);
  }

  storedProposal(replica: ReplicaId, reign: number): void {
    this.#levels[replica] = reign;
  }

  /** A leader may know of a decision that its followers have not heard of. */
  proposed(leader: ReplicaId, reign: number): void {
    this.#levels[leader] = reign + leaderBonus;
  }

  /** The old message may have overwritten something newer. */
  storedOldMessage(replica: ReplicaId, reign: number): void {
    this.#levels[replica] = Math.min(this.#levels[replica]!, reign - doubt);
  }

  /** The replica has kept its records, but has forgotten whatever it did not store. */
  restarted(replica: ReplicaId): void {
    this.#levels[replica]! -= doubt;
  }

  lostRecords(replica: ReplicaId): void {
    this.#levels[replica] = lost;
  }

  /** Counts the replicas that surely have a proposal of that reign or a later one. Its leader is one of them. */
  holders(reign: number, leader: ReplicaId): number {
    return this.#levels.filter((level, replica) => level >= reign || replica === leader).length;
  }

  /** Replicas that know equally much keep their order. */
  leastFirst(replicas: readonly ReplicaId[]): ReplicaId[] {
    return replicas.toSorted((a, b) => this.#levels[a]! - this.#levels[b]!);
  }
}
