/** The first figure of a section, which shows the statistic of its answer. */
import { expect, test } from "vitest";
import { decidingMetrics } from "../../../src/bench/result/metric.ts";
import { toSvg } from "../../../src/report/figures/draw.ts";
import { metaOf } from "../../../src/report/figures/figures.ts";
import { drawNarrow } from "../../../src/report/page/narrow.ts";
import { mean } from "../../../src/sdk/core/lists.ts";
import { simulation } from "../../support/kinds.ts";
import { figuresOf, resultOf, run, sectionsOf, sourceOf } from "../fixture.ts";
import { localRun } from "../live-runs.ts";
import { sampled } from "../../support/wide.ts";
import { rangeOf } from "../../../src/report/figures/value-axis.ts";

const sweep = (axes, runsAt, measure?) => {
  const vary = Object.entries(axes).map(([key, values]) => ({ key, values }));
  const points = vary.reduce(
    (all, { key, values }) => all.flatMap((point) => values.map((value) => ({ ...point, [key]: value }))),
    [{}],
  );
  const runs = points.flatMap((varied) => runsAt(varied).map((one) => ({ ...one, varied })));
  return sourceOf({ ...resultOf(...runs), sweep: { vary, measure } }, []);
};

const rowsOf = ({ spec }) => spec.data?.values ?? spec.concat.flatMap(({ data }) => data.values);
const faults = { injected: {}, excluded: {}, recoveredAfterMs: null, events: [] };

sampled(test, [{}, { conflict: [0, 0.5, 1] }, { mix: ["a", "b"] }], (_, index) => index < 2)(
  "every measure has its figure over %j",
  simulation,
  (axes) => {
    const runs = [0, 1].map((id) => run(id, { faults, longestWaitMs: 300 + 100 * id }));
    for (const { name } of decidingMetrics.filter(({ of }) => of(runs[0]) !== null)) {
      const [{ answer, figures }] = sectionsOf(sweep(axes, () => runs, name));
      const { measure, noun } = answer.metric;
      const shown = [name, rowsOf(figures[0])[0].median, metaOf(figures[0]).title.includes("pooled")];
      expect(shown).toEqual([name, measure.of(runs[0]), noun.includes("pooled")]);
    }
  },
);

const turnsIn = (figure) =>
  rowsOf(figure).map(
    ({ series, pieces, isLeftOut }) =>
      `${series.at(-1)} ${pieces?.map(({ turn, turns }) => `${turn}/${turns}`).join("+") ?? "alone"}${isLeftOut ? "" : " mark"}`,
  );

test("curves that would cover each other take turns with their dashes and marks", simulation, () => {
  const runs = [500, 505, 300].map((throughputOpsPerSec, id) => run(id, { throughputOpsPerSec }));
  const [first] = figuresOf(sweep({ conflict: [0, 1] }, () => runs, "throughput"));
  expect(turnsIn(first)).toEqual(["A 0/2 mark", "B 1/2", "C alone mark", "A 0/2", "B 1/2 mark", "C alone mark"]);
});

const partingAtEnd = ({ conflict }) =>
  [0, 1].map((id) => run(id, { throughputOpsPerSec: conflict === 1 && id ? 100 : 500 }));

test("a curve has its own dashes again where it parts from the others", simulation, async () => {
  const [first] = figuresOf(sweep({ conflict: [0, 0.25, 0.5, 1] }, partingAtEnd, "throughput"));
  const second = turnsIn(first).filter((one) => one.startsWith("B"));
  expect(second.map((one) => one.split(" ")[1])).toEqual(["1/2", "1/2", "1/2+0/1", "0/1"]);
  const lines = (await toSvg(first.spec)).match(/<path[^>]*stroke-linejoin[^>]*>/g);
  expect([lines.length, lines.filter((line) => line.includes('stroke-dasharray="9.5,')).length]).toEqual([4, 2]);
});

const equalWithThree = ({ replicas }) =>
  [500, replicas === 3 ? 500 : 300].map((throughputOpsPerSec, id) => run(id, { throughputOpsPerSec }));

test("each panel decides that for itself", simulation, () => {
  const figures = figuresOf(sweep({ conflict: [0, 1], replicas: [3, 5] }, equalWithThree, "throughput"));
  const turns = turnsIn(figures.find(({ name }) => name === "throughput-by-conflict"));
  expect(turns.map((one) => one.includes("alone"))).toEqual([false, false, false, false, true, true, true, true]);
});

test("equal bars are one row, which the page finds by each of their names", simulation, () => {
  const runs = [500, 500, 300].map((throughputOpsPerSec, id) => run(id, { throughputOpsPerSec }));
  const [first] = figuresOf(sweep({ leader: ["A", "B"] }, () => runs, "throughput"));
  const both = "Protocol A, Protocol B";
  expect(metaOf(first).series.map(({ label }) => label)).toEqual([both, both, "Protocol C"]);
});

test("a logarithmic axis spans at least a factor of ten", () => {
  const { ticks } = rangeOf([20, 33], 0);
  expect(ticks.at(-1) / ticks[0]).toBeGreaterThanOrEqual(10);
  expect(ticks[0]).toBeLessThan(20);
});

test.each([
  [[2, 160], false],
  [[1, 100], true],
])("over round trips of %j ms, both axes are logarithmic: %s", simulation, (trips, isLogarithmic) => {
  // The values span more than a factor of 100 in the first case, and less in the second.
  const rates = isLogarithmic ? [100, 200] : [10, 2000];
  const topology = trips.map((ms) => `even-${ms}ms`);
  const runsAt = (varied) => [run(0, { throughputOpsPerSec: rates[topology.indexOf(varied.topology)] })];
  const spec = JSON.stringify(figuresOf(sweep({ topology }, runsAt, "throughput"))[0].spec);
  expect([/\(ms\), log.scale/.test(spec), /\(ops\/s\), log.scale/.test(spec)]).toEqual([isLogarithmic, isLogarithmic]);
});

const slowerIfLarge = ({ valueBytes }) =>
  [0, 1].map((id) => run(id, { throughputOpsPerSec: valueBytes === 16 ? 1000 : 200 }));

test("panels share their axes, even if one has a fifth of the other's throughput", simulation, async () => {
  const figures = figuresOf(sweep({ clients: [1, 2], valueBytes: [16, 4096] }, slowerIfLarge, "throughput"));
  const [{ spec }, curves] = ["throughput", "latency-over-throughput"].map((kind) =>
    figures.find(({ name }) => name === `${kind}-by-clients`),
  );
  for (const { resolve } of [spec, curves.spec]) expect(resolve.scale).toEqual({ x: "shared", y: "shared" });
  const svg = await toSvg(spec);
  expect(svg.match(/>0</g)).toHaveLength(1);
  expect(svg).toMatch(/>16-byte values<.*>4 KiB values</s);
});

test("on a phone, each panel has the labels of its horizontal axis", simulation, async () => {
  const { result } = sweep({ conflict: [0, 0.5, 1] }, () => [run(0), run(1)]);
  const figures = figuresOf(sourceOf(result));
  const svg = await drawNarrow(figures.find(({ name }) => name === "latency-cdf-by-conflict"));
  expect(svg.match(/>percentile</g)).toHaveLength(3);
});

test("all panels of bars have grid lines, and the last has the labels of the axis", simulation, async () => {
  const [{ spec }] = figuresOf(sweep({ mix: ["a", "b"] }, () => [run(0), run(1)], "throughput"));
  const svg = await toSvg(spec);
  expect([svg.match(/role-axis-grid/g).length, svg.match(/>0</g).length]).toEqual([2, 1]);
});

test("a protocol that stopped serving has no bar, and says so", simulation, () => {
  const events = [{ atMs: 1000, fault: { type: "crash", replica: 0 } }];
  const timeline = { windowMs: 1000, completed: [500, 0, 0, 0, 0, 0, 0, 0, 0, 0] };
  const runsAt = ({ scenario }) =>
    [0, 1].map((id) =>
      run(id, {
        faults: { ...faults, events },
        longestStallMs: 400,
        ...(id === 1 && scenario === "b" && { timeline }),
      }),
    );
  const [first] = figuresOf(sweep({ scenario: ["a", "b"] }, runsAt, "longestStall"));
  expect(rowsOf(first).map(({ text }) => text)).toEqual(["400 ms", "400 ms", "400 ms", "stopped"]);
  expect(rowsOf(first).at(-1).median).toBe(0);
  const overClients = sweep({ clients: [1, 2, 3] }, () => runsAt({ scenario: "b" }), "throughput");
  const { spec } = figuresOf(overClients).find(({ name }) => name === "throughput-by-clients");
  expect(new Set(spec.data.values.map(({ series }) => series))).toEqual(
    new Set(["Protocol A", "Protocol B (stopped)"]),
  );
});

test(
  "the latencies of a protocol that stopped serving say so, because they are only those of its replies",
  simulation,
  () => {
    const events = [{ atMs: 1000, fault: { type: "crash", replica: 0 } }];
    const timeline = { windowMs: 1000, completed: [500, 0, 0, 0, 0, 0, 0, 0, 0, 0] };
    const runsAt = ({ scenario }) =>
      [0, 1].map((id) =>
        run(id, { scenario, faults: { ...faults, events }, ...(id === 1 && scenario === "b" && { timeline }) }),
      );
    const { result } = sweep({ scenario: ["a", "b"] }, runsAt);
    const plain = resultOf(...runsAt({ scenario: "b" }));
    for (const kind of ["latency-cdf", "latency-by-site"]) {
      const [swept, alone] = [result, plain].map((one) =>
        figuresOf(sourceOf(one)).find(({ name }) => name.startsWith(kind)),
      );
      expect(swept.spec.facet.sort.map((name) => name.trim())).toEqual([
        "scenario a",
        "scenario b: Protocol B stopped",
      ]);
      expect([swept, alone].map((figure) => metaOf(figure).series[1].label)).toEqual([
        "Protocol B",
        "Protocol B (stopped)",
      ]);
    }
  },
);

test.each([
  ["siteMean.mean", 0, ({ sites }) => mean(sites.map(({ latencyMs }) => latencyMs.response.mean))],
  ["throughput", 1, ({ sites }) => sites.at(-1).latencyMs.response.p99],
  ["response.p50", 0, ({ latencyMs }) => latencyMs.response.p50],
  ["response.p999", 1, ({ latencyMs }) => latencyMs.response.p999],
])("if %s decides, latency over throughput has the answer's latency in panel %i", simulation, (measure, panel, of) => {
  const figures = figuresOf(sweep({ clients: [1, 2] }, () => [run(0)], measure));
  const { spec } = figures.find(({ name }) => name.startsWith("latency-over-throughput"));
  expect(spec.data.values.find(({ quantile }) => quantile === spec.facet.sort[panel]).latency).toBeCloseTo(of(run(0)));
});

const shownOf = (source) => figuresOf(source).flatMap(({ name, isShown }) => (isShown ? name : []));

test.each([
  [1000, false],
  [400, true],
])("with %i of 1,000 offered ops/s served, throughput has a figure: %s", simulation, (throughputOpsPerSec, isDrawn) => {
  const { response } = run(0).latencyMs;
  const load = { rateOpsPerSec: 1000, offeredOpsPerSec: 1000, arrived: 10_000, dropped: 0, arrivals: "poisson" };
  const openLoop = { ...load, lateMs: response, coordinatedMs: response };
  const timeline = { windowMs: 1000, completed: Array.from({ length: 10 }, () => throughputOpsPerSec) };
  const source = sweep({ conflict: [0, 1] }, () => [run(0, { openLoop, timeline, throughputOpsPerSec })]);
  expect(figuresOf(source).some(({ name }) => name === "throughput-by-conflict")).toBe(isDrawn);
  expect(shownOf(source).includes("throughput-by-conflict")).toBe(isDrawn);
});

test("a single run does not show the charts that have one bar", () =>
  expect(shownOf(sourceOf(resultOf(run(0))))).toEqual(["latency-by-site", "latency-cdf"]));

test.each([
  ["conflict", "throughput"],
  ["clients", "throughput"],
  ["clients", "siteMean.mean"],
])(
  "a sweep over %s that asks for %s shows latency and throughput, in at most five figures",
  simulation,
  (key, measure) => {
    const shown = shownOf(sweep({ [key]: [0.5, 1] }, () => [run(0), run(1)], measure));
    expect(shown).toEqual(expect.arrayContaining([`site-mean-mean-by-${key}`, `throughput-by-${key}`]));
    expect(shown.length).toBeLessThanOrEqual(5);
  },
);

test.each([
  [{}, false],
  [{ limit: { by: "replica", detail: "" } }, true],
])("beside a latency, the throughput of simulations with %j is shown as a capacity: %s", (changes, isCapacity) => {
  const source = sweep({ conflict: [0.5, 1] }, () => [run(0, changes), run(1, changes)], "response.p99");
  const figure = figuresOf(source).find(({ name }) => name === "throughput-by-conflict");
  expect([figure.isShown, !metaOf(figure).notes.join().includes("not a capacity")]).toEqual([isCapacity, isCapacity]);
});

test("a comparison of throughput opens with the throughput, and then shows the latency", () => {
  const shown = shownOf(sourceOf(resultOf(...[0, 1].map((id) => localRun(id, 1 + id)))));
  expect(shown.slice(0, 2)).toEqual(["throughput", "latency-cdf"]);
});

test("in an open loop, the burst after an outage does not set the axis", () => {
  const { response } = run(0).latencyMs;
  const load = { rateOpsPerSec: 100, offeredOpsPerSec: 100, arrived: 1000, dropped: 0, arrivals: "poisson" };
  const timeline = { windowMs: 1000, completed: [100, 0, 0, 0, 0, 0, 600, 100, 100, 100] };
  const result = resultOf(
    run(0, { openLoop: { ...load, lateMs: response, coordinatedMs: response }, timeline, faults }),
  );
  const figure = figuresOf(sourceOf(result)).find(({ name }) => name === "throughput-over-time");
  expect(JSON.stringify(figure.spec)).toContain('"domain":[0,200]');
  expect(metaOf(figure).notes).toContain("Bursts above 200 ops/s are cut off.");
});

test("no subtitle is cut, and it names the options that were changed", () => {
  const changes = { replicaCpu: 0.2, nonDefault: { thrifty: true }, scenario: "a-scenario-with-a-very-long-name" };
  const { subtitle } = figuresOf(sourceOf(resultOf(run(0, changes))))[0].spec.title;
  expect(subtitle.join(" ")).toMatch(/0\.2 CPU cores.*thrifty=true/);
});

test("curves that are visibly apart keep their own dashes and all their marks", () => {
  const runs = [500, 515].map((throughputOpsPerSec, id) => run(id, { throughputOpsPerSec }));
  const [first] = figuresOf(sweep({ conflict: [0, 1] }, () => runs, "throughput"));
  expect(new Set(turnsIn(first))).toEqual(new Set(["A alone mark", "B alone mark"]));
});
