/** The figures of `paxbench reproduce`, which show published values beside ours. */
import type { TopLevelSpec } from "vega-lite";
import { percent } from "../../../bench/result/percent.ts";
import type { ReproducedFigure, ReproducedPoint } from "./reproduction.ts";
import type { Figure } from "../../../report/figures/figures.ts";
import { plural } from "../../../sdk/core/lists.ts";
import { lines } from "../../../report/text.ts";
import { ink, muted, titled } from "../../../report/figures/theme.ts";
import { valueAxis } from "../../../report/figures/value-axis.ts";

const paper = { label: "paper", colour: ink, shape: "diamond" };
/** The mark of a bound points towards the allowed side. */
const most = { label: "paper, at most", colour: ink, shape: "triangle-left" };
const least = { label: "paper, at least", colour: ink, shape: "triangle-right" };
const theory = { label: "closed form", colour: muted, shape: "M-.14,-1.6H.14V1.6H-.14Z" };
const ours = { label: "ours", colour: "#0072B2", shape: "circle" };
const apart = { label: "ours, beyond tolerance", colour: "#D55E00", shape: "square" };

/** The number of characters that fit above a figure, in a line of the caption and of the title. */
const lineWidth = 105;
const titleWidth = 72;

/** Returns null if none of the figure's points was measured. */
export function reproductionFigure(figure: ReproducedFigure): Figure | null {
  const measured = figure.points.filter(({ agrees }) => agrees !== null);
  if (measured.length === 0) return null;
  const words = figure.points.some(({ paper: value }) => typeof value === "string");
  return { name: figure.id, spec: words ? outcomes(figure) : values(figure) };
}

const frameOf = (
  { title, paper: source, inferred, tolerance, costs, caveats }: ReproducedFigure,
  more: readonly string[] = [],
) =>
  titled(lines([...title.split(" "), "— simulated (virtual time)"], " ", titleWidth), [
    ...lines(source.split(" "), " ", lineWidth),
    ...lines(
      [
        ...(inferred.length === 0 ? [] : [`${plural(inferred.length, "assumption")} about the paper's setup`]),
        ...(tolerance.share === 0 ? [] : [`tolerance ${percent(tolerance.share)} and the error of reading a plot`]),
        ...(costs === null ? [] : [`CPU costs ${costs.split(":")[0]}`]),
        ...more,
      ],
      " · ",
      lineWidth,
    ),
    ...caveats.flatMap((caveat) => lines(caveat.split(" "), " ", lineWidth)),
  ]);

/**
 * Draws a panel per position and a row per series, with the paper's value and its error, the closed form, and our
 * value.
 */
function values(figure: ReproducedFigure): TopLevelSpec {
  const { points, x, y, unit, relativeTo } = figure;
  const numbers = points.flatMap(marks);
  const shown = [paper, most, least, theory, ours, apart].filter(({ label }) =>
    numbers.some((row) => row.who === label),
  );
  const domain = shown.map(({ label }) => label);
  const who = { field: "who", type: "nominal", legend: { orient: "top", symbolSize: 110 } } as const;
  const colour = { ...who, scale: { domain, range: shown.map((one) => one.colour) } };
  const shape = { ...who, scale: { domain, range: shown.map((one) => one.shape) } };
  const measured = `${y}, ${relativeTo === null ? unit : `multiples of ${relativeTo}`}`;
  const axis = valueAxis(
    "value",
    measured,
    numbers.flatMap(({ value, low, high }) => [value, low, high]),
  );
  const positions = [...Map.groupBy(numbers, ({ at }) => at)];
  const title = { titleAngle: 0, titleAlign: "right", titleBaseline: "middle", titleFontWeight: 600 } as const;
  return {
    ...frameOf(figure, positions.length === 1 ? [] : [`rows are grouped by "${x}"`]),
    spacing: 8,
    vconcat: positions.map(([position, rows], i) => ({
      width: 560,
      height: { step: 24 },
      data: { values: rows },
      encoding: {
        y: {
          field: "series",
          type: "nominal",
          sort: null,
          axis: {
            ...title,
            title: position,
            domain: false,
            ticks: false,
            labelPadding: 10,
            labelFontSize: 13,
            grid: true,
          },
        },
      },
      layer: [
        {
          mark: { type: "rule", strokeWidth: 3, opacity: 0.55 },
          encoding: { x: { field: "low", type: "quantitative" }, x2: { field: "high" }, color: colour },
        },
        {
          mark: { type: "point", filled: true, size: 95, opacity: 1 },
          // All panels share one axis, which is labelled below the last.
          encoding: {
            x:
              i === positions.length - 1
                ? axis
                : { ...axis, axis: { ...axis.axis, title: null, labels: false, ticks: false, domain: false } },
            color: colour,
            shape,
          },
        },
      ],
    })),
    resolve: { scale: { x: "shared", color: "shared", shape: "shared" } },
  };
}

interface Mark {
  readonly at: string;
  readonly series: string;
  readonly who: string;
  readonly value: number;
  readonly low: number;
  readonly high: number;
}

/** Returns the marks of a numeric point. A range has one at each end. */
function marks(point: ReproducedPoint): Mark[] {
  const { at, series, paper: value, error, theory: form, ours: own, range, agrees, atLeast, atMost } = point;
  const mark = (who: { readonly label: string }, position: number, low = position, high = position): Mark => ({
    at: String(at),
    series,
    who: who.label,
    value: position,
    low,
    high,
  });
  const name = agrees === true ? ours : apart;
  const printed = atMost ? most : atLeast ? least : paper;
  return [
    ...(form === null ? [] : [mark(theory, form)]),
    ...(range === null ? [] : range.map((end) => mark(name, end, range[0], range[1]))),
    ...(typeof own === "number" ? [mark(name, own)] : []),
    ...(typeof value === "number" ? [mark(printed, value, value - error, value + error)] : []),
  ];
}

/** Draws a cell per outcome, with the paper's word above ours. */
function outcomes(figure: ReproducedFigure): TopLevelSpec {
  const cells = figure.points.map(({ at, series, paper: value, ours: own, agrees }) => ({
    at: String(at),
    series,
    text: [`paper: ${value}`, `ours: ${own ?? "not measured"}`],
    verdict: agrees === true ? "the same" : agrees === null ? "not measured" : "different",
  }));
  const verdicts = [
    ["the same", "#cfe4f3"],
    ["different", "#f6d3bd"],
    ["not measured", "#eeeeee"],
  ].filter(([label]) => cells.some(({ verdict }) => verdict === label));
  const axis = { title: null, domain: false, ticks: false, labelAngle: 0, labelFontSize: 13, labelPadding: 8 } as const;
  return {
    ...frameOf(figure),
    width: { step: 190 },
    height: { step: 52 },
    data: { values: cells },
    encoding: {
      x: { field: "at", type: "nominal", sort: null, axis: { ...axis, orient: "top" } },
      y: { field: "series", type: "nominal", sort: null, axis },
    },
    layer: [
      {
        mark: { type: "rect", stroke: "white", strokeWidth: 3 },
        encoding: {
          color: {
            field: "verdict",
            type: "nominal",
            scale: { domain: verdicts.map(([label]) => label!), range: verdicts.map(([, colour]) => colour!) },
            legend: { orient: "bottom" },
          },
        },
      },
      {
        mark: { type: "text", fontSize: 12, lineHeight: 16, color: ink, baseline: "middle", dy: -8 },
        encoding: { text: { field: "text" } },
      },
    ],
  };
}
