/** `compare` and a report of several results must agree with the answers of the commands that made them. */
import { describe, expect, test } from "vitest";
import { compareResults } from "../../src/bench/analysis/comparison.ts";
import { decidingMetrics } from "../../src/bench/result/metric.ts";
import { answersOf } from "../../src/report/terminal/answer.ts";
import { comparisonSummary } from "../../src/report/terminal/comparison-summary.ts";
import { decidedBy, resultOf, run, sectionsOf, sourceOf, stretchesIn } from "./fixture.ts";
import { localRun } from "./live-runs.ts";
import { simulation } from "../support/kinds.ts";

const sectionsFor = (...results) =>
  sectionsOf(...results.map((runs) => sourceOf(runs[0].varied ? decidedBy(undefined, runs) : resultOf(...runs))));

/** Returns the series of each answer, as in "A,B". */
const rankedIn = (...results) =>
  sectionsFor(...results).flatMap(({ answer, setting }) =>
    answer ? setting.series.map(({ name }) => name.replace("Protocol ", "")).join() : [],
  );

const over = (key, values, make) => values.flatMap((x) => make(x).map((one) => ({ ...one, varied: { [key]: x } })));
const swept = (runs) => over("conflict", [0, 1], () => runs);

describe.each([
  ["with distances", (id) => run(id)],
  ["without distances", (id) => localRun(id, 1 + id, { simulated: true })],
])("%s, compare has the values by which the answer ranks", (_, make) => {
  const [a, b] = [0, 1].map((id) => ({
    ...make(id),
    leaderChanges: id,
    longestWaitMs: 1,
    paths: { fast: 1, slow: 1, fastRate: 0.5, fastRateOfRequests: 0.25 * id },
  }));

  test.each([undefined, ...decidingMetrics.map(({ name }) => name)])("if a plan names %s", simulation, (name) => {
    const result = decidedBy(name, [a, b]);
    const { of } = answersOf(result)[0].metric.measure;
    const comparison = compareResults([a], [b], true, [result.sweep]);
    expect(comparison.points[0].metrics).toContainEqual(
      expect.objectContaining({ a: expect.closeTo(of(a)), b: expect.closeTo(of(b)) }),
    );
    expect(comparisonSummary(comparison, [a], [b])).not.toMatch(/NaN|Infinity/);
  });
});

const summaryWith = (changes) => {
  const [a, b] = [[run(0)], [run(0, changes)]];
  return comparisonSummary(compareResults(a, b), a, b);
};

test("identical results are called so, without advice to repeat them", () => {
  const upgraded = summaryWith({ environment: { ...run(0).environment, git: "later" } });
  expect(upgraded).toContain("identical");
  expect(upgraded).not.toMatch(/~|--repeat/);
  for (const changes of [{ longestStallMs: 1 }, { checks: { ...run(0).checks, ledger: false } }])
    expect(summaryWith(changes)).not.toContain("identical");
});

const loads = (id, reads) =>
  [0, 1].map((share) => run(id, { workload: { name: "some", reads: share }, ...(share > 0 && reads) }));

const kinds = (make) => over("read-by", ["log", "lease"], (readBy) => [make(readBy)]);

describe("the kind of read", () => {
  const chain = run(1, { readBy: "lease", ownReads: true });
  const leaderless = run(2, { readBy: "log", ownReads: true });

  describe.each([
    ["runs", (runs) => runs],
    ["sweeps", swept],
  ])("of %s", (_, as) => {
    test.each([
      ["separates results", [[run(0)], [chain]], ["A", "B"]],
      ["joins results that share it", [[run(0, { readBy: "lease" })], [chain]], ["A,B"]],
      ["does not split a command", [[run(0), chain]], ["A,B"]],
      ["does not split a part of a command", [[chain, leaderless]], ["B,C"]],
      ["of a chain does not meet another result's log", [[run(2), chain], [run(0)]], ["B,C", "A"]],
      ["of a chain meets another result's leases", [[run(2), chain], [run(0, { readBy: "lease" })]], ["A,B,C"]],
      [
        "separates commands that each have a protocol without it",
        ["lease", "index"].map((readBy) => [run(0, { readBy }), leaderless]),
        ["A,C", "A,C"],
      ],
    ])("%s", simulation, (_name, results, expected) => expect(rankedIn(...results.map(as))).toEqual(expected));
  });

  test("makes no repeat of one run", () =>
    expect(sectionsFor([chain], [run(1, { readBy: "lease" })])[0].setting.runs).toHaveLength(1));

  test("is a second difference for compare, except within one result", () => {
    expect([false, true].map((together) => compareResults([run(0)], [chain], together).points.length)).toEqual([0, 1]);
    const index = { readBy: "index" };
    expect(compareResults([run(0, index)], [run(1, { ...index, external: true })]).points).toHaveLength(1);
  });

  test("leaves no point of one sweep without its comparison", () => {
    for (const [a, b] of [
      [loads(0, {}), loads(1, { readBy: "lease", ownReads: true })],
      [kinds((readBy) => run(0, { readBy })), kinds((readBy) => (readBy === "log" ? run(2) : leaderless))],
    ])
      expect(compareResults(a, b, true).points.map(({ repeats }) => repeats.join())).toEqual(["1,1", "1,1"]);
  });
});

const bySize = (topology, leader) => [run(0, { topology, replicas: 3 }), run(0, { topology, leader })];

const asking = (ask, changes = {}, sites = [...run(0).sites, { ...run(0).sites[0], site: "Lima", replica: null }]) =>
  run(0, { options: { ask }, sites, ...changes });

describe("a leader that follows from another setting", () => {
  const moved = { leader: "Oregon" };

  test.each([
    ["replicas", {}, { replicas: 3 }],
    ["total-clients", { totalClients: 5 }, { totalClients: 1 }],
    ["clients", {}, { totalClients: 1 }],
  ])("is no second difference beside %s", (name, ofA, ofB) => {
    const [a, b] = [[run(0, ofA)], [run(0, { ...ofB, ...moved })]];
    expect(compareResults(a, b).points).toHaveLength(1);
    expect(Object.keys(sectionsFor(a, b)[0].setting.apart)).toEqual([name]);
  });

  test("is no second difference beside partitions", () => {
    const partitioning = { spread: false, managerReplicas: 3, splits: [], nodes: [] };
    const partitioned = run(0, { ...moved, partitioning, partitions: [{}, {}] });
    expect(compareResults([run(0)], [partitioned]).differences.map(({ name }) => name)).toContain("leader");
  });

  test("may change along a sweep, unless the sweep varies it", () => {
    expect(compareResults(bySize("one", "Oregon"), bySize("two", "Tokyo")).points).toHaveLength(2);
    const byLeader = [run(0, { topology: "two" }), run(0, { topology: "two", ...moved })];
    expect(compareResults([run(0)], byLeader).points).toMatchObject([{ repeats: [1, 1] }]);
  });

  test("does not separate the values of ask", () => {
    expect(rankedIn([asking("nearest")], [asking("leader", moved)])).toEqual(["A ask=leader,A ask=nearest"]);
    const a = [asking("nearest"), asking("nearest", { replicas: 3 })];
    const b = [asking("leader"), asking("leader", { replicas: 3, ...moved })];
    expect(compareResults(a, b).points).toHaveLength(2);
  });

  test("differs from a leader that was chosen", () => {
    expect(rankedIn([asking("nearest")], [asking("nearest", moved)])).toHaveLength(2);
    expect(rankedIn([asking("nearest", {}, run(0).sites)], [asking("leader", moved, run(0).sites)])).toHaveLength(2);
  });
});

const later = (one) => ({ ...one, environment: { ...one.environment, git: "later" } });

const reasonsIn = (...results) => stretchesIn(sectionsFor(...results)[0].answer);

describe("where a protocol has two versions", () => {
  const [a0, b0, a1, b1] = swept([run(0), run(1)]);

  test("that have divided a sweep, no run is missing", () => {
    expect(reasonsIn([a0, b0, a1, later(b1)]).join()).toMatch(/^A at 0(,A at)? 1$/);
    expect(reasonsIn([a0, later(a1)])).toEqual([]);
  });

  test("that ran with other seeds, they are ranked against each other", () => {
    const slower = [b0, b1].map((one) => later({ ...one, protocol: a0.protocol, title: a0.title, seed: 2 }));
    expect(reasonsIn([a0, a1], slower)).toEqual(["A at 0123abc at 0 1"]);
  });

  test("a point may still lack a run", () => {
    expect(reasonsIn([a0, b0, later(b1)])).toContain("missing at 1");
    const partial = { ...decidedBy(undefined, [b0, b1]), runs: [later(b0)] };
    const [{ answer }] = sectionsOf(sourceOf(decidedBy(undefined, [a0, b0, a1, b1])), sourceOf(partial));
    expect(stretchesIn(answer)).toContain("missing at 1");
  });
});
