/**
 * Chooses the loads of a sweep that has a bound on latency. Only those around the bound decide a capacity, and they depend
 * on the machine, the protocol and the values. The number of repeats stays fixed, so the search cannot bias an interval.
 */
import { hadAccident } from "../analysis/accidents.ts";
import { boundFor, curveOf, meanLatencyOf } from "../analysis/capacity.ts";
import type { RunResult } from "../result/result.ts";
import type { SweepJob, SweepPlan } from "./plan.ts";
import { clientsOf } from "../plan/planned.ts";

/** Loads do not take turns with each other, so a smaller fall in throughput may be the machine's drift. */
const clearFall = 0.25;

type Results = (job: SweepJob) => RunResult | undefined;

/** Returns the jobs to run next, which are all of one repeat, or none if the search is over. */
export function nextLoads(jobs: readonly SweepJob[], resultOf: Results, boundMs: number): SweepJob[] {
  const deciding = new Map<string, readonly [number, number]>();
  for (const start of Map.groupBy(jobs, ({ run }) => run.seed).values()) {
    const wanted = [...Map.groupBy(start, (job) => JSON.stringify(curveOf(job)))].flatMap(([curve, own]) => {
      const rising = own.toSorted((a, b) => clientsOf(a.plan).clients - clientsOf(b.plan).clients);
      const loads = [...Map.groupBy(rising, ({ plan }) => plan).values()];
      const results = loads.map((load) => load.flatMap((job) => resultOf(job) ?? []));
      // The first repeat begins in the middle, and each later one where the last has ended.
      const middle = Math.floor((loads.length - 1) / 2);
      const [from, to] = rangeAround(results, boundMs) ?? deciding.get(curve) ?? [middle, middle];
      deciding.set(curve, [from, to]);
      const begun = loads.filter((_, load) => results[load]!.length > 0 || (load >= from && load <= to));
      return begun.flat().filter((job) => resultOf(job) === undefined);
    });
    if (wanted.length > 0) return wanted;
  }
  return [];
}

/** Returns jobs like those that a search will run: three loads of each curve. Other sweeps run all of their jobs. */
export function likelyJobs(jobs: readonly SweepJob[], { searches, axes }: SweepPlan): readonly SweepJob[] {
  if (!searches) return jobs;
  const { key } = axes[0]!;
  const loads = [...new Set(jobs.map(({ varied }) => varied[key]))].slice(0, 3);
  return jobs.filter(({ varied }) => loads.includes(varied[key]));
}

/** Returns the lightest and the heaviest load that some protocol needs, as far as its runs at each load show. */
function rangeAround(results: readonly (readonly RunResult[])[], boundMs: number): [number, number] | null {
  const sound = results.flatMap((runs, load) => runs.flatMap((run) => (hadAccident(run) ? [] : { run, load })));
  const needed = [...Map.groupBy(sound, ({ run }) => run.protocol).values()].flatMap((curve) => {
    const below = curve.findLast(({ run }) => meanLatencyOf(run) <= boundFor(run, boundMs))?.load ?? curve[0]!.load - 1;
    const at = (load: number): number => curve.find((one) => one.load === load)?.run.throughputOpsPerSec ?? NaN;
    // A curve that falls may have its peak at a lighter load.
    let lightest = below;
    while (at(lightest + 1) < (1 - clearFall) * at(lightest)) lightest--;
    return [lightest, below + 1];
  });
  return needed.length === 0 ? null : [Math.min(...needed), Math.max(...needed)];
}
