import { expect, test } from "vitest";
import { runDefaults } from "../../../src/bench/plan/flags.ts";
import { readByOfRun, runsOf } from "../../../src/bench/plan/planned.ts";
import { planSweep } from "../../../src/bench/sweep/plan.ts";
import { planRun } from "../../../src/cli/run/plan.ts";

const kindsIn = (plan) => runsOf(plan).map((run) => readByOfRun(plan, run));

test.each([
  [{ protocol: ["raft,craq,epaxos"] }, ["lease", "lease", "log"]],
  [{ protocol: ["raft,chain"], "read-by": "log" }, ["log", "log"]],
  [{ protocol: ["raft,chain"], set: [] }, ["log", "log"]],
  [{ protocol: ["raft,epaxos"] }, ["log", "log"]],
  [{ protocol: ["epaxos,chain"] }, ["log", "lease"]],
])("a run and a sweep with %j read by %j", async (given, kinds) => {
  const [flags, typed] = [{ ...runDefaults, set: ["reads=0.9"], ...given }, new Set(Object.keys(given))];
  const { points } = await planSweep({ flags, typed, vary: ["clients=1,2"] }, process.cwd());
  const plans = [await planRun(flags, typed, []), ...points.map(({ plan }) => plan)];
  expect(plans.map(kindsIn)).toEqual([kinds, kinds, kinds]);
});
