/** The figures that compare two latency distributions of each series. */
import type { TopLevelSpec } from "vega-lite";
import { type Statistic, unansweredIn } from "../../bench/result/metric.ts";
import type { LatencySummary } from "../../cluster/measure/latency.ts";
import { hover, words } from "./hover.ts";
import {
  latencyAxis,
  latencyText,
  percentileAxis,
  type PercentilePoint,
  percentileText,
  trusted,
} from "./percentile.ts";
import type { Setting } from "../series/setting.ts";
import type { MeasuredRun } from "../series/source.ts";
import { type Medium, stretched } from "./medium.ts";
import { panels, widthAmong } from "./panels.ts";
import { anyLatency, axisTitle, twoKinds, frame, pooled, seriesColour } from "./theme.ts";

/** Shows how much later commands are executed than they are committed. */
export const latencyCommitExecute = twoCurves.bind(null, {
  title: "Latency to commit and to execution, by percentile",
  field: "kind",
  names: ["execute", "commit"],
  curvesOf: ({ curves, result }) =>
    (["execute", "commit"] as const).map((kind) =>
      trusted(curves[kind], result, unansweredIn(result), result.latencyMs[kind].max),
    ),
});

/** Shows latency from the intended send, beside what a closed-loop client would have measured. */
export const latencyOpenLoop = twoCurves.bind(null, {
  title: "Open loop: response latency, and what coordinated omission hides of it",
  field: "clock",
  names: ["from the intended send", "as a closed loop shows it"],
  curvesOf: ({ result, result: { openLoop, latencyMs, failed, unknown } }) =>
    openLoop
      ? [
          trusted(curveOf(latencyMs.response), result, unansweredIn(result), latencyMs.response.max),
          trusted(curveOf(openLoop.coordinatedMs), result, failed + unknown, openLoop.coordinatedMs.max),
        ]
      : [],
});

const percentiles = { p50: 50, p90: 90, p95: 95, p99: 99, p999: 99.9 } as const;

const curveOf = (summary: LatencySummary) => ({
  count: summary.count,
  points: Object.entries(percentiles).map(([name, percentile]) => ({ percentile, ms: summary[name as Statistic] })),
});

interface CurvePair {
  readonly title: string;
  /** The field of the points that names their curve. */
  readonly field: string;
  readonly names: readonly [solid: string, dotted: string];
  /** Returns the curves of a run in the order of their names. */
  readonly curvesOf: (run: MeasuredRun) => PercentilePoint[][];
}

/**
 * Draws one panel per series, because the two curves are compared with each other, and one panel for all would have too
 * many lines. Returns null if there are no points.
 */
function twoCurves(pair: CurvePair, setting: Setting, medium: Medium): TopLevelSpec | null {
  const { title, field, curvesOf } = pair;
  const points = setting.series.flatMap(({ label: series, runs }) =>
    runs.flatMap((one, run) =>
      curvesOf(one).flatMap((all, i) => all.map((at) => ({ series, run, [field]: pair.names[i], ...at }))),
    ),
  );
  if (points.length === 0) return null;
  const names = setting.series.map((one) => one.label).filter((label) => points.some(({ series }) => series === label));
  const { axis, rows, key } = latencyAxis(axisTitle(anyLatency, setting), points);
  const width = widthAmong(Math.min(2, names.length), medium);
  const height = stretched(90, Math.ceil(names.length / 2), medium);
  const grid = { field: "series", names, columns: 2, width, height, y: axis };
  const { body, parts } = panels(rows, grid, medium, (y) => ({
    mark: {
      type: "line",
      strokeJoin: "round",
      ...hover(percentileText, `datum[${words(field)}] + ' ' + ${latencyText}`),
    },
    encoding: {
      x: percentileAxis(points, true),
      y,
      color: { ...seriesColour(setting.series), legend: null },
      ...twoKinds(field, ...pair.names, medium),
      detail: { field: "run", type: "nominal" },
    },
  }));
  return { ...body, ...frame(pooled(title, setting), setting, medium, { key, parts }) };
}
