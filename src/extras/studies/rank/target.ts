/** Holds a choice against the thresholds. Closed forms only guide the search, and a run gives the verdict. */
import { notable } from "../../../bench/analysis/lead.ts";
import { metricNamed, worstSite } from "../../../bench/result/metric.ts";
import type { RunResult, ThresholdVerdict } from "../../../bench/result/result.ts";
import { extremesOf } from "../../../bench/result/sampling.ts";
import { checkThresholds, parseThreshold, type Threshold } from "../../../bench/analysis/threshold.ts";
import type { Verdict } from "./preference.ts";
import type { Latency, Statistic } from "./row.ts";
import { together } from "./together.ts";

export type Estimate = Readonly<Record<Statistic | "slowest", number>>;

export const estimateIn = ({ mean, p99, bySite }: Latency): Estimate => ({
  mean,
  p99,
  slowest: Math.max(...Object.values(bySite)),
});

/** The estimate of a cluster that has stopped. */
export const stopped: Estimate = { mean: Infinity, p99: Infinity, slowest: Infinity };

export class Goal {
  readonly by: Statistic;
  readonly thresholds: readonly Threshold[];
  /** The bounds on latency, each with the figure of a closed form that is nearest to its metric. */
  readonly #bounds: readonly { readonly bound: number; readonly figure: keyof Estimate }[];

  constructor(by: Statistic, thresholds: readonly Threshold[]) {
    this.by = by;
    this.thresholds = thresholds;
    this.#bounds = thresholds
      .filter(({ metric, operator }) => metricNamed(metric).unit === "ms" && operator.startsWith("<"))
      .map(({ metric, bound }) => {
        const typical = metric.startsWith(worstSite) ? "slowest" : "mean";
        return { bound: Math.max(bound, 0.001), figure: /mean|p50/i.test(metric) ? typical : "p99" };
      });
  }

  get hasTarget(): boolean {
    return this.thresholds.length > 0;
  }

  /** Returns the share of its tightest bound that an estimate takes. */
  shareOf(estimate: Estimate): number {
    let most = 0;
    for (const { bound, figure } of this.#bounds) most = Math.max(most, estimate[figure] / bound);
    return most;
  }

  /** An estimate just beyond a bound is worth a run. */
  hopeFor(estimate: Estimate): Verdict {
    return this.hasTarget && (estimate.mean === Infinity || this.shareOf(estimate) > 1 + notable) ? "missed" : "met";
  }

  /**
   * A target is met if it holds with every seed, and at both ends of the sampling error of all seeds together. It is missed if
   * they miss it at both ends, or if one seed does so at both ends of its own error.
   */
  verdictOn(runs: readonly RunResult[]): Verdict {
    if (!this.hasTarget) return "met";
    if (runs.some((run) => this.#verdictOn(run) === "missed")) return "missed";
    const verdict = this.#verdictOn(together(runs));
    return verdict === "met" && !runs.every((run) => this.#holdsIn(run)) ? "open" : verdict;
  }

  /** Returns the run that explains the verdict. That is the `typical` one, unless the target is missed and it holds there. */
  decidingIn(runs: readonly RunResult[], typical: RunResult): RunResult {
    if (!this.#holdsIn(typical) || this.verdictOn(runs) !== "missed") return typical;
    const missIn = (run: RunResult): number => missOf(checkThresholds(this.thresholds, run));
    return runs.reduce((a, b) => (missIn(b) > missIn(a) ? b : a), typical);
  }

  /** Returns the figures that explain the verdict. If it is open, no single seed stands for the others. */
  figuresIn(runs: readonly RunResult[], typical: RunResult): ThresholdVerdict[] {
    const isOpen = this.verdictOn(runs) === "open";
    return checkThresholds(this.thresholds, isOpen ? together(runs) : this.decidingIn(runs, typical));
  }

  #holdsIn(run: RunResult): boolean {
    return checkThresholds(this.thresholds, run).every(({ held }) => held);
  }

  #verdictOn(run: RunResult): Verdict {
    const [low, high] = extremesOf(run).map((extreme) => checkThresholds(this.thresholds, extreme));
    if (low!.some(({ held }, index) => !held && !high![index]!.held)) return "missed";
    return [...low!, ...high!].every(({ held }) => held) ? "met" : "open";
  }
}

/** Returns the share by which a run misses its worst threshold, or 0. */
export const missOf = (thresholds: readonly ThresholdVerdict[]): number =>
  Math.max(
    0,
    ...thresholds.map(({ held, measured, threshold }) => {
      const { bound } = parseThreshold(threshold);
      return held ? 0 : Math.abs((measured ?? Infinity) - bound) / (bound || 1);
    }),
  );
