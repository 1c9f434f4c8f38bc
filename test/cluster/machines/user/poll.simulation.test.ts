// @module-tag simulation
/** The poll of docs/examples shows what the study says about writes that commute. */
import { expect, test } from "vitest";
import { planOf } from "../../../../src/bench/plan/plan.ts";
import { isConclusive } from "../../../../src/report/verdict.ts";
import { flagsOf } from "../../../support/flags.ts";
import { simulatedResult } from "../../../support/simulated-result.ts";

const setting = { machine: "./docs/examples/poll.ts", topology: "epaxos5-aws-2020", clients: "2", duration: "2s" };

const meanLatency = ({ sites }) => sites.reduce((sum, site) => sum + site.latencyMs.response.mean, 0) / sites.length;

const poll = async (protocol: string, ...set: string[]) => {
  const run = await simulatedResult(await planOf(flagsOf({ ...setting, protocol: [protocol], set }), "."));
  expect([run.violations, run.checks.linearizable, isConclusive(run)]).toEqual([[], true, true]);
  return { meanMs: meanLatency(run), slow: run.paths?.slow };
};

test("EPaxos beats a leader with votes that commute, but not with one key or many counts", async () => {
  const [leader, votes] = [await poll("omnipaxos"), await poll("epaxos")];
  expect(votes.slow).toBe(0);
  expect(votes.meanMs).toBeLessThan(0.75 * leader.meanMs);
  expect((await poll("epaxos", "oneBox=true")).meanMs).toBeGreaterThan(1.5 * leader.meanMs);
  expect((await poll("epaxos", "reads=0.2")).meanMs).toBeGreaterThan(1.2 * leader.meanMs);
});
