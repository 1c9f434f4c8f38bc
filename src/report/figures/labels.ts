/** Fits the labels and legends of figures into the room that they have. */
import type { Series } from "../series/setting.ts";
import { cached } from "../series/cached.ts";
import { valueNamed } from "../series/spoken.ts";
import { panelName } from "../series/sweep-points.ts";
import type { SeriesStyle } from "../series/style.ts";
import { brokenUp } from "../text.ts";
import { advance } from "./font.ts";
import { columnWidth, type Medium, smallestText, stretched } from "./medium.ts";
import { alarm, ink } from "./theme.ts";

/** Bold text, and text on screen, is at most this much wider than `wrap` measures it. */
export const boldRatio = 1.15;

const widthOf = (text: string): number => advance(text, smallestText);

/** A word that is wider than this, in px, would push the plot out of a paper's column. */
const widestWord = 150;

/** Breaks a text into lines of at most `width` px. A wider word stays whole, unless it exceeds `widestWord`. */
export function wrap(text: string, width: number): string[] {
  const words = text.split(" ");
  const whole = words.filter((word) => widthOf(word) <= widestWord);
  return brokenUp(words, (line) => widthOf(line) <= width || whole.some((word) => word.startsWith(line)));
}

const variedIn = cached((series: readonly Series[]) => {
  const runs = series.flatMap((one) => one.runs.map(({ result }) => result));
  const varied = runs.flatMap((run) => Object.entries(run.varied ?? {}));
  return { runs, values: new Map(varied.map(([key, value]) => [panelName({ [key]: value }), [key, value] as const])) };
});

/** Rewords the name of a panel of these series for readers, from "valueBytes 4096" to "4 KiB values". */
export function spoken(panel: string, series: readonly Series[]): string {
  const { runs, values } = variedIn(series);
  return panel.replaceAll(/[^,: ](?:[^,:]|,(?=\d))*/g, (part) => {
    const named = values.get(part);
    return named ? valueNamed(...named, runs) : part;
  });
}

/** Returns an expression that gives each of `values` its own result. */
export function lookUp(values: readonly unknown[], results: readonly unknown[]): string {
  // Vega refuses an object with a key such as "then" or "constructor", so the results are looked up by their index.
  return `${JSON.stringify(results)}[indexof(${JSON.stringify(values)}, datum.value)]`;
}

/** On screen, the name of a row is broken into lines of this many px. */
export const widestName = 200;

/** Returns the vertical axis and the height of each of `charts` stacked charts with a horizontal bar for each label. */
export function nameRows(labels: readonly string[], medium: Medium, charts = 1) {
  const { paper } = medium;
  const texts = labels.map((label) => wrap(label, paper ? 120 : widestName));
  const axis = {
    title: null,
    domain: false,
    ticks: false,
    labelPadding: 6,
    labelExpr: lookUp(labels, texts),
    // Vega centres only the first line of a label.
    labelOffset: {
      expr: lookUp(
        labels,
        texts.map(({ length }) => -7 * (length - 1)),
      ),
    },
    labelColor: { condition: { test: "indexof(datum.value, '✗') >= 0", value: alarm }, value: ink },
  };
  const step = stretched(4 + 14 * Math.max(...texts.map(({ length }) => length)), charts * labels.length, medium);
  return { y: { field: "series", type: "nominal" as const, sort: [...labels], axis }, height: { step } };
}

export interface LegendEntry {
  readonly label: string;
  /** An SVG path, in which a mark reaches from -1 to 1. */
  readonly symbol: string;
}

/** The size in px of a unit of a legend's symbols, and half the length of its lines in these units. */
const symbolUnit = 4;
const halfLine = 3.5;

/** Arranges entries of these widths in the fewest rows. If it saves a row, the widest entries share a column. */
function gridOf(widths: readonly number[], room: number) {
  const given = [...widths.keys()];
  const byWidth = given.toSorted((a, b) => widths[b]! - widths[a]!);
  // Trying the numbers of rows, rather than of columns, gives rows of about the same length.
  for (let rows = 1; rows < widths.length; rows++) {
    const places = [...Map.groupBy(given, (place) => place % Math.ceil(widths.length / rows)).values()];
    const order = [given, given.map((place) => byWidth[places.flat().indexOf(place)]!)].find(
      (one) => places.reduce((sum, column) => sum + Math.max(...column.map((at) => widths[one[at]!]!)), 0) <= room,
    );
    if (order) return { columns: places.length, order };
  }
  return { columns: 1, order: given };
}

/** Returns a legend above the figure, with as many columns as fit. `line` is true if its symbols have lines. */
export function legendOf(entries: readonly LegendEntry[], { paper, width }: Medium, line = false) {
  const labels = entries.map(({ label }) => label);
  const half = symbolUnit * (line ? halfLine : 1.2);
  const columnPadding = paper ? 7 : 14;
  const room = paper ? columnWidth - 18 : width + 40;
  const texts = labels.map((label) => wrap(label, paper ? 185 : 280));
  const widths = texts.map((lines) => 2 * half + 4 + Math.max(...lines.map(widthOf)) * (paper ? 1 : 13 / smallestText));
  const { columns, order } = gridOf(
    widths.map((one) => one + columnPadding),
    room + columnPadding,
  );
  return {
    orient: "top" as const,
    columns,
    values: order.map((index) => labels[index]!),
    columnPadding,
    gridAlign: "each" as const,
    labelExpr: lookUp(labels, texts),
    labelOffset: half - symbolUnit + 3,
    symbolType: {
      expr: lookUp(
        labels,
        entries.map(({ symbol }) => symbol),
      ),
    },
    symbolSize: (2 * symbolUnit) ** 2,
    symbolStrokeWidth: 0,
  };
}

/** Returns a legend that shows each series' mark on a piece of its line. */
export function lineLegend(series: readonly Series[], medium: Medium) {
  return legendOf(
    series.map(({ label, style }) => ({ label, symbol: markOnLine(style) })),
    medium,
    true,
  );
}

/** A legend's symbol is one filled path, so the dashes are rectangles. The pattern is shrunk to fit twice. */
function markOnLine({ shape, dash }: SeriesStyle): string {
  const start = dash.length === 0 ? 0.9 : 1.3;
  const pattern = dash.length === 0 ? [Infinity] : dash.map((px) => (0.6 * px) / symbolUnit);
  let path = `${shape}M${-halfLine},0M${halfLine},0`;
  for (let at = start, i = 0; at < halfLine; at += pattern[i++ % pattern.length]!) {
    if (i % 2 === 1) continue;
    const [from, to] = [at, Math.min(halfLine, at + pattern[i % pattern.length]!)].map((x) => x.toFixed(2));
    path += `M${from},-.25H${to}V.25H${from}ZM-${to},-.25H-${from}V.25H-${to}Z`;
  }
  return path;
}
