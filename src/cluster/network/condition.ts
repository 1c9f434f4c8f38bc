/** The faults that can affect a link between two replicas. */
import type { Micros, ReplicaId } from "../../sdk/core/ids.ts";

/** The faults on one direction of a link. `loss`, `duplicate` and `reorder` are probabilities per message. */
export interface Condition {
  readonly cut: boolean;
  readonly loss: number;
  readonly duplicate: number;
  /** A reordered message neither waits for earlier ones nor delays later ones. */
  readonly reorder: number;
  /** An extra delay for every message. */
  readonly delay: Micros;
}

export const healthy: Condition = { cut: false, loss: 0, duplicate: 0, reorder: 0, delay: 0 };

/** A new condition for the link from one replica to another, in that direction. */
export interface LinkCondition {
  readonly to: ReplicaId;
  readonly condition: Condition;
}
