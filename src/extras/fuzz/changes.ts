/** Draws the membership changes of a fuzzed run. */
import { firstReplicas, membersOf, sizeOf, withReplica, type Micros } from "../../sdk/core/ids.ts";
import type { Random } from "../../sdk/core/random.ts";
import type { Fault, Step } from "../../cluster/faults/scenario.ts";
import { otherMembers } from "../walk/other-members.ts";

/** Draws the number of spare replicas. Half of the runs have none, and keep their members. */
export const sparesOf = (random: Random): number => random.below(2) * (1 + random.below(3));

/** The changes that an operator requests during a run, and the number of spares that they use. */
export interface Changes {
  readonly spares: number;
  readonly steps: readonly Step[];
}

/**
 * Changes often follow each other closely, and all come before `end`. Most clusters keep three members, because a
 * smaller one tolerates no crash.
 */
export const changesOf = (random: Random, members: number, end: Micros): Changes => {
  const spares = sparesOf(random);
  if (spares === 0) return { spares, steps: [] };
  const replicas = members + spares;
  const least = [1, 3, 3][random.below(3)]!;
  const steps: Step[] = [];
  let wanted = firstReplicas(members);
  const wait = (): Micros => random.below(end / (random.below(2) === 0 ? 2 : 20));
  for (let at = wait(), left = 1 + random.below(5); left > 0 && at < end; at += wait(), left--) {
    const next = otherMembers(random, wanted, replicas);
    const spare = members + random.below(spares);
    const isForLeader = random.below(4) === 0;
    const fault: Fault = isForLeader
      ? { type: "replace", old: "leader", new: spare }
      : { type: "members", members: membersOf(next) };
    if (!isForLeader && sizeOf(next) < least) continue;
    steps.push({ at, fault });
    wanted = isForLeader ? withReplica(wanted, spare) : next;
  }
  return { spares, steps };
};
