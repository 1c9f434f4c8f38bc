import { expect, test } from "vitest";
import { planOf } from "../../../src/bench/plan/plan.ts";
import { outageIn } from "../../../src/bench/result/outage.ts";
import { run } from "../../report/fixture.ts";
import { flagsOf } from "../../support/flags.ts";
import { simulation } from "../../support/kinds.ts";
import { simulatedResult } from "../../support/simulated-result.ts";

const crash = (atMs) => ({ atMs, fault: { type: "crash", replica: 0 } });
const restart = (atMs) => ({ atMs, fault: { type: "restart", replica: 0 } });
const pause = { atMs: 1000, fault: { type: "pause", replica: 0, for: 4e6 } };
const heal = { atMs: 10_000, fault: { type: "heal" } };
const usual = [crash(1000), restart(5000)];

/** Returns the outage in ten seconds that have ten replies in each window of 100 ms, except from `from` to `to` ms. */
const outageOf = (events, [from, to], changes = {}) => {
  const completed = Array.from({ length: 100 }, (_, window) => (window * 100 >= from && window * 100 < to ? 0 : 10));
  return outageIn(run(0, { faults: { events }, timeline: { windowMs: 100, completed }, ...changes }));
};

test.each([
  ["until a restart", usual, [1000, 5000], { ms: 4000, recovered: true }],
  ["until some time after a restart", usual, [1000, 7000], { ms: 6000, recovered: true }],
  ["for the rest of the run", usual, [1000, Infinity], { ms: 9000, recovered: false }],
  ["for good after a short fault", [crash(1000), restart(1200)], [1000, Infinity], { ms: 9000, recovered: false }],
  ["for good once the fault has ended", usual, [5500, Infinity], { ms: 4500, recovered: false }],
  ["during a pause", [pause, heal], [1000, 5000], { ms: 4000, recovered: true }],
  [
    "throughout, after a crash in the warm-up",
    [{ ...crash(0), inWarmup: true }],
    [0, Infinity],
    { ms: 10_000, recovered: false },
  ],
])("a silence %s is an outage", (_, events, silence, outage) => expect(outageOf(events, silence)).toEqual(outage));

test.each([
  ["that a run ends in, right after its heal", [crash(1000), restart(9800)], [8900, Infinity], {}],
  ["without a fault", [], [1000, 9000], {}],
  ["at a low rate", usual, [1000, 5000], { openLoop: { rateOpsPerSec: 1 } }],
  ["of clients that think for long", usual, [100, 5000], { options: { think: 60_000 } }],
  ["during a short fault", [crash(1000), restart(1500)], [1000, 1500], {}],
  ["of a failover that outlasts a short fault", [crash(1000), restart(1500)], [1000, 3000], {}],
  ["of a slow failover", usual, [1000, 4500], {}],
  ["of a failover after a crash in the warm-up", [{ ...crash(0), inWarmup: true }, heal], [0, 3000], {}],
  ["after a transfer", [{ atMs: 1000, fault: { type: "transfer", replica: 1 } }], [1000, Infinity], {}],
])("a silence %s is no outage", (_, events, silence, changes) => expect(outageOf(events, silence, changes)).toBeNull());

test.each([
  [{}, false],
  [{ rate: "1" }, false],
  [{ set: ["think=20s"] }, false],
  [{ scenario: "leader-deaf", duration: "5s" }, true],
])("whether Raft stops serving after a failure with %j: %s", simulation, async (flags, stops) => {
  const usualFlags = {
    protocol: ["raft"],
    topology: "even-20ms",
    scenario: "leader-crash",
    clients: "1",
    warmup: "1s",
  };
  const result = await simulatedResult(await planOf(flagsOf({ ...usualFlags, duration: "7s", ...flags }), "."));
  expect(outageIn(result) !== null).toBe(stops);
});

test.each([
  ["ring", { recovered: true, isPartial: true }],
  ["leader-crash", null],
])("whether a healthy site of MultiPaxos waits throughout %s", simulation, async (scenario, expected) => {
  const flags = {
    protocol: ["multipaxos"],
    topology: "even-20ms",
    scenario,
    clients: "1",
    warmup: "2s",
    duration: "4s",
  };
  const result = await simulatedResult(await planOf(flagsOf(flags), "."));
  expect(outageIn(result)).toEqual(expected && { ...expected, ms: result.longestWaitMs });
});
