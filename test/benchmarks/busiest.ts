/**
 * Compares the CPU time per operation of the busiest of five replicas with that of another checkout, under six loads:
 * `npm run bench -- busiest CLONE`. That time bounds the throughput of a cluster with a core for each replica.
 */
import { parseArgs } from "node:util";
import { median } from "../../src/bench/result/interval.ts";
import { UsageError } from "../../src/sdk/core/errors.ts";
import { createRandom } from "../../src/sdk/core/random.ts";
import { otherCheckout, ownCheckout } from "../support/checkouts.ts";
import { runPaired, type Speed } from "../support/paired-checkouts.ts";
import { roundsOf, spreadText } from "../support/rounds.ts";
import { mean } from "../../src/sdk/core/lists.ts";

const { values: flags, positionals } = parseArgs({
  options: {
    protocol: { type: "string", short: "p", default: "epaxos" },
    rounds: { type: "string", default: "3" },
    only: { type: "string", default: "" },
  },
  allowPositionals: true,
});
const checkouts = [ownCheckout, otherCheckout("busiest", positionals)];

const loads = {
  unbatched: { flags: "--clients 100 --set batch=1" },
  "100 clients": { flags: "--clients 20" },
  "2,000 clients": { flags: "--clients 400" },
  "30 % conflicts": { flags: "--clients 400 --conflict 0.3" },
  "4 KiB": { flags: "--clients 20 --set valueBytes=4096" },
  zipf: { flags: "--clients 400", workload: "zipf" },
};
const chosen = Object.entries(loads).filter(([name]) => flags.only.split("|").some((part) => name.includes(part)));
if (chosen.length === 0) throw new UsageError(`--only "${flags.only}": allowed: ${Object.keys(loads).join("; ")}`);

const cpuRatioOf = ([ours, theirs]: Speed[]): number => ours!.busiestMicros / theirs!.busiestMicros;

const random = createRandom(1, "turns");
const logarithms: number[] = [];
console.log("this checkout ÷ the other; medians, with the smallest and largest in brackets");
for (const [name, load] of chosen) {
  const run = { ...load, flags: `-p ${flags.protocol} --replicas 5 ${load.flags}`, warmupMs: 5000, durationMs: 2000 };
  const rounds: Speed[][] = [];
  while (rounds.length < roundsOf(flags.rounds)) rounds.push(await runPaired(checkouts, run, random));
  const micros = median(rounds.map(([ours]) => ours!.busiestMicros)).toFixed(2);
  const throughput = spreadText(rounds, 2, ([ours, theirs]) => ours!.opsPerSec / theirs!.opsPerSec);
  console.log(`${name}: ${micros} µs, CPU time ${spreadText(rounds, 2, cpuRatioOf)}, throughput ${throughput}`);
  logarithms.push(Math.log(median(rounds.map(cpuRatioOf))));
}
console.log(`geometric mean of the ratios of CPU time: ${Math.exp(mean(logarithms)).toFixed(2)}`);
