import { expect, test } from "vitest";
import { nextPoints } from "../../../src/report/findings/refinement.ts";
import { refinedAxis } from "../../../src/report/series/sweep.ts";
import { areTimes } from "../../../src/report/series/times.ts";
import { csvOfTable } from "../../../src/report/tables/table.ts";
import { decidedBy, run, sectionsOf, sourceOf } from "../fixture.ts";
import { simulation } from "../../support/kinds.ts";

/** The second protocol overtakes the first after the second of the `values`. */
const sweepOver = (key, values, others = [{}]) =>
  decidedBy(
    "throughput",
    others.flatMap((other) =>
      values.flatMap((value, at) =>
        [100, at < 2 ? 50 : 200].map((throughputOpsPerSec, id) =>
          run(id, { throughputOpsPerSec, varied: { ...other, [key]: value } }),
        ),
      ),
    ),
  );

test.each([
  [[0, "500µs", 100, "1s"], true],
  [["even-1ms@A+B", "even-2.5ms@A+B"], true],
  [["even-1ms@A", "even-2ms@B"], false],
  [["lan", "even-2ms"], false],
  [["1s", "1000ms"], false],
  [[1, 2], false],
])("%j are times: %s", (values, expected) => expect(areTimes(values)).toBe(expected));

test.each([
  ["topology", ["even-300ms", "even-100ms", "even-1000ms"], "round trip (ms)", "even-700ms"],
  ["electionTimeout", ["300ms", "100ms", "1s"], "electionTimeout (ms)", "700ms"],
])("a sweep over %s has curves over ms, and stores its values as typed", simulation, (key, values, title, next) => {
  const result = sweepOver(key, values);
  const [{ answer, figures, tables }, ofValues] = sectionsOf(sourceOf(result));
  expect(answer.parts[0].table.cells[0]).toEqual(["", "100 ms", "300 ms", "1000 ms"]);
  expect(figures[0].name).toBe(`throughput-by-${key}`);
  expect(JSON.stringify(figures[0].spec)).toContain(title);
  expect(csvOfTable(tables[0])).toContain(`\n${values[2]},`);
  expect(ofValues.isFolded).toBe(true);
  expect(nextPoints(result)).toEqual([{ [key]: next }]);
});

test.each([
  ["conflict", [0, 1]],
  ["conflict", [0, 0.5, 1]],
  ["scenario", ["a", "b"]],
])("a time is the answer's axis beside %s, whose files stay", simulation, (key, values) => {
  const result = sweepOver(
    "think",
    ["1ms", "2ms", "4ms"],
    values.map((value) => ({ [key]: value })),
  );
  const sections = sectionsOf(sourceOf(result)).slice(0, 2);
  expect(sections.map(({ tables, isFolded }) => [tables[0].name, isFolded])).toEqual([
    ["points-by-think", false],
    [`points-by-${key}`, true],
  ]);
});

test("a time has folded curves beside a longer list of numbers", simulation, () => {
  const result = sweepOver("conflict", [0, 0.5, 1], [{ think: "1ms" }, { think: "2ms" }]);
  expect(sectionsOf(sourceOf(result))).toMatchObject([
    { key: "conflict", isFolded: false },
    { key: "think", isFolded: true },
  ]);
});

test.each(["nicMbps", "cores"])(
  "%s=0 is called unlimited, and no curve or crossing joins it to the least value",
  simulation,
  (key) => {
    const result = sweepOver(key, [10, 100, 0]);
    const [{ answer, tables }] = sectionsOf(sourceOf(result));
    expect(answer.parts[0].table.cells[0]).toEqual(["", "10", "100", "unlimited"]);
    expect(csvOfTable(tables[0])).toContain("\n0,");
    expect(refinedAxis(result)).toBeUndefined();
  },
);
