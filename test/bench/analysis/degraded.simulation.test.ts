// @module-tag simulation
/** With `at: warmup`, a crash gives a degraded cluster, and a run that measures its failover says so. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { planOf } from "../../../src/bench/plan/plan.ts";
import { compareResults } from "../../../src/bench/analysis/comparison.ts";
import { isDegraded, signOfFailover } from "../../../src/bench/analysis/degraded.ts";
import { briefSummary } from "../../../src/report/terminal/brief.ts";
import { flagsOf } from "../../support/flags.ts";
import { simulatedResults } from "../../support/simulated-result.ts";
import { sampled } from "../../support/wide.ts";

const folder = mkdtempSync(join(tmpdir(), "paxbench-degraded-"));
afterAll(() => rmSync(folder, { recursive: true }));

const runsOf = async (steps: string[], flags = {}) => {
  const scenario = join(folder, "down.yaml");
  writeFileSync(scenario, `name: down\nsteps: [${steps.map((step) => `{ ${step} }`).join(", ")}]\n`);
  const usual = { protocol: ["raft"], transport: "sim", topology: "epaxos5-aws-2020", clients: "2", duration: "2s" };
  return simulatedResults(await planOf(flagsOf({ ...usual, warmup: "2s", scenario, ...flags }), "."));
};
const leader = "at: warmup, crash: leader";
const rulesOf = ({ warnings }) => warnings.map(({ rule }) => rule);

const two = { protocol: ["raft", "epaxos"] };
const loads = [{ rate: "60" }, { warmup: "100ms" }, { warmup: "auto" }];

sampled(
  test,
  [{}, ...loads.map((load) => ({ ...two, ...load })), ...loads],
  (_, index) => index <= loads.length,
)("with %j no failover is measured", async (flags) => {
  for (const run of await runsOf([leader], { protocol: ["all"], ...flags })) {
    expect([run.protocol, isDegraded(run), run.leaderChanges, run.violations]).toEqual([run.protocol, true, 0, []]);
    // Every protocol's shortest timeout is a second.
    expect(run.latencyMs.response.max).toBeLessThan(1000);
    expect(run.sites.map(({ healthy }) => healthy)).toEqual([false, true, true, true, true]);
    expect(run.sites[0].latencyMs.response.count).toBeGreaterThan(0);
  }
});

test("a degraded cluster is ranked like a steady one", async () => {
  const runs = await runsOf([leader, "at: warmup, crash: 4"], { protocol: ["omnipaxos", "epaxos"], rate: "100" });
  const { metrics } = compareResults([runs[0]], [runs[1]]).points[0];
  expect(metrics.filter(({ doubt }) => doubt)).toEqual([]);
  expect(metrics.find(({ metric }) => metric === "siteMean.p50").verdict).toBe("better");
  expect(runs.map(({ limit, gone }) => [limit.by, gone])).toEqual(runs.map(() => ["latency", [0, 4]]));
  expect(briefSummary(runs)).toContain("down from the start");
  expect(briefSummary(runs)).not.toMatch(/failure detection|too few runs/);
});

test.each([[[leader]], [[leader, "at: 1s, restart: all"]]])(
  "the header has the warm-up that %j extended",
  async (steps) =>
    expect(briefSummary(await runsOf(steps, { warmup: "100ms" })).match(/warm-up \d\S* s/g)).toEqual(["warm-up 6.0 s"]),
);

test("without a warm-up the run says that it measured the failover", async () => {
  const [run] = await runsOf([leader], { warmup: "0s", duration: "5s" });
  expect([run.warmupMs, isDegraded(run)]).toEqual([0, false]);
  expect(rulesOf(run)).toContain("failover");
});

test("a failover that outlasts the warm-up is noticed", async () => {
  const [run] = await runsOf([leader], { rate: "60" });
  const changes = [
    { leaders: [{ atMs: 30, replica: 1, site: "VA" }] },
    { warmupMs: run.latencyMs.response.max },
    { completed: 2 * run.completed },
  ];
  expect(changes.map((change) => signOfFailover({ ...run, ...change }))).toEqual(
    ["elected", "longer than the warm-up", "backlog"].map((sign) => expect.stringContaining(sign)),
  );
});

test("the replica can restart later, and catches up", async () => {
  const [run] = await runsOf([leader, "at: 500ms, restart: all"], { duration: "4s" });
  expect([run.gone, run.violations, isDegraded(run), rulesOf(run)]).toEqual([[], [], false, []]);
  expect(run.faults.catchUps).toMatchObject([{ replica: 0, caughtUp: true }]);
});

test("without a majority nothing is answered, and the run says so", async () => {
  const [run] = await runsOf([0, 1, 2].map((replica) => `at: warmup, crash: ${replica}`));
  expect([run.completed, isDegraded(run), rulesOf(run)]).toEqual([0, false, expect.arrayContaining(["silent"])]);
});
