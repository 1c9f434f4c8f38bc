/** Simulated transactions are within 1 % of the closed forms of docs/studies/transactions.md. */
// @module-tag simulation
import { expect, test } from "vitest";
import { planSweep } from "../../src/bench/sweep/plan.ts";
import type { RunFlags } from "../../src/bench/plan/state/flags.ts";
import { flagsOf } from "../support/flags.ts";
import { simulatedResult } from "../support/simulated-result.ts";
import { predictionOf } from "./closed-forms.ts";
import { wide } from "../support/wide.ts";

/** Runs one point of a built-in plan. */
const pointOf = async (name: string, protocol: string, setting: string, changes: Partial<RunFlags> = {}) => {
  const flags = flagsOf({ ...changes, protocol: [protocol] });
  const typed = new Set(["protocol", ...Object.keys(changes)]);
  const { plan } = (await planSweep({ flags, typed, vary: [setting], plan: name }, ".")).points[0]!;
  const result = await simulatedResult(plan);
  expect(result.violations).toEqual([]);
  return { result, predicted: await predictionOf(plan, plan.protocols[0]!) };
};

const errorOf = (measured: number, predicted: number): number => Math.abs(measured / predicted - 1);

const largestErrorAtSites = ({ result, predicted }: Awaited<ReturnType<typeof pointOf>>): number =>
  Math.max(...predicted.bySite.map((ms, site) => errorOf(result.sites[site]!.latencyMs.response.mean, ms)));

test.each([
  ["raft", 0],
  ["raft", 1],
  ["epaxos", 1],
])("%s with crossGroup=%d takes its closed form at each of five uneven sites", async (protocol, share) => {
  // With --spread all leaders are at one site, so chance plays no part and a short run suffices.
  const changes = { spread: true, clients: "1", duration: "2s" };
  const point = await pointOf("cross-group", protocol, `crossGroup=${share}`, changes);
  expect(largestErrorAtSites(point)).toBeLessThan(0.01);
});

test.each([
  ["raft", 0.25],
  ["raft", 1],
])("%s with crossGroup=%d has the mean latency and the throughput of the study", wide, async (protocol, share) => {
  const { result, predicted } = await pointOf("cross-group", protocol, `crossGroup=${share}`);
  expect(errorOf(result.latencyMs.response.mean, predicted.mean)).toBeLessThan(0.01);
  expect(errorOf(result.transactions!.commitsPerSec, predicted.throughput)).toBeLessThan(0.01);
});

test.each([
  [4, [20, 40, 40, 40, 40]],
  [15, [30, 40, 40, 40, 40]],
  [30, [60, 60, 60, 60, 60]],
])("with an epsilon of %d ms a write takes %j ms", async (epsilon, bySite) => {
  const point = await pointOf("commit-wait", "raft", `epsilon=${epsilon}`, { duration: "1s" });
  expect(point.predicted.bySite).toEqual(bySite);
  expect(largestErrorAtSites(point)).toBeLessThan(0.01);
});
