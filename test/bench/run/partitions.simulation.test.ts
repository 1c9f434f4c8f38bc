/** The results of simulated runs with partitions, and how they scale with the number of groups. */
// @module-tag simulation
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { queryObjects } from "node:v8";
import { afterAll, describe, expect, test } from "vitest";
import { summary } from "../../../src/report/terminal/summary.ts";
import { Route } from "../../../src/cluster/client/route.ts";
import { readResult } from "../../../src/bench/read-result.ts";
import { capacityWarning } from "../../../src/bench/sweep/capacity.ts";
import { planSweep, sweepJobs } from "../../../src/bench/sweep/plan.ts";
import { planOf } from "../../../src/bench/plan/plan.ts";
import { plainFigures } from "../../../src/report/figures/figures.ts";
import { plainSettings } from "../../../src/report/series/families.ts";
import { compareResults } from "../../../src/bench/analysis/comparison.ts";
import { csvOf } from "../../../src/bench/result/result-csv.ts";
import { flagsOf } from "../../support/flags.ts";
import { simulatedResult } from "../../support/simulated-result.ts";
import { raftAndEPaxos, sampled } from "../../support/wide.ts";
import { expectUsageError } from "../../support/refusal.ts";

const folder = mkdtempSync(join(tmpdir(), "paxbench-partitions-"));
afterAll(() => rmSync(folder, { recursive: true }));

const fileOf = (name, content) => {
  writeFileSync(join(folder, name), JSON.stringify(content));
  return join(folder, name);
};

/** Runs in this thread. `onProgress` is called once, after the first virtual second. */
const run = async (flags, onProgress = () => {}) => {
  const plan = await planOf(
    flagsOf({ topology: "even-20ms", replicas: "3", duration: "1s", warmup: "500ms", ...flags }),
    ".",
  );
  return simulatedResult(plan, onProgress);
};

const sum = (values) => values.reduce((a, b) => a + b);
const rulesOf = ({ warnings }) => warnings.map(({ rule }) => rule);

describe("a result", async () => {
  const [plain, one, three] = [
    await run({}),
    await run({ partitions: "1", spread: true }),
    await run({ partitions: "3" }),
  ];

  test("has each partition, and they add up to the run", () => {
    expect(three.partitions.map(({ ranges, leader }) => [ranges, leader])).toEqual([
      [[0], "A"],
      [[1], "B"],
      [[2], "C"],
    ]);
    expect(sum(three.partitions.map(({ completed }) => completed))).toBe(three.completed);
    expect(sum(three.partitions.map(({ timeline }) => timeline.completed[3]))).toBe(three.timeline.completed[3]);
    expect(sum(three.partitions.map(({ latencyMs }) => latencyMs.response.count))).toBe(three.latencyMs.response.count);
    expect(three.partitioning).toMatchObject({ spread: false, managerReplicas: 3 });
    expect(three.replay).toContain("--partitions 3");
    expect(summary([three])).toMatch(/3 partitions on shared nodes[^]*by partition[^]*raft +2 +2 +C/);
    expect(csvOf([three], [])).toMatch(
      /,partitions,spread,managerReplicas,busiestPartitionShare,.*\r?\n.*,3,false,3,0\.3/,
    );
  });

  test("with one partition is that of a run without the flag", () => {
    const { partitions, partitioning: _, ...rest } = one;
    expect({ ...rest, replay: "" }).toEqual({ ...plain, replay: "" });
    expect(partitions).toMatchObject([{ completed: plain.completed, ranges: [0], leader: "A" }]);
    expect(compareResults([plain], [one])).toMatchObject({ differences: [], unmatched: [] });
  });

  test("is never taken for a repeat of one with other partitions", () => {
    expect(compareResults([plain], [three]).differences[0]).toEqual({ name: "partitions", a: "1", b: "3" });
    const result = readResult(fileOf("result.json", { schema: "paxbench.result/1", runs: [plain, three] }), ".");
    const settings = plainSettings([{ result, curves: [] }], new Map([["raft", 0]]));
    const figures = settings.map((setting) =>
      plainFigures(setting).filter(({ name }) => name.startsWith("partition-")),
    );
    expect(figures.map(({ length }) => length)).toEqual([0, 2]);
  });

  test("shows where a range has moved", async () => {
    const scenario = fileOf("move.json", { name: "move", steps: [{ at: "100ms", move: { range: 1, to: 0 } }] });
    const moved = await run({ partitions: "2", scenario });
    expect(moved.partitions.map(({ ranges }) => ranges)).toEqual([[0, 1], []]);
    expect(moved.partitions[1].timeline.completed.at(-1)).toBe(0);
  });

  test("warns if a hot key makes the shares uneven", async () => {
    expect(rulesOf(three)).toEqual([]);
    expect(rulesOf(await run({ partitions: "4", conflict: "0.5" }))).toEqual(["uneven"]);
  });
});

const swept = (...vary) => planSweep({ flags: flagsOf(), typed: new Set(), vary }, ".");

test("a sweep varies the partition flags", async () => {
  const { points } = await swept("partitions=1,2", "spread=false,true", "manager-replicas=1");
  expect(points.map((point) => point.plan.partitioning)).toMatchObject([
    undefined,
    undefined,
    { spread: false, managers: 1 },
    { spread: true },
  ]);
  expect(capacityWarning(sweepJobs({ points }))).toMatch(/^nothing can saturate in this sweep over partitions/);
  await expectUsageError(swept("partitions=2", "spread=maybe"), "--vary spread=maybe");
});

const saturated = { topology: "lan", costs: "even-serial", spread: true, duration: "60ms", warmup: "140ms" };

/** Returns the requests, the turns and the routes of a run, each divided by its groups. */
const perGroup = async (groups) => {
  let routes;
  const before = queryObjects(Route);
  const flags = { partitions: String(groups), clients: String(2 * groups), conflict: "0", topology: "even-20ms" };
  const { completed, work } = await run({ ...saturated, ...flags, duration: "1s" }, () => {
    routes ??= queryObjects(Route) - before;
  });
  return [completed, sum(work.replicas.map(({ done }) => done.turn)), routes].map((count) => count / groups);
};

describe("with CPU costs and nodes of their own", () => {
  sampled(
    test,
    ["raft", "epaxos", "multipaxos"],
    raftAndEPaxos,
  )("four groups of %s give 3.5 times the throughput of one", async (name) => {
    const flags = { ...saturated, protocol: [name], clients: "32" };
    const [one, four] = [await run({ ...flags, partitions: "1" }), await run({ ...flags, partitions: "4" })];
    expect(four.throughputOpsPerSec / one.throughputOpsPerSec).toBeGreaterThan(3.5);
    expect(four.limit.detail).toMatch(/^replica \d of partition \d used/);
  });

  test("work and routes grow linearly with groups and load", async () => {
    const [few, many] = [await perGroup(4), await perGroup(16)];
    for (const [index, count] of few.entries()) expect(Math.abs(many[index] / count - 1)).toBeLessThan(0.25);
  });
});
