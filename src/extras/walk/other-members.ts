import {
  firstReplicas,
  membersOf,
  noReplicas,
  withoutReplica,
  withReplica,
  type ReplicaId,
  type ReplicaSet,
} from "../../sdk/core/ids.ts";
import type { Random } from "../../sdk/core/random.ts";
import type { Walk } from "./walk.ts";

/**
 * Draws the next members: one more, one fewer, one replaced, any subset of the `replicas`, or the same. It is never
 * empty.
 */
export const otherMembers = (random: Random, members: ReplicaSet, replicas: number): ReplicaSet => {
  const everyone = firstReplicas(replicas);
  const one = (of: readonly ReplicaId[]): ReplicaId | undefined => of[random.below(Math.max(1, of.length))];
  const [added, removed] = [one(membersOf((everyone & ~members) as ReplicaSet)), one(membersOf(members))!];
  const more = added === undefined ? members : withReplica(members, added);
  const any = (1 + random.below(everyone)) as ReplicaSet;
  const wanted = [more, withoutReplica(members, removed), withoutReplica(more, removed), any, members][
    random.below(5)
  ]!;
  return wanted === noReplicas ? members : wanted;
};

/** Draws the next request of a walk's operator, which usually repeats the one that is still open. */
export const nextMembers = ({ operator: { pending, members }, settings }: Walk, random: Random): ReplicaId[] =>
  membersOf(pending !== null && random.below(4) > 0 ? pending : otherMembers(random, members, settings.replicas));
