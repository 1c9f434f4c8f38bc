// @module-tag simulation
import { expect, test } from "vitest";
import { toSvg, toSvgs } from "../../../src/report/figures/draw.ts";
import { figuresOf, resultOf, run, sourceOf } from "../fixture.ts";

const values = [1, 2, 4];
const swept = values.flatMap((clients) => [0, 1].map((place) => run(place, { varied: { clients } })));

test.each([
  ["a run", sourceOf(resultOf(run(0), run(1)))],
  ["a sweep", sourceOf({ ...resultOf(...swept), sweep: { vary: [{ key: "clients", values }] } }, [])],
])("one view of each figure of %s gives what two would, with its title and without", async (_, source) => {
  const figures = figuresOf(source);
  expect(figures.length).toBeGreaterThan(2);
  for (const { spec } of figures) {
    const { title: _title, description: _description, ...untitled } = spec;
    const drawn = await toSvgs(spec);
    expect(drawn).toEqual({ whole: await toSvg(spec), bare: await toSvg({ ...untitled, padding: 4 }) });
  }
});
