/**
 * Chooses the next configuration of the chain. A server is *complete* if it has every acknowledged update, and a
 * *learner* if it is in the chain but not complete yet. The complete servers keep their order and are never fewer than
 * `shortest`, and a learner comes after one of them. So each server's history is a prefix of its predecessors' (Update
 * Propagation, §3.2).
 */
import { hasReplica, membersOf, noReplicas, replicaSetOf, type ReplicaId, type ReplicaSet } from "paxbench";
import type { Configuration } from "./messages.ts";

/** Returns whether the replica is in the chain, and was complete when the configuration began. */
export const keeps = ({ order, learners }: Configuration, replica: ReplicaId): boolean =>
  order.includes(replica) && !hasReplica(learners, replica);

/** Summarizes what heartbeats have told a replica about the cluster. */
export interface View {
  /** Whether the replica has reported in this epoch that it is complete, or nearly so if it is outside the chain. */
  isReady(replica: ReplicaId): boolean;
  /** Whether each hears the other. A replica is linked to itself if it is known to be up. */
  areLinked(a: ReplicaId, b: ReplicaId): boolean;
  /** Whether the replica is linked to a majority, and so can get a lease. */
  isQuorate(replica: ReplicaId): boolean;
  /** Whether the replica may have just failed, before all its peers have reported that. No new chain relies on it. */
  isDoubtful(replica: ReplicaId): boolean;
}

/** Returns the chain that should follow, or null if the present one should stay for now. */
export const nextAfter = (
  { epoch, order, learners }: Configuration,
  servers: ReplicaSet,
  shortest: number,
  view: View,
): Configuration | null => {
  const complete = order.filter((replica) => !hasReplica(learners, replica) || view.isReady(replica));
  const joining = order.find((replica) => !complete.includes(replica));
  const outside = membersOf(servers).filter((replica) => !complete.includes(replica) && !view.isDoubtful(replica));
  const ready = outside.filter((replica) => replica === joining || view.isReady(replica));
  const isLinked = order.every((replica, at) => view.areLinked(order[at - 1] ?? replica, replica));
  const inserting = (learner: ReplicaId, behind: ReplicaId): Configuration => ({
    epoch: epoch + 1,
    order: complete.toSpliced(complete.indexOf(behind) + 1, 0, learner),
    learners: replicaSetOf([learner]),
  });

  // A tail that is not linked to a majority answers no queries, so it is the last resort.
  for (const mayBeTail of [(replica: ReplicaId) => view.isQuorate(replica), () => true]) {
    const tail = order.at(-1)!;
    if (isLinked && mayBeTail(tail)) {
      // Extending a chain (§3.2).
      const learner = ready.find((replica) => view.areLinked(tail, replica) && mayBeTail(replica));
      return joining !== undefined || learner === undefined ? null : inserting(learner, tail);
    }

    // Failure of the head, the tail or other servers (§3.2).
    const chainOf = (replicas: readonly ReplicaId[]) => longestChain(replicas, complete, mayBeTail, view);
    const working = chainOf(complete);
    if (working.length >= shortest) return { epoch: epoch + 1, order: working, learners: noReplicas };

    // Too few complete servers work. Learners join one by one, and the failed servers stay until there are enough.
    if (joining !== undefined && view.areLinked(order[order.indexOf(joining) - 1]!, joining)) return null;
    const planWith = (candidates: readonly ReplicaId[]) =>
      complete.map((_, at) => chainOf(complete.toSpliced(at + 1, 0, ...candidates))).findLast(isLongEnough);
    const isLongEnough = (chain: readonly ReplicaId[]): boolean => chain.length >= shortest;
    const plan = planWith(ready) ?? planWith(outside);
    if (plan === undefined) continue;
    const at = plan.findIndex((replica) => !complete.includes(replica));
    return ready.includes(plan[at]!) ? inserting(plan[at]!, plan[at - 1]!) : null;
  }
  return null;
};

/** Returns the longest subsequence of `replicas` in which each is linked to the one before it. */
const longestChain = (
  replicas: readonly ReplicaId[],
  heads: readonly ReplicaId[],
  mayBeTail: (replica: ReplicaId) => boolean,
  view: View,
): ReplicaId[] => {
  const chains: ReplicaId[][] = [];
  for (const replica of replicas.filter((each) => view.areLinked(each, each) && !view.isDoubtful(each))) {
    const before = chains.filter((chain) => view.areLinked(chain.at(-1)!, replica)).reduce(longer, []);
    if (before.length > 0 || heads.includes(replica)) chains.push([...before, replica]);
  }
  return chains.filter((chain) => mayBeTail(chain.at(-1)!)).reduce(longer, []);
};

const longer = (a: ReplicaId[], b: ReplicaId[]): ReplicaId[] => (b.length > a.length ? b : a);
