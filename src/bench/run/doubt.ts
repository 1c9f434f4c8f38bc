/** Decides from a simulation's own requests whether it should go on; see `Plan.doubt`. */
import type { Histogram } from "hdr-histogram-js";
import { summarize } from "../../cluster/measure/latency.ts";
import type { Recorder } from "../../cluster/measure/recorder.ts";
import { second, type Micros } from "../../sdk/core/ids.ts";
import { clientsOf, type Plan } from "../plan/planned.ts";
import { decidingMetrics, hasSamplingBounds, metricNamed, negligible } from "../result/metric.ts";
import type { RunResult } from "../result/result.ts";
import { extremesOf, samplingOf } from "../result/sampling.ts";
import { checkThresholds } from "../result/threshold.ts";

/**
 * A run looks at its figures many times, and ends at the first look that pleases it. So this many requests count as one
 * sample, which widens the bounds from two standard errors to three. A p99 then has no upper bound before 891 requests,
 * among which one that is slow in a hundred is missing in about one run of 8,000.
 */
const perSample = 2.25;

/** Returns whether the bounds of the plan's measure are still far apart, or lie on both sides of one of its thresholds. */
export const isInDoubt = (plan: Plan, recorder: Recorder, elapsed: Micros): boolean => {
  const { measure, sites = plan.sites, error = negligible } = plan.doubt!;
  const run = runSoFar(plan, recorder, elapsed);
  const counted = run.sites.filter(({ site }) => sites.includes(site));
  if (counted.some(({ clients, latencyMs }) => clients! > 0 && latencyMs.response.count === 0)) return true;
  const metric = decidingMetrics.find(({ name }) => name === measure)!;
  const [low, high] = extremesOf({ ...run, sites: counted }).map((bound) => metric.of(bound) ?? NaN);
  if (!(high! <= (1 + 2 * error) * low!)) return true;
  const estimated = plan.thresholds.filter((threshold) => hasSamplingBounds(metricNamed(threshold.metric)));
  const [atLow, atHigh] = extremesOf(run).map((bound) => checkThresholds(estimated, bound));
  return atLow!.some(({ held }, index) => held !== atHigh![index]!.held);
};

/** Returns only those fields of a result that the metrics with a sampling error read. */
const runSoFar = (plan: Plan, recorder: Recorder, elapsed: Micros): RunResult => {
  const { harness, openLoop, topology } = plan;
  const figuresOf = (latencies: Histogram) => {
    const independent = (latencies.totalCount && latencies.totalCount * latencies.mean) / perSample;
    return {
      throughputOpsPerSec: (latencies.totalCount * second) / elapsed,
      latencyMs: { response: summarize(latencies) },
      sampling: samplingOf(latencies, Math.min(independent, harness.packetLoss > 0 ? elapsed / perSample : Infinity)),
    };
  };
  const turns = clientsOf(plan).sites;
  return {
    ...figuresOf(recorder.latencies("response")),
    completed: recorder.counts.completed,
    failed: 0,
    unknown: 0,
    openLoop: openLoop && { dropped: 0 },
    options: { think: harness.think },
    replicas: plan.replicas,
    clientSites: topology!.clients?.map((site) => plan.sites[site]!),
    sites: plan.sites.map((name, site) => ({
      site: name,
      clients: turns.filter((one) => one === site).length * plan.clientsPerSite,
      ...figuresOf(recorder.latencies("response", site)),
    })),
  } as unknown as RunResult;
};
