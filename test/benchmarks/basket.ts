/**
 * Measures the workloads that people run: `npm run bench -- basket [CLONE]`. CLONE is another checkout that
 * has had its `npm ci`. Each round starts both anew and pairs them. `--only "zipf|YCSB A"` selects entries.
 */
import { parseArgs } from "node:util";
import { UsageError } from "../../src/sdk/core/errors.ts";
import { millisecond } from "../../src/sdk/core/ids.ts";
import { createRandom } from "../../src/sdk/core/random.ts";
import { duration } from "../../src/bench/plan/state/flag-values.ts";
import { median } from "../../src/bench/result/interval.ts";
import { mean } from "../../src/sdk/core/lists.ts";
import { otherCheckout, ownCheckout } from "../support/checkouts.ts";
import { runPaired, type Speed } from "../support/paired-checkouts.ts";
import { meanRatioText, ratioLegend, roundsOf } from "../support/rounds.ts";

const { values: flags, positionals } = parseArgs({
  options: {
    rounds: { type: "string", default: "3" },
    only: { type: "string", default: "" },
    set: { type: "string", multiple: true, default: [] },
    warmup: { type: "string", default: "2s" },
    duration: { type: "string", default: "3s" },
    /** The warm-up and the duration of the runs with a history. */
    "history-time": { type: "string", default: "400ms" },
  },
  allowPositionals: true,
});
const other = positionals.length === 0 ? null : otherCheckout("basket", positionals);
const rounds = roundsOf(flags.rounds, other === null ? 1 : 2);

const msOf = (flag: "warmup" | "duration" | "history-time"): number =>
  duration(`--${flag}`, flags[flag], 0) / millisecond;
const times = { warmupMs: msOf("warmup"), durationMs: msOf("duration") };
/** The other checkout may be a release that stops recording when its history is full, and then exits with 3. */
const historyTimes = { warmupMs: msOf("history-time"), durationMs: msOf("history-time") };

/** All loads but the default one run over TCP, with 2,040 requests outstanding at three sites. */
const closedLoop = "--clients 680";
const loads = {
  default: { flags: "--conflict 0.3", transport: "inproc" },
  "conflict 0.3": { flags: `${closedLoop} --conflict 0.3` },
  unbatched: { flags: `${closedLoop} --conflict 0.3 --set batch=1` },
  "half reads": { flags: `${closedLoop} --conflict 0.3 --set reads=0.5` },
  zipf: { flags: closedLoop, workload: "zipf" },
  mixed: { flags: closedLoop, workload: "mixed" },
  "YCSB A": { flags: `${closedLoop} --set mix=a`, workload: "ycsb" },
  "YCSB B, leases": { flags: `${closedLoop} --set mix=b --read-by lease`, workload: "ycsb" },
  "open loop": { flags: "--clients 68 --set outstanding=10 --conflict 0.3", rate: 1_500_000 },
  history: { flags: `${closedLoop} --conflict 0.3 --history`, ...historyTimes },
  fsync: { flags: `${closedLoop} --conflict 0.3 --durability fsync` },
};

const all = Object.entries(loads).flatMap(([name, load]) =>
  (load.flags.includes("lease") ? ["raft"] : ["raft", "epaxos"]).map((protocol) => ({
    name: `${protocol}, ${name}`,
    load: { ...times, ...load, flags: [`-p ${protocol} ${load.flags}`, ...flags.set].join(" --set ") },
    results: [] as Speed[][],
  })),
);
const entries = all.filter(({ name }) => flags.only.split("|").some((part) => name.includes(part)));
if (entries.length === 0)
  throw new UsageError(`--only "${flags.only}": allowed: a part of ${all.map(({ name }) => `"${name}"`).join(", ")}`);

const ratioOf = ([ours, theirs]: readonly Speed[]): number => ours!.opsPerSec / theirs!.opsPerSec;
const harnessRatioOf = ([ours, theirs]: readonly Speed[]): number => ours!.harnessMicros / theirs!.harnessMicros;

const random = createRandom(1, "turns");
for (let round = 0; round < rounds; round++) {
  for (const { name, load, results } of entries) {
    console.error(`round ${round + 1} of ${rounds}: ${name}`);
    results.push(await runPaired(other === null ? [ownCheckout] : [ownCheckout, other], load, random));
  }
}

console.log(`medians; ${ratioLegend}`);
console.table(
  Object.fromEntries(
    entries.map(({ name, results }) => [
      name,
      {
        "ops/s": Math.round(median(results.map(([ours]) => ours!.opsPerSec))),
        ...(other !== null && {
          "the other's": Math.round(median(results.map(([, theirs]) => theirs!.opsPerSec))),
          ratio: meanRatioText(results, ratioOf),
          "ratio of CPU/op": meanRatioText(results, ([ours, theirs]) => ours!.cpuMicros / theirs!.cpuMicros),
          "of generator and checker": meanRatioText(results, harnessRatioOf),
        }),
        "share of generator and checker": median(
          results.map(([ours]) => ours!.harnessMicros / ours!.cpuMicros),
        ).toFixed(2),
      },
    ]),
  ),
);
if (other === null) console.log("For ratios, name another checkout: npm run bench -- basket CLONE");
else {
  const byRound = Array.from({ length: rounds }, (_, round) => entries.map(({ results }) => results[round]!));
  const overall = (of: typeof ratioOf): string =>
    meanRatioText(byRound, (pairs) => Math.exp(mean(pairs.map((pair) => Math.log(of(pair))))));
  console.log(`geometric mean of ${entries.length} ratios: ${overall(ratioOf)}`);
  console.log(`the same for the CPU time of generator and checker: ${overall(harnessRatioOf)}`);
}
