/**
 * This version beside another one: `npm run bench -- release CLONE`, where CLONE has had its `npm ci`. Over TCP both
 * take turns, and in the simulator they run at once. Ratios are of runs of the same round.
 */
import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { parseArgs } from "node:util";
import { UsageError } from "../../src/core/errors.ts";
import { spreadName } from "../../src/report/series/spread.ts";
import type { ResultFile, RunResult } from "../../src/result/result.ts";
import { roundsOf, spreadText } from "../support/rounds.ts";
import { ratesOf } from "../support/simulator-rates.ts";

const { values: flags, positionals } = parseArgs({
  options: { rounds: { type: "string", default: "3" } },
  allowPositionals: true,
});
const [clone = ""] = positionals;
if (positionals.length !== 1 || !["bin/run.js", "node_modules"].every((part) => existsSync(join(clone, part))))
  throw new UsageError(`release "${positionals.join(" ")}": allowed is one clone of paxbench that has had its npm ci`);
const rounds = roundsOf(flags.rounds);
const [own, other] = [resolve(import.meta.dirname, "../.."), resolve(clone)];

const loads = [
  "-p multipaxos --clients 680",
  "-p epaxos --clients 680",
  "-p multipaxos --replicas 5 --clients 408",
  "-p epaxos --replicas 5 --clients 408",
  "-p raft --clients 680 --set batch=1",
  "-p epaxos --clients 680 --conflict 0.3",
  "-p raft --clients 680 --set valueBytes=1024",
  "-p raft --clients 680 --workload zipf",
  "-p epaxos --clients 10",
];

/** A run whose checks fail ends the benchmark. */
const overTcp = (root: string, load: string): RunResult => {
  const scratch = mkdtempSync(join(tmpdir(), "paxbench-bench-"));
  const args = ["run", ...load.split(" "), "--transport", "tcp", "--duration", "2500ms", "--json", "--out", "result"];
  try {
    const options = { cwd: scratch, encoding: "utf8", stdio: "pipe" } as const;
    return (JSON.parse(execFileSync(process.execPath, [join(root, "bin/run.js"), ...args], options)) as ResultFile)
      .runs[0]!;
  } finally {
    rmSync(scratch, { recursive: true });
  }
};

const live = loads.map((): { own: RunResult; other: RunResult }[] => []);
for (let round = 0; round < rounds; round++)
  for (const [i, load] of loads.entries()) live[i]!.push({ other: overTcp(other, load), own: overTcp(own, load) });

console.log(`medians; ${spreadName(rounds)}`);
console.table(
  Object.fromEntries(
    loads.map((load, i) => [
      load,
      {
        "operations/s": spreadText(live[i]!, 0, (pair) => pair.own.throughputOpsPerSec),
        "p99, ms": spreadText(live[i]!, 1, (pair) => pair.own.latencyMs.response.p99),
        "over the other": spreadText(
          live[i]!,
          2,
          (pair) => pair.own.throughputOpsPerSec / pair.other.throughputOpsPerSec,
        ),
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
    warm: spreadText(pairs, 2, ([ours, theirs]) => ours!.warm / theirs!.warm),
    "first run": spreadText(pairs, 2, ([ours, theirs]) => ours!.first / theirs!.first),
  };
}
console.log("simulated events a second of CPU, over the other");
console.table(simulated);
