import { expect, test } from "vitest";
import type { RunFlags } from "../../../src/bench/plan/state/flags.ts";
import { planSweep, type SweepPlan } from "../../../src/bench/sweep/plan.ts";
import { campaignOf, refuseOtherOptions } from "../../../src/bench/sweep/same-runs.ts";
import { flagsOf } from "../../support/flags.ts";
import { simulation } from "../../support/kinds.ts";

const shardOf = (given: Partial<RunFlags>) =>
  planSweep(
    { flags: flagsOf({ protocol: ["raft,multipaxos,epaxos"], ...given }), typed: new Set(), vary: ["clients=1,2"] },
    ".",
  );

/** Removes the options that version 0.5.0 did not have. */
const older = (sweep: SweepPlan): SweepPlan =>
  JSON.parse(
    JSON.stringify(sweep, (key, value) =>
      ["execution", "split", "former", "defaults"].includes(key) ? undefined : value,
    ),
  );

const verdictOn = (a: SweepPlan, b: SweepPlan): string => {
  if (campaignOf(a) !== campaignOf(b)) return "another campaign";
  try {
    refuseOtherOptions(["a", a], ["b", b]);
    return "merge";
  } catch (error) {
    return error.message.split("options: ")[1];
  }
};

test.each<[Partial<RunFlags>, Partial<RunFlags>, string]>([
  [{}, { set: ["batch=1024", "raft.preVote=true"], replicas: "3", duration: "10000ms", topology: "lan" }, "merge"],
  [
    { conflict: "0.3", set: ["batch=2", "raft.heartbeat=50"] },
    { set: ["raft.heartbeat=50", "run.batch=2", "conflict=0.3"] },
    "merge",
  ],
  [{ set: ["batch=2"] }, {}, "repeat b with --set batch=2"],
  [{ conflict: "0.3" }, { conflict: "0.4" }, "repeat b with --set conflict=0.3"],
  [{ set: ["raft.ask=leader"] }, {}, "repeat b with --set raft.ask=leader"],
  [{ set: ["raft.thrifty=true"] }, {}, "repeat b with --set raft.thrifty=true"],
  [{}, { replicas: "5" }, "another campaign"],
  [{}, { topology: "even-20ms", replicas: "3" }, "another campaign"],
  [{}, { duration: "5s" }, "another campaign"],
])("shards with %j and %j: %s", simulation, async (a, b, verdict) => {
  expect(verdictOn(await shardOf(a), await shardOf(b))).toBe(verdict);
});

test.each([
  [["execution=hold"], "merge"],
  [["epaxos.execution=hold", "split=always"], "merge"],
  [[], "repeat NEW with --set execution=hold"],
  [["execution=hold", "split=never"], "repeat NEW with --set split=always"],
])("a shard of an earlier version and one with %j: %s", simulation, async (set, verdict) => {
  const [old, current] = [older(await shardOf({})), await shardOf({ set })];
  expect(verdictOn(old, current)).toBe(verdict.replace("NEW", "b"));
  expect(verdictOn(current, old)).toBe(verdict.replace("NEW", "a"));
});
