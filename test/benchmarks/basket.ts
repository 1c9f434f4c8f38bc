/**
 * Measures the workloads that people run, saturated and over TCP: `npm run bench -- basket [CLONE]`. CLONE is another checkout that
 * has had its `npm ci`. The two take turns, and ratios are taken within a round. `--only "zipf|YCSB A"` selects entries.
 */
import { parseArgs } from "node:util";
import { UsageError } from "../../src/sdk/core/errors.ts";
import { spread, spreadName } from "../../src/report/series/spread.ts";
import type { RunResult } from "../../src/bench/result/result.ts";
import { otherCheckout, ownCheckout, runOverTcp } from "../support/checkouts.ts";
import { cpuMicrosOf, roundsOf, spreadText } from "../support/rounds.ts";

const { values: flags, positionals } = parseArgs({
  options: {
    rounds: { type: "string", default: "3" },
    only: { type: "string", default: "" },
    warmup: { type: "string", default: "2s" },
    duration: { type: "string", default: "3s" },
    /** The warm-up and the duration of the runs with a history. */
    "history-time": { type: "string", default: "400ms" },
  },
  allowPositionals: true,
});
const other = positionals.length === 0 ? null : otherCheckout("basket", positionals);
const rounds = roundsOf(flags.rounds);

/** Each load has 2,040 requests outstanding at three sites. */
const closedLoop = "--clients 680";
const loads = {
  "conflict 0.3": `${closedLoop} --conflict 0.3`,
  "half reads": `${closedLoop} --conflict 0.3 --set reads=0.5`,
  zipf: `${closedLoop} --workload zipf`,
  mixed: `${closedLoop} --workload mixed`,
  "YCSB A": `${closedLoop} --workload ycsb --set mix=a`,
  "YCSB B, leases": `${closedLoop} --workload ycsb --set mix=b --read-by lease`,
  "open loop": "--clients 68 --set outstanding=10 --rate 1500000 --conflict 0.3",
  history: `${closedLoop} --conflict 0.3 --history`,
  fsync: `${closedLoop} --conflict 0.3 --durability fsync`,
};

const times = `--warmup ${flags.warmup} --duration ${flags.duration}`;
/** The other checkout may be a release that stops recording when its history is full, and then exits with 3. */
const historyTimes = `--warmup ${flags["history-time"]} --duration ${flags["history-time"]}`;

interface Round {
  readonly own: RunResult;
  readonly other: RunResult | null;
}

const all = Object.entries(loads).flatMap(([name, load]) =>
  (load.includes("lease") ? ["raft"] : ["raft", "epaxos"]).map((protocol) => ({
    name: `${protocol}, ${name}`,
    run: `-p ${protocol} ${load} ${name === "history" ? historyTimes : times}`,
    results: [] as Round[],
  })),
);
const entries = all.filter(({ name }) => flags.only.split("|").some((part) => name.includes(part)));
if (entries.length === 0)
  throw new UsageError(`--only "${flags.only}": allowed: a part of ${all.map(({ name }) => `"${name}"`).join(", ")}`);

const ratioOf = (round: Round): number => round.own.throughputOpsPerSec / round.other!.throughputOpsPerSec;

const generatorShareOf = (run: RunResult): number =>
  (run.work!.loads.reduce((sum, load) => sum + (load?.cpuMs ?? 0), 0) * 1000) / run.completed / cpuMicrosOf(run);

const median = (values: readonly number[]): number => spread(values).median;

for (let round = 0; round < rounds; round++) {
  for (const { name, run, results } of entries) {
    console.error(`round ${round + 1} of ${rounds}: ${name}`);
    const runOther = (): RunResult | null => (other === null ? null : runOverTcp(other, run));
    // The order alternates, so that a drift of the machine favours neither side.
    const before = round % 2 === 0 ? runOther() : null;
    results.push({ own: runOverTcp(ownCheckout, run), other: before ?? runOther() });
  }
}

console.log(`medians; ${spreadName(rounds)}`);
console.table(
  Object.fromEntries(
    entries.map(({ name, results }) => [
      name,
      {
        "ops/s": Math.round(median(results.map(({ own }) => own.throughputOpsPerSec))),
        ...(other !== null && {
          "the other's": Math.round(median(results.map((round) => round.other!.throughputOpsPerSec))),
          ratio: spreadText(results, 2, ratioOf),
        }),
        "load generator's share of CPU": spreadText(results, 2, ({ own }) => generatorShareOf(own)),
      },
    ]),
  ),
);
if (other === null) console.log("For ratios, name another checkout: npm run bench -- basket CLONE");
else {
  const logarithms = entries.map(({ results }) => Math.log(median(results.map(ratioOf))));
  const mean = Math.exp(logarithms.reduce((sum, each) => sum + each, 0) / logarithms.length);
  console.log(`geometric mean of ${entries.length} ratios: ${mean.toFixed(2)}`);
}
