/** Checks election safety: a ballot or term is led by at most one incarnation of one replica. */
import type { ReplicaId } from "../sdk/core/ids.ts";
import type { Violation } from "./violation.ts";

/**
 * If ballots name their proposer, two replicas cannot share one. The check then still catches a replica that restarts
 * and leads its old ballot again.
 */
export class Leaders {
  readonly violations: Violation[] = [];
  readonly #leaders = new Map<number, { readonly replica: ReplicaId; readonly incarnation: number }>();

  /** Returns the number of ballots that replicas have reported. */
  get examined(): number {
    return this.#leaders.size;
  }

  /** The leader of the highest ballot, if any was reported. */
  get latest(): ReplicaId | undefined {
    return this.#leaders.get(this.#leaders.keys().reduce((a, b) => Math.max(a, b), -Infinity))?.replica;
  }

  /** Records that this incarnation of `replica` leads `ballot`. */
  led(replica: ReplicaId, incarnation: number, ballot: number): void {
    const first = this.#leaders.get(ballot);
    if (first === undefined) {
      this.#leaders.set(ballot, { replica, incarnation });
    } else if (first.replica !== replica || first.incarnation !== incarnation) {
      const before = first.replica === replica ? "it did before its restart" : `replica ${first.replica} did before`;
      this.violations.push({ check: "leaders", detail: `ballot ${ballot}: replica ${replica} leads, but ${before}` });
    }
  }
}
