import { expect, test } from "vitest";
import { inColumn, sizeOf } from "../../../src/report/figures/column.ts";
import { toSvg } from "../../../src/report/figures/draw.ts";
import { figuresOf, resultOf, run, sourceOf } from "../fixture.ts";
import { simulation } from "../../support/kinds.ts";

const names = ["a", "b", "c", "d", "e"].flatMap((letter) => [`protocol-${letter}`, `protocol-${letter}-variant`]);

/** The sites of all ten have nearly the same numbers, so those lines end close together. Their pooled latencies keep them from sharing a line. */
const swept = (key: string, values: (number | string)[]) => {
  const runs = values.flatMap((value) =>
    names.map((name, i) =>
      run(0, {
        baseMs: 40 + i,
        latencyMs: run(0, { baseMs: 40 + 20 * i }).latencyMs,
        throughputOpsPerSec: 1000 + 20 * i,
        protocol: name,
        title: name,
        varied: { [key]: value },
      }),
    ),
  );
  return figuresOf(sourceOf({ ...resultOf(...runs), sweep: { vary: [{ key, values }] } }, []));
};

test.each([
  ["clients", [1, 2], "latency-over-throughput-by-clients"],
  ["clients", [1, 2], "latency-commit-execute-by-clients"],
  ["mix", ["a", "b"], "throughput-by-mix"],
])("over %s %j, the legend of %s names all ten and fits a page", simulation, async (key, values, figure) => {
  const svg = await toSvg(swept(key, values).find(({ name }) => name === figure)!.spec);
  expect([...svg.matchAll(/>(protocol-[\w-]+)</g)].map(([, name]) => name).sort((a, b) => a.localeCompare(b))).toEqual(
    names,
  );
  expect(Number(/ width="(\d+)"/.exec(svg)![1])).toBeLessThan(1000);
});

test("in a paper, the legend of ten lines takes at most a fifth of the height", simulation, async () => {
  const [{ svg }] = await inColumn(swept("conflict", [0, 1])[0]!);
  const legend = Number(/role-legend".*?h[\d.]+v([\d.]+)/.exec(svg)![1]);
  expect(legend / sizeOf(svg).height).toBeLessThanOrEqual(0.2);
  expect(sizeOf(svg).width).toBeLessThanOrEqual(340);
});

test("names at the ends of ten lines stand apart, within the figure's height", simulation, async () => {
  const { spec } = swept("conflict", [0, 1])[0]!;
  const ys = [...(await toSvg(spec)).matchAll(/translate\([\d.]+,([\d.]+)\)[^>]*>protocol-/g)].map(([, y]) =>
    Number(y),
  );
  expect(ys).toHaveLength(10);
  for (const [i, y] of ys.slice(1).entries()) expect(y - ys[i]!).toBeGreaterThan(15);
  expect(ys.at(-1)).toBeLessThan((spec as { height: number }).height + 7);
});
