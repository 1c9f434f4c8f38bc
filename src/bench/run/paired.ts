/** Executes the jobs of `--paired`: the clusters of a group are up together, and take turns under the load. */
import { Interrupted } from "../../hosts/runtime/coordinator/coordinate.ts";
import { inSlices, type Slices } from "../../hosts/runtime/coordinator/time-slices.ts";
import { createRandom } from "../../sdk/core/random.ts";
import { environmentNow } from "../result/environment.ts";
import { pairingOf } from "../result/paired.ts";
import type { RunResult } from "../result/result.ts";
import { hostOf } from "./host.ts";
import { RunFailure, runOn, type ExperimentHooks, type Job, type JobProgress } from "./job.ts";
import type { Outcome } from "./outcome.ts";
import { jobsIn, pairedGroups } from "./pairing.ts";
import { resultOf } from "./result-of.ts";

/** See `runExperiment`. */
export const runAllPaired = async (
  jobs: readonly Job[],
  scratch: string,
  hooks: ExperimentHooks,
  progress: JobProgress,
  signal: AbortSignal,
): Promise<boolean> => {
  const groups = pairedGroups(jobs);
  for (const [number, group] of groups.entries()) {
    const members = group.flatMap(jobsIn);
    const kept = group.flatMap((each) => (each.isReference ? each.others : jobsIn(each)));
    const onProgress: JobProgress = (job, doing, share) => {
      if (kept.includes(job))
        progress(job, `${members.length} clusters: ${doing} (${number + 1} of ${groups.length})`, share);
    };
    const finished = await runTogether(members, scratch, onProgress, signal);
    for (const comparison of group) {
      const runs = finished.splice(0, jobsIn(comparison).length);
      const baseline = runs[0];
      for (const run of runs.slice(comparison.isReference ? 1 : 0)) {
        if (run === null) continue;
        const pairing = pairingOf(run.result, baseline?.result, comparison.baseline.run.protocol.name, members.length);
        await hooks.finished(run.job, { ...run.result, pairing }, run.outcome);
      }
      // A reference has no place among the results, but what its checks have found must not be lost.
      const [violation] = (comparison.isReference && baseline?.result.violations) || [];
      const { plan, run } = comparison.baseline;
      if (violation !== undefined) throw new RunFailure(plan, run, `${violation.check}: ${violation.detail}`);
    }
    if (signal.aborted) return false;
  }
  return true;
};

interface Finished {
  readonly job: Job;
  readonly result: RunResult;
  readonly outcome: Outcome;
}

/** A run that was interrupted before its measurement is null. If one run fails, this ends all and throws its error. */
export const runTogether = async (
  jobs: readonly Job[],
  scratch: string,
  progress: JobProgress,
  interrupt: AbortSignal,
): Promise<(Finished | null)[]> => {
  const failure = new AbortController();
  const tasks = jobs.map((job, index) => async (slices: Slices): Promise<Finished | null> => {
    const { plan, run } = job;
    const signal = AbortSignal.any([interrupt, failure.signal]);
    if (signal.aborted) return null;
    const environment = environmentNow(plan.durability);
    try {
      const context = { scratch: `${scratch}-${index}`, signal, progress: progress.bind(null, job), slices };
      const outcome = await runOn(await hostOf(plan, run), job, context);
      return { job, result: resultOf(plan, run, outcome, environment), outcome };
    } catch (error) {
      if (!(error instanceof Interrupted)) failure.abort(error);
      return null;
    }
  });
  const finished = await Promise.all(inSlices(tasks, createRandom(jobs[0]!.run.seed, "turns")));
  failure.signal.throwIfAborted();
  return finished;
};
