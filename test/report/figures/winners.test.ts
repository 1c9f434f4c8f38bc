/** The map of winners, and the bounds on the size of figures. */
import { expect, test } from "vitest";
import { planOf } from "../../../src/bench/plan/plan.ts";
import { inColumn, sizeOf } from "../../../src/report/figures/column.ts";
import { columnWidth } from "../../../src/report/figures/medium.ts";
import { outcomeOf } from "../../../src/report/findings/winners.ts";
import { siteMeanMeasure } from "../../../src/report/series/measures.ts";
import { flagsOf } from "../../support/flags.ts";
import { simulatedResult } from "../../support/simulated-result.ts";
import { baseline, figuresOf, resultOf, run, silent, sourceOf } from "../fixture.ts";
import { simulation } from "../../support/kinds.ts";

const taking = (id, ms, changes = {}) => run(id, { sites: run(0, { baseMs: ms }).sites, ...changes });
const entriesOf = (runs) => runs.map((one) => ({ name: one.title.at(-1), runs: [one] }));
const outcome = (...runs) => outcomeOf(siteMeanMeasure, entriesOf(runs), runs.length);

test.each([
  [[100, 101, 102, 200], "win", "ABC", 0.49],
  [[100, 101, 102, 70], "win", "D", 0.3],
  [[100, 101, 102, 103], "tie", "", null],
  [[100, 104, 108], "tie", "AB", null],
])("latencies of %j are a %s of '%s' by %s", (latencies, kind, best, margin) => {
  const found = outcome(...latencies.map((ms, id) => taking(id, ms)));
  expect([found.kind, found.best.join(""), found.margin?.toFixed(2)]).toEqual([kind, best, margin?.toFixed(2)]);
});

test.each([
  ["dropped a request", { openLoop: { arrived: 9999, dropped: 1, offeredOpsPerSec: 12_345 } }],
  ["fell behind", { openLoop: { arrived: 9999, dropped: 0, offeredOpsPerSec: 20_000 } }],
  ["left a request open", { unknown: 1 }],
  ["failed a check", { checks: { ...run(0).checks, ledger: false } }],
  ["did not serve a site", { sites: taking(0, 10).sites.with(4, silent(0).sites[4]) }],
  ["had no replies", silent(0)],
])("the fastest run does not win if it %s", (_, changes) => {
  const runs = [taking(0, 10, changes), taking(1, 100), taking(2, 200)];
  expect(outcome(...runs)).toMatchObject({ best: ["B"], excluded: ["A"], margin: expect.closeTo(0.5) });
  expect(outcome(...runs.slice(0, 2))).toMatchObject({ kind: "unranked", excluded: ["A"] });
});

test("nobody wins if all failed, or if a protocol was not measured", () => {
  expect(outcome(silent(0), silent(1)).kind).toBe("none");
  expect(outcomeOf(siteMeanMeasure, entriesOf([taking(0, 10), taking(1, 99)]), 3).kind).toBe("unranked");
});

const sweptFigures = (axes, runsAt) => {
  const vary = Object.entries(axes).map(([key, values]) => ({ key, values }));
  const points = vary.reduce(
    (all, { key, values }) => all.flatMap((point) => values.map((value) => ({ ...point, [key]: value }))),
    [{}],
  );
  const runs = points.flatMap((varied) => runsAt(varied).map((one) => ({ ...one, varied })));
  return figuresOf(sourceOf({ ...resultOf(...runs), sweep: { vary } }, []));
};

test("a map names tied winners together, ignores a baseline, and fits a paper's column", simulation, async () => {
  const map = sweptFigures(
    { conflict: [0, 0.5, 1], leader: ["best", "worst"], clients: [1, 2] },
    ({ conflict, leader }) => [
      ...[0, 1].map((id) => taking(id, leader === "best" ? 100 : 200)),
      taking(2, 50 + 100 * conflict),
      baseline(3, { baseMs: 1 }),
    ],
  ).find(({ name }) => name === "winners-by-conflict");
  const row = map.spec.vconcat[1].concat[0].data.values.filter(
    ({ y, panel }) => y === 2 && panel === "the best leader (Virginia)",
  );
  expect(row.map(({ best, text }) => [...best, text])).toEqual([
    ["Protocol C", "−50 %"],
    ["tie"],
    ["Protocol A", "Protocol B", "−33 %"],
  ]);
  const [{ svg }] = await inColumn(map);
  expect(svg).toContain(">Protocol A and Protocol B (tied)<");
  // The legend has three marks, and each of the four rows has three.
  expect(svg.match(/<path[^>]*fill="#1a1a1a"/g)).toHaveLength(15);
  expect(sizeOf(svg).width).toBeLessThanOrEqual(columnWidth);
});

test("a large difference that the runs do not decide is not called a tie", simulation, () => {
  const map = sweptFigures({ conflict: [0, 1], clients: [1, 2] }, ({ conflict }) =>
    [50, 100, 200].flatMap((ms, seed) => [taking(0, ms, { seed }), taking(1, ms + 40 * conflict, { seed })]),
  ).find(({ name }) => name === "winners-by-conflict");
  const row = map.spec.vconcat[1].concat[0].data.values.filter(({ y }) => y === 1);
  expect(row.map(({ text }) => text)).toEqual(["tie", "~"]);
});

test("no figure grows with the sweep, and its title says what it shows", simulation, () => {
  const clients = Array.from({ length: 40 }, (_, index) => index + 1);
  const figures = sweptFigures({ conflict: [0, 1], clients }, () => [run(0), run(1)]);
  expect(Math.max(...figures.map(({ spec }) => spec.facet?.sort.length ?? 0))).toBe(24);
  const { spec } = figures.find(({ name }) => name.startsWith("latency-by-site"));
  expect(spec.title.text.join(" ")).toContain("(6 of 40 values of clients per site)");
  expect(spec.facet.sort.at(-1)).toBe("40 clients per site, conflict rate 100 %");
});

test.each([
  [20, 3, false],
  [60, 4, true],
])("with %i options, conditions take %i lines, which say if some are left out", (length, count, isCut) => {
  const nonDefault = Object.fromEntries(Array.from({ length }, (_, index) => [`key${index}`, 1]));
  const { subtitle } = figuresOf(sourceOf(resultOf(run(0, { nonDefault }))))[0].spec.title;
  expect([subtitle.length, subtitle.at(-1).endsWith("see the report)")]).toEqual([count, isCut]);
});

const nextIn = (slope) =>
  sweptFigures({ conflict: [0, 1], clients: [1, 2] }, ({ conflict }) => [
    taking(0, 10),
    taking(1, 100),
    taking(2, 50 + slope * conflict),
  ])
    .find(({ name }) => name === "winners-by-conflict")
    .spec.vconcat[1].concat[0].data.values.flatMap(({ y, next }) => (y === 1 ? (next?.best ?? []) : []));

test("a map shows where the others cross behind a series that wins everywhere", simulation, () => {
  expect([nextIn(150), nextIn(10)]).toEqual([["Protocol C", "Protocol B"], []]);
});

test("a tie and an uncertain order of the same winners have one entry in the legend", simulation, () => {
  const { spec } = sweptFigures({ conflict: [0, 1], clients: [1, 2] }, ({ conflict }) =>
    [[100, 100], conflict === 0 ? [100, 100] : [80, 160], [900, 900]].flatMap((repeats, id) =>
      repeats.map((ms, repeat) => taking(id, ms, { repeat, seed: repeat })),
    ),
  ).find(({ name }) => name === "winners-by-conflict");
  expect(spec.vconcat[0].data.values.map(({ lines }) => lines.join(" "))).toEqual([
    "Protocol A and Protocol B (tied, or order uncertain)",
  ]);
});

test("a figure that shows only a leaderless protocol names no leader", () => {
  const leaderless = run(0, { checks: { ...run(0).checks, leaders: "unknown" } });
  const figures = sweptFigures({ conflict: [0, 1] }, () => [leaderless, run(1)]);
  const without = figures.filter(({ spec }) => !spec.title.subtitle.join(" ").includes("leader"));
  expect(without.map(({ name }) => name)).toEqual(["fast-path-by-conflict"]);
});

test.each([
  ["epaxos5-aws-2020", "JP,EU,OR,CA,VA"],
  ["epaxos5-aws-2020", "EU,JP,VA"],
  ["epaxos5-aws-2020@EU+JP", "CA,VA,OR"],
])(
  "in %s with replicas at %s, no leader is faster than the best or slower than the worst",
  simulation,
  async (topology, sites) => {
    const flags = { protocol: ["raft"], transport: "sim", topology, sites, clients: "1", warmup: "1s", duration: "1s" };
    const planWith = (leader) => planOf(flagsOf({ ...flags, leader }), ".");
    const means = [];
    for (const site of sites.split(",")) means.push(siteMeanMeasure.of(await simulatedResult(await planWith(site))));
    const chosen = await Promise.all(["best", "worst"].map(planWith));
    expect(chosen.map(({ initialLeader }) => means[initialLeader])).toEqual([Math.min(...means), Math.max(...means)]);
  },
);
