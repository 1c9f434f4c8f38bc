/** Checks the drawn figures for what makes them readable: room for low rates, whole words and equal heights. */
import { expect, test } from "vitest";
import { toSvg } from "../../../src/report/figures/draw.ts";
import { inRow, sizeOf } from "../../../src/report/figures/column.ts";
import { wrap } from "../../../src/report/figures/labels.ts";
import { numericAxis } from "../../../src/report/figures/value-axis.ts";
import { figuresOf, resultOf, run, sourceOf } from "../fixture.ts";
import { simulation } from "../../support/kinds.ts";

const values = [0, 0.02, 0.1, 1];
const runs = values.flatMap((conflict) =>
  [0, 1, 2].map((id) => run(id, { varied: { conflict }, throughputOpsPerSec: 500 + 6 * id })),
);
const figures = figuresOf(sourceOf({ ...resultOf(...runs), sweep: { vary: [{ key: "conflict", values }] } }, []));
const specOf = (name) => figures.find((figure) => figure.name === name).spec;

test(
  "low conflict rates have room and labels in per cent, and close series have their marks at their true position",
  simulation,
  async () => {
    const svg = await toSvg(specOf("throughput-by-conflict"));
    const ticks = [
      ...svg.matchAll(/<text text-anchor="middle" transform="translate\(([\d.]+),[^>]*opacity="1">([\d %]+)</g),
    ];
    expect(ticks.map(([, , text]) => text)).toEqual(["0", "2", "10", "100"]);
    expect(ticks[1][1] - ticks[0][1]).toBeGreaterThan(50);
    const marks = [...svg.matchAll(/<path[^>]*data-tip="conflict rate 2 %[^>]*>/g)].map(([mark]) =>
      /translate\(([\d.]+),([\d.]+)\)/.exec(mark).slice(1).map(Number),
    );
    expect(marks.map(([x]) => Math.round(x - marks[1][0]))).toEqual([0, 0, 0]);
  },
);

test.each([
  ["conflict", [0, 0.25, 0.5, 1], "linear", "conflict rate (%)"],
  ["conflict", [0, 0.02, 1], "sqrt", "conflict rate (%), square-root scale"],
  ["clients", [1, 2, 5, 10, 20, 30], "linear", "clients per site"],
  ["clients", [1, 25, 50, 75, 100], "linear", "clients per site"],
  ["clients", [1, 8, 128], "log", "clients per site, log scale"],
  ["epsilon", [0, 4, 7], "linear", "clock uncertainty (ms)"],
])("the axis of %s over %j is %s, and says so", (key, xs, type, title) => {
  expect(numericAxis(key, xs, [])).toMatchObject({ scale: { type }, axis: { title } });
});

test("a label breaks between its words, unless one would fill a column", () => {
  expect(wrap("with follower-isolated-4s", 60)).toEqual(["with", "follower-isolated-4s"]);
  expect(wrap("x".repeat(40), 140)).toHaveLength(2);
});

const heightsOf = async (row) => (await inRow(row)).map(({ bare }) => sizeOf(bare).height);

test("all kinds of figure have one height, or that of a neighbour with many panels", simulation, async () => {
  const plain = figuresOf(sourceOf(resultOf(run(0), run(1))));
  for (const height of await heightsOf([figures[0], ...plain])) expect(height).toBeCloseTo(340, -1);
  const [one, many] = await heightsOf([figures[0], figures.find(({ name }) => name === "latency-by-site-by-conflict")]);
  expect(many).toBeGreaterThan(370);
  expect(one).toBeCloseTo(many, -1);
});

test("a sweep has bars by site for each point, and no axis without a panel", simulation, async () => {
  const svg = await toSvg(specOf("latency-by-site-by-conflict"));
  expect(svg.match(/aria-roledescription="bar"/g)).toHaveLength(4 * 3 * 5);
  expect(svg.match(/>Tokyo</g)).toHaveLength(4);
});

test("bars by site give way to marks on a logarithmic axis if the tails would dwarf them", () => {
  const sites = run(0).sites.map((site) => ({
    ...site,
    latencyMs: { ...site.latencyMs, response: { ...site.latencyMs.response, p99: 5000 } },
  }));
  const [usual, tailed] = [run(0), run(0, { sites })].map((one) =>
    JSON.stringify(figuresOf(sourceOf(resultOf(one)))[0]),
  );
  expect([usual, tailed].map((spec) => [spec.includes('"bar"'), /log\sscale/.test(spec)])).toEqual([
    [true, false],
    [false, true],
  ]);
});

test("a latency near zero is drawn, and a site without replies is not", simulation, async () => {
  const sites = run(0, { siteCount: 4 }).sites.map((site, i) => {
    const response = { ...site.latencyMs.response, ...[{ p50: 0.1, p99: 0.1 }, { count: 0 }][i] };
    return { ...site, latencyMs: { ...site.latencyMs, response } };
  });
  const svg = await toSvg(figuresOf(sourceOf(resultOf(run(0, { sites }))))[0].spec);
  expect(svg.match(/<line[^>]*stroke-width="2"/g)).toHaveLength(1);
  expect(svg.match(/aria-roledescription="bar"/g)).toHaveLength(3);
});
