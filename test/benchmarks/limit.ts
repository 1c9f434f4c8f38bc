/**
 * How far protocols are from what Node can do: `npm run bench -- limit`. Each round pairs the limit, a program that only
 * moves packed frames, with one protocol at 3 and at 5 replicas, all over TCP with 2,040 requests outstanding.
 */
import { parseArgs } from "node:util";
import { jobsOf } from "../../src/bench/run/experiment.ts";
import type { Job } from "../../src/bench/run/job.ts";
import { inSlices, type Slices } from "../../src/hosts/runtime/coordinator/time-slices.ts";
import { createRandom } from "../../src/sdk/core/random.ts";
import { runDefaults } from "../../src/bench/plan/state/flags.ts";
import { planOf } from "../../src/bench/plan/plan.ts";
import { spreadName } from "../../src/report/series/spread.ts";
import type { RunResult } from "../../src/bench/result/result.ts";
import { movePackedFrames } from "../support/packed-frames.ts";
import { meanRatioText, ratioLegend, roundsOf, spreadText } from "../support/rounds.ts";
import { runInSlices } from "../support/sliced-run.ts";

const outstanding = 2040;
/** ms. Five replicas of EPaxos on two cores take up to five seconds until V8 has compiled their code. */
const [warmup, duration] = [6000, 3000];

const { values: flags } = parseArgs({
  options: {
    protocol: { type: "string", short: "p", default: "multipaxos,raft,omnipaxos,epaxos" },
    rounds: { type: "string", default: "5" },
  },
});

const jobsWith = async (replicas: number): Promise<Job[]> => {
  const plan = await planOf(
    {
      ...runDefaults,
      protocol: [flags.protocol],
      transport: "tcp",
      conflict: "0.02",
      replicas: String(replicas),
      clients: String(outstanding / replicas),
      warmup: `${warmup}ms`,
      duration: `${duration}ms`,
      set: [],
    },
    process.cwd(),
  );
  return jobsOf(plan);
};

type Round = [limit: number, three: RunResult, five: RunResult];

const count = roundsOf(flags.rounds, 2);
const random = createRandom(1, "turns");
const [withThree, withFive] = [await jobsWith(3), await jobsWith(5)];
const rows: Record<string, object> = {};
for (const [place, job] of withThree.entries()) {
  const tasks = [
    (slices: Slices) => movePackedFrames(outstanding, warmup, duration, slices),
    (slices: Slices) => runInSlices(job, slices),
    (slices: Slices) => runInSlices(withFive[place]!, slices),
  ];
  const rounds: Round[] = [];
  while (rounds.length < count) rounds.push((await Promise.all(inSlices<Round[number]>(tasks, random))) as Round);
  rows[job.run.protocol.name] = {
    "the limit, requests/s": spreadText(rounds, 0, ([limit]) => limit),
    "over the limit": meanRatioText(rounds, ([limit, three]) => three.throughputOpsPerSec / limit),
    "5 replicas over 3": meanRatioText(
      rounds,
      ([, three, five]) => five.throughputOpsPerSec / three.throughputOpsPerSec,
    ),
    "cores in use": spreadText(rounds, 2, ([, three]) => three.machine?.ownCores ?? NaN),
  };
}

console.log(`medians, ${spreadName(count)}; ${ratioLegend}`);
console.table(rows);
