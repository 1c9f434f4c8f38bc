import { describe, expect, test } from "vitest";
import { warningsOf } from "../../src/result/warnings.ts";
import type { OpenLoopResult, RunResult } from "../../src/result/result.ts";
import { noLatency, run } from "../report/fixture.ts";

/** 10,000 operations in 10 s, all sent in time. */
const open = (changes: Partial<OpenLoopResult> = {}): Partial<RunResult> => ({
  throughputOpsPerSec: 1000,
  openLoop: {
    rateOpsPerSec: 1000,
    arrivals: "poisson",
    outstanding: 64,
    arrived: 10_000,
    offeredOpsPerSec: 1000,
    dropped: 0,
    lateMs: noLatency,
    coordinatedMs: noLatency,
    ...changes,
  },
});

const steady = Array.from({ length: 100 }, () => 100);
const windows = (completed: readonly number[]): Partial<RunResult> => ({ timeline: { windowMs: 100, completed } });

const pathsWith = (requests: number, commands: number): RunResult["paths"] => ({
  fast: 1,
  slow: 1,
  fastRate: 0.5,
  interference: { requests, commands },
});

const cases: readonly (readonly [
  string,
  Partial<RunResult> & { readonly profiled?: boolean; readonly undecided?: string; readonly lagging?: boolean },
  readonly string[],
])[] = [
  ["nothing", {}, []],
  ["a run that the load generator limited", { limit: { by: "generator", detail: "busy" } }, ["generator"]],
  ["a run that a replica limited", { limit: { by: "replica", detail: "busy" } }, []],
  ["an open loop that keeps up", open(), []],
  ["one that does not", { ...open(), throughputOpsPerSec: 940 }, ["behind"]],
  ["few arrivals: chance", { ...open({ arrived: 900 }), throughputOpsPerSec: 900 }, []],
  ["few arrivals, of which half are missing", { ...open({ arrived: 300 }), throughputOpsPerSec: 500 }, ["behind"]],
  ["a history that nobody decided", { undecided: "60 s did not suffice for 3 keys" }, ["history"]],
  ["replicas that were not done", { lagging: true }, ["lagging"]],
  ["a run without answers", { completed: 0 }, ["silent"]],
  ["dropped requests", open({ dropped: 1 }), ["dropped"]],
  ["late sends", open({ lateMs: { ...noLatency, p99: 100 } }), ["late"]],
  ["late by less than a tenth of the latency", open({ lateMs: { ...noLatency, p99: 1.1 } }), []],
  ["a steady throughput", windows(steady), []],
  ["one that halves", windows(steady.map((count, i) => (i < 50 ? count : count / 2))), ["dispersion"]],
  [
    "one that halves for the scenario",
    {
      ...windows(steady.map((count, i) => (i < 50 ? count : count / 2))),
      faults: { injected: {}, excluded: {}, events: [], recoveredAfterMs: null },
    },
    [],
  ],
  ["few answers: chance", windows(steady.map((_, i) => (i % 7 === 0 ? 1 : 0))), []],
  ["too few windows", windows([1, 100, 1]), []],
  ["a leader that changes three times", { durationMs: 1000, leaderChanges: 3 }, []],
  ["one that changes again and again", { durationMs: 10_000, leaderChanges: 4 }, ["leaderChanges"]],
  [
    "one that does so for the scenario",
    { leaderChanges: 40, faults: { injected: {}, excluded: {}, events: [], recoveredAfterMs: null } },
    [],
  ],
  ["one that changes as often in a longer time", { durationMs: 60_000, leaderChanges: 18 }, []],
  ["one that changes more often than that", { durationMs: 60_000, leaderChanges: 19 }, ["leaderChanges"]],
  ["a system whose leaders nobody sees", { leaderChanges: null }, []],
  ["commands that conflict as often as the requests in them", { completed: 10_000, paths: pathsWith(0.3, 0.3) }, []],
  ["commands that conflict twice as often", { completed: 10_000, paths: pathsWith(0.1, 0.2) }, ["batches"]],
  ["batches that conflict for 1 % of many requests", { completed: 1e6, paths: pathsWith(0.002, 0.01) }, []],
  ["too few to tell", { completed: 100, paths: pathsWith(0.01, 0.08) }, []],
  ["a profiler", { profiled: true }, ["profiler"]],
  [
    "a warm-up that found no end",
    { steady: { found: false, transientMs: null, limitMs: 30_000, rule: "r" } },
    ["unsteady"],
  ],
  ["a machine of our own", { machine: { cores: 2, usedCores: 2, ownCores: 1.8 } }, []],
  ["other programs", { machine: { cores: 2, usedCores: 2, ownCores: 1 } }, ["machine"]],
];

describe("warnings", () => {
  test.each(cases)("%s", (_, changes, rules) => {
    const warnings = warningsOf({
      profiled: false,
      undecided: null,
      lagging: false,
      ...run(0),
      ...windows(steady),
      ...changes,
    });
    expect(warnings.map(({ rule }) => rule)).toEqual(rules);
    for (const { detail } of warnings) expect(detail).toMatch(/\(rule: .+\)$/);
  });
});
