import { describe, expect, test } from "vitest";
import type { ReproducedFigure, ReproducedPoint } from "../../../../src/extras/studies/reproduce/reproduction.ts";
import { toSvg } from "../../../../src/report/figures/draw.ts";
import { reproductionFigure } from "../../../../src/extras/studies/reproduce/figure.ts";
import { simulation } from "../../../support/kinds.ts";
import { isValidSpec } from "../../../support/vega-schema.ts";

const point = (changes: Partial<ReproducedPoint>): ReproducedPoint => ({
  series: "A",
  at: 3,
  printed: 100,
  readOffPlot: true,
  note: null,
  paper: 100,
  error: 5,
  atLeast: false,
  atMost: false,
  theory: null,
  ours: null,
  range: null,
  measured: null,
  offPaper: null,
  offTheory: null,
  agrees: null,
  remark: null,
  replay: [],
  caveats: [],
  ...changes,
});

const figureOf = (...points: readonly ReproducedPoint[]): ReproducedFigure => ({
  id: "x",
  title: "A figure",
  paper: "Nobody, 2026",
  figure: "Figure 1",
  setup: "",
  inferred: ["all"],
  differs: [],
  tolerance: { share: 0.1, why: "" },
  unit: "ms",
  x: "sites",
  y: "latency",
  relativeTo: null,
  costs: null,
  caveats: [],
  points,
});

const marksOf = (figure: ReproducedFigure) =>
  (
    reproductionFigure(figure)!.spec as unknown as {
      vconcat: { data: { values: { who: string; value: number; low: number; high: number }[] } }[];
    }
  ).vconcat.flatMap(({ data }) => data.values);

describe("a published figure with ours beside it", () => {
  test(
    "the paper's value with its error, the closed form, and ours: apart where it is beyond tolerance",
    simulation,
    async () => {
      const figure = figureOf(
        point({ ours: 101, theory: 99, agrees: true }),
        point({ series: "B", ours: 150, agrees: false }),
        point({ series: "C", range: [7, 70], agrees: false }),
      );
      expect(marksOf(figure).map(({ who, value, low, high }) => [who, value, low, high])).toEqual([
        ["closed form", 99, 99, 99],
        ["ours", 101, 101, 101],
        ["paper", 100, 95, 105],
        ["ours, beyond tolerance", 150, 150, 150],
        ["paper", 100, 95, 105],
        ["ours, beyond tolerance", 7, 7, 70],
        ["ours, beyond tolerance", 70, 7, 70],
        ["paper", 100, 95, 105],
      ]);
      const svg = await toSvg(reproductionFigure(figure)!.spec);
      for (const text of [
        "A figure — simulated (virtual time)",
        "1 assumption about the paper",
        "ours, beyond tolerance",
        "latency, ms",
      ])
        expect(svg).toContain(text);
    },
  );

  test("a bound of the paper's has a mark of its own", () => {
    const marks = marksOf(figureOf(point({ ours: 3, atMost: true, agrees: true }), point({ ours: 3, atLeast: true })));
    expect(marks.map(({ who }) => who)).toEqual([
      "ours",
      "paper, at most",
      "ours, beyond tolerance",
      "paper, at least",
    ]);
  });

  test("the caveats of our runs stand above it", () => {
    const figure = { ...figureOf(point({ ours: 101, agrees: true })), caveats: ["non-default options: f=2"] };
    expect(reproductionFigure(figure)!.spec.title.subtitle).toContain("non-default options: f=2");
  });

  test("words are cells", async () => {
    const svg = await toSvg(
      reproductionFigure(figureOf(point({ paper: "progress", ours: "unavailable", agrees: false })))!.spec,
    );
    for (const text of ["paper: progress", "ours: unavailable", "different"]) expect(svg).toContain(text);
  });

  test("is valid by Vega-Lite's schema", simulation, () => {
    const figures = [
      figureOf(point({ agrees: true, ours: 101, theory: 99 }), point({ series: "B", range: [7, 70], atMost: true })),
      figureOf(...[1, 10, 100, 10_000].map((at) => point({ at, agrees: true, ours: at }))),
      figureOf(point({ at: "Tokyo", agrees: true, ours: 3 })),
      figureOf(point({ paper: "progress", agrees: true, ours: "unavailable" })),
    ];
    expect(figures.map((one) => isValidSpec(reproductionFigure(one)!.spec))).toEqual([true, true, true, true]);
  });

  test("is none while nothing was measured", () => expect(reproductionFigure(figureOf(point({})))).toBeNull());
});
