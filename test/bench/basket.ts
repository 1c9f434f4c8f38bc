/**
 * Compares this checkout with another one on the workloads that people run: `npm run bench -- basket CLONE`, where CLONE has
 * had its `npm ci`. All runs are saturated and use TCP. The checkouts take turns, and ratios are taken within a round.
 */
import { parseArgs } from "node:util";
import { UsageError } from "../../src/core/errors.ts";
import { spread, spreadName } from "../../src/report/series/spread.ts";
import type { RunResult } from "../../src/result/result.ts";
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
const other = otherCheckout("basket", positionals);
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
/** A history ends at some 850,000 operations. A longer run would go on without recording, and end with exit code 3. */
const historyTimes = `--warmup ${flags["history-time"]} --duration ${flags["history-time"]}`;

const all = Object.entries(loads).flatMap(([name, load]) =>
  (load.includes("lease") ? ["raft"] : ["raft", "epaxos"]).map((protocol) => ({
    name: `${protocol}, ${name}`,
    run: `-p ${protocol} ${load} ${name === "history" ? historyTimes : times}`,
    pairs: [] as { readonly own: RunResult; readonly other: RunResult }[],
  })),
);
const entries = all.filter(({ name }) => flags.only.split("|").some((part) => name.includes(part)));
if (entries.length === 0)
  throw new UsageError(`--only "${flags.only}": allowed: a part of ${all.map(({ name }) => `"${name}"`).join(", ")}`);

for (let round = 0; round < rounds; round++) {
  for (const { name, run, pairs } of entries) {
    // The order alternates, so that a drift of the machine favours neither side.
    const [first, second] = round % 2 === 0 ? [other, ownCheckout] : [ownCheckout, other];
    const [a, b] = [runOverTcp(first, run), runOverTcp(second, run)];
    pairs.push(round % 2 === 0 ? { other: a, own: b } : { own: a, other: b });
    console.error(`round ${round + 1} of ${rounds}: ${name}: ${ratioOf(pairs.at(-1)!).toFixed(2)}`);
  }
}

function ratioOf(pair: { readonly own: RunResult; readonly other: RunResult }): number {
  return pair.own.throughputOpsPerSec / pair.other.throughputOpsPerSec;
}

const generatorShareOf = (run: RunResult): number =>
  (run.work!.loads.reduce((sum, load) => sum + (load?.cpuMs ?? 0), 0) * 1000) / run.completed / cpuMicrosOf(run);

const median = (values: readonly number[]): number => spread(values).median;

console.log(`medians; ${spreadName(rounds)}`);
console.table(
  Object.fromEntries(
    entries.map(({ name, pairs }) => [
      name,
      {
        "ops/s": Math.round(median(pairs.map(({ own }) => own.throughputOpsPerSec))),
        "the other's": Math.round(median(pairs.map((pair) => pair.other.throughputOpsPerSec))),
        ratio: spreadText(pairs, 2, ratioOf),
        "load generator's share of CPU": spreadText(pairs, 2, ({ own }) => generatorShareOf(own)),
      },
    ]),
  ),
);
const logarithms = entries.map(({ pairs }) => Math.log(median(pairs.map(ratioOf))));
const mean = Math.exp(logarithms.reduce((sum, each) => sum + each, 0) / logarithms.length);
console.log(`geometric mean of ${entries.length} ratios: ${mean.toFixed(2)}`);
