/** The map of winners, and the bounds on the size of figures. */
import { expect, test } from "vitest";
import { planOf } from "../../../src/bench/plan/plan.ts";
import { inColumn, sizeOf } from "../../../src/report/figures/column.ts";
import { columnWidth } from "../../../src/report/figures/medium.ts";
import { siteMeanMeasure } from "../../../src/report/series/measures.ts";
import { flagsOf } from "../../support/flags.ts";
import { simulatedResult } from "../../support/simulated-result.ts";
import { baseline, figuresOf, resultOf, run, silent, sourceOf, standingOf, verdictOn } from "../fixture.ts";
import { simulation } from "../../support/kinds.ts";

const taking = (id, ms, changes = {}) => run(id, { sites: run(0, { baseMs: ms }).sites, ...changes });
const entriesOf = (runs) => runs.map((one) => ({ name: one.title.at(-1), runs: [one] }));
const outcome = (...runs) => verdictOn(standingOf(siteMeanMeasure, entriesOf(runs)));

test.each([
  [[100, 100, 100, 200], { best: "A,B,C", next: "D", ratio: 0.5 }],
  [[100, 101, 102, 200], { best: "A,B,C" }],
  [[100, 101, 102, 70], { best: "D", next: "A", ratio: 0.7 }],
  [[100, 101, 102, 103], { best: "A,B,C,D" }],
  [[100, 104, 108], { best: "A,B" }],
])("latencies of %j give %j", (latencies, verdict) =>
  expect(outcome(...latencies.map((ms, id) => taking(id, ms)))).toEqual(verdict),
);

test.each([
  ["dropped a request", { openLoop: { arrived: 9999, dropped: 1, offeredOpsPerSec: 12_345 } }],
  ["fell behind", { openLoop: { arrived: 9999, dropped: 0, offeredOpsPerSec: 20_000 } }],
  ["left a request open", { unknown: 1 }],
  ["failed a check", { checks: { ...run(0).checks, ledger: false } }],
  ["did not serve a site", { sites: taking(0, 10).sites.with(4, silent(0).sites[4]) }],
])("the fastest run does not win if it %s", (_, changes) => {
  const runs = [taking(0, 10, changes), taking(1, 100), taking(2, 200)];
  expect(outcome(...runs)).toEqual({ best: "B", flawed: "A", next: "C", ratio: 0.5 });
  expect(outcome(...runs.slice(0, 2))).toHaveProperty("doubt");
});

test("nobody wins without replies, or if a protocol was not measured", () => {
  expect([outcome(silent(0), silent(1)), outcome(silent(0), taking(1, 100))]).toEqual([{ best: "" }, { best: "B" }]);
  expect(standingOf(siteMeanMeasure, entriesOf([taking(0, 10), taking(1, 99)]), 3).doubt.reason).toBe("missing");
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
  const row = map.spec.vconcat[0].data.values.filter(
    ({ y, panel }) => y === 2 && panel === "the best leader (Virginia)",
  );
  expect(row.map(({ lines }) => lines.join(" "))).toEqual([
    "Protocol C −50 %",
    "all level",
    "Protocol A and Protocol B −33 %",
  ]);
  const [{ svg }] = await inColumn(map);
  expect(svg).toContain(">Protocol C<");
  expect(sizeOf(svg).width).toBeLessThanOrEqual(columnWidth);
});

test("no figure grows with the sweep, and its title says what it shows", simulation, () => {
  const clients = Array.from({ length: 40 }, (_, index) => index + 1);
  const figures = sweptFigures({ conflict: [0, 1], clients }, () => [run(0), run(1)]);
  expect(Math.max(...figures.map(({ spec }) => spec.facet?.sort.length ?? 0))).toBe(24);
  const { spec } = figures.find(({ name }) => name.startsWith("latency-by-site"));
  expect(spec.title.text.join(" ")).toContain("(selected values)");
  expect(spec.facet.sort.at(-1)).toBe("40 clients per site, conflict rate 100 %");
});

test("a figure only says that there are many options, and its description lists them", () => {
  const nonDefault = Object.fromEntries(Array.from({ length: 60 }, (_, index) => [`key${index}`, 1]));
  const { title, description } = figuresOf(sourceOf(resultOf(run(0, { nonDefault }))))[0].spec;
  expect([title.subtitle.at(-1).split(" · ").at(-1), description.match(/key\d+/g).length]).toEqual([
    "many non-default options",
    60,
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
