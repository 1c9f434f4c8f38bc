/** Runs the points of a calibration, live and simulated. */
import { hadAccident } from "../../../bench/analysis/accidents.ts";
import { mean } from "../../../sdk/core/lists.ts";
import type { RunResult } from "../../../bench/result/result.ts";
import { jobsOf, runExperiment } from "../../../bench/run/experiment.ts";
import { RunFailure, type ExperimentHooks, type Job, type JobProgress } from "../../../bench/run/job.ts";
import { runTogether } from "../../../bench/run/paired.ts";
import { memoryOf } from "../../../bench/plan/check/memory.ts";
import { jobsIn, memoryLimit, pairedGroups } from "../../../bench/run/pairing.ts";
import { WarmClusters } from "../../../bench/run/warm-clusters.ts";
import { usableMemory } from "../../../hosts/runtime/coordinator/machine.ts";
import { UsageError } from "../../../sdk/core/errors.ts";
import type { CalibrationPoint, CalibrationRun } from "./calibration.ts";

type Progress = NonNullable<ExperimentHooks["progress"]>;

/**
 * Runs all points in paired groups. They do not fit into memory at once, so the groups also have the same reference run, whose
 * CPU time shows how the machine has drifted between groups. Returns null if `signal` interrupted them.
 */
export const runPoints = async (
  points: readonly CalibrationPoint[],
  scratch: string,
  progress: Progress,
  signal: AbortSignal,
  runGroup = runTogether,
): Promise<CalibrationRun[] | null> => {
  const jobs = jobsOfAll(points);
  const reference = jobsOf(points.findLast(({ other, isHeldOut }) => other === "" && !isHeldOut)!.plan)[0]!;
  const groups = pairedGroups(jobs, memoryFor(points, memoryOf(reference.plan))).map((group) =>
    group.flatMap((each) => (each.isReference ? each.others : jobsIn(each))),
  );
  const measured: { result: RunResult; referenceCpu: number }[] = [];
  const warm = new WarmClusters();
  try {
    for (const [number, group] of groups.entries()) {
      const hasReference = group.some((job) => driftMatters(job, group, reference.plan.repeats));
      const members = hasReference ? [reference, ...group] : group;
      const onProgress: JobProgress = (_, doing, share) =>
        progress(
          `${members.length} clusters: ${doing} (${number + 1} of ${groups.length})`,
          (number + share) / groups.length,
        );
      const rehearsals = warm.rehearsalsFor(members, groups.slice(number + 1).flat());
      if (rehearsals.length > 0)
        for (const run of await runGroup(rehearsals, scratch, () => {}, signal, warm)) if (run) sound(run.result);
      const results = await withoutAccident(() => runGroup(members, scratch, onProgress, signal, warm), signal);
      if (results === null) return null;
      const referenceCpu = hasReference ? cpuPerOperation(results.shift()!) : 0;
      for (const { index } of group) measured[index] = { result: results.shift()!, referenceCpu };
    }
  } finally {
    await warm.end();
  }
  // A very short reference may have no reply or no CPU time. Its group is then taken as it is.
  const usual = mean(measured.map(({ referenceCpu }) => referenceCpu).filter((cpu) => cpu > 0));
  return measured.map(({ result, referenceCpu }, index) => ({
    point: points.find(({ plan }) => plan === jobs[index]!.plan)!,
    result,
    slowdown: referenceCpu > 0 ? referenceCpu / usual : 1,
  }));
};

/** Returns the bytes for a group without its `reference`. Drift is known only roughly, so all protocols of a point should run together. */
const memoryFor = (points: readonly CalibrationPoint[], reference: number): number => {
  const largest = Math.max(...points.map(({ plan }) => plan.protocols.length * memoryOf(plan)));
  return Math.max(memoryLimit() - reference, Math.min(largest, usableMemory() / 2 - reference));
};

/** The further starts of a held-out load give only ratios, from which the drift cancels if all protocols are in one group. */
const driftMatters = ({ plan, run }: Job, group: readonly Job[], fittedRepeats: number): boolean =>
  run.repeat < fittedRepeats || group.filter((job) => job.plan === plan).length < plan.protocols.length;

/** Returns the results in the order of `runPoints`, or null if `signal` interrupted them. */
export const simulatePoints = async (
  points: readonly CalibrationPoint[],
  scratch: string,
  progress: Progress,
  signal: AbortSignal,
): Promise<RunResult[] | null> => {
  const results: RunResult[] = [];
  const finished = ({ index }: Job, result: RunResult): void => void (results[index] = sound(result));
  return (await runExperiment(jobsOfAll(points), scratch, { progress, finished }, signal)) ? results : null;
};

const jobsOfAll = (points: readonly CalibrationPoint[]): Job[] =>
  points.flatMap(({ plan }) => jobsOf(plan)).map(({ plan, run }, index) => ({ index, plan, run }));

/** If a run has an accident, its whole group gets a second attempt, so that the runs stay paired. */
const withoutAccident = async (
  attempt: () => ReturnType<typeof runTogether>,
  signal: AbortSignal,
): Promise<RunResult[] | null> => {
  for (let isLast = false; ; isLast = true) {
    const runs = (await attempt()).filter((run) => run !== null);
    const results = runs.map(({ result }) => sound(result));
    if (signal.aborted) return null;
    const spoiled = runs.find(({ result }) => hadAccident(result));
    if (spoiled === undefined) return results;
    if (isLast) throw new RunFailure(spoiled.job.plan, spoiled.job.run, spoiled.result.warnings[0]!.detail);
  }
};

const sound = (result: RunResult): RunResult => {
  if (result.violations.length === 0) return result;
  throw new UsageError(`a run that is not sound calibrates nothing: ${result.replay}`);
};

/**
 * Returns how many cores other programs used during the runs, on average, or null if that is unknown. The load average would
 * only describe the minute before them.
 */
export const otherCoresIn = (runs: readonly CalibrationRun[]): number | null => {
  const others = runs.flatMap(({ result: { machine } }) =>
    machine?.usedCores ? machine.usedCores - machine.ownCores : [],
  );
  return others.length === 0 ? null : Math.max(0, Number(mean(others).toFixed(2)));
};

const cpuPerOperation = ({ work, completed }: RunResult): number =>
  completed === 0 ? 0 : (work?.replicas ?? []).reduce((sum, { cpuMs }) => sum + cpuMs, 0) / completed;
