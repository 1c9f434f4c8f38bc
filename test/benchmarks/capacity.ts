/**
 * Calibrates `--replica-cpu`: `npm run bench -- capacity`. Each part compares slowed replicas with an answer that is known
 * in another way. `--only "known|real"` selects parts. Exits with 1 if a figure is outside its bounds.
 */
import { join } from "node:path";
import { parseArgs } from "node:util";
import { hadAccident } from "../../src/bench/analysis/accidents.ts";
import { meanRatio, unpairedRatio, type Ratio } from "../../src/bench/result/interval.ts";
import type { ResultFile, RunResult } from "../../src/bench/result/result.ts";
import { UsageError } from "../../src/sdk/core/errors.ts";
import { execute, ownCheckout } from "../support/checkouts.ts";
import { knownMicros } from "../support/known-cost.ts";
import { ratioLegend, ratioText, roundsOf } from "../support/rounds.ts";

const { values: flags } = parseArgs({
  options: {
    share: { type: "string", default: "0.2" },
    rounds: { type: "string", default: "3" },
    duration: { type: "string", default: "6s" },
    only: { type: "string", default: "" },
  },
});
const share = Number(flags.share);
if (!(share > 0 && share < 1)) throw new UsageError(`--share "${flags.share}": allowed: a number between 0 and 1`);

const leaders = ["multipaxos", "raft", "omnipaxos"];
const main = [...leaders, "epaxos"];
const equalTerms = leaders.map((name) => `--set ${name}.thrifty=true --set ${name}.ask=leader`).join(" ");

/** Returns the runs of each round that had no accident. */
const paired = (command: string): RunResult[][] => {
  const words = `${command} --paired --no-report --repeat ${roundsOf(flags.rounds, 2)} --duration ${flags.duration}`;
  const { runs } = JSON.parse(execute(ownCheckout, words).printed) as ResultFile;
  const rounds = [...Map.groupBy(runs, ({ repeat }) => repeat).values()].filter((round) => !round.some(hadAccident));
  if (rounds.length < 2) throw new Error("too many runs had accidents to give a ratio");
  return rounds;
};

const where = (rounds: RunResult[][], isKept: (run: RunResult) => boolean) => rounds.map((runs) => runs.filter(isKept));
const throughputIn = (round: RunResult[], name: string): number =>
  round.find(({ protocol }) => protocol === name)!.throughputOpsPerSec;
const ratiosOf = (rounds: RunResult[][], name: string, baseline: string): number[] =>
  rounds.map((round) => throughputIn(round, name) / throughputIn(round, baseline));

const show = (what: string, figure: Ratio, low: number, high: number): void => {
  const holds = figure.ratio >= low && figure.ratio <= high;
  console.log(`${holds ? "✓" : "✗"} ${what}: ${ratioText(figure)}; required: ${low} to ${high}`);
  if (!holds) process.exitCode = 1;
};

/** Shows how the ratio of each two protocols moves from one share to another. */
const showMoves = (load: string, rounds: RunResult[][], from: number, to: number): void => {
  const [before, after] = [from, to].map((each) => where(rounds, ({ replicaCpu }) => replicaCpu === each));
  for (const [index, name] of main.entries()) {
    for (const baseline of main.slice(0, index)) {
      const [first, second] = [ratiosOf(before!, name, baseline), ratiosOf(after!, name, baseline)];
      const values = `${meanRatio(first).ratio.toFixed(2)} at ${from} and ${meanRatio(second).ratio.toFixed(2)} at ${to}`;
      show(`${load}, ${name} ÷ ${baseline} is ${values}`, unpairedRatio(second, first)!, 0.85, 1.15);
    }
  }
};

const parts: Record<string, () => void> = {
  known() {
    const plugin = join(ownCheckout, "test/support/known-cost.ts");
    const load = "--replicas 5 --clients 10 --conflict 0 --set batch=1";
    const rounds = paired(`run -p one=${plugin},five=${plugin} --set one.ask=leader ${load} --replica-cpu ${share}`);
    const closedForm = (share * 1e6) / knownMicros;
    const reached = meanRatio(rounds.map((round) => throughputIn(round, "one") / closedForm));
    show("a known cost at one replica ÷ its closed form", reached, 0.85, 1.15);
    show("spread over five replicas ÷ at one", meanRatio(ratiosOf(rounds, "five", "one")), 3, 5);
  },
  real() {
    const load = "--replicas 1 --clients 400 --set batch=1";
    showMoves("one replica", paired(`sweep -p ${main.join()} ${load} --vary replica-cpu=1,${share}`), 1, share);
  },
  halved() {
    const varied = `--vary replica-cpu=${share},${share / 2} --vary valueBytes=16,4096`;
    const rounds = paired(`sweep -p ${main.join()} ${equalTerms} --replicas 5 --clients 64 ${varied}`);
    for (const bytes of [16, 4096])
      showMoves(
        `${bytes} bytes`,
        where(rounds, ({ workload }) => workload["valueBytes"] === bytes),
        share,
        share / 2,
      );
  },
  itself() {
    const rounds = paired(
      `run -p raft,raft2=raft,epaxos,epaxos2=epaxos --replicas 5 --clients 64 --replica-cpu ${share}`,
    );
    for (const name of ["raft", "epaxos"])
      show(`${name} ÷ itself`, meanRatio(ratiosOf(rounds, `${name}2`, name)), 0.95, 1.05);
  },
};

const chosen = Object.keys(parts).filter((name) => flags.only.split("|").some((part) => name.includes(part)));
if (chosen.length === 0) throw new UsageError(`--only "${flags.only}": allowed: ${Object.keys(parts).join(", ")}`);
console.log(`throughput in paired runs; ${ratioLegend}`);
for (const name of chosen) parts[name]!();
