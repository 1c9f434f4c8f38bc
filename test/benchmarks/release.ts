/**
 * Compares this checkout with another one outside the basket: `npm run bench -- release CLONE`, where CLONE has had its `npm ci`. Runs over TCP
 * are paired, simulations run at once, and whole commands alternate. Ratios are of runs of the same round. `--answers` ends
 * after the first table, which needs only one round.
 */
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { parseArgs } from "node:util";
import { median } from "../../src/bench/result/interval.ts";
import { spreadName } from "../../src/report/series/spread.ts";
import { createRandom } from "../../src/sdk/core/random.ts";
import { cpuSecondsOf, execute, otherCheckout, ownCheckout } from "../support/checkouts.ts";
import { runPaired, type Speed } from "../support/paired-checkouts.ts";
import { meanRatioText, ratioLegend, roundsOf, spreadText } from "../support/rounds.ts";
import { ratesOf } from "../support/simulator-rates.ts";

const { values: flags, positionals } = parseArgs({
  options: { rounds: { type: "string", default: "3" }, answers: { type: "boolean" } },
  allowPositionals: true,
});
const [own, other] = [ownCheckout, otherCheckout("release", positionals)];
const rounds = roundsOf(flags.rounds, flags.answers ? 1 : 2);

/** The simulated answers that the README and the guides begin with. */
const answers = [
  "sweep --plan client-scaling -p main",
  "rank --sites us-east-1,us-west-2,eu-west-1,ap-northeast-1,ap-southeast-1 --replicas 3,5 --by p99 --threshold worstSite.response.p99<200ms",
  "sweep --plan partial-connectivity -p main --scenario quorum-loss,constrained",
  "sweep --plan conflict-rate -p main",
  "rank --sites us-east-1,eu-west-1,ap-northeast-1",
];

console.log(`CPU seconds of simultaneous commands, ours and the other's; ${ratioLegend}`);
for (const command of answers) {
  const pairs: number[][] = [];
  for (let round = 0; round < rounds; round++)
    pairs.push(await Promise.all([own, other].map((checkout) => cpuSecondsOf(checkout, command))));
  const [ours, theirs] = [0, 1].map((side) => median(pairs.map((pair) => pair[side]!)));
  const ratio = rounds === 1 ? (ours! / theirs!).toFixed(3) : meanRatioText(pairs, ([a, b]) => a! / b!);
  console.log(`${command}\n  ${ours!.toFixed(1)} s over ${theirs!.toFixed(1)} s: ${ratio}`);
}
if (flags.answers) process.exit();

const loads = [
  "-p multipaxos --clients 680",
  "-p epaxos --clients 680",
  "-p multipaxos --replicas 5 --clients 408",
  "-p epaxos --replicas 5 --clients 408",
  "-p raft --clients 680 --set batch=1",
  "-p raft --clients 680 --set valueBytes=1024",
  "-p epaxos --clients 10",
];

const wan = "--transport sim --topology epaxos5-aws-2020";
const commands = [
  `run -p epaxos ${wan} --clients 10 --duration 60s`,
  `run -p multipaxos ${wan} --clients 10 --duration 60s`,
  "sweep --plan conflict-rate",
  "run -p raft --warmup 0ms --duration 500ms",
  "run -p raft --transport tcp --warmup 0ms --duration 500ms",
];

const random = createRandom(1, "turns");
const live = loads.map((): Speed[][] => []);
for (let round = 0; round < rounds; round++) {
  for (const [i, load] of loads.entries())
    live[i]!.push(await runPaired([own, other], { flags: load, warmupMs: 2000, durationMs: 2500 }, random));
}

console.log(`medians, ${spreadName(rounds)}; ${ratioLegend}`);
console.table(
  Object.fromEntries(
    loads.map((load, i) => [
      load,
      {
        "operations/s": spreadText(live[i]!, 0, ([ours]) => ours!.opsPerSec),
        "over the other": meanRatioText(live[i]!, ([ours, theirs]) => ours!.opsPerSec / theirs!.opsPerSec),
        "CPU/op over the other": meanRatioText(live[i]!, ([ours, theirs]) => ours!.cpuMicros / theirs!.cpuMicros),
      },
    ]),
  ),
);

const simulated: Record<string, object> = {};
for (const name of ["multipaxos", "omnipaxos", "raft", "epaxos"]) {
  const subjects = [own, other].map((root) => ({
    clone: root,
    protocol: pathToFileURL(join(root, "protocols", name, "index.ts")).href,
  }));
  const pairs = [];
  for (let round = 0; round < rounds; round++) pairs.push(await ratesOf(subjects));
  simulated[name] = {
    warm: meanRatioText(pairs, ([ours, theirs]) => ours!.warm / theirs!.warm),
    "first run": meanRatioText(pairs, ([ours, theirs]) => ours!.first / theirs!.first),
  };
}
console.log("simulated events a second of CPU, over the other");
console.table(simulated);

const whole = commands.map((command) => {
  const pairs = Array.from({ length: rounds }, () => ({
    theirs: execute(other, command).seconds,
    ours: execute(own, command).seconds,
  }));
  const speed = meanRatioText(pairs, ({ ours, theirs }) => theirs / ours);
  return [command, { seconds: spreadText(pairs, 1, ({ ours }) => ours), "speed over the other": speed }] as const;
});
console.log("whole commands, with their figures and pages");
console.table(Object.fromEntries(whole));
