/**
 * Whether the harness costs the same at every conflict rate: `npm run bench -- neutrality`. The protocols here ignore
 * conflicts, so their lowest throughput over all rates must be at least 0.9 of their highest. Exits with 1 if it is not.
 *
 * By default each rate has runs of its own. Where the machine's speed drifts by more than a few percent, use
 * `--paired`: one run then changes its rate every 50 ms, so all rates meet the same machine.
 */
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { UsageError } from "../../src/sdk/core/errors.ts";
import { resolvePlugin } from "../../src/hosts/plugins/modules.ts";
import { spread } from "../../src/report/series/spread.ts";
import type { ResultFile, RunResult } from "../../src/bench/result/result.ts";
import { rates, roundsFile } from "../support/alternating-conflicts.ts";
import { cpuMicrosOf, roundsOf } from "../support/rounds.ts";

const minRatio = 0.9;

const { values: flags } = parseArgs({
  options: {
    protocol: { type: "string", short: "p", default: "raft,multipaxos,floor" },
    /** Transport and clients per site. */
    loads: { type: "string", default: "inproc:10,inproc:200,tcp:340" },
    rounds: { type: "string", default: "5" },
    warmup: { type: "string", default: "2s" },
    duration: { type: "string" },
    set: { type: "string", multiple: true, default: [] },
    paired: { type: "boolean", default: false },
  },
});
const protocols = flags.protocol.split(",");
for (const name of protocols) resolvePlugin("protocol", name, ".");
const loads = flags.loads.split(",").map((load) => {
  const [, transport, clients] = /^(inproc|tcp):([1-9]\d*)$/.exec(load) ?? [];
  if (clients === undefined) throw new UsageError(`--loads "${load}": allowed: inproc:CLIENTS and tcp:CLIENTS`);
  return { load, transport: transport!, clients };
});
type Load = (typeof loads)[number];

/** Runs paxbench in a scratch folder, and passes its result and that folder to `read`. */
const paxbench = <T>(words: readonly string[], load: Load, read: (result: ResultFile, folder: string) => T): T => {
  const cwd = mkdtempSync(join(tmpdir(), "paxbench-bench-"));
  const args = [
    join(import.meta.dirname, "../../bin/run.js"),
    ...words,
    ...`--transport ${load.transport} --clients ${load.clients} --no-report --json --out result`.split(" "),
    ...`--warmup ${flags.warmup} --duration ${flags.duration ?? (flags.paired ? "30s" : "2s")}`.split(" "),
    ...flags.set.flatMap((setting) => ["--set", setting]),
  ];
  try {
    const printed = execFileSync(process.execPath, args, { cwd, encoding: "utf8", maxBuffer: 2 ** 28 });
    return read(JSON.parse(printed) as ResultFile, cwd);
  } finally {
    rmSync(cwd, { recursive: true });
  }
};

/** Prints a value for each rate, and returns the lowest over the highest. */
const printRow = (label: string, values: readonly number[], digits: number): number => {
  const ratio = Math.min(...values) / Math.max(...values);
  const cells = [...values.map((value) => value.toFixed(digits)), ratio.toFixed(3)];
  console.log(label.padEnd(30) + cells.map((cell) => cell.padStart(9)).join(""));
  return ratio;
};

const printHeading = (title: string): void =>
  console.log(`\n${title.padEnd(30)}${[...rates, "min/max"].map((cell) => String(cell).padStart(9)).join("")}`);

/** A sweep runs all its points once before it repeats one, so the rounds are interleaved. */
const separate = (load: Load): number[] => {
  const sweep = `sweep -p ${flags.protocol} --vary conflict=${rates.join()} --repeat ${roundsOf(flags.rounds)}`;
  const runs = paxbench(sweep.split(" "), load, (result) => result.runs);
  const noisy = runs.filter(({ warnings }) => warnings.some(({ detail }) => detail.startsWith("noisy")));
  printHeading(`${load.load}, ${noisy.length} of ${runs.length} noisy`);
  return protocols.map((name) => {
    const own = runs.filter(({ protocol }) => protocol === name);
    const medians = (figure: (run: RunResult) => number): number[] =>
      rates.map((rate) => spread(own.filter(({ workload }) => workload["conflict"] === rate).map(figure)).median);
    const throughput = medians((run) => run.throughputOpsPerSec / 1000);
    const ratio = printRow(`${name}, 1,000 ops/s`, throughput, 0);
    printRow(`${name}, CPU µs/op`, medians(cpuMicrosOf), 2);
    return ratio;
  });
};

const meanOf = (round: number[]): number => round.reduce((sum, value) => sum + value) / round.length;

const paired = (load: Load): number[] => {
  printHeading(load.load);
  const workload = join(import.meta.dirname, "../support/alternating-conflicts.ts");
  return protocols.map((name) => {
    const lines = paxbench(["run", "-p", name, "--workload", workload], load, (_, folder) =>
      readFileSync(join(folder, roundsFile), "utf8").trim().split("\n"),
    );
    // The first tenth of the rounds includes the warm-up.
    const rounds = lines.slice(Math.ceil(lines.length / 10)).map((line) => JSON.parse(line) as number[]);
    const typical = spread(rounds.map(meanOf)).median / 1000;
    const shares = rates.map((_, rate) => spread(rounds.map((round) => round[rate]! / meanOf(round))).median);
    return printRow(
      `${name}, 1,000 ops/s`,
      shares.map((share) => share * typical),
      0,
    );
  });
};

const lowest = Math.min(...loads.flatMap(flags.paired ? paired : separate));
console.log(`\nlowest ratio: ${lowest.toFixed(3)}; required: ${minRatio}`);
if (lowest < minRatio) process.exitCode = 1;
