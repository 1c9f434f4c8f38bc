/** The layout that two figures share to compare two latency distributions of each series. */
import type { TopLevelSpec } from "vega-lite";
import { figure, hover, words } from "./hover.ts";
import { percentileAxis, type PercentilePoint, percentileText } from "./percentile.ts";
import type { Setting } from "../series/setting.ts";
import type { Medium } from "./medium.ts";
import { panels, widthAmong } from "./panels.ts";
import { twoKinds, frame, pooled, seriesColour, unit } from "./theme.ts";
import { tailAxis } from "./value-axis.ts";

/** A point of one run of a series. The field that `CurvePair.field` names says which curve it is on. */
export interface CurveDatum extends PercentilePoint {
  readonly series: string;
  readonly run: number;
}

export interface CurvePair {
  readonly title: string;
  /** The title of the latency axis. */
  readonly latency: string;
  /** The field of the points that names their curve. */
  readonly field: string;
  /** The names of the two curves. */
  readonly solid: string;
  readonly dotted: string;
}

/**
 * Draws one panel per series, because the two curves are compared with each other, and one panel for all would have too
 * many lines. Returns null if there are no points.
 */
export const twoCurves = (
  setting: Setting,
  medium: Medium,
  points: readonly CurveDatum[],
  { title, latency, field, solid, dotted }: CurvePair,
): TopLevelSpec | null => {
  if (points.length === 0) return null;
  const names = setting.series.map((one) => one.label).filter((label) => points.some(({ series }) => series === label));
  const axis = tailAxis(
    "ms",
    unit(latency, setting, medium),
    points.map((point) => point.ms),
  );
  const width = widthAmong(Math.min(2, names.length), medium);
  const grid = { field: "series", names, columns: 2, width, height: medium.paper ? 90 : 160, y: axis };
  const { body, parts } = panels(points, grid, medium, (y) => ({
    mark: {
      type: "line",
      strokeJoin: "round",
      ...hover(percentileText, `datum[${words(field)}] + ' ' + ${figure("ms")} + ' ms'`),
    },
    encoding: {
      x: percentileAxis(points, true),
      y,
      color: { ...seriesColour(setting.series), legend: null },
      ...twoKinds(field, solid, dotted, medium),
      detail: { field: "run", type: "nominal" },
    },
  }));
  return { ...body, ...frame(pooled(title, setting), setting, medium, { parts }) };
};
