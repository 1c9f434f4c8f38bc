/**
 * How far protocols are from what Node can do: `npm run bench -- limit`. Each round runs the limit, a program that only
 * moves packed frames, and each protocol with 3 and with 5 replicas, all over TCP with 2,040 requests outstanding.
 * Ratios are of runs of the same round.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { jobsOf, runExperiment } from "../../src/bench/run/experiment.ts";
import { runDefaults } from "../../src/bench/plan/flags.ts";
import { planOf } from "../../src/bench/plan/plan.ts";
import { spreadName } from "../../src/report/series/spread.ts";
import type { RunResult } from "../../src/bench/result/result.ts";
import { movePackedFrames } from "../support/packed-frames.ts";
import { roundsOf, spreadText } from "../support/rounds.ts";

const outstanding = 2040;
/** ms. Five replicas of EPaxos on two cores take up to five seconds until V8 has compiled their code. */
const [warmup, duration] = [6000, 3000];

const { values: flags } = parseArgs({
  options: {
    protocol: { type: "string", short: "p", default: "multipaxos,raft,omnipaxos,epaxos" },
    rounds: { type: "string", default: "5" },
  },
});

const saturated = async (replicas: number): Promise<RunResult[]> => {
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
  const scratch = mkdtempSync(join(tmpdir(), "paxbench-bench-"));
  const results: RunResult[] = [];
  const finished = (_: unknown, result: RunResult): void => {
    if (result.violations.length > 0) throw new Error(`${result.protocol}: ${result.violations[0]!.detail}`);
    results.push(result);
  };
  try {
    await runExperiment(jobsOf(plan), join(scratch, "cluster"), { finished }, new AbortController().signal);
  } finally {
    rmSync(scratch, { recursive: true });
  }
  return results;
};

const rounds: { limit: number; three: RunResult[]; five: RunResult[] }[] = [];
while (rounds.length < roundsOf(flags.rounds)) {
  const limit = await movePackedFrames(outstanding, warmup, duration);
  rounds.push({ limit, three: await saturated(3), five: await saturated(5) });
}

const over = (digits: number, of: (round: (typeof rounds)[number]) => number): string => spreadText(rounds, digits, of);

console.log(`the limit: ${over(0, ({ limit }) => limit)} requests/s; ${spreadName(rounds.length)}`);
console.table(
  Object.fromEntries(
    rounds[0]!.three.map(({ protocol }, place) => [
      protocol,
      {
        "over the limit": over(2, ({ three, limit }) => three[place]!.throughputOpsPerSec / limit),
        "5 replicas over 3": over(
          2,
          ({ three, five }) => five[place]!.throughputOpsPerSec / three[place]!.throughputOpsPerSec,
        ),
        "cores in use": over(2, ({ three }) => three[place]!.machine?.ownCores ?? NaN),
      },
    ]),
  ),
);
