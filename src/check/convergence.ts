/** Checks convergence: all replicas that are up at the end of a run have the same state. */
import type { ReplicaId } from "../sdk/core/ids.ts";
import type { Violation } from "./violation.ts";

/** Returns whether there are enough states to compare: two, or one in a cluster of one replica. */
export const isCompared = (digests: ReadonlyMap<ReplicaId, string>, replicas: number): boolean =>
  digests.size >= Math.min(2, replicas);

/** Compares the final state digests of the live replicas. `statusOf` adds a replica's own status to the message. */
export const checkConvergence = (
  digests: ReadonlyMap<ReplicaId, string>,
  statusOf: (replica: ReplicaId) => string = () => "",
): Violation[] => {
  const [first, ...rest] = digests;
  if (first === undefined) return [];
  const ended = ([replica, digest]: readonly [ReplicaId, string]): string => {
    const status = statusOf(replica);
    return status === "" ? digest : `${digest} (${status})`;
  };
  return rest
    .filter(([, digest]) => digest !== first[1])
    .map((other) => ({
      check: "converged",
      detail: `replica ${other[0]} ended with ${ended(other)}, replica ${first[0]} with ${ended(first)}`,
    }));
};
