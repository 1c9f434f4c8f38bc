/**
 * The mode `narrow` is a seed's run of the mode `time`, with limited bandwidth, long values and a slow replica on top.
 * In some runs the clients ask the leader, so that their requests cross those links too. In some, each replica has one
 * network card, and in some it waits for its syncs.
 */
import { millisecond, second } from "../../sdk/core/ids.ts";
import { createRandom } from "../../sdk/core/random.ts";
import type { Step } from "../../cluster/faults/scenario.ts";
import { machineIn } from "../../cluster/machines/user/workload.ts";
import type { FuzzCase } from "./case.ts";
import { plainMix } from "./mix.ts";
import type { Subject } from "./run-case.ts";

/** Bandwidth is reckoned for values of at least this length, because of the ballast in a mix. */
const shortestReckoned = 4000;

export const narrowed = ({ workload }: Subject, given: FuzzCase, hasSlowReplica: boolean): FuzzCase => {
  const { seed, replicas, clients, duration, mix = plainMix, partitioning } = given;
  const random = createRandom(seed, "fuzz narrow");
  const bytes = [300, 1000, 4000][random.below(3)]!;
  // A link needs this long for one value of each client, which is well below the usual timeouts.
  const round = (20 + random.below(180)) * millisecond;
  const slow: Step = {
    at: Math.floor(random.unit() * (duration - second)),
    fault: {
      type: "slow",
      replica: random.below(replicas),
      each: (2 + random.below(30)) * millisecond,
      ...(partitioning && { partition: 0 }),
    },
  };
  const withSlow = (steps: readonly Step[]): readonly Step[] =>
    hasSlowReplica ? [slow, ...steps].sort((a, b) => a.at - b.at) : steps;
  // A model and a user's machine depend on their own values.
  const keepsValues = workload.model !== undefined || machineIn(workload) !== undefined;
  const mbps = (8 * replicas * clients * Math.max(bytes, shortestReckoned)) / round;
  const machine = createRandom(seed, "fuzz machine");
  return {
    ...given,
    mbps,
    // The card is narrower than a replica's links together, but a round of values still passes it within the usual timeouts.
    ...(machine.below(2) === 0 && { nicMbps: (mbps * replicas) / 2 }),
    ...(machine.below(3) === 0 && { syncBlocks: true }),
    ...(createRandom(seed, "fuzz ask").below(3) === 0 && { ask: "leader" as const }),
    mix: keepsValues ? given.mix : { ...mix, bytes },
    faults: withSlow(given.faults),
    steps: withSlow(given.steps),
  };
};
