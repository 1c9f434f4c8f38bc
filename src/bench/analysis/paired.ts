/**
 * Computes the ratios of `--paired`. Each start of the clusters gives one sample, so an interval includes all that
 * differs between starts.
 */
import { hadAccident } from "./accidents.ts";
import { ratioToBaseline } from "./paired-ratio.ts";
import type { PairedResult, Pairing, RunResult } from "../result/result.ts";
import { latencyOf } from "../result/metric.ts";

/** Relates a run to the run of the first protocol, `name`. */
export const pairingOf = (
  run: RunResult,
  baseline: RunResult | undefined,
  name: string,
  clusters: number,
): Pairing => ({ baseline: name, clusters, ratios: ratiosOf(run, baseline) });

const ratiosOf = (run: RunResult, baseline: RunResult | undefined): Pairing["ratios"] =>
  baseline !== undefined && isComparable(run) && isComparable(baseline)
    ? {
        throughput: run.throughputOpsPerSec / baseline.throughputOpsPerSec,
        medianLatency: run.latencyMs.response.p50 / baseline.latencyMs.response.p50,
      }
    : null;

const isComparable = (run: RunResult): boolean =>
  run.completed > 0 && Boolean(latencyOf("response", "p50")(run)) && run.violations.length === 0 && !hadAccident(run);

/** Returns whether a sound run has no ratio because of the run beside it. */
export const lostBaseline = (run: RunResult): boolean => run.pairing?.ratios === null && isComparable(run);

/** Returns an entry for each point and each protocol but the first, if at least two of its starts have ratios. */
export const pairedOf = (runs: readonly RunResult[]): PairedResult[] => {
  const compared = runs.filter(({ protocol, pairing }) => pairing?.ratios && protocol !== pairing.baseline);
  const points = Map.groupBy(compared, ({ protocol, varied }) => JSON.stringify([protocol, varied]));
  return [...points.values()].flatMap((starts) => {
    if (starts.length < 2) return [];
    const { protocol, pairing, varied } = starts[0]!;
    return {
      protocol,
      baseline: pairing!.baseline,
      ...(varied && { varied }),
      starts: starts.length,
      throughput: ratioToBaseline("throughput", starts)!,
      medianLatency: ratioToBaseline("medianLatency", starts)!,
    };
  });
};
