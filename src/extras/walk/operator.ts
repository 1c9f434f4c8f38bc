/** The operator of a walk, which tracks the first group's members and the change of them that is open. */
import type { ReplicaSet } from "../../sdk/core/ids.ts";
import type { OperationResult } from "../../sdk/core/operation.ts";

export class WalkedOperator {
  /** The members after the latest change that any replica has executed. */
  members: ReplicaSet;
  /** The members that were requested last, until that request is answered. */
  pending: ReplicaSet | null = null;
  /** The first members, and all that were requested. Any of them may still have to form a quorum. */
  readonly configurations: Set<ReplicaSet>;
  #sequence = 0;
  #changes = 0;

  constructor(members: ReplicaSet) {
    this.members = members;
    this.configurations = new Set([members]);
  }

  /** Returns the sequence number of a request for these members, which is the old one if it is a retry. */
  request(members: ReplicaSet): number {
    this.configurations.add(members);
    if (members !== this.pending) this.#sequence++;
    this.pending = members;
    return this.#sequence;
  }

  reply(sequence: number, result: OperationResult | null): void {
    if (result !== null && sequence === this.#sequence) this.pending = null;
  }

  /** A replica has executed the group's `change`-th change. */
  changed(members: ReplicaSet, change: number): void {
    if (change <= this.#changes) return;
    this.#changes = change;
    this.members = members;
  }
}
