/** Tries to refute the crossings of drawn sweeps with further runs. */
// @module-tag simulation
import { expect, it } from "vitest";
import { planOf } from "../../src/bench/plan/plan.ts";
import { crossingSentences, nextPoints } from "../../src/report/findings/refinement.ts";
import { createRandom, shuffled } from "../../src/sdk/core/random.ts";
import { flagsOf } from "../support/flags.ts";
import { simulatedResults } from "../support/simulated-result.ts";
import { seeds } from "../support/seeds.ts";
import { resultOf } from "./fixture.ts";
import { sampled } from "../support/wide.ts";

const siteMean = (which: string) => (run) => run.sites.reduce((sum, site) => sum + site.latencyMs.response[which], 0);
const costs = {
  throughput: (run) => -run.throughputOpsPerSec,
  median: siteMean("p50"),
  p99: (run) => Math.max(...run.sites.map((site) => site.latencyMs.response.p99)),
  mean: siteMean("mean"),
};

sampled(it, seeds(2))("runs with another seed agree on both sides of each crossing (seed %d)", async (seed) => {
  const random = createRandom(seed, "crossings");
  const pick = (...choices: (string | undefined)[]) => shuffled(choices, random)[0];
  const flags = flagsOf({
    protocol: ["omnipaxos", "epaxos"],
    topology: "epaxos5-aws-2020",
    sites: pick("CA,VA,EU,OR,JP", "OR,CA,VA,EU,JP", "CA,VA,EU,JP"),
    costs: pick(undefined, "even"),
    clients: "3",
    ...(seed % 2 ? { rate: pick("100", "150") } : { set: [`think=${pick("0ms", "20ms")}`] }),
    warmup: "1s",
    duration: "3s",
  });
  const runsAt = async (conflict: number, runSeed: number) => {
    const runs = await simulatedResults(await planOf({ ...flags, conflict: `${conflict}`, seed: `${runSeed}` }, "."));
    return runs.map((run) => ({ ...run, varied: { conflict } }));
  };
  const values = [0, 0.3, 1];
  const result = { ...resultOf(), sweep: { vary: [{ key: "conflict", values }] } };
  for (let next = values; next.length > 0; next = nextPoints(result).map(({ conflict }) => conflict))
    for (const conflict of next) result.runs.push(...(await runsAt(conflict, seed)));

  const sentences = crossingSentences(result);
  expect(sentences).not.toEqual([]);
  for (const text of sentences) {
    const [, metric, loser, from, to] = /^In (\w+).*, (\S+) falls .* between ([\d.]+) and ([\d.]+)/.exec(text);
    for (const x of [from, to]) {
      const [, worse] = (await runsAt(x / 100, seed + 100)).sort((a, b) => costs[metric](a) - costs[metric](b));
      expect.soft(worse.title === loser, `at ${x} %: ${text}`).toBe(x === to);
    }
  }
});
