import { describe, expect, test } from "vitest";
import { compareResults, type MetricComparison } from "../../../src/bench/analysis/comparison.ts";
import type { RunResult } from "../../../src/bench/result/result.ts";
import { noTransactions } from "../../../src/cluster/measure/transactions.ts";
import { comparisonSummary } from "../../../src/report/terminal/comparison-summary.ts";
import { run } from "../../report/fixture.ts";

const withThroughput = (...values: number[]): RunResult[] =>
  values.map((throughputOpsPerSec, repeat) => run(0, { throughputOpsPerSec, repeat, seed: repeat }));

const compared = (name: string, a: readonly RunResult[], b: readonly RunResult[]): MetricComparison =>
  compareResults(a, b).points[0]!.metrics.find(({ metric }) => metric === name)!;

const throughputs = (a: readonly number[], b: readonly number[]): MetricComparison =>
  compared("throughput", withThroughput(...a), withThroughput(...b));

describe("a point's repeats give a ratio with an interval", () => {
  test("by hand: Welch on logarithms, three repeats of each side", () => {
    // ln: mean 4.6052 and 4.6913 (ratio 1.0899), variances 0.0001 each when values are 99, 100, 101 and 108, 109, 110.
    const { ratio, interval, a, b, verdict } = throughputs([99, 100, 101], [108, 109, 110]);
    expect([a.toFixed(2), b.toFixed(2)]).toEqual(["100.00", "109.00"]);
    expect(ratio).toBeCloseTo(1.09, 3);
    // Standard error sqrt(2 · 1e-4 / 3) ≈ 0.0078, about 4 degrees of freedom, rounded down to 3: t = 3.182.
    expect(interval![0]).toBeCloseTo(1.09 * Math.exp(-3.182 * 0.0078), 2);
    expect(interval![1]).toBeCloseTo(1.09 * Math.exp(3.182 * 0.0078), 2);
    expect(verdict).toBe("better");
  });

  test.each<readonly [string, number[], number[], MetricComparison["verdict"]]>([
    ["slower beyond doubt", [100, 101, 99], [80, 81, 79], "worse"],
    ["scattered", [100, 140, 60], [90, 150, 70], "unclear"],
    ["one repeat each, and a small difference", [100], [103], "unclear"],
    ["no reply at all", [100, 101], [0, 0], "worse"],
    ["one repeat each", [100], [200], "better"],
    ["one repeat on one side", [100, 101], [200], "better"],
    ["identical, as simulated runs are", [100, 101], [101, 100], "same"],
    ["nearly identical", [100, 101], [100, 101.1], "unclear"],
    ["exactly the same", [100, 100], [100, 100], "same"],
    ["apart beyond doubt, and by less than anybody would notice", [1000, 1000], [1002, 1002], "same"],
  ])("%s", (_, a, b, verdict) => expect(throughputs(a, b).verdict).toBe(verdict));

  test("less latency is better", () => {
    const faster = [0, 1, 2].map((repeat) => run(0, { repeat }));
    const slower = [0, 1, 2].map((repeat) => run(0, { repeat, latencyMs: run(3).latencyMs }));
    expect([
      compared("response.p50", faster, slower).verdict,
      compared("response.p50", slower, faster).verdict,
    ]).toEqual(["worse", "better"]);
  });
});

test.each([
  ["leader", { leader: "Ohio" }],
  ["distances", { distances: "1a2b" }],
  ["scenario", { scenario: "leader-crash" }],
  ["rate", { openLoop: { rateOpsPerSec: 200, arrivals: "poisson", outstanding: 64 } as never }],
  ["costs", { costs: { name: "ppm" } as never }],
  ["options.heartbeat", { options: { heartbeat: 50 }, varied: { heartbeat: 50 } }],
  ["workload.conflict", { workload: { name: "conflict", conflict: 1 } }],
  ["workload", { workload: { name: "ycsb", records: 1000 } }],
  ["protocol", { protocol: "other" }],
  ["replicas", { replicas: 3, leader: "Ohio" }],
  ["topology", { topology: "europe", siteCount: 3, leader: "Paris" }],
])("a difference in %s is named, and such runs are never taken for repeats", (name, other) => {
  const { points, differences } = compareResults([run(0)], [run(0, other)]);
  expect([points.length, differences[0]!.name]).toEqual([1, name]);
  expect(compareResults([run(0)], [run(0), run(0, other)])).toMatchObject({
    differences: [],
    points: [{ repeats: [1, 1] }],
    unmatched: [{ side: "B" }],
  });
  expect(compareResults([run(0)], [run(0, { ...other, clientsPerSite: 20 })]).points).toEqual([]);
});

const atClients = (protocol: number, ...counts: number[]): RunResult[] =>
  counts.map((clientsPerSite) => run(protocol, { clientsPerSite }));

test("sweeps of two protocols are compared point by point", () => {
  const { points, unmatched } = compareResults(atClients(0, 1, 2), atClients(1, 2, 1, 4));
  expect(points.map(({ key, repeats }) => [new URLSearchParams(key).get("clients"), ...repeats])).toEqual([
    ["1", 1, 1],
    ["2", 1, 1],
  ]);
  expect(unmatched).toMatchObject([{ side: "B", point: expect.stringContaining("4 clients") }]);
  expect(compareResults(atClients(0, 1, 2), atClients(0, 4)).points).toEqual([]);
});

test("points are matched by what they have in common; what only one side has is said", () => {
  const a = [run(0), run(1), run(0, { clientsPerSite: 20 })];
  const b = [run(0, { seed: 9 }), run(2)];
  const { points, unmatched } = compareResults(a, b);
  expect(points.map(({ point }) => point)).toEqual([
    "protocol-0, sim on world, 5 replicas, leader Virginia, 10 clients per site, conflict=0.3, 10 s",
  ]);
  expect(unmatched.map(({ side, point }) => `${side}: ${point.split(",")[0]}`)).toEqual([
    "A: protocol-1",
    "A: protocol-0",
    "B: protocol-2",
  ]);
});

test("a label counts one client in the singular", () => {
  const runs = [run(0, { clientsPerSite: 1 })];
  expect(compareResults(runs, runs).points[0]!.point).toContain(", 1 client per site, ");
});

test("where some runs answered nothing, the others are not compared in their place", () => {
  const { metrics, missing } = compareResults(withThroughput(100, 101), withThroughput(900, 0, 0)).points[0]!;
  expect(metrics.map(({ metric }) => metric)).not.toContain("throughput");
  expect(missing).toEqual([{ metric: "throughput", runs: [0, 2] }]);
});

test("a run from before its workload had a flag is compared with one that has it off, not on", () => {
  const [old, off, on] = [{}, { flag: false }, { flag: true }].map((more) => [
    run(0, { workload: { name: "some", ...more } }),
  ]);
  expect([off!, on!].map((other) => compareResults(old!, other).differences.length)).toEqual([0, 1]);
});

describe("a side that promises less is named", () => {
  const local = { readBy: "local", checks: { ...run(0).checks, linearizable: "unknown" } } as const;
  const sequential = "gives a weaker guarantee: local reads are sequentially consistent";
  const fewer = "tolerates fewer failures: 1 instead of 2";

  test.each<[string, Partial<RunResult>, Partial<RunResult>, string[][]]>([
    ["local reads", {}, local, [["B", "guarantee", sequential]]],
    ["local reads on both sides", local, local, []],
    ["smaller quorums", { toleratedFailures: 1 }, { toleratedFailures: 2 }, [["A", "toleratedFailures", fewer]]],
    [
      "fewer replicas",
      { replicas: 5, toleratedFailures: 2 },
      { replicas: 3, toleratedFailures: 1 },
      [["B", "toleratedFailures", fewer]],
    ],
    ["an unknown tolerance", { toleratedFailures: null }, { toleratedFailures: 2 }, []],
  ])("%s", (_, ofA, ofB, expected) => {
    const [a, b] = [[run(0, ofA)], [run(0, ofB)]];
    const comparison = compareResults(a, b);
    expect((comparison.points[0]!.weaker ?? []).map(({ side, kind, detail }) => [side, kind, detail])).toEqual(
      expected,
    );
    for (const [side, , detail] of expected)
      expect(comparisonSummary(comparison, a, b)).toContain(`! ${side} ${detail}`);
  });
});

test("commits are compared only if both sides ran transactions", () => {
  const [plain, committing] = [run(0), run(0, { transactions: { ...noTransactions, commitsPerSec: 10 } })];
  expect(compared("commitsPerSec", [committing], [committing])).toBeDefined();
  expect(compareResults([plain], [committing]).points[0]!.missing).toEqual([]);
});
