/** Compares any two protocols of a paired experiment by any metric, start by start. */
import { meanRatio, type Ratio } from "../result/interval.ts";
import { type Metric, withAnswersOnly } from "../result/metric.ts";
import type { PairedMetric, RunResult } from "../result/result.ts";

/** Where runs of several results meet, each needs its `folder`, because only those of one result took turns. */
export type PairedRun = RunResult & { readonly folder?: string };

export interface PairedRatio extends Ratio {
  readonly starts: number;
}

/** The stored ratios are better than the runs' own values, because they hold across groups of clusters. */
const stored: Readonly<Record<string, PairedMetric>> = {
  throughput: "throughput",
  "response.p50": "medianLatency",
  p50: "medianLatency",
};

/** Returns `runs` relative to `others`, or null if fewer than two starts have both. */
export const pairedRatio = (
  metric: Metric,
  runs: readonly PairedRun[],
  others: readonly PairedRun[],
): PairedRatio | null => {
  const usable = [...runs, ...others].filter(({ pairing }) => pairing?.ratios);
  const ratios = [...Map.groupBy(usable, (run) => `${pointOf(run)} ${run.repeat}`).values()].flatMap((start) => {
    const [ours, theirs] = [valueIn(start, runs, metric), valueIn(start, others, metric)];
    return ours && theirs ? ours / theirs : [];
  });
  return ratios.length < 2 ? null : { ...meanRatio(ratios), starts: ratios.length };
};

/** Returns the ratio of a protocol to the first one, or null if fewer than two of its starts have one. */
export const ratioToBaseline = (key: PairedMetric, runs: readonly RunResult[]): Ratio | null => {
  const ratios = runs.flatMap(({ pairing }) => pairing?.ratios?.[key] ?? []);
  return ratios.length < 2 ? null : meanRatio(ratios);
};

const valueIn = (start: readonly PairedRun[], side: readonly PairedRun[], metric: Metric): number | null => {
  const run = start.find((each) => side.includes(each));
  const key = stored[metric.name];
  if (key === undefined) return run === undefined ? null : metric.of(withAnswersOnly(run));
  // The first protocol may have run only as a reference, which leaves no result.
  return run?.pairing!.ratios![key] ?? (side.some((each) => isBaselineOf(start[0]!, each)) ? 1 : null);
};

/** Returns whether `other` is a run of the protocol to which the ratios of `run` refer, at the same point. */
export const isBaselineOf = (run: PairedRun, other: PairedRun): boolean =>
  other.protocol === run.pairing?.baseline && pointOf(other) === pointOf(run);

const pointOf = ({ folder, varied }: PairedRun): string => JSON.stringify([folder, varied]);
