/** Joins the runs of all seeds into one sample, whose error is smaller than that of any one of them. */
import type { Plan } from "../../../bench/plan/planned.ts";
import type { RunResult, SiteResult } from "../../../bench/result/result.ts";
import { samplingOf } from "../../../bench/result/sampling.ts";
import type { Outcome } from "../../../bench/run/outcome.ts";
import { sharedFor } from "../../../bench/run/result-of.ts";
import { addBuckets, bucketsOf, createHistogram, type Buckets } from "../../../cluster/measure/histograms.ts";
import { summarize } from "../../../cluster/measure/latency.ts";
import type { Micros } from "../../../sdk/core/ids.ts";
import { mean, sum } from "../../../sdk/core/lists.ts";

/** A run or a site with the histogram of its response latencies. `samplingOf` explains `sharedFor`. */
type Sampled<T> = T & { readonly samples?: { readonly buckets: Buckets; readonly sharedFor: Micros | null } };

/** Adds what `together` needs, because a result has only a summary of each histogram. */
export function withSamples(
  result: RunResult,
  plan: Plan,
  outcome: Pick<Outcome, "recorder" | "measured">,
): Sampled<RunResult> {
  const at = (site?: number) => ({
    samples: { buckets: bucketsOf(outcome.recorder.latencies("response", site)), sharedFor: sharedFor(plan, outcome) },
  });
  return { ...result, ...at(), sites: result.sites.map((one, site) => ({ ...one, ...at(site) })) };
}

/** Each round of a ranking asks again for every row. */
const joinedBefore = new WeakMap<readonly RunResult[], RunResult>();

/** Returns the first run, but with the response latencies and the mean throughput of all. */
export const together = (runs: readonly RunResult[]): RunResult =>
  joinedBefore.getOrInsertComputed(runs, () => ({
    ...joined(runs),
    sites: runs[0]!.sites.map(({ clients = runs[0]!.clientsPerSite }, site) => ({
      ...joined(runs.map(({ sites }) => sites[site]!)),
      // Every window may catch one wave of replies more or less, so that error of the throughput does not shrink.
      clients: runs.length * clients,
    })),
  }));

function joined<T extends RunResult | SiteResult>(parts: readonly Sampled<T>[]): T {
  const first: T = parts[0]!;
  const all = parts.flatMap(({ samples }) => samples ?? []);
  if (all.length <= 1) return first;
  const histogram = all.reduce((into, { buckets }) => addBuckets(into, buckets), createHistogram());
  return {
    ...first,
    throughputOpsPerSec: mean(parts.map((part) => part.throughputOpsPerSec)),
    latencyMs: { ...first.latencyMs, response: summarize(histogram) },
    sampling: samplingOf(histogram, all[0]!.sharedFor && sum(all.map((one) => one.sharedFor!))),
  };
}
