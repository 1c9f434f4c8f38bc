/** Chooses one failover of a sweep, and draws its throughput over time. */
import type { TopLevelSpec } from "vega-lite";
import type { RunResult } from "../../bench/result/result.ts";
import { hadFailure } from "../findings/metrics.ts";
import { at, type Point, pointsOf } from "../findings/points.ts";
import { median } from "../../bench/result/interval.ts";
import { withRuns } from "../series/excerpt.ts";
import type { Setting } from "../series/setting.ts";
import type { Medium } from "./medium.ts";
import { throughputOverTime } from "./throughput-over-time.ts";

/** Each series takes a panel. */
const mostSeries = 4;

const stallIn = (runs: readonly RunResult[]): number => median(runs.map(({ longestStallMs }) => longestStallMs));

const spanAt = ({ entries }: Point): number => {
  const stalls = entries.map(({ runs }) => stallIn(runs));
  return Math.max(...stalls) - (stalls.length > 1 ? Math.min(...stalls) : 0);
};

/** Takes the point at which the series' stalls differ most, and the first run of each. Many series are thinned evenly. */
export function oneFailover(key: string, setting: Setting, medium: Medium): TopLevelSpec | null {
  const points = pointsOf(setting, key).filter(({ entries }) => entries.some(({ runs }) => runs.some(hadFailure)));
  const [point] = points.toSorted((a, b) => spanAt(b) - spanAt(a));
  if (point === undefined) return null;
  const sorted = point.entries.toSorted((a, b) => stallIn(a.runs) - stallIn(b.runs));
  const count = Math.min(mostSeries, sorted.length);
  const chosen = Array.from(
    { length: count },
    (_, i) => sorted[Math.round((i * (sorted.length - 1)) / (count - 1 || 1))]!,
  );
  const excerpts = [
    `one run ${at(point)}`,
    ...(count < sorted.length ? [`${count} of ${sorted.length} protocols`] : []),
  ];
  return throughputOverTime(
    { ...withRuns(setting, (run) => chosen.some(({ runs }) => runs[0] === run)), excerpts },
    medium,
  );
}
