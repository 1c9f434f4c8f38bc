/** The figures and tables of the clients' messages, the probes and the sites' distributions, which older results lack. */
import { expect, test } from "vitest";
import { curvesOf, decidedBy, figuresOf, resultOf, run, sectionsOf, sourceOf } from "../fixture.ts";
import { simulation } from "../../support/kinds.ts";

const withClients = (one) => ({
  ...one,
  messages: { ...one.messages, ofClients: { count: 5 * one.completed, bytes: 100 * one.completed } },
});

const runsOf = (protocol: number, seeds = [1]) =>
  [0.1, 0.5].flatMap((conflict) =>
    seeds.map((seed) => run(protocol, { seed, varied: { conflict }, workload: { name: "conflict", conflict } })),
  );
const sweepOf = (...runs) => decidedBy(undefined, runs.flat());
const specIn = (source, name: string) => figuresOf(source).find((figure) => figure.name === name).spec;
const valuesOf = (spec, field: string) => [...new Set(spec.data.values.map((row) => row[field]))];

test("the figure of messages includes those of clients, unless a run has not counted them", simulation, () => {
  const [first, second] = [0, 1].map((protocol) => runsOf(protocol).map(withClients));
  const all = specIn(sourceOf(sweepOf(first, second)), "messages-by-conflict");
  expect([all.usermeta.title, valuesOf(all, "median")]).toEqual([expect.stringContaining("clients"), [13]]);
  const mixed = specIn(sourceOf(sweepOf(first, runsOf(1))), "messages-by-conflict");
  expect([mixed.usermeta.title, valuesOf(mixed, "median")]).toEqual([expect.stringContaining("between replicas"), [8]]);
});

const medians = (...runs) => valuesOf(specIn(sourceOf(resultOf(...runs)), "messages").concat[0], "median");

test("so does that of single runs", () => {
  expect(medians(withClients(run(0)), withClients(run(1)))).toEqual([13]);
  expect(medians(withClients(run(0)), run(1))).toEqual([8]);
});

const rowsOf = (...all) =>
  sectionsOf(sourceOf(sweepOf(all)))[0]
    .tables.find(({ name }) => name === "probes-by-conflict")
    .rows.map((row) => [row[0], row[2], row[4]].map(({ values }) => values[0]));

test("a sweep has a table of the probes that it reached, in which a run without counts has no value", () => {
  const [low, high] = runsOf(0);
  const runs = [
    { ...low, probes: { never: 0 } },
    { ...high, probes: { never: 0, slow: high.completed / 2 } },
  ];
  expect(rowsOf(...runs, ...runsOf(1))).toEqual([
    [0.1, "slow", 0],
    [0.5, "slow", 0.5],
  ]);
  expect(rowsOf(low, runs[1])[0]).toEqual([0.1, "slow", null]);
});

/** Gives these runs a flat weighted curve, at a latency that tells their point and their seed. */
const withSiteCurves = (result, has = (_run) => true) => {
  const pooled = curvesOf(result);
  const weighted = pooled.flatMap((curve) => {
    const one = result.runs[curve.run];
    const points = curve.points.map((point) => ({ ...point, ms: 10_000 * one.varied.conflict + one.seed ** 2 }));
    return curve.kind === "response" && has(one) ? { ...curve, kind: "sites", points } : [];
  });
  return specIn(sourceOf(result, [...pooled, ...weighted]), "latency-cdf-by-conflict");
};

test("a sweep has a panel for each point, with the median of the repeats' weighted distributions", () => {
  const spec = withSiteCurves(sweepOf(runsOf(0, [1, 2, 3]), runsOf(1, [1, 2, 3])));
  expect(spec.usermeta.title).toContain("sites weighted equally");
  expect(new Set(spec.data.values.map(({ panel, ms }) => `${panel}: ${Math.round(ms)}`))).toEqual(
    new Set(["conflict rate 10 %: 1004", "conflict rate 50 %: 5004"]),
  );
});

test("if a run lacks its sites' histograms, all are pooled", () => {
  const spec = withSiteCurves(sweepOf(runsOf(0), runsOf(1)), ({ protocol }) => protocol === run(0).protocol);
  expect(spec.usermeta.title).toContain("pooled");
  expect(Math.max(...valuesOf(spec, "ms"))).toBeLessThan(1000);
});
