/** Measures how far a choice is from the thresholds. Closed forms only guide the search, and a run gives the verdict. */
import { metricNamed, worstSite } from "../../../bench/result/metric.ts";
import { parseThreshold, type Threshold } from "../../../bench/result/threshold.ts";
import { type Choice, type Row, type Statistic, toleratesRegionLoss } from "./row.ts";

export type Estimate = Readonly<Record<Statistic | "slowest", number> & { survives: boolean }>;

export function estimateIn(choice: Choice): Estimate {
  const { mean, p99, bySite } = choice.theory;
  return { mean, p99, slowest: Math.max(...Object.values(bySite)), survives: toleratesRegionLoss(choice) };
}

/** Returns a score, of which less is better. */
export type Order = (estimate: Estimate) => number;

/**
 * Returns orders whose firsts are worth a simulation: the best within the bounds on latency, and the best such choice that
 * survives the loss of any region. With bounds, they also give the best of all, and the one with the most room.
 */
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
  const within: Order = (one) => plain(one) + (share(one) < 1 ? 0 : 1e6 * share(one));
  const surviving: Order = (one) => within(one) + (one.survives ? 0 : 1e5);
  return [within, surviving, ...(bounds.length === 0 ? [] : [plain, (one: Estimate) => share(one) + plain(one) / 1e9])];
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
