/** Draws groups of bars, with a bar and a whisker for each series. */
import { distinct } from "../../sdk/core/lists.ts";
import type { Series } from "../series/setting.ts";
import { advance } from "./font.ts";
import type { hover } from "./hover.ts";
import { type LegendEntry, legendOf, lookUp, wrap } from "./labels.ts";
import { limitedLayer } from "./lines.ts";
import { type Medium, smallestText, stretched } from "./medium.ts";
import { panels, widthAmong } from "./panels.ts";
import { ink, seriesStyle } from "./theme.ts";
import type { axisOver } from "./value-axis.ts";

export interface Bar {
  readonly panel: string;
  readonly series: string;
  /** The name of the bar's group. */
  readonly x: string | number;
  readonly median: number;
  /** The ends of the whisker. */
  readonly low: number;
  readonly high: number | null;
  /** The height of a mark on the whisker. */
  readonly mean?: number | null;
  /** The height of a line across the group. */
  readonly floor?: number | null;
  readonly accident?: true;
}

export interface BarChart {
  readonly series: readonly Series[];
  /** The groups in their order, with their labels and the title of their axis. */
  readonly groups: readonly (string | number)[];
  readonly labels: readonly string[];
  readonly title: string | null;
  /** If this is set, three or more panels that have all groups in one row name them only below the last one. */
  readonly sharesLabels?: boolean;
  readonly y: ReturnType<typeof axisOver>;
  readonly tip: ReturnType<typeof hover>;
  /** The entries of the legend that explain the whiskers and the line across a group. */
  readonly extras: readonly LegendEntry[];
}

/** The limits in px of the room for a bar. Groups that would need thinner bars continue in another row. */
const thinnest = 5;
const thickest = 22;
/** The share of a group's room that separates it from the next. */
const padding = 0.14;

/** No series has this open arrowhead, nor a mark that resembles it. */
export const meanMark = "M-1,-1.2L1.1,0L-1,1.2V.6L.05,0L-1,-.6Z";

const at = (field: string) => ({ field, type: "quantitative" });

/** Returns the offsets of a horizontal line that reaches `half` px to each side. */
const across = (half: number, offset = "0") => ({
  xOffset: { expr: `${offset} - ${half}` },
  x2Offset: { expr: `${offset} + ${half}` },
});

export function groupedBars(bars: readonly Bar[], chart: BarChart, medium: Medium) {
  const { series, groups, labels, title, tip, extras } = chart;
  const panelNames = distinct(bars.map(({ panel }) => panel));
  // The rows must not depend on the exact width in a paper, which is adjusted for each part of a figure.
  const room = medium.paper ? 280 : medium.width;
  const narrowestGroup = Math.max(20, (series.length * thinnest) / (1 - padding));
  const fitting = Math.max(1, Math.floor(room / narrowestGroup));
  const perRow = Math.ceil(groups.length / Math.ceil(groups.length / fitting));
  // Spaces distinguish the rows of one panel.
  const rows = bars.map((bar) => ({ ...bar, panel: bar.panel + " ".repeat(groups.indexOf(bar.x) / perRow) }));
  const names = distinct(rows.map(({ panel }) => panel)).sort(
    (a, b) => panelNames.indexOf(a.trimEnd()) - panelNames.indexOf(b.trimEnd()) || a.length - b.length,
  );
  const columns = !medium.paper && names.length > 1 && groups.length * narrowestGroup <= widthAmong(2, medium) ? 2 : 1;
  const width = widthAmong(columns, medium);
  const height = stretched(names.length === 1 ? 150 : 100, Math.ceil(names.length / columns), medium);
  const band = width / perRow;
  const bar = Math.min(thickest, (band * (1 - padding)) / series.length);
  const words = labels.flatMap((label) => label.split(" "));
  const isTurned = words.some((word) => advance(word, smallestText) > band - 3);
  // If one label needs a second line, all get one, so that they look alike.
  const isBroken = labels.some((label) => advance(label, smallestText) > band - 3);
  const roomOf = (label: string): number => Math.min(band - 3, advance(label, smallestText) - (isBroken ? 1 : 0));
  const texts = labels.map((label) => wrap(label, isTurned ? 120 : roomOf(label)));
  const below = Math.max(...texts.map((lines) => (isTurned ? advance(lines[0]!, smallestText) : 14 * lines.length)));

  const entries = [...series.map(({ label, style }) => ({ label, symbol: style.shape })), ...extras];
  const color = {
    field: "series",
    type: "nominal",
    scale: {
      domain: entries.map(({ label }) => label),
      range: entries.map((_, i) => series[i]?.style.colour ?? ink),
    },
    legend: legendOf(entries, medium),
  };
  const place = `indexof(${JSON.stringify(series.map(({ label }) => label))}, datum.series)`;
  const xOffset = { expr: `(${place} - ${(series.length - 1) / 2}) * ${bar}` };
  const isLogarithmic = chart.y.scale.type === "log";
  const isShared = chart.sharesLabels && names.length > 2 && perRow === groups.length;
  const x = {
    field: "x",
    type: "ordinal",
    sort: groups,
    scale: { type: "point", padding: 0.5 },
    axis: {
      title,
      ticks: false,
      labelPadding: isLogarithmic ? 4 : isShared ? 2 : 14,
      ...(isShared && { domain: false }),
      labelExpr: lookUp(groups, texts),
      labelAngle: isTurned ? -90 : 0,
      labelOverlap: false,
    },
  };
  const lowest = (1.5 * chart.y.axis.values.at(-1)!) / height;
  const whiskered = [{ filter: "datum.high > datum.low" }];
  const size = Math.min(56, Math.max(24, bar ** 2 * 0.8));
  const grid = { field: "panel", names, columns, width, height };
  const own = isShared ? {} : { ownAxis: 14 + below + (title === null ? 0 : 20) };
  return panels(rows, { ...grid, series, y: chart.y, ...own }, medium, (y) => ({
    encoding: { x },
    layer: [
      // A bar's length is meaningless if the axis does not start at zero, so a logarithmic axis has only marks.
      ...(isLogarithmic
        ? []
        : [
            { mark: { type: "bar", size: bar * 0.88, xOffset, ...tip }, encoding: { y: { ...y, stack: null }, color } },
            // A bar that is too low to see gets a line, or it would look like a missing value.
            {
              transform: [{ filter: `datum.median < ${lowest}` }],
              mark: { type: "rule", strokeWidth: 2, ...across(bar * 0.44, xOffset.expr) },
              encoding: { y: { value: height - 0.5 }, x2: { field: "x" }, color },
            },
          ]),
      {
        transform: whiskered,
        mark: { type: "rule", strokeWidth: 0.8, color: ink, xOffset },
        encoding: { y: at("low"), y2: { field: "high" } },
      },
      {
        transform: whiskered,
        mark: { type: "rule", strokeWidth: 0.8, color: ink, ...across(Math.min(3, bar * 0.36), xOffset.expr) },
        encoding: { y: at("high"), x2: { field: "x" } },
      },
      ...(bars.some(({ mean }) => mean)
        ? [
            {
              transform: [{ filter: "isValid(datum.mean)" }],
              mark: { type: "point", shape: meanMark, filled: true, opacity: 1, size: 40, color: ink, xOffset },
              encoding: { y: at("mean") },
            },
          ]
        : []),
      // Each bar has its series' mark below it, which identifies it in print without colour.
      {
        mark: { type: "point", filled: true, opacity: 1, size, xOffset, ...(isLogarithmic && tip) },
        encoding: { y: isLogarithmic ? y : { value: height + 7 }, color, shape: seriesStyle(series, "shape") },
      },
      {
        transform: [{ filter: "isValid(datum.floor)" }, { aggregate: [], groupby: ["panel", "x", "floor"] }],
        mark: { type: "rule", strokeWidth: 1.2, color: ink, ...across((bar * series.length) / 2 + 2) },
        encoding: { y: at("floor"), x2: { field: "x" } },
      },
      ...limitedLayer(bars, { y: at("median") }, medium).map((layer) => ({
        ...layer,
        mark: { ...layer.mark, xOffset },
      })),
    ],
  }));
}
