import { UsageError } from "paxbench";
import { expect, test } from "vitest";
import { planOf } from "../../../src/bench/plan/plan.ts";
import { planAt, unboundedConflict } from "../../../src/bench/saturation/saturate.ts";
import { rampOf } from "../../../src/bench/saturation/ramp.ts";
import { brokenBy, clientLimitOf, ruleText } from "../../../src/bench/saturation/rule.ts";
import { parseThreshold } from "../../../src/bench/analysis/threshold.ts";
import type { OpenLoopResult, RunResult } from "../../../src/bench/result/result.ts";
import { flagsOf } from "../../support/flags.ts";
import { noLatency, run } from "../../report/fixture.ts";

const at = (p99: number, loop: Partial<OpenLoopResult> = {}, changes: Partial<RunResult> = {}): RunResult =>
  run(0, {
    latencyMs: { commit: noLatency, execute: noLatency, response: { ...noLatency, count: 10_000, p99 } },
    throughputOpsPerSec: 1000,
    timeline: { windowMs: 100, completed: [] },
    openLoop: {
      rateOpsPerSec: 1000,
      arrivals: "poisson",
      outstanding: 64,
      arrived: 10_000,
      offeredOpsPerSec: 1000,
      dropped: 0,
      lateMs: noLatency,
      coordinatedMs: noLatency,
      ...loop,
    },
    ...changes,
  });

const timeline = { windowMs: 1000, completed: [0, 0, 3000, 0, 0, 3000, 0, 0, 3000, 0] };
const knee = { factor: 10, thresholds: [] };
const bound = { factor: 10, thresholds: [parseThreshold("response.p99<20ms")] };

test.each([
  ["nothing", at(9), knee, null],
  ["latency", at(11), knee, "response p99 11 ms, 11 times the 1 ms at the lowest rate"],
  [
    "latency above a bound of its own",
    at(25),
    bound,
    "response.p99<20ms: 25 ms, missed at Virginia, Oregon, Ireland, Tokyo, São Paulo",
  ],
  ["latency below it, however many times that of the lowest rate", at(19), bound, null],
  ["answers", at(1, { offeredOpsPerSec: 1100 }), knee, "90.9 % answered in time"],
  [
    "a slight overload",
    at(1, {}, { throughputOpsPerSec: 970 }),
    knee,
    "a backlog built up, with 97 % answered in time",
  ],
  ["the same share of few arrivals", at(1, { arrived: 1000 }, { throughputOpsPerSec: 970 }), knee, null],
  ["a window that ends before a burst", at(1, {}, { timeline, throughputOpsPerSec: 900 }), knee, null],
  ["a stalled generator", at(1, { offeredOpsPerSec: 0, arrived: 0 }), knee, "only 0 % of the rate was offered"],
  ["drops", at(1, { dropped: 11 }), knee, "0.11 % dropped"],
  ["a few drops", at(1, { dropped: 10 }), knee, null],
  ["lost requests", at(1, {}, { unknown: 200 }), knee, "too few requests were answered to measure the response p99"],
  ["a verdict", at(1, {}, { violations: [{ check: "ledger", detail: "" }] }), knee, "a check failed"],
])("what breaks the rule: %s", (_, result, rule, broke) => {
  expect(brokenBy(result, at(1), rule)).toBe(broke);
});

test("the lowest rate is what others are compared with", () => expect(brokenBy(at(1000), null, knee)).toBeNull());

test("the rule in words", () => {
  expect(ruleText(knee)).toBe(
    "at least 95 % of the offered load is answered in time, no backlog builds up, at most 0.1 % is dropped, and response p99 is at most 10 times that at the lowest rate",
  );
  expect(ruleText(bound)).toMatch(/, and response\.p99<20ms$/);
});

test.each([
  [{ from: "0" }, {}, /^--from 0: allowed: a number in 1\.\.10000000$/],
  [{ to: "10" }, {}, /^--to 10: allowed: a number in 1000\.\.10000000$/],
  [{ knee: "low" }, {}, /^--knee low: allowed: a number in 1\.1\.\./],
  [{ thresholds: ["p99"] }, {}, /^--threshold p99: allowed: a metric/],
])("a mistake is one line: %o %o", (given, flags, message) => {
  const typed = { from: "1000", to: "10000000", knee: "10", thresholds: [], ...given };
  expect(() => rampOf(flagsOf({ transport: "inproc", ...flags }), typed)).toThrow(UsageError);
  expect(() => rampOf(flagsOf({ transport: "inproc", ...flags }), typed)).toThrow(message);
});

test.each([
  [{}, false],
  [{ set: ["nicMbps=0"] }, false],
  [{ costs: "none" }, false],
  [{ costs: "even" }, true],
  [{ topology: "lan-100mbps", costs: "none" }, true],
])("something can saturate in a simulation with %j: %s", async (flags, saturates) => {
  const planned = planAt(flagsOf({ transport: "sim", ...flags }), 1000, import.meta.dirname);
  expect(await planned.then(() => "planned", String)).toMatch(saturates ? /^planned$/ : /nothing saturates/);
});

test("the refusal of a simulation in which nothing saturates says what has implied the simulator", async () => {
  const options = { given: new Set(["set"]), conflictOf: unboundedConflict };
  const planned = planOf(flagsOf({ transport: undefined, set: ["jitter=100"] }), ".", options);
  await expect(planned).rejects.toThrow(/nothing saturates.*--set jitter=100 needs --transport sim/);
});

test("a failed step that latency limited is no saturation", () => {
  const reasons = ["latency", "replica"].map((by) => clientLimitOf(at(11, {}, { limit: { by, detail: "" } })));
  expect(reasons).toEqual(["the protocol was not saturated", null]);
});
