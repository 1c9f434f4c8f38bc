import { expect, test } from "vitest";
import { siteP50Measure } from "../../../src/report/series/measures.ts";
import { toleranceKey } from "../../../src/report/series/tolerance.ts";
import { metaOf } from "../../../src/report/figures/figures.ts";
import { runTable } from "../../../src/report/tables/tables.ts";
import { figuresOf, noLatency, resultOf, run, sourceOf } from "../fixture.ts";
import { simulation } from "../../support/kinds.ts";

const legendOf = (runs, vary?) =>
  metaOf(figuresOf(sourceOf({ ...resultOf(...runs), ...(vary && { sweep: { vary } }) }))[0]).series.map(
    ({ name }) => name,
  );

test("a protocol that tolerates fewer or more failures than a minority says so in legends and tables", () => {
  const runs = [1, 2, 4].map((toleratedFailures, id) => run(id, { toleratedFailures }));
  const names = ["Protocol A (f=1)", "Protocol B", "Protocol C (f=4)"];
  expect(legendOf(runs)).toEqual([
    "Protocol A (tolerates 1 failure)",
    "Protocol B",
    "Protocol C (tolerates 4 failures)",
  ]);
  expect(runTable(runs).rows.map((row) => row[0].text)).toEqual(names);
  expect(toleranceKey(runs.map((one) => [one]))).toEqual(["f: failures tolerated, 2 unless stated"]);
});

test.each([
  ["all tolerate the same number", [1, 1]],
  ["the results are older", [undefined, undefined]],
  ["only one has recorded it", [1, null]],
])("names are unchanged if %s", (_, values) => {
  const runs = values.map((toleratedFailures, id) => run(id, { toleratedFailures }));
  expect(legendOf(runs)).toEqual(["Protocol A", "Protocol B"]);
});

test("an unknown number is not taken for the usual one", () => {
  const runs = [1, 2, undefined].map((toleratedFailures, id) => run(id, { toleratedFailures }));
  expect(legendOf(runs)).toEqual([
    "Protocol A (tolerates 1 failure)",
    "Protocol B",
    "Protocol C (fault tolerance unknown)",
  ]);
});

const sized = (id, of) =>
  [3, 5].map((replicas) => run(id, { siteCount: replicas, varied: { replicas }, toleratedFailures: of(replicas) }));

test("in a sweep over replicas, protocols are compared at equal sizes and each stays one series", simulation, () => {
  const vary = [{ key: "replicas", values: [3, 5] }];
  const usual = [0, 1].flatMap((id) => sized(id, (replicas) => (replicas - 1) / 2));
  expect(legendOf(usual, vary)).toEqual(["Protocol A", "Protocol B"]);
  expect(legendOf([...usual, ...sized(2, () => 1), ...sized(3, (replicas) => replicas - 1)], vary)).toEqual([
    "Protocol A",
    "Protocol B",
    "Protocol C (tolerates 1 failure)",
    "Protocol D (tolerates 2 to 4 failures)",
  ]);
});

test("an option f is named once, and not at all in a sweep over it", () => {
  const runs = [1, 2].map((f) =>
    run(0, { latencyMs: run(f).latencyMs, throughputOpsPerSec: 100 * f, options: { f }, toleratedFailures: f }),
  );
  expect(legendOf(runs)).toEqual(["Protocol A (tolerates 1 failure)", "Protocol A (tolerates 2 failures)"]);
  const swept = runs.map((one) => ({ ...one, varied: one.options }));
  expect(legendOf(swept, [{ key: "f", values: [1, 2] }])).toEqual(["Protocol A"]);
});

test("the mean of sites weighs each site with replies equally, and is the pooled value without a topology", () => {
  const { sites } = run(0, { siteCount: 3 });
  const answered = (index, count, p50) => ({ ...sites[index], latencyMs: { response: { ...noLatency, count, p50 } } });
  const uneven = [answered(0, 9000, 10), answered(1, 10, 90), answered(2, 0, 0)];
  expect(siteP50Measure.of(run(0, { sites: uneven }))).toBe(50);
  expect(siteP50Measure.of(run(0, { sites: uneven.map((site) => ({ ...site, floorMs: null })) }))).toBe(75);
});
