/**
 * Whether the harness costs the same at every conflict rate: `npm run bench -- neutrality`. The protocols here ignore
 * conflicts, so their lowest throughput over all rates must be at least 0.95 of their highest. Exits with 1 if it is not.
 *
 * Each protocol gets a paired sweep of its own, so that the clusters of all its rates fit into memory together.
 */
import { parseArgs } from "node:util";
import { UsageError } from "../../src/sdk/core/errors.ts";
import { resolvePlugin } from "../../src/hosts/plugins/modules.ts";
import { hadAccident } from "../../src/bench/analysis/accidents.ts";
import { meanRatio } from "../../src/bench/result/interval.ts";
import type { ResultFile, RunResult } from "../../src/bench/result/result.ts";
import { execute, ownCheckout } from "../support/checkouts.ts";
import { cpuMicrosOf, ratioLegend, ratioText, roundsOf } from "../support/rounds.ts";
import { mean } from "../../src/sdk/core/lists.ts";

const rates = [0, 0.02, 0.1, 0.3, 0.5, 1];
const minRatio = 0.95;

const { values: flags } = parseArgs({
  options: {
    protocol: { type: "string", short: "p", default: "raft,multipaxos,floor" },
    /** Transport and clients per site. */
    loads: { type: "string", default: "inproc:10,inproc:200,tcp:340" },
    rounds: { type: "string", default: "5" },
    warmup: { type: "string", default: "jit" },
    duration: { type: "string", default: "2s" },
    set: { type: "string", multiple: true, default: [] },
  },
});
const protocols = flags.protocol.split(",").map((name) => ({ name, url: resolvePlugin("protocol", name, ".") }));
const loads = flags.loads.split(",").map((load) => {
  const [, transport, clients] = /^(inproc|tcp):([1-9]\d*)$/.exec(load) ?? [];
  if (clients === undefined) throw new UsageError(`--loads "${load}": allowed: inproc:CLIENTS and tcp:CLIENTS`);
  return { load, transport: transport!, clients };
});
type Load = (typeof loads)[number];

/** Returns the runs of each round that had no accident. */
const sweep = (url: string, { transport, clients }: Load): RunResult[][] => {
  const words = [
    `sweep --paired --no-report -p ${url} --vary conflict=${rates.join()} --transport ${transport} --clients ${clients}`,
    `--repeat ${roundsOf(flags.rounds, 2)} --warmup ${flags.warmup} --duration ${flags.duration}`,
    ...flags.set.map((setting) => `--set ${setting}`),
  ];
  const { runs } = JSON.parse(execute(ownCheckout, words.join(" ")).printed) as ResultFile;
  if (runs.some(({ pairing }) => pairing!.clusters < rates.length))
    throw new Error(`this machine has too little memory to pair ${rates.length} clusters`);
  const rounds = [...Map.groupBy(runs, ({ repeat }) => repeat).values()].filter((round) => !round.some(hadAccident));
  if (rounds.length < 2) throw new Error("too many runs had accidents to give a ratio");
  return rounds;
};

const throughputOf = (run: RunResult): number => run.throughputOpsPerSec;

/** Prints a row for each rate, and returns the lowest throughput over the highest. */
const compareRates = (title: string, rounds: readonly RunResult[][]): number => {
  const rows = rates.map((rate) => {
    const runIn = (round: RunResult[]): RunResult => round.find(({ workload }) => workload["conflict"] === rate)!;
    const overMean = (figure: (run: RunResult) => number) =>
      meanRatio(rounds.map((round) => figure(runIn(round)) / mean(round.map(figure))));
    return { rate, throughput: overMean(throughputOf), cpu: overMean(cpuMicrosOf) };
  });
  const ratios = rows.map(({ throughput }) => throughput.ratio);
  const ratio = Math.min(...ratios) / Math.max(...ratios);
  const typical = Math.round(mean(rounds.flat().map(throughputOf)));
  console.log(`\n${title}: ${typical} ops/s, lowest over highest ${ratio.toFixed(3)}`);
  for (const { rate, throughput, cpu } of rows)
    console.log(`${String(rate).padStart(6)}  throughput ${ratioText(throughput)}  CPU/op ${ratioText(cpu)}`);
  return ratio;
};

console.log(`each conflict rate over the mean of all; ${ratioLegend}`);
const lowest = Math.min(
  ...loads.flatMap((load) => protocols.map(({ name, url }) => compareRates(`${name}, ${load.load}`, sweep(url, load)))),
);
console.log(`\nlowest ratio: ${lowest.toFixed(3)}; required: ${minRatio}`);
if (lowest < minRatio) process.exitCode = 1;
