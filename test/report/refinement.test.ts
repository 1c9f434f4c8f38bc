/** Bisection on curves whose crossings are known. */
import { parse } from "csv-parse/sync";
import { expect, test } from "vitest";
import { toSvg } from "../../src/report/figures/draw.ts";
import { crossingSentences, nextPoints } from "../../src/report/findings/refinement.ts";
import { csvOfTable } from "../../src/report/tables/table.ts";
import { resultOf, run, sectionsOf, sourceOf } from "./fixture.ts";
import { simulation } from "../support/kinds.ts";

/** Refines a sweep in which A has the throughput `curve`, and B has 10,000 ops/s. */
function refined(key: string, values: number[], curve: (x: number, repeat: number) => number, repeats = [0]) {
  const runsAt = (x: number, more = {}) =>
    repeats.flatMap((repeat) =>
      [curve(x, repeat), 10_000].map((throughputOpsPerSec, protocol) =>
        run(protocol, { throughputOpsPerSec, repeat, seed: repeat + 1, varied: { [key]: x }, ...more }),
      ),
    );
  const result = { ...resultOf(...values.flatMap((x) => runsAt(x))), sweep: { vary: [{ key, values }] } };
  const added: number[] = [];
  for (;;) {
    const xs = nextPoints(result)
      .map((varied) => varied[key])
      .filter((x) => key !== "clients" || Number.isInteger(x));
    if (xs.length === 0) break;
    expect(added.push(...xs)).toBeLessThan(30);
    result.runs.push(...xs.flatMap((x) => runsAt(x, { refined: true })));
  }
  const sentences = crossingSentences(result);
  return { result, added, sentences, ranges: sentences.map((text) => text.match(/\d+(\.\d+)?/g).map(Number)) };
}

test.each([0.3, 13.7, 49.9, 50, 98])("a step and a slope at %d % are found to 2 % of the axis", simulation, (at) => {
  const step = (x: number) => (100 * x < at ? 20_000 : 5000);
  const slope = (x: number) => 10_000 * Math.exp((at - 100 * x) / Math.min(40, 10 * at, 1000 - 10 * at));
  for (const curve of [step, slope]) {
    const [low, high] = refined("conflict", [0, 0.5, 1], curve).ranges[0].slice(-2);
    expect([low <= at, at <= high, high - low <= 2], `${low} to ${high}`).toEqual([true, true, true]);
  }
});

test("a logarithmic axis is refined as it is drawn", () =>
  expect(refined("clients", [1, 16, 1024], (x) => (x < 6 ? 20_000 : 5000)).ranges).toEqual([[5, 6]]));

test("where repeats disagree, the range stays as wide as their disagreement", simulation, () => {
  const { ranges } = refined("conflict", [0, 1], (x, repeat) => 13_000 + 4000 * repeat - 10_000 * x, [0, 1]);
  expect(ranges).toEqual([[expect.closeTo(29, -0.5), expect.closeTo(71, -0.5)]]);
});

test("the table of crossings has the median of the repeats between their extremes", simulation, () => {
  const { result } = refined("conflict", [0, 1], (x, repeat) => 13_000 + 1000 * repeat - 10_000 * x, [0, 1, 2]);
  const table = sectionsOf(sourceOf(result, []))[0].tables.find(({ name }) => name === "crossings-by-conflict");
  const [row] = parse(csvOfTable(table), { columns: true, cast: true });
  expect([row["at.low"], row.at, row["at.high"]]).toEqual([0.3, 0.4, 0.5].map((x) => expect.closeTo(x, 1)));
});

test("curves that do not cross get no further runs", () =>
  expect(refined("conflict", [0, 1], (x) => 20_000 - 10_100 * x).added).toEqual([]));

test("added points join the lines, but get no tick and no panel", simulation, () => {
  const { result, added } = refined("conflict", [0, 0.5, 1], (x) => (x < 0.33 ? 20_000 : 5000));
  const [{ figures }] = sectionsOf(sourceOf(result, []));
  const specOf = (name: string) => JSON.stringify(figures.find((one) => one.name === `${name}-by-conflict`).spec);
  expect(specOf("throughput")).toContain(`"x":${added[0]},`);
  expect(specOf("throughput")).toContain('"values":[0,0.5,1]');
  expect(new Set(specOf("latency-by-site").match(/conflict rate \d+ %/g)).size).toBe(3);
});

test("added points have no white outline, which would erase the lines where they cross", simulation, async () => {
  const { result } = refined("conflict", [0, 0.5, 1], (x) => (x < 0.33 ? 20_000 : 5000));
  const [{ figures }] = sectionsOf(sourceOf(result, []));
  const svg = await toSvg(figures.find(({ name }) => name === "throughput-by-conflict").spec);
  expect(svg).not.toContain('stroke="white"');
});
