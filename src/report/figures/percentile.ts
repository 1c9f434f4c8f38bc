/** The axes of latency distributions. That of the percentiles stretches the tail. */
import { type Curve, minBeyond } from "../../cluster/measure/distribution.ts";
import { unansweredIn } from "../../bench/result/metric.ts";
import type { RunResult } from "../../bench/result/result.ts";
import { figure } from "./hover.ts";
import { tailAxis } from "./value-axis.ts";

export interface PercentilePoint {
  /** -log10(1 - q), which is 1 at the 90th percentile, 2 at the 99th and 3 at the 99.9th. */
  readonly nines: number;
  readonly ms: number;
}

/**
 * Maps a curve to the percentile axis, as far as it has enough samples. After a fault, or if requests went unanswered, the few
 * slowest ones are what matters, so the curve is whole. Unanswered requests count as infinitely slow.
 */
export function trusted(
  curve: Curve | undefined,
  run: RunResult,
  unanswered: number,
  slowestMs: number,
): PercentilePoint[] {
  if (!curve?.count) return [];
  const { count, points, tail } = curve;
  const answered = tail ? 1 : count / (count + unanswered);
  const end = [
    { percentile: 100 - 50 / count, ms: slowestMs },
    ...(unanswered > 0 ? [{ percentile: 100, ms: Infinity }] : []),
  ];
  const shown = isWhole(run)
    ? [...points.filter(({ percentile }) => tail || percentile < end[0]!.percentile), ...(tail ?? end)]
    : points.filter(({ percentile }) => Math.round(count * (1 - percentile / 100)) >= minBeyond);
  // A single point draws no line.
  if (shown.length < 2) return [];
  return shown.map(({ percentile, ms }) => ({ nines: -Math.log10(1 - (answered * percentile) / 100), ms }));
}

export const isWhole = (run: RunResult): boolean => run.faults !== null || unansweredIn(run) > 0;

const percentileOf = (nines: string, digits: number): string =>
  `format(100 * (1 - pow(10, -${nines})), '.${digits}~r')`;

/** An expression that names a row's percentile. */
export const percentileText = `'percentile ' + ${percentileOf("datum.nines", 5)}`;

/** Returns the horizontal axis, wide enough for the longest curve. */
export function percentileAxis(points: readonly PercentilePoint[], narrow = false) {
  const most = points.reduce((high, point) => Math.max(high, point.nines), 1);
  // Round away floating-point error, or a whole number of nines would lose its tick.
  const end = Math.abs(most - Math.round(most)) < 1e-9 ? Math.round(most) : most;
  const ticks = [0, -Math.log10(0.5)];
  for (let nines = 1; nines <= end; nines++) ticks.push(nines);
  return {
    field: "nines",
    type: "quantitative" as const,
    scale: { domain: [0, end], nice: false },
    axis: {
      title: narrow ? "percentile" : "percentile of operations, tail stretched",
      labelOverlap: "greedy" as const,
      values: ticks,
      labelExpr: percentileOf("datum.value", 9),
    },
  };
}

/** Returns the vertical axis, and the points within it. Those of unanswered requests lie at its top, above all others. */
export function latencyAxis<T extends PercentilePoint>(title: string, all: readonly T[]) {
  const latencies = all.flatMap(({ ms }) => (ms < Infinity ? ms : []));
  const isCut = latencies.length < all.length;
  const axis = tailAxis(
    "ms",
    title,
    isCut ? [...latencies, 2 * latencies.reduce((a, b) => Math.max(a, b), 1)] : latencies,
  );
  const top = { ms: axis.scale.domain[1]!, isUnanswered: true };
  return {
    axis,
    rows: all.map((point): T => (point.ms < Infinity ? point : { ...point, ...top })),
    key: isCut ? ["A curve rises to the top of its plot where the requests without a reply begin."] : [],
  };
}

/** An expression for a row's latency. */
export const latencyText = `(datum.isUnanswered ? 'no reply' : ${figure("ms")} + ' ms')`;
