import { hasReplica, noReplicas, type ReplicaId, type ReplicaSet } from "../core/ids.ts";

/**
 * Tracks the highest position that each replica has reported, and the lowest of these. A replica reports only what it
 * can recover from its journal on disk. So a report stays true, late and duplicate reports are harmless, and no replica
 * ever needs the positions below the lowest again.
 */
export class Watermark {
  readonly #reached: number[];

  constructor(replicas: number) {
    this.#reached = Array.from({ length: replicas }, () => 0);
  }

  /** Returns true if this is more than the replica has reported before. */
  report(replica: ReplicaId, reached: number): boolean {
    const isHigher = reached > this.#reached[replica]!;
    if (isHigher) this.#reached[replica] = reached;
    return isHigher;
  }

  /** Restores an earlier value of `lowest`, which all replicas have reached. */
  restore(lowest: number): void {
    for (let replica = 0; replica < this.#reached.length; replica++) this.report(replica, lowest);
  }

  /** The position of the replica that is farthest behind. */
  get lowest(): number {
    return this.lowestWithout(noReplicas);
  }

  /** Returns the lowest position among the replicas that are not in the set. */
  lowestWithout(replicas: ReplicaSet): number {
    let lowest = Infinity;
    for (let replica = 0; replica < this.#reached.length; replica++)
      if (this.#reached[replica]! < lowest && !hasReplica(replicas, replica)) lowest = this.#reached[replica]!;
    return lowest;
  }

  reached(replica: ReplicaId): number {
    return this.#reached[replica]!;
  }
}
