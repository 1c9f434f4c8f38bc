import { expect, test } from "vitest";
import { runDefaults } from "../../../src/bench/plan/state/flags.ts";
import { readByOfRun, runsOf } from "../../../src/bench/plan/planned.ts";
import { planSweep } from "../../../src/bench/sweep/plan.ts";
import { planRun } from "../../../src/cli/run/plan.ts";
import { expectUsageError } from "../../support/refusal.ts";
import { notices } from "../../support/saved.ts";
import { simulation } from "../../support/kinds.ts";

const kindsIn = (plan) => runsOf({ ...plan, repeats: 1 }).map((run) => readByOfRun(plan, run));

test.each([
  [{ protocol: ["raft,craq,epaxos"], "read-by": "lease" }, ["lease", "lease", "log"]],
  [{ protocol: ["raft,chain"], "read-by": "log" }, ["log", "log"]],
  [{ protocol: ["raft,chain"], set: [] }, ["log", "log"]],
  [{ protocol: ["raft,epaxos"] }, ["log", "log"]],
  [{ protocol: ["epaxos,chain"] }, ["log", "lease"]],
])("a run and a sweep with %j read by %j", simulation, async (given, kinds) => {
  const [flags, typed] = [{ ...runDefaults, set: ["reads=0.9"], ...given }, new Set(Object.keys(given))];
  const { points } = await planSweep({ flags, typed, vary: ["clients=1,2"] }, process.cwd());
  const plans = [await planRun(flags, typed), ...points.map(({ plan }) => plan)];
  expect(plans.map(kindsIn)).toEqual([kinds, kinds, kinds]);
});

test.each([
  ["run", (flags) => planRun(flags, new Set())],
  ["sweep", async (flags) => (await planSweep({ flags, typed: new Set(), vary: ["clients=1,2"] }, ".")).points[0].plan],
])(
  "a %s with reads refuses a chain beside a protocol that has leases, unless a set has named it",
  simulation,
  async (_, planned) => {
    const flags = { ...runDefaults, set: ["reads=0.9"], transport: "sim" };
    await expectUsageError(planned({ ...flags, protocol: ["raft,craq"] }), "--read-by");
    const told = notices();
    const plan = await planned({ ...flags, protocol: ["leaders"] });
    expect(new Set(kindsIn(plan))).toEqual(new Set(["log"]));
    expect(told.flatMap((line) => /leaves out (\w+): .*it reads by lease/.exec(line)?.[1] ?? [])).toEqual([
      "chain",
      "craq",
    ]);
  },
);
