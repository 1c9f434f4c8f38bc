/**
 * Leadership transfers, snapshots and partitions into any groups, for simulations and walks. They have random streams of their own and
 * are added to what a seed draws otherwise, so they meet every other kind of fault.
 */
import { capabilitiesOf } from "../../sdk/core/capabilities.ts";
import { millisecond, type Micros, type ReplicaId } from "../../sdk/core/ids.ts";
import type { Random } from "../../sdk/core/random.ts";
import type { Step, Target } from "../../cluster/faults/scenario.ts";
import type { Step as WalkStep } from "../walk/step.ts";
import type { Walk } from "../walk/walk.ts";

/** One run in this many has extras. */
const rarity = 3;

/** Returns extras for a run in time. Half of them come just before or after one of its `faults`, and all before `end`. */
export const timedExtras = (random: Random, replicas: number, faults: readonly Step[], end: Micros): Step[] => {
  // A replica that has lost its disk may need all the others, undisturbed.
  if (random.below(rarity) > 0 || faults.some(({ fault }) => fault.type === "wipe")) return [];
  const target = (): Target => (["follower", "leader", "asked"] as const)[random.below(8)] ?? random.below(replicas);
  const steps: Step[] = [];
  for (let left = 1 + random.below(6); left > 0; left--) {
    const near = faults[random.below(2 * faults.length + 1)];
    const at = near === undefined ? random.below(end) : near.at + (random.below(300) - 200) * millisecond;
    const kind = random.below(6);
    if (kind < 3) steps.push({ at, fault: { type: "transfer", replica: target() } });
    else if (kind < 5) steps.push({ at, fault: { type: "snapshot", replica: kind === 3 ? target() : "all" } });
    else {
      const [next, healed] = [at + random.below(1500 * millisecond), at + (1500 + random.below(1500)) * millisecond];
      for (const time of [at, next])
        steps.push({ at: time, fault: { type: "partition", groups: groupsOf(random, replicas) } });
      steps.push({ at: healed, fault: { type: "heal" } });
    }
  }
  return steps.filter(({ at }) => at >= 0 && at < end).sort((a, b) => a.at - b.at);
};

/** Puts extras between the steps of a walk. Walks compact journals by themselves, which is what a snapshot step does. */
export function* withExtras(
  steps: Iterable<WalkStep>,
  walk: Walk,
  random: Random,
  splits: boolean,
): Generator<WalkStep> {
  if (random.below(rarity) > 0) return yield* steps;
  const { replicas } = walk.settings;
  const transfers = capabilitiesOf(walk.settings.protocol).transfersLeadership;
  let healsIn = Infinity;
  for (const step of steps) {
    yield step;
    const leader = walk.elected.at(-1);
    if (transfers && leader !== undefined && random.below(60) === 0)
      yield { type: "transfer", replica: leader, to: random.below(replicas) };
    if (splits && random.below(300) === 0) {
      yield { type: "partition", groups: groupsOf(random, replicas) };
      healsIn = random.below(200);
    } else if (healsIn-- === 0) yield { type: "partition", groups: [] };
  }
}

/** Puts hints that a peer is down between the steps of some walks. Most name the leader, and most are false. */
export function* withHints(steps: Iterable<WalkStep>, walk: Walk, random: Random): Generator<WalkStep> {
  if (random.below(2 * rarity) > 0) return yield* steps;
  const { length } = walk.nodes;
  for (const step of steps) {
    yield step;
    if (random.below(60) > 0) continue;
    const peer = walk.elected.at(-1 - random.below(2)) ?? random.below(length);
    for (let replica = 0; replica < length; replica++)
      if (random.below(2) === 0) yield { type: "peerDown", replica, peer };
  }
}

/** Returns up to three groups. */
const groupsOf = (random: Random, replicas: number): ReplicaId[][] => {
  const count = 2 + random.below(2);
  const everyone = Array.from({ length: replicas }, (_, replica) => replica);
  return [...Map.groupBy(everyone, () => random.below(count)).values()];
};
