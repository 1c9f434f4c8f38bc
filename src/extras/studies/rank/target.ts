/** Measures how far a choice is from the thresholds. Closed forms only guide the search, and a run gives the verdict. */
import { metricNamed, worstSite } from "../../../bench/result/metric.ts";
import { parseThreshold, type Threshold } from "../../../bench/result/threshold.ts";
import type { Latency, Row, Statistic } from "./row.ts";

export type Estimate = Readonly<Record<Statistic | "slowest", number>>;

export const estimateIn = ({ mean, p99, bySite }: Latency): Estimate => ({
  mean,
  p99,
  slowest: Math.max(...Object.values(bySite)),
});

/** Returns a score, of which less is better. */
export type Order = (estimate: Estimate) => number;

/** Returns the order by the statistic, and with bounds on latency two more: the best within them, and the farthest within them. */
export function ordersOf(by: Statistic, thresholds: readonly Threshold[]): Order[] {
  const bounds = thresholds
    .filter(({ metric, operator }) => metricNamed(metric).unit === "ms" && operator.startsWith("<"))
    .map(({ metric, bound }) => {
      const typical = metric.startsWith(worstSite) ? "slowest" : "mean";
      return { bound: Math.max(bound, 0.001), figure: /mean|p50/i.test(metric) ? typical : "p99" } as const;
    });
  const plain: Order = (estimate) => estimate[by] + estimate.mean / 1e6;
  const share: Order = (estimate) =>
    bounds.reduce((most, { bound, figure }) => Math.max(most, estimate[figure] / bound), 0);
  if (bounds.length === 0) return [plain];
  return [plain, (one) => plain(one) + (share(one) < 1 ? 0 : 1e9 * share(one)), (one) => share(one) + plain(one) / 1e9];
}

/** Returns the share by which a row misses its worst threshold. */
export const missOf = ({ thresholds = [] }: Row): number =>
  Math.max(
    0,
    ...thresholds.map(({ held, measured, threshold }) => {
      const { bound } = parseThreshold(threshold);
      return held ? 0 : Math.abs((measured ?? Infinity) - bound) / (bound || 1);
    }),
  );
