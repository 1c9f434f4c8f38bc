import { expect, test } from "vitest";
import type { Outcome } from "../../../src/bench/run/outcome.ts";
import type { Knee, RunResult } from "../../../src/bench/result/result.ts";
import { planAt, saturate, type JobRunner, type Ramp } from "../../../src/bench/saturation/saturate.ts";
import { flagsOf } from "../../support/flags.ts";
import { noLatency, run } from "../../report/fixture.ts";
import { simulation } from "../../support/kinds.ts";

const ramp: Ramp = {
  flags: flagsOf({ protocol: ["epaxos,raft"], transport: "sim", costs: "even", repeat: "1" }),
  rule: { factor: 10, thresholds: [] },
  search: { from: 1000, to: 1_000_000, confirms: false },
};

/** A protocol with this capacity answers the offered load, up to that capacity. */
const measured = (rate: number, capacity: number, changes: Partial<RunResult> = {}): RunResult =>
  run(0, {
    throughputOpsPerSec: Math.min(rate, capacity),
    timeline: { windowMs: 100, completed: [] },
    openLoop: {
      rateOpsPerSec: rate,
      arrivals: "poisson",
      outstanding: 64,
      arrived: rate,
      offeredOpsPerSec: rate,
      dropped: 0,
      lateMs: noLatency,
      coordinatedMs: noLatency,
    },
    ...changes,
  });

const ramped = async (resultOf: (protocol: string, rate: number) => RunResult, most = Infinity) => {
  const rounds: string[][] = [];
  let knees: readonly Knee[] = [];
  const runJobs: JobRunner = async (jobs, finished) => {
    if (rounds.length === most) return false;
    rounds.push(jobs.map(({ run: { protocol }, rate }) => `${protocol.name} ${rate}`));
    for (const job of jobs) finished(job, resultOf(job.run.protocol.name, job.rate), { interrupted: false } as Outcome);
    return true;
  };
  const completed = await saturate(ramp, ".", runJobs, (_job, _result, _outcome, sofar) => void (knees = sofar));
  return { completed, rounds, knees };
};

test("protocols take their steps in turn, each to its own knee", simulation, async () => {
  const capacity: Readonly<Record<string, number>> = { epaxos: 1500, raft: 5000 };
  const { completed, rounds, knees } = await ramped((protocol, rate) => measured(rate, capacity[protocol]!));
  expect(completed).toBe(true);
  expect(rounds.slice(0, 3)).toEqual([
    ["epaxos 1000", "raft 1000"],
    ["epaxos 2000", "raft 2000"],
    ["epaxos 1410", "raft 4000"],
  ]);
  expect(rounds.at(-1)!.length).toBe(1);
  for (const { protocol, rateOpsPerSec, answeredOpsPerSec, brokeAtOpsPerSec, broke } of knees) {
    // Up to 5 % may be missing by chance.
    expect(rateOpsPerSec!).toBeLessThanOrEqual(capacity[protocol]! / 0.95);
    expect(brokeAtOpsPerSec!).toBeGreaterThan(capacity[protocol]!);
    expect(answeredOpsPerSec!).toBeGreaterThan(0.9 * capacity[protocol]!);
    expect(broke).toMatch(/% answered in time$/);
  }
});

test("the protocol that is faster when idle has the same bound on latency", async () => {
  const { knees } = await ramped((protocol, rate) => {
    const p99 = rate > 2000 ? 51 : rate > 1000 ? 25 : { raft: 5, epaxos: 1 }[protocol]!;
    const latencyMs = { ...run(0).latencyMs, response: { ...noLatency, count: 100, p99 } };
    return measured(rate, Infinity, { protocol, latencyMs });
  }, 3);
  expect(knees.map(({ rateOpsPerSec }) => rateOpsPerSec)).toEqual([2000, 2000]);
  expect(knees[0]!.rule).toContain("(50 ms for all, from raft)");
});

test("a ramp ends where a check fails", simulation, async () => {
  const { rounds, knees } = await ramped((protocol, rate) =>
    measured(
      rate,
      Infinity,
      protocol === "raft" || rate < 4000 ? {} : { violations: [{ check: "ledger", detail: "" }] },
    ),
  );
  expect(rounds.filter((round) => round.some((step) => step.startsWith("epaxos")))).toHaveLength(3);
  expect(knees.find(({ protocol }) => protocol === "epaxos")).toMatchObject({
    rateOpsPerSec: 2000,
    broke: "a check failed",
  });
  expect(knees.find(({ protocol }) => protocol === "raft")).toMatchObject({
    rateOpsPerSec: 1_000_000,
    brokeAtOpsPerSec: null,
    broke: null,
  });
});

/** A rate above `capacity` holds only after a short warm-up. Returns the knee of the first protocol. */
const misleadingRamp = async (capacity: number, confirms: boolean, changesAt: (rate: number) => Partial<RunResult>) => {
  const runJobs = async (jobs, finished) => {
    for (const { rate, run: planned, ...job } of jobs) {
      const latencyMs = { ...run(0).latencyMs, response: { ...noLatency, count: 100, mean: 100, p99: 600 } };
      const changes = { warmupMs: 500 + planned.extraWarmup / 1000, latencyMs, ...changesAt(rate) };
      finished({ ...job, rate, run: planned }, measured(rate, planned.extraWarmup > 0 ? capacity : 3600, changes), {});
    }
    return true;
  };
  let knees;
  await saturate({ ...ramp, search: { ...ramp.search, confirms } }, ".", runJobs, (...kept) => void (knees = kept[3]));
  return knees[0];
};

test.each([false, true])(
  "a failed check leaves no knee unconfirmed, with second tries: %s",
  simulation,
  async (confirms) => {
    const violations = [{ check: "ledger", detail: "" }] as const;
    const knee = await misleadingRamp(1100, confirms, (rate) => (rate < 4000 ? {} : { violations }));
    expect(knee).toMatchObject({ rateOpsPerSec: 1000, brokeAtOpsPerSec: 2000 });
    expect(knee.steps.map(({ rateOpsPerSec }) => rateOpsPerSec)).toEqual([1000, 2000, 4000, 2000, 1000]);
  },
);

test("after a refuted knee, the search bisects only above a confirmed rate", simulation, async () => {
  const { rateOpsPerSec, steps } = await misleadingRamp(1100, false, () => ({}));
  expect(rateOpsPerSec).toBe(1090);
  expect(steps.length).toBeLessThan(20);
});

test("cut short, it has what it found", async () => {
  const { completed, knees } = await ramped((_, rate) => measured(rate, 1500), 2);
  expect([completed, knees.map(({ rateOpsPerSec }) => rateOpsPerSec)]).toEqual([false, [1000, 1000]]);
});

test.each([
  { confirms: false, keepsUp: false },
  { confirms: true, keepsUp: false },
  { confirms: false, keepsUp: true },
  { confirms: true, keepsUp: true },
])(
  "a knee must hold after ten times its p99, without a standing queue: %j",
  simulation,
  async ({ confirms, keepsUp }) => {
    const runJobs = async (jobs, finished) => {
      for (const job of jobs) {
        const warmupMs = 500 + job.run.extraWarmup / 1000;
        const isOverloaded = warmupMs >= 6000 && job.rate > 7400;
        const mean = isOverloaded && keepsUp ? 500 : 100;
        const latencyMs = { ...run(0).latencyMs, response: { ...noLatency, count: 100, mean, p99: 600 } };
        finished(job, measured(job.rate, isOverloaded && !keepsUp ? 7400 : 9600, { warmupMs, latencyMs }), {});
      }
      return true;
    };
    let knees;
    await saturate(
      { ...ramp, search: { ...ramp.search, confirms } },
      ".",
      runJobs,
      (...kept) => void (knees = kept[3]),
    );
    expect(knees[0]).toMatchObject({ rateOpsPerSec: 7340, brokeAtOpsPerSec: 8000 });
  },
);

test.each([
  [10, {}, 200],
  [300, {}, 7],
  [1000, {}, 5],
  [10, { unstated: [] }, 5],
  [10, { scenario: "leader-crash" }, 5],
  [10, { scenario: "follower-always-slow" }, 200],
  [10, { transport: "inproc", costs: undefined }, 5],
])("a step at %i ops/s with %j lasts %i s", async (rate, flags, seconds) => {
  const plan = await planAt({ ...ramp.flags, duration: "5s", unstated: ["duration"], ...flags }, rate, ".");
  expect([plan.duration, plan.typed.duration]).toEqual([seconds * 1e6, `${seconds}s`]);
});
