/** Estimates from a run's own requests how far another seed could move its figures. */
import { harnessOptionOf } from "./harness-option.ts";
import type { Histogram } from "hdr-histogram-js";
import type { Micros } from "../../sdk/core/ids.ts";
import { byChance } from "./interval.ts";
import type { RunResult, SiteResult } from "./result.ts";

/** The upper bound is null if the requests were too few to give one. */
type Bounds = readonly [low: number, high: number | null];

/** Bounds of the response latency in ms, at two standard errors. Older results lack them. */
export type Sampling = Readonly<
  Record<"mean" | "p50" | "p99", Bounds> & Partial<Record<"p90" | "p95" | "p999", Bounds>>
>;

const sampled = ["mean", "p50", "p90", "p95", "p99", "p999"] as const;

const standardErrors = 2;

/** With 95 % confidence, an event that never happened is expected at most three times. */
const unseenLosses = 3;

/**
 * A percentile's error is one of rank. Its bounds are therefore equal where the distribution is flat, and far apart
 * beside a step, such as that from a fast path to a slow one.
 *
 * If the network loses packets, `sharedFor` is the measured time. Requests that are under way together then share
 * their packets and their delays, so they count as one sample. Little's law gives their number.
 */
export const samplingOf = (latencies: Histogram, sharedFor: Micros | null = null): Sampling => {
  const { totalCount, mean, stdDeviation } = latencies;
  if (totalCount === 0) return { mean: [0, null], p50: [0, null], p99: [0, null] };
  const count = sharedFor === null ? totalCount : Math.max(1, Math.min(totalCount, sharedFor / mean));
  const at = (share: number): number => inMs(latencies.getValueAtPercentile(100 * share));
  const around = (share: number): Bounds => {
    const error = standardErrors * Math.sqrt((share * (1 - share)) / count);
    return [share < error ? 0 : at(share - error), share + error > 1 ? null : at(share + error)];
  };
  const error = (standardErrors * stdDeviation) / Math.sqrt(count);
  // A run that happened to lose nothing has no deviation. It may have missed a few losses, each about as long as a request.
  const unseen = sharedFor === null ? 0 : (unseenLosses * mean) / count;
  return {
    mean: [inMs(Math.max(0, mean - error)), inMs(mean + Math.max(error, unseen))],
    p50: around(0.5),
    p90: around(0.9),
    p95: around(0.95),
    p99: around(0.99),
    p999: around(0.999),
  };
};

const inMs = (micros: number): number => Math.round(micros) / 1000;

/**
 * Returns the factor by which another seed may move a figure of a run, beyond the sampling error of its requests.
 *
 * If nearly all requests conflict and no leader orders them, clients without pauses keep the rhythm in which they
 * began. The requests of a run then agree with each other, and say nothing of the other rhythms. The factors cover
 * what six seeds showed with 3 to 9 replicas and 1 to 30 clients per site.
 */
export const rhythmErrorOf = (run: RunResult, isPercentile: boolean): number => {
  const { openLoop, paths, leaders, conflictRate } = run;
  if (openLoop || harnessOptionOf(run, "think") || !paths || leaders?.length) return 1;
  // Rhythms differ less if every command takes the slow path in all of them.
  if (paths.fastRate < 0.1) return isPercentile ? 1.4 : 1.2;
  if ((conflictRate?.nominal ?? 0) < 0.9) return 1;
  return isPercentile ? 2 : 1.55;
};

/** Returns the run with its throughput and response latencies at their lower bounds, and at their upper bounds. */
export const extremesOf = (run: RunResult): [low: RunResult, high: RunResult] => [atBound(run, 0), atBound(run, 1)];

const atBound = (run: RunResult, side: 0 | 1): RunResult => {
  const moved = <T extends RunResult | SiteResult>(part: T, error: number): T => {
    const { sampling, latencyMs, throughputOpsPerSec } = part;
    if (sampling === undefined) return part;
    const response = { ...latencyMs.response };
    for (const name of sampled) if (sampling[name]) response[name] = sampling[name][side] ?? Infinity;
    return {
      ...part,
      throughputOpsPerSec: throughputOpsPerSec + (side === 0 ? -error : error),
      latencyMs: { ...latencyMs, response },
    };
  };
  const errors = run.sites.map((site) => throughputError(run, site));
  // Sites delay each other, so their errors are not independent.
  const total = errors.reduce((sum, error) => sum + error, 0);
  return { ...moved(run, total), sites: run.sites.map((site, index) => moved(site, errors[index]!)) };
};

/**
 * Random arrivals and pauses give the error of a Poisson count. Other clients are as regular as their latency, but their
 * replies come in waves, of which the measured window may catch one more or less.
 */
const throughputError = (run: RunResult, site: SiteResult): number => {
  const { openLoop, clientsPerSite } = run;
  const { count, mean } = site.latencyMs.response;
  if (site.sampling === undefined || mean === 0) return 0;
  const share =
    openLoop || harnessOptionOf(run, "think")
      ? byChance(count, standardErrors) / count
      : 1 - site.sampling.mean[0] / mean + (site.clients ?? clientsPerSite) / count;
  return share * site.throughputOpsPerSec;
};
