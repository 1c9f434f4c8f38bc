/** The layers that draw each series as a line with marks. */
import type { Series, Setting } from "../series/setting.ts";
import { byContrast } from "../series/style.ts";
import type { hover } from "./hover.ts";
import type { lineLegend } from "./labels.ts";
import type { Medium } from "./medium.ts";
import { alarm, ink, seriesColour, seriesStyle } from "./theme.ts";

const markWidth = 7.5;

/** Series that differ by at most this share at every point are one line. */
const invisible = 0.01;

const isClose = (a: unknown, b: unknown): boolean => a === b || Math.abs(Number(a) / Number(b) - 1) <= invisible;
const isEqual = (a: unknown[], b: unknown[]): boolean =>
  a.length === b.length && a.every((one, i) => isClose(one, b[i]));

/**
 * Keeps one line for each set of equal series, and labels it with all their names. It has the style of the one that comes
 * first in the palette. `setting` gives each of them that label, by which the page finds the line.
 */
export function joined<T extends { readonly series: string }>(all: readonly T[], whole: Setting) {
  const bySeries = Map.groupBy(all, ({ series }) => series);
  const valuesOf = ({ label }: Series) =>
    bySeries.get(label)!.flatMap((point) => Object.entries({ ...point, series: "" }).flat());
  const sets: Series[][] = [];
  for (const one of whole.series.filter(({ label }) => bySeries.has(label))) {
    const set = sets.find((others) => others.every((other) => isEqual(valuesOf(one), valuesOf(other))));
    if (set === undefined) sets.push([one]);
    else set.push(one);
  }
  const labels = new Map(
    sets.flatMap((set) => set.map((one) => [one.label, set.map(({ label }) => label).join(", ")])),
  );
  const kept = sets.map((set) => set.toSorted((a, b) => byContrast(a.style.colour, b.style.colour))[0]!);
  const relabelled = (one: Series): Series => ({ ...one, label: labels.get(one.label) ?? one.label });
  return {
    points: all.flatMap((point) =>
      kept.some(({ label }) => label === point.series) ? { ...point, series: labels.get(point.series)! } : [],
    ),
    series: kept.map(relabelled),
    setting: { ...whole, series: whole.series.map(relabelled) },
    notes: kept.length < labels.size ? [`Curves within ${100 * invisible} % of each other share a line.`] : [],
  };
}

type Legend = ReturnType<typeof lineLegend> | null;

export function lineLayer(series: readonly Series[], legend: Legend, encoding: object = {}, tip = {}) {
  const style = { color: { ...seriesColour(series), legend }, strokeDash: seriesStyle(series, "dash") };
  return {
    mark: { type: "line" as const, strokeWidth: 2, strokeJoin: "round" as const, ...tip },
    encoding: { ...style, detail: { field: "stretch", type: "nominal" as const }, ...encoding },
  };
}

export function markLayer(series: readonly Series[], legend: Legend, tip?: ReturnType<typeof hover>) {
  return {
    mark: { type: "point" as const, filled: true, opacity: 1, ...tip },
    encoding: {
      color: { ...seriesColour(series), legend },
      shape: seriesStyle(series, "shape"),
      size: { value: { expr: `pow(datum.width || ${markWidth}, 2)` } },
    },
  };
}

/** Draws the bounds of repeated runs, which are the fields `low` and `high` unless `encoding` says otherwise. */
export function boundsLayer(
  series: readonly Series[],
  legend: Legend,
  encoding: object = { y: { field: "low", type: "quantitative" }, y2: { field: "high" } },
) {
  return {
    transform: [{ filter: "datum.runs > 1" }],
    mark: { type: "rule" as const, strokeWidth: 1.3 },
    encoding: { color: { ...seriesColour(series), legend }, ...encoding },
  };
}

/** Returns layers of rings around the points that show the load generator or an accident instead of the protocol. */
export function limitedLayer<Encoding extends object>(
  points: readonly Partial<Readonly<Record<"limited" | "accident", boolean | undefined>>>[],
  encoding: Encoding,
  { paper }: Medium,
) {
  const unsaturated = `limited by the load generator${paper ? "" : ": the protocol was not saturated"}`;
  const rings = [
    { field: "limited" as const, colour: alarm, datum: unsaturated },
    { field: "accident" as const, colour: ink, datum: "disturbed run: not ranked" },
  ].filter(({ field }) => points.some((point) => point[field]));
  const scale = { domain: rings.map(({ datum }) => datum), range: rings.map(({ colour }) => colour) };
  const legend = {
    orient: "top" as const,
    symbolType: "circle",
    symbolSize: 160,
    symbolFillColor: "transparent",
    ...(rings.length > 1 && { columns: 1 }),
  };
  return rings.map(({ field, datum }) => ({
    transform: [{ filter: `datum.${field}` }, { calculate: JSON.stringify(datum), as: "ring" }],
    mark: { type: "point" as const, filled: false, size: 260, strokeWidth: 1.3, opacity: 1 },
    encoding: { ...encoding, stroke: { field: "ring", type: "nominal" as const, scale, legend } },
  }));
}
