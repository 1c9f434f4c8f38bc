import { expect, test } from "vitest";
import { planOf } from "../../../src/bench/plan/plan.ts";
import { answerFieldsOf } from "../../../src/bench/analysis/answer-fields.ts";
import { faultDoubtBetween } from "../../../src/bench/analysis/elections.ts";
import { outageIn, standstillsOf, unservedSites } from "../../../src/bench/analysis/outage.ts";
import { answersOf } from "../../../src/report/terminal/answer.ts";
import { resultOf, run } from "../../report/fixture.ts";
import { flagsOf } from "../../support/flags.ts";
import { simulation } from "../../support/kinds.ts";
import { simulatedResult, simulatedResults } from "../../support/simulated-result.ts";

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

test("without an election, a failure needs repeats only for a stall", () => {
  const [a, b] = [0, 1].map((protocol) => [run(protocol, { faults: { events: usual } })]);
  expect([true, false].map((isStall) => faultDoubtBetween(a, b, isStall))).toEqual(["tooFew", null]);
});

/** These ten seconds have replies until 1.5 s, to retries at 2.9 and 5.4 s, and again from `resumedMs` on. */
const withRetries = (resumedMs) => {
  const windows = Array.from({ length: 100 }, (_, window) => window);
  const progress = new Set(windows.filter((window) => window < 15 || window * 100 >= resumedMs));
  const completed = windows.map((window) => (progress.has(window) ? 10 : +[29, 54].includes(window)));
  return { timeline: { windowMs: 100, completed }, progress };
};
const cut = { atMs: 1500, fault: { type: "isolate", replica: "all" } };

test.each([
  ["to the end of the run", heal, Infinity, { ms: 8500, recovered: false }],
  ["beyond a heal", { ...heal, atMs: 5000 }, 7000, { ms: 5500, recovered: true }],
  ["until a slow failover", heal, 4000, null],
])("replies to retries do not shorten a standstill that lasts %s", (_, end, resumedMs, outage) => {
  const { timeline, progress } = withRetries(resumedMs);
  const standstills = standstillsOf(timeline, progress, []);
  expect(standstills).toEqual([{ fromMs: 1500, toMs: Math.min(resumedMs, 10_000) }]);
  expect(outageIn(run(0, { faults: { events: [cut, end], standstills }, timeline }))).toEqual(outage);
});

test("the same few replies are service if the cluster has worked for them", () => {
  const { timeline, progress } = withRetries(Infinity);
  expect(standstillsOf(timeline, progress.add(28).add(54), [])).toEqual([]);
});

test.each([
  ["before a crash", [crash(2000)], [{ fromMs: 2000, toMs: 10_000 }]],
  ["after a restart", [crash(1000), restart(4000)], [{ fromMs: 1500, toMs: 4000 }]],
  ["that begins with a pause", [{ ...pause, atMs: 0 }], []],
])("no standstill is claimed for the part of a live run %s", (_, events, standstills) => {
  const { timeline, progress } = withRetries(Infinity);
  expect(standstillsOf(timeline, progress, events)).toEqual(standstills);
});

test.each([
  [{}, true],
  [{ rate: "100" }, true],
  [{ "read-by": "local", set: ["reads=1"] }, false],
])("whether Raft stops for good without an electable replica, with %j: %s", simulation, async (flags, stops) => {
  const usualFlags = { protocol: ["raft"], topology: "even-20ms", scenario: "constrained", clients: "1", warmup: "1s" };
  const result = await simulatedResult(await planOf(flagsOf({ ...usualFlags, duration: "8s", ...flags }), "."));
  expect(outageIn(result)).toEqual(stops ? { ms: 6500, recovered: false } : null);
  expect(result.longestStallMs >= 6500).toBe(stops);
});

test.each([
  [{}, false],
  [{ rate: "1" }, false],
  [{ set: ["think=20s"] }, false],
  [{ scenario: "leader-deaf", duration: "5s" }, false],
  [{ scenario: "leader-deaf", duration: "5s", set: ["checkQuorum=false"] }, true],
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
  ["ring", { site: "C", replica: "cutOff", recovered: false }],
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
  // The longest wait ends after the run, so the site is unserved for the longest silence within it.
  const ms = expect.closeTo(Math.max(...result.sites.map(({ longestStallMs }) => longestStallMs)), 6);
  expect(unservedSites(result).find(({ replica }) => replica !== "hit") ?? null).toEqual(
    expected && { ...expected, ms },
  );
  expect(outageIn(result)).toBeNull();
});

test.each([
  [650, null],
  // In a closed loop, all clients of the site may wait for one timeout.
  [2035, null],
  [3990, { ms: 4010, recovered: true, isPartial: true }],
  [undefined, { ms: 4010, recovered: true, isPartial: true }],
])("whether a site with one long wait has stopped, if its longest stall is %s ms", (longestStallMs, expected) => {
  const sites = run(0).sites.map((site) => {
    const latencyMs = { ...site.latencyMs, response: { ...site.latencyMs.response, max: 4010 } };
    return { ...site, healthy: true, longestStallMs, latencyMs };
  });
  expect(outageOf(usual, [1000, 1600], { sites })).toEqual(expected);
});

/** Returns a run with a fault of four seconds, in which the first site has these figures. */
const withFirstSite = ({ max = 50, ...figures }) => {
  const sites = run(0).sites.map((site, at) => {
    const response = { ...site.latencyMs.response, max: at === 0 ? max : 50 };
    const latencyMs = { ...site.latencyMs, response };
    return { ...site, healthy: true, longestStallMs: 50, latencyMs, ...(at === 0 && figures) };
  });
  const timeline = { windowMs: 100, completed: Array(100).fill(10) };
  return run(0, { faults: { events: usual, injected: {}, excluded: {} }, timeline, sites });
};

const silent = (fromMs, toMs) => ({ longestStallMs: toMs - fromMs, stalls: [{ fromMs, toMs }] });

test.each([
  ["whose first request came soon after the fault", { ...silent(990, 5090), max: 3900 }, 3900],
  ["whose first request came late, under a light load", { ...silent(200, 5200), max: 2500 }, 2500],
  ["that got a last reply during the failover", { ...silent(2100, 5010), max: 2900 }, 2900],
  ["whose requests never got a reply", { ...silent(1000, 10_000), unanswered: 2 }, 9000],
  ["whose clients were idle for most of the fault", { ...silent(200, 5200), max: 1500 }, undefined],
  ["that was idle before the fault, and served before its end", { ...silent(0, 4000), max: 2900 }, undefined],
  ["that lost a request, but got other replies", { ...silent(1000, 2500), unanswered: 1 }, undefined],
  ["of an older result, with a wait almost as long as the fault", { longestStallMs: 4100, max: 3900 }, 3900],
  ["of an older result, with a shorter wait", { longestStallMs: 4100, max: 2900 }, undefined],
])("a site %s is unserved for %s ms", (_, figures, ms) =>
  expect(unservedSites(withFirstSite(figures))).toEqual(
    ms ? [{ site: "Virginia", replica: "wentOn", recovered: !figures.unanswered, ms }] : [],
  ),
);

test("a site is also unserved if it is silent for the shorter of two faults", () => {
  const one = withFirstSite({ ...silent(990, 3050), max: 2040 });
  const events = [crash(1000), restart(3000), crash(4000), restart(9900)];
  expect(unservedSites({ ...one, faults: { ...one.faults, events } })).toMatchObject([{ site: "Virginia" }]);
});

test("a site that is silent to the end has not recovered, and its wait after the run does not count", () => {
  const one = withFirstSite({ ...silent(1000, 10_000), max: 14_000 });
  const lasting = { ...one, faults: { ...one.faults, events: [crash(1000), restart(15_000)] } };
  expect(outageIn(lasting)).toEqual({ ms: 9000, recovered: false, isPartial: true });
});

test.each([
  ["own", ["A"]],
  ["nearest", []],
])("with ask=%s, a crash no longer than Raft's failover leaves %j unserved", simulation, async (ask, sites) => {
  const flags = { topology: "even-10ms", scenario: "leader-crash", rate: "200", duration: "3s", set: [`ask=${ask}`] };
  const result = await simulatedResult(await planOf(flagsOf({ ...flags, protocol: ["raft"] }), "."));
  expect(unservedSites(result).flatMap(({ site, replica }) => (replica === "hit" ? site : []))).toEqual(sites);
});

test("a slow failover under a light load is no outage", simulation, async () => {
  const flags = { protocol: ["omnipaxos"], topology: "even-2ms", replicas: "3", rate: "1", clients: "1", repeat: "10" };
  const results = await simulatedResults(await planOf(flagsOf({ ...flags, scenario: "leader-isolated" }), "."));
  expect(results.map(outageIn)).toEqual(Array(10).fill(null));
});

test.each([true, false])("an unserved site is named, and is an outage only if healthy is %s", (healthy) => {
  const one = withFirstSite({ longestStallMs: 4100, max: 3900, healthy });
  expect(outageIn(one) !== null).toBe(healthy);
  expect(answersOf(resultOf(one))[0].parts[0].table.cells[1]).toContain("Virginia");
  expect(answerFieldsOf(one).stopped).toBe(false);
});

test.each(["50", "6"])("a site that a cut link leaves silent is named at %s ops/s", simulation, async (rate) => {
  const set = ["preVote=true", "checkQuorum=true", "requestTimeout=60s"];
  const flags = flagsOf({ topology: "even-2ms", replicas: "3", scenario: "chained", rate, clients: "2", set });
  for (const seed of ["1", "2", "3", "4", "5"]) {
    const result = await simulatedResult(await planOf({ ...flags, seed }, "."));
    expect(unservedSites(result), `seed ${seed}`).toMatchObject([{ site: "C", replica: "cutOff" }]);
  }
});

test("with ask=own, a healthy site may still wait for a failover that outlasts the fault", () => {
  const failureDetection = { replicas: { brokenConnection: false, silenceMs: [5000, 6000] }, clientTimeoutMs: 2000 };
  const one = withFirstSite({ ...silent(990, 5090), max: 3900 });
  expect(unservedSites({ ...one, failureDetection, options: { ask: "own" } })).toEqual([]);
});
