/** Draws the figures of paired runs: ratios to the first protocol with their intervals, around a line at 1. */
import type { TopLevelSpec } from "vega-lite";
import { isGeneratorLimited } from "../../bench/analysis/caveats.ts";
import { isOffered } from "../../bench/analysis/lead.ts";
import { type Capacities, estimateOf } from "../findings/capacity.ts";
import { nounOf, type PairedMeasure, knownRatioOf, relativesOf, verdictText } from "../findings/paired.ts";
import { pointsOf } from "../findings/points.ts";
import { capitalized, phrase } from "../findings/words.ts";
import { distinct } from "../../sdk/core/lists.ts";
import { valueTitle } from "../series/names.ts";
import type { Setting } from "../series/setting.ts";
import type { SweepAxis } from "../series/sweep.ts";
import { titleOf, valuesIn, valueText } from "../series/sweep-points.ts";
import { hover, spreadText, sweptPosition, words } from "./hover.ts";
import { lineLegend, lookUp, nameRows } from "./labels.ts";
import { boundsLayer, limitedLayer, lineLayer, markLayer } from "./lines.ts";
import type { Medium } from "./medium.ts";
import { layoutOf, panels } from "./panels.ts";
import { frame, muted } from "./theme.ts";
import { withGaps } from "../series/plotted.ts";
import { axisOver, fractionOf, numericAxis, ratioRange } from "./value-axis.ts";
import { inTurns } from "./overlap.ts";

const notes = ["Geometric means over the starts, with 95 % confidence intervals."];
const valueTip = `${spreadText("ratio", "low", "high", "")} + ', ' + datum.verdict`;

/** Draws a row for each series. */
export function pairedRows(measure: PairedMeasure, setting: Setting, medium: Medium): TopLevelSpec | null {
  const chart = chartOf(measure, null, setting);
  if (chart === null) return null;
  const { series, title, axis, against } = chart;
  const rows = chart.rows.map((row) => ({ ...row, label: phrase(row.series, against(row.baseline)) }));
  const body = rowChart(rows, series, axis, measure.noun, medium);
  return { ...frame(title, withGaps(setting, measure.of), medium, { notes }), ...body };
}

/** Draws such rows for each curve of a sweep over clients, on an axis of its own. */
export function capacityRatios(
  { bound, panels: all }: Capacities,
  setting: Setting,
  medium: Medium,
): TopLevelSpec | null {
  const vconcat = all.map(({ settings, all: capacities }) => {
    const rows = capacities.map((one) => {
      const { ratio, low = ratio, high = ratio } = { ...one.lead, ...one.lead.interval };
      const label =
        setting.series.find(({ runs }) => runs.some(({ result }) => result.sites === one.runs[0]!.sites))?.label ??
        one.name;
      const verdict = phrase(estimateOf(one), one.reachedBound ? "" : "(bound not reached)");
      return {
        series: label,
        label,
        ratio,
        low,
        high,
        verdict,
        runs: one.runs.length,
        limited: one.runs.some(isGeneratorLimited),
      };
    });
    const axis = ratioAxis(rows, `capacity relative to ${capacities[0]!.relativeTo}`);
    const title = { text: settings, fontSize: 13, offset: 5, frame: "group" as const };
    return { title, ...rowChart(rows, setting.series, axis, "capacity", medium, all.length) };
  });
  return all.length === 0
    ? null
    : { ...frame(`Highest throughput within ${bound}`, setting, medium, { notes }), vconcat };
}

function rowChart(
  rows: readonly { readonly label: string; readonly limited: boolean }[],
  series: Setting["series"],
  axis: ReturnType<typeof ratioAxis>,
  noun: string,
  medium: Medium,
  charts = 1,
) {
  const { y, height } = nameRows(
    rows.map(({ label }) => label),
    medium,
    charts,
  );
  // On screen, each row has its verdict on the right.
  const width = medium.width - (medium.paper ? 60 : 170);
  const verdicts = {
    mark: { type: "text" as const, align: "left" as const, dx: 12 },
    encoding: { x: { value: width }, text: { field: "verdict" } },
  };
  const layer = [
    boundsLayer(series, null, { x: { field: "low", type: "quantitative" }, x2: { field: "high" } }),
    markLayer(series, null, hover(words(noun), valueTip)),
    ...limitedLayer(rows, {}, medium),
    ...(medium.paper ? [] : [verdicts]),
  ];
  const encoding = { x: axis, y: { ...y, field: "label" } };
  return { width, height, data: { values: rows }, layer: [lineAtOne("x"), { encoding, layer }] };
}

function ratioAxis(rows: readonly { readonly low: number; readonly high: number }[], title: string) {
  const range = ratioRange(rows.flatMap(({ low, high }) => [low, high]));
  const { axis, scale, ...rest } = axisOver("ratio", title, range);
  return { ...rest, axis: { ...axis, grid: true }, scale: { ...scale, ...(!range.logarithmic && { zero: false }) } };
}

/** Draws the ratios along a sweep's axis, with a panel for each combination of the other varied keys. */
export function pairedOver(
  { key, kind }: SweepAxis,
  measure: PairedMeasure,
  setting: Setting,
  medium: Medium,
): TopLevelSpec | null {
  const chart = chartOf(measure, key, setting);
  if (chart === null) return null;
  const { series, title, axis, against } = chart;
  const xs = valuesIn(setting.runs, key);
  // An axis of words has no positions between its values, so intervals may stand side by side there.
  const dxOf = (label: string): number =>
    kind !== "bars" ? 0 : 8 * (series.findIndex((one) => one.label === label) - (series.length - 1) / 2);
  const all = chart.rows.map((row) => ({
    ...row,
    panel: phrase(row.panel, against(row.baseline)),
    dx: dxOf(row.series),
  }));
  const range = ratioRange(all.flatMap(({ low, high }) => [low, high]));
  const { points: rows, notes: shared } = inTurns(all, ({ panel, x, dx, ratio }) => ({
    panel,
    at: `${x} ${dx}`,
    shares: [fractionOf(range, ratio)],
  }));
  const names = distinct(rows.map(({ panel }) => panel));
  const legend = lineLegend(series, medium);
  const grid = { field: "panel", names, series, ...layoutOf(names.length, medium), y: axis };
  const { body, parts } = panels(rows, grid, medium, (y) => ({
    layer: [
      lineAtOne("y"),
      {
        encoding: {
          x: kind !== "bars" ? numericAxis(key, xs as number[], setting.runs) : wordAxis(key, xs, setting),
          y,
        },
        layer: [
          ...(kind !== "bars" ? [lineLayer(series, legend)] : []),
          boundsLayer(series, legend),
          markLayer(series, legend, hover(sweptPosition(key, setting), valueTip)),
          ...limitedLayer(rows, {}, medium),
        ].map((layer) => ({ ...layer, mark: { ...layer.mark, xOffset: { expr: "datum.dx" } } })),
      },
    ],
  }));
  return {
    ...body,
    ...frame(`${title} by ${titleOf(key, setting.runs)}`, withGaps(setting, measure.of), medium, {
      notes: [...notes, ...shared],
      parts,
    }),
  };
}

/** Returns what both figures need, or null if there is no ratio to show. */
function chartOf(measure: PairedMeasure, key: string | null, setting: Setting) {
  if (setting.runs.every(({ pairing }) => !pairing) || isOffered(measure, setting.runs)) return null;
  const rows = pointsOf(setting, key).flatMap(({ x, panel, entries }) =>
    relativesOf(entries).flatMap((one) => {
      const ratio = knownRatioOf(measure, one);
      if (ratio === null) return [];
      return {
        series: one.name,
        baseline: one.baseline.name,
        x,
        panel,
        ...ratio,
        runs: one.samples.length,
        verdict: verdictText(measure, one),
        limited: one.runs.some(isGeneratorLimited),
      };
    }),
  );
  if (rows.length === 0) return null;
  const baselines = distinct(rows.map(({ baseline }) => baseline));
  const direction = `${measure.better === "more" ? "above" : "below"} 1 is faster`;
  const reference = baselines.length === 1 ? baselines[0]! : "the first protocol";
  return {
    rows,
    series: setting.series.filter(({ label }) => rows.some(({ series }) => series === label)),
    title: `${capitalized(nounOf(measure, setting.runs))} relative to ${reference}`,
    axis: ratioAxis(rows, `ratio of ${measure.noun}, ${direction}`),
    against: (baseline: string): string => (baselines.length === 1 ? "" : `relative to ${baseline}`),
  };
}

function lineAtOne(channel: "x" | "y") {
  return {
    transform: [{ aggregate: [], groupby: ["panel"] }],
    mark: { type: "rule" as const, color: muted, strokeWidth: 1.5 },
    encoding: { [channel]: { datum: 1, type: "quantitative" } },
  };
}

function wordAxis(key: string, xs: readonly (string | number)[], setting: Setting) {
  const labels = xs.map((x) => valueTitle(key, x, setting.runs) ?? valueText(key, x));
  const axis = {
    title: titleOf(key, setting.runs),
    labelAngle: labels.join("").length > 30 ? -90 : 0,
    labelExpr: lookUp(xs, labels),
  };
  return { field: "x", type: "ordinal", scale: { type: "point", domain: xs, padding: 0.5 }, axis };
}
