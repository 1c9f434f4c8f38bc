// @module-tag simulation
import { beforeAll, expect, test } from "vitest";
import type { RunFlags } from "../../src/bench/plan/state/flags.ts";
import { planOf } from "../../src/bench/plan/plan.ts";
import { extraWarmupOf, runsOf } from "../../src/bench/plan/planned.ts";
import { compareResults } from "../../src/bench/analysis/comparison.ts";
import { longestWait } from "../../src/bench/result/metric.ts";
import type { RunResult } from "../../src/bench/result/result.ts";
import { starvation } from "../../src/bench/analysis/starved.ts";
import { healthySites } from "../../src/bench/run/healthy-sites.ts";
import { planSweep, sweepJobs } from "../../src/bench/sweep/plan.ts";
import type { Fault } from "../../src/cluster/faults/scenario.ts";
import { leaderTable } from "../../src/report/tables/parts.ts";
import { faultTable } from "../../src/report/tables/tables.ts";
import { sweepSummary } from "../../src/report/terminal/sweep-summary.ts";
import { flagsOf } from "../support/flags.ts";
import { simulatedResults } from "../support/simulated-result.ts";
import { decidedBy, resultOf, sectionsOf, sourceOf, verdictsIn } from "./fixture.ts";

const crash = { topology: "epaxos5-aws-2020", scenario: "leader-crash", clients: "1", warmup: "2s", duration: "6s" };
const planned = (flags: Partial<RunFlags>) => planOf(flagsOf({ ...crash, ...flags }), ".");
const simulated = async (flags: Partial<RunFlags>) => simulatedResults(await planned(flags));
const reported = (...runs: RunResult[]) => sectionsOf(sourceOf(resultOf(...runs)));

/** Keeps a snapshot from changing with the simulator. */
const withoutNumbers = (text: string) => text.replaceAll(/\d+([.,]\d+)*/g, "N");

let omni: RunResult[];
let epaxos: RunResult[];
beforeAll(async () => {
  omni = await simulated({ protocol: ["omnipaxos"], repeat: "5" });
  epaxos = await simulated({ protocol: ["epaxos"], repeat: "5" });
}, 60_000);

test("repeats meet other phases of the timers, keep the scenario's times, and can be replayed", async () => {
  const stalls = omni.map(({ longestStallMs }) => longestStallMs);
  expect(Math.max(...stalls) - Math.min(...stalls)).toBeGreaterThan(omni[0].options.electionTimeout / 2);
  expect(omni.map(({ faults }) => faults.events[0].atMs)).toEqual([1000, 1000, 1000, 1000, 1000]);
  expect(omni[0].warmupMs).toBe(2000);
  const [, seed, warmup] = /--seed (\d+).*--warmup (\S+)/.exec(omni[3].replay);
  const [again] = await simulated({ protocol: ["omnipaxos"], seed, warmup });
  expect([again.timeline, again.longestStallMs]).toEqual([omni[3].timeline, stalls[3]]);
});

test.each([{ warmup: "0s" }, { scenario: undefined }, { scenario: "leader-transfer" }])(
  "with %o, all repeats have the same warm-up",
  async (flags) => {
    const plan = await planned({ ...flags, repeat: "2" });
    expect(runsOf(plan).map((run) => extraWarmupOf(plan, run))).toEqual([0, 0]);
  },
);

test("an automatic warm-up is extended likewise, and can be replayed", async () => {
  const flags = { protocol: ["omnipaxos"], duration: "4s" };
  const [first, second] = await simulated({ ...flags, warmup: "auto", repeat: "2" });
  expect(second.warmupMs - first.warmupMs).toBe(omni[1].extraWarmupMs);
  const [again] = await simulated({ ...flags, seed: "2", warmup: /--warmup (\S+)/.exec(second.replay)[1] });
  expect([again.timeline, again.longestStallMs]).toEqual([second.timeline, second.longestStallMs]);
});

test("varied seeds meet the same moments as repeats", async () => {
  const sweep = await planSweep(
    { flags: flagsOf(crash), typed: new Set(Object.keys(crash)), vary: ["seed=7,3,9,4,5"] },
    ".",
  );
  const extras = sweepJobs(sweep).map(({ plan, run }) => extraWarmupOf(plan, run) / 1000);
  expect(extras).toEqual(omni.map(({ extraWarmupMs = 0 }) => extraWarmupMs));
});

test("repeats whose fault came at one moment are not ranked", () => {
  const [{ answer }] = reported(...[...omni, ...epaxos].map((run) => ({ ...run, warmupMs: 0, extraWarmupMs: 0 })));
  expect(verdictsIn(answer)).toEqual([{ doubt: "sameMoment" }]);
});

const throughputOf = (a: RunResult[], b: RunResult[]) => compareResults(a, b).points[0].metrics[0];

test("compare gives no verdict that an election may have decided", () => {
  expect(throughputOf(omni.slice(2), epaxos.slice(2))).toMatchObject({ verdict: "unclear", doubt: "tooFew" });
  expect(throughputOf(omni, epaxos)).toMatchObject({ verdict: "unclear", doubt: "sameWinner" });
  const faster = omni.map((run) => ({ ...run, throughputOpsPerSec: 2 * run.throughputOpsPerSec }));
  expect(throughputOf(omni, faster).verdict).toBe("better");
});

test("compare finds a regression in a few repeats that met the faults alike", () => {
  const slower = omni.map((run) => ({ ...run, throughputOpsPerSec: run.throughputOpsPerSec / 2 }));
  expect(throughputOf(omni.slice(2), slower.slice(2)).verdict).toBe("worse");
  expect(throughputOf(omni.slice(2), slower.slice(0, 3)).doubt).toBe("tooFew");
});

test("one run with an election names no winner", () => {
  const [{ answer }] = reported(omni[0], epaxos[0]);
  expect(verdictsIn(answer)).toEqual([{ doubt: "tooFew" }]);
});

test("if one site wins every election, the report names it and ranks only the waits", () => {
  const [{ answer, findings, figures }, ...others] = reported(...omni, ...epaxos);
  expect(others).toEqual([]);
  expect(verdictsIn(answer)).toMatchObject([{ best: "EPaxos", next: "Omni-Paxos" }]);
  const [byThroughput] = sectionsOf(sourceOf(decidedBy("throughput", [...omni, ...epaxos])));
  expect(verdictsIn(byThroughput.answer)).toEqual([{ doubt: "sameWinner" }]);
  const elected = findings.map(({ text }) => text).filter((text) => /JP.*Omni-Paxos/.test(text));
  expect(elected).toHaveLength(1);
  expect(elected).toMatchSnapshot("elections");
  const rows = figures.find(({ name }) => name === "longestWait").spec.concat[0].data.values;
  expect(rows.map(({ repeats }) => repeats)).toContainEqual(omni.map(({ longestWaitMs }) => longestWaitMs));
});

test("tables tell scenarios apart, and sweep and compare show the wait", () => {
  const values = ["one", "other"];
  const runs = values.map((scenario) => ({ ...omni[0], scenario, varied: { scenario } }));
  for (const { rows } of [faultTable(runs), leaderTable(runs)])
    expect([rows[0][1].text, rows.at(-1)[1].text]).toEqual(values);
  expect(sweepSummary({ ...resultOf(...runs), sweep: { vary: [{ key: "scenario", values }] } })).toContain(
    Math.round(omni[0].longestWaitMs).toLocaleString("en"),
  );
  const { metrics } = compareResults(omni, epaxos).points[0];
  expect(metrics.filter(({ metric }) => metric.startsWith("longest"))).toMatchObject(
    ["longestStall", "longestWait"].map((metric) => ({ metric, verdict: "better" })),
  );
});

test("a protocol that leaves a request at a healthy site unanswered has no wait, and cannot win", () => {
  const verdicts = [0, 1].map((lossy) => {
    const runs = epaxos.map((run) => {
      const lost = {
        ...run,
        unknown: 1,
        sites: run.sites.map((site, at) => ({ ...site, unanswered: +(at === lossy) })),
      };
      return { ...lost, longestWaitMs: longestWait.of(lost) };
    });
    return compareResults(omni, runs).points[0].metrics.find(({ metric }) => metric === "longestWait").verdict;
  });
  expect(verdicts).toEqual(["better", "unclear"]);
});

test.each<[Fault, number[], Partial<RunFlags>?]>([
  [{ type: "isolate", replica: 1 }, [0, 2, 3, 4]],
  [{ type: "cut", from: "all", to: 4 }, [0, 1, 2, 3]],
  [{ type: "cut", from: 0, to: 4 }, [0, 1, 2, 3, 4]],
  [
    {
      type: "only",
      pairs: [
        [0, 1],
        [1, 3],
      ],
    },
    [0, 1, 3],
  ],
  [{ type: "transfer", replica: 1 }, [0, 1, 2, 3, 4]],
  [{ type: "partition", groups: [[0], [1, 2, 3], [4]] }, [1, 2, 3]],
  [{ type: "partition", groups: [[0, 1], [2], [3, 4]] }, [0, 1, 2, 3, 4]],
  [{ type: "crash", replica: 0 }, [1], { topology: "epaxos5-aws-2020@VA+OR", replicas: "3" }],
])("after %j the healthy sites are %j", async (fault, sites, flags = {}) => {
  expect(healthySites(await planned(flags), [{ atMs: 0, fault }])).toEqual(sites);
});

const ofPlan = (plan: string, typed: Partial<RunFlags>, ...vary: string[]) =>
  planSweep({ flags: flagsOf(typed), typed: new Set(Object.keys(typed)), vary, plan }, ".");

test("partial-connectivity gives all protocols the same time to detect a failure", async () => {
  for (const { plan } of (await ofPlan("partial-connectivity", {})).points)
    for (const { failureDetection } of plan.protocols) expect(failureDetection.silenceMs[0]).toBe(1000);
});

test("the plan failover silences a follower as well as the leader", async () => {
  const { points } = await ofPlan("failover", { conflict: "0" });
  expect(points.map(({ plan }) => plan.scenario.steps[0].fault.replica)).toEqual(["leader", "follower"]);
});

test("the plan failover gives all protocols the same time to detect a failure", async () => {
  for (const { plan } of (await ofPlan("failover", { protocol: ["all"] })).points) {
    expect(plan.scenario.steps.map(({ fault }) => fault.type)).not.toContain("crash");
    for (const { failureDetection, options } of plan.protocols) {
      expect(failureDetection === "none" ? 1000 : failureDetection.silenceMs[0]).toBe(1000);
      expect([options.preVote, options.checkQuorum]).not.toContain(false);
    }
  }
});

// Otherwise the length of the run decides who wins. sweep/winners looks for other causes, and is wide.
test("the faults of failover are equally long, and those of slow-replica begin with the warm-up", async () => {
  const [failover, slow] = [await ofPlan("failover", {}), await ofPlan("slow-replica", {})];
  const times = failover.points.map(({ plan }) => plan.scenario.steps.map(({ at }) => at).join());
  expect(new Set(times).size).toBe(1);
  expect(new Set(slow.points.flatMap(({ plan }) => plan.scenario.steps.map(({ inWarmup }) => inWarmup)))).toEqual(
    new Set([true]),
  );
});

test.each(["failover", "slow-replica", "client-saturation"])(
  "%s takes other protocols, but no workload that lacks its conflict rate",
  async (name) => {
    expect((await ofPlan(name, { protocol: ["tempo"] })).axes).toHaveLength(2);
    await expect(ofPlan(name, { protocol: ["tempo"], workload: "lin-kv" })).rejects.toThrow("varies conflict");
  },
);

test("the wait depends on neither the arrival rate nor the clients' timeout", async () => {
  const typed = { protocol: ["omnipaxos"], scenario: "leader-isolated", conflict: "0", repeat: "1", duration: "6s" };
  const { points } = await ofPlan("failover", typed, "rate=30,300", "requestTimeout=2000,9000");
  const waits = [];
  for (const { plan } of points) waits.push((await simulatedResults(plan))[0].longestWaitMs);
  expect(Math.max(...waits) / Math.min(...waits)).toBeLessThan(1.15);
});

test.each(["2s", "auto:2s"])("a step at warmup precedes all that is measured after %s", async (warmup) => {
  const [run] = await simulated({ protocol: ["raft"], scenario: "leader-always-slow", warmup, duration: "2s" });
  expect(run.latencyMs.response.min).toBeGreaterThan(300);
  expect(run.faults.events.map(({ atMs }) => atMs)).toEqual([0, expect.closeTo(2000, -2)]);
});

const starved = async (flags: Partial<RunFlags>) =>
  (await simulated({ duration: "3s", ...flags }))[0].warnings.find(({ rule }) => rule === "starved")?.detail;

test("a slow follower starves its own site alone, and distance starves none", async () => {
  const slow = { protocol: ["epaxos"], conflict: "0", topology: "even-20ms", scenario: "follower-slow" };
  const detail = await starved(slow);
  // It names the starved site and the busiest one.
  expect(detail?.match(/\b[A-C]\b/g)).toHaveLength(2);
  expect(withoutNumbers(detail)).toMatchSnapshot();
  expect(await starved({ scenario: undefined, "read-by": "lease", set: ["reads=0.99"] })).toBeUndefined();
});

test("sites that a protocol stopped serving get no second warning", async () => {
  const cut = { protocol: ["epaxos"], topology: "even-20ms", replicas: "5", scenario: "quorum-loss", duration: "15s" };
  const [run] = await simulated({ ...cut, conflict: "0.3", set: ["ask=own"] });
  expect(starvation(run)).not.toBeNull();
  expect(reported(run)[0].answer.parts[0].table.cells[0]).toContain("sites not served");
  expect(run.warnings.map(({ rule }) => rule)).not.toContain("starved");
});
