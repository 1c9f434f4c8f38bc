/**
 * Compares this checkout with another one outside the basket: `npm run bench -- release CLONE`, where CLONE has had its `npm ci`. Runs over TCP
 * are paired, simulations run at once, and whole commands alternate. Ratios are of runs of the same round.
 */
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { parseArgs } from "node:util";
import { spreadName } from "../../src/report/series/spread.ts";
import { createRandom } from "../../src/sdk/core/random.ts";
import { execute, otherCheckout, ownCheckout } from "../support/checkouts.ts";
import { runPaired, type Speed } from "../support/paired-checkouts.ts";
import { meanRatioText, ratioLegend, roundsOf, spreadText } from "../support/rounds.ts";
import { ratesOf } from "../support/simulator-rates.ts";

const { values: flags, positionals } = parseArgs({
  options: { rounds: { type: "string", default: "3" } },
  allowPositionals: true,
});
const [own, other] = [ownCheckout, otherCheckout("release", positionals)];
const rounds = roundsOf(flags.rounds, 2);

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
