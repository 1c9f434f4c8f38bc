// @module-tag simulation
/** The built-in plans must name the same winners whatever the settings that should not matter. */
import { expect, test } from "vitest";
import type { RunFlags } from "../../../src/bench/plan/state/flags.ts";
import { planOf } from "../../../src/bench/plan/plan.ts";
import type { Plan } from "../../../src/bench/plan/planned.ts";
import { leadOf, notable } from "../../../src/bench/analysis/lead.ts";
import { planSweep } from "../../../src/bench/sweep/plan.ts";
import { latencies, throughput } from "../../../src/report/findings/metrics.ts";
import { contenders, isAhead, isBetter } from "../../../src/report/findings/rank.ts";
import { outageMeasureOf } from "../../../src/report/series/measures.ts";
import { flagsOf } from "../../support/flags.ts";
import { simulatedResults } from "../../support/simulated-result.ts";
import { sampled, wide } from "../../support/wide.ts";

/** With `PAXBENCH_ALL_POINTS=1`, each plan runs whole. */
const isWhole = process.env["PAXBENCH_ALL_POINTS"] === "1";
const timeout = isWhole ? 0 : 600_000;

function variantsOf({ typed, duration, warmup, harness, openLoop, seed, repeats, scenario }: Plan) {
  const setting = (name: string, value: number) => ({
    set: [...typed.set.filter((each) => !each.startsWith(`${name}=`)), `${name}=${Math.round(value)}`],
  });
  const variants: Record<string, Partial<RunFlags>> = { "the plan": {}, "other seeds": { seed: `${seed + repeats}` } };
  for (const factor of [0.5, 2]) {
    variants[`duration × ${factor}`] = { duration: `${factor * duration}us` };
    variants[`warm-up × ${factor}`] = { warmup: `${factor * warmup}us` };
    variants[`timeout × ${factor}`] = setting("requestTimeout", factor * harness.requestTimeout);
    if (openLoop) variants[`open requests × ${factor}`] = setting("outstanding", factor * openLoop.outstanding);
  }
  // The onset of a lasting fault leaves the p99 only in a much longer run.
  if (scenario?.steps.every(({ at }) => at === 0)) variants["duration × 10"] = { duration: `${10 * duration}us` };
  return Object.entries(variants);
}

/** Returns each ordered pair of protocols, by each measure that reports rank. */
async function pairsOf(flags: RunFlags) {
  const runs = await simulatedResults(await planOf(flags, "."));
  const entries = [...Map.groupBy(runs, ({ protocol }) => protocol)].map(([name, own]) => ({ name, runs: own }));
  return [{ measure: outageMeasureOf(runs) }, throughput, ...latencies].flatMap(({ measure }) => {
    const all = contenders(measure, entries);
    return all.flatMap((a) =>
      all
        .filter((b) => b !== a)
        .map((b) => ({
          claim: `${a.name} beats ${b.name} in ${measure.name}`,
          wins: isAhead(a, b),
          // A loss counts even if it is too uncertain for a report, unless the other has shed load.
          loses: b.flaw === null && isBetter(b, a) && Math.abs(leadOf(a, b).ratio - 1) > notable,
          values: `${a.spread.median} and ${b.spread.median}`,
        })),
    );
  });
}

/** Describes the leads that one variant of a point shows and another reverses. */
async function reversals(name: string, vary: string[] = [], typed: Partial<RunFlags> = {}): Promise<string[]> {
  const { points } = await planSweep(
    { flags: flagsOf(typed), typed: new Set(Object.keys(typed)), vary, plan: name },
    ".",
  );
  const found: string[] = [];
  let leads = 0;
  for (const { plan, varied } of points) {
    const pairs = [];
    for (const [variant, flags] of variantsOf(plan))
      for (const pair of await pairsOf({ ...plan.typed, ...flags }))
        pairs.push({ ...pair, text: `${pair.values} with ${variant}` });
    for (const [claim, own] of Map.groupBy(pairs, (pair) => pair.claim)) {
      const [won, lost] = [own.find(({ wins }) => wins), own.find(({ loses }) => loses)];
      if (won) leads++;
      if (won && lost) found.push(`${claim} at ${JSON.stringify(varied)}: ${won.text}, but ${lost.text}`);
    }
  }
  expect(leads).toBeGreaterThan(0);
  return found;
}

const pair = ["raft", "epaxos"];

// These points lie near a change of the winner. Raft stands for the leaders, except in elections.
test.each<[string, string[], Partial<RunFlags>]>([
  ["conflict-rate", ["conflict=0.1,0.5,1"], { protocol: [...pair, "atlas", "chain"] }],
  ["who-wins", ["conflict=0.1,0.5", "rate=150", "leader=best"], { protocol: pair }],
  ["failover", ["conflict=1"], { protocol: [...pair, "omnipaxos"], repeat: "5" }],
  ["slow-replica", ["scenario=follower-always-slow"], { protocol: pair, repeat: "1" }],
])("no winner of %s turns into a loser", { ...wide, timeout }, async (name, vary, typed) => {
  expect(await (isWhole ? reversals(name) : reversals(name, vary, typed))).toEqual([]);
});

test("a winner does turn into a loser if slow-replica measures the onset", { ...wide, timeout }, async () => {
  const found = await reversals("slow-replica", ["scenario=follower-slow", "conflict=0"], {
    protocol: pair,
    repeat: "1",
  });
  expect(found).toContainEqual(expect.stringMatching(/^raft beats epaxos in worst-site-p99/));
});

sampled(test, [
  ["even-20ms", "3"],
  ["epaxos5-aws-2020", "5"],
])("on one hot key, no seed contradicts the verdict of another in %s", { timeout }, async (topology, replicas) => {
  const protocol = ["atlas", "epaxos", "tempo", "raft"];
  const pairs = [];
  for (const seed of ["1", "2", "3", "4", "5", "6"])
    pairs.push(
      ...(await pairsOf(
        flagsOf({ protocol, transport: "sim", topology, replicas, conflict: "1", duration: "4s", seed }),
      )),
    );
  const lost = new Set(pairs.filter(({ loses }) => loses).map(({ claim }) => claim));
  expect(lost.size).toBeGreaterThan(0);
  expect(pairs.filter(({ claim, wins }) => wins && lost.has(claim))).toEqual([]);
});
