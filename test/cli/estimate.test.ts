import { expect, test } from "vitest";
import { runDefaults } from "../../src/bench/plan/state/flags.ts";
import { planSweep, sweepJobs } from "../../src/bench/sweep/plan.ts";
import { likelyJobs } from "../../src/bench/sweep/search.ts";
import { isLongWait, lengthText, plannedSeconds } from "../../src/cli/estimate.ts";
import { simulation } from "../support/kinds.ts";

const jobsOf = async (plan, typed = {}, vary = []) => {
  const flags = { ...runDefaults, protocol: [], set: [], ...typed };
  const sweep = await planSweep({ flags, typed: new Set(Object.keys(typed)), vary, plan }, ".");
  return likelyJobs(sweepJobs(sweep), sweep);
};

test.each([
  ["ycsb-mixes", 216],
  ["ycsb-clients", 144],
])("%s has %i runs, and is planned to take less than half an hour", simulation, async (plan, runs) => {
  // An automatic warm-up takes at least this long where the compiler can be watched.
  const jobs = await jobsOf(plan, { warmup: "4s" });
  expect(jobs).toHaveLength(runs);
  expect(plannedSeconds(jobs)).toBeLessThan(1800);
});

test("a simulation's duration is not taken for its time", async () => {
  const jobs = await jobsOf(undefined, { protocol: ["raft"], warmup: "9s", duration: "110s" }, [
    "transport=sim,inproc",
  ]);
  expect(plannedSeconds(jobs)).toBe(120);
  expect(lengthText(jobs)).toMatch(
    /^1 live run, in about 2 minutes .*1 simulated run with up to 2 minutes of virtual time/,
  );
});

test("a search counts three of its loads", simulation, async () =>
  expect(await jobsOf("capacity")).toHaveLength(3 * 2 * 5 * 3),
);

test.each([
  ["capacity", 17],
  ["client-scaling-live", 7],
])("%s is announced within a half of the %i minutes that it took", simulation, async (plan, minutes) => {
  const ratio = plannedSeconds(await jobsOf(plan)) / (60 * minutes);
  expect(Math.abs(ratio - 1)).toBeLessThan(0.5);
});

test.each([
  ["24s", false],
  ["25s", true],
])("two runs of %s are announced as a long wait: %s", async (duration, isLong) => {
  const jobs = await jobsOf(undefined, { protocol: ["raft"], warmup: "4s", duration }, ["clients=1,2"]);
  expect(isLongWait(jobs)).toBe(isLong);
});
