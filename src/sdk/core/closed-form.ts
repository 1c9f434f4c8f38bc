/** The types with which a protocol predicts its latency from network delays alone; see `Protocol.closedForm`. */
import type { Micros, ReplicaId } from "./ids.ts";
import type { ReadPath } from "./read-kind.ts";

/** The network delays that a prediction is computed from. */
export interface Distances {
  readonly replicas: number;
  /** The client's own replica. */
  readonly self: ReplicaId;
  readonly leader: ReplicaId;
  /** Returns the one-way delay, which is 0 from a replica to itself. */
  readonly oneWay: (from: ReplicaId, to: ReplicaId) => Micros;
  /** Returns the time until `from` has replies from `size` replicas, counting itself. */
  readonly quorumTrip: (from: ReplicaId, size: number) => Micros;
  /** Returns the extra delay if the client sends to `asked` and gets the reply from `answers`, instead of `self`. */
  readonly detour: (asked: ReplicaId, answers: ReplicaId) => Micros;
}

/** The time from a request's arrival at `self` to its reply there, in an idle cluster, for each kind of request. */
export interface ClosedForm extends Readonly<Partial<Record<ReadPath, Micros>>> {
  /** The latency of a write, or of a read through the log. */
  readonly log: Micros;
  /** The commit latency of a command that conflicts with others, if that can be higher. */
  readonly conflicting?: Micros;
}
