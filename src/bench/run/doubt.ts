/** Decides from a simulation's own requests whether it should go on; see `Plan.doubt`. */
import type { Histogram } from "hdr-histogram-js";
import { merged, summarize } from "../../cluster/measure/latency.ts";
import type { Recorder } from "../../cluster/measure/recorder.ts";
import { second, type Micros } from "../../sdk/core/ids.ts";
import { clientsOf, type Plan } from "../plan/planned.ts";
import { decidingMetrics, hasSamplingBounds, metricNamed, negligible } from "../result/metric.ts";
import type { RunResult } from "../result/result.ts";
import { extremesOf, samplingOf } from "../result/sampling.ts";
import { checkThresholds } from "../analysis/threshold.ts";

/**
 * A run looks at its figures a dozen times or more, and ends at the first look that pleases it. To keep a confidence of
 * 95 % over all looks, each needs about 2.7 standard errors instead of two, so this many requests count as one sample.
 * A p99 then has no upper bound before 713 requests. If one in a hundred is slow, fewer than one run in 1,000 has seen none by then.
 */
const perSample = 1.8;

/** Returns whether the bounds of the plan's measure are still far apart, or lie on both sides of one of its thresholds. */
export const isInDoubt = (plan: Plan, recorder: Recorder, elapsed: Micros): boolean => {
  const { measure, others = [], thresholds = plan.thresholds, replies = [1, Infinity], seeds = 1 } = plan.doubt!;
  const own = runSoFar(plan, recorder, elapsed, 1);
  const fewest = Math.min(...own.sites.flatMap(({ clients, latencyMs }) => (clients ? latencyMs.response.count : [])));
  if (fewest < replies[0]) return true;
  const joined = seeds === 1 ? own : runSoFar(plan, recorder, elapsed, seeds);
  if (fewest < replies[1] && ![measure, ...others].every((name) => isKnown(name, joined))) return true;
  return thresholds.some((threshold) => {
    if (!hasSamplingBounds(metricNamed(threshold.metric))) return false;
    const holdsIn = (run: RunResult): boolean => checkThresholds([threshold], run)[0]!.held;
    // A threshold must hold with each seed, so the others cannot make up for a miss by chance.
    const [low, high] = extremesOf(holdsIn(own) ? joined : own);
    return holdsIn(low) !== holdsIn(high);
  });
};

const isKnown = (name: string, run: RunResult): boolean => {
  const metric = decidingMetrics.find((each) => each.name === name)!;
  const [low, high] = extremesOf(run).map((bound) => metric.of(bound) ?? NaN);
  return high! <= (1 + 2 * negligible) * low!;
};

/** Returns only those fields of a result that the metrics with a sampling error read, for `copies` runs like this one together. */
const runSoFar = (plan: Plan, recorder: Recorder, elapsed: Micros, copies: number): RunResult => {
  const { harness, openLoop, topology, doubt } = plan;
  const time = copies * elapsed;
  const figuresOf = (own: Histogram) => {
    const latencies = merged(Array<Histogram>(copies).fill(own));
    const independent = (latencies.totalCount && latencies.totalCount * latencies.mean) / perSample;
    return {
      throughputOpsPerSec: (latencies.totalCount * second) / time,
      latencyMs: { response: summarize(latencies) },
      sampling: samplingOf(latencies, Math.min(independent, harness.packetLoss > 0 ? time / perSample : Infinity)),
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
    sites: plan.sites.flatMap((name, site) =>
      doubt!.sites?.includes(name) === false
        ? []
        : {
            site: name,
            clients: turns.filter((one) => one === site).length * plan.clientsPerSite * copies,
            ...figuresOf(recorder.latencies("response", site)),
          },
    ),
  } as unknown as RunResult;
};
