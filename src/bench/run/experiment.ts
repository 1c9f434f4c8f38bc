/** Executes the runs of a plan: live runs one after another, and simulated runs in parallel in a pool of threads. */
import { inThreads } from "../../hosts/runtime/threads/pool.ts";
import { environmentNow } from "../result/environment.ts";
import { hostOf, hosts } from "./host.ts";
import type { Host, Outcome } from "./outcome.ts";
import { runOn, type ExperimentHooks, type Job, type JobProgress } from "./job.ts";
import { runAllPaired, runTogether } from "./paired.ts";
import { resultOf } from "./result-of.ts";
import type { WarmClusters } from "./warm-clusters.ts";
import { memoryOf } from "../plan/check/memory.ts";
import { runsOf, type Plan } from "../plan/planned.ts";
import { Interrupted } from "../../hosts/runtime/coordinator/coordinate.ts";

export const jobsOf = (plan: Plan): Job[] => runsOf(plan).map((run, index) => ({ index, plan, run }));

/**
 * Executes the simulated jobs in a pool, and then the live ones in the given order. Returns false if `signal`
 * interrupted them. Runs create and remove the folder `scratch` for their temporary files. If runs fail, it throws the
 * `RunFailure` of the first in order. A caller that passes `warm` can use the processes of paired runs again, and must end them.
 */
export const runExperiment = async (
  jobs: readonly Job[],
  scratch: string,
  hooks: ExperimentHooks,
  signal: AbortSignal,
  warm?: WarmClusters,
): Promise<boolean> => {
  const done = new Map<Job, number>();
  const progress: JobProgress = (job, doing, share) => {
    done.set(job, share);
    hooks.progress?.(doing, [...done.values()].reduce((sum, other) => sum + other, 0) / jobs.length);
  };
  const {
    simulated = [],
    paired = [],
    live = [],
  } = Object.groupBy(jobs, ({ plan }) =>
    plan.transport === "sim" ? "simulated" : plan.typed.paired === true ? "paired" : "live",
  );
  return (
    (await simulateAll(simulated, scratch, hooks, progress, signal)) &&
    (await runAllPaired(paired, scratch, hooks, progress, signal, runTogether, warm)) &&
    runAllLive(live, scratch, hooks, progress, signal)
  );
};

const runAllLive = async (
  jobs: readonly Job[],
  scratch: string,
  hooks: ExperimentHooks,
  progress: JobProgress,
  signal: AbortSignal,
): Promise<boolean> => {
  for (const [i, job] of jobs.entries()) {
    if (signal.aborted) return false;
    const { plan, run } = job;
    const environment = environmentNow(plan.durability);
    const onProgress = (phase: string, share: number): void =>
      progress(job, `${run.protocol.name}: ${phase}${of(i, jobs.length)}`, share);
    const context = { scratch, signal, progress: onProgress, watch: hooks.watch?.bind(hooks, job) };
    let outcome: Outcome;
    try {
      outcome = await runOn(await hostOf(plan, run), job, context);
    } catch (error) {
      if (error instanceof Interrupted) return false;
      throw error;
    }
    await hooks.finished(job, resultOf(plan, run, outcome, environment), outcome);
    if (outcome.interrupted) return false;
  }
  return true;
};

/** Returns " (2 of 4)", or "" if there is only one run. */
const of = (i: number, count: number): string => (count === 1 ? "" : ` (${i + 1} of ${count})`);

/**
 * Removes and returns the next job of a thread. `protocols` has the latest protocol of each thread. Compiling a protocol's code takes
 * as long as a short run, so a thread keeps to its protocol, and then takes one that no other thread runs.
 */
export const takeJob = (waiting: Job[], protocols: (string | undefined)[], thread: number): Job | undefined => {
  const own = waiting.findIndex(({ run }) => run.protocol.url === protocols[thread]);
  const index = own >= 0 ? own : waiting.findIndex(({ run }) => !protocols.includes(run.protocol.url));
  const [job] = waiting.splice(Math.max(0, index), 1);
  protocols[thread] = job?.run.protocol.url;
  return job;
};

const simulateAll = async (
  jobs: readonly Job[],
  scratch: string,
  hooks: ExperimentHooks,
  progress: JobProgress,
  signal: AbortSignal,
): Promise<boolean> => {
  if (jobs.length === 0) return true;
  // The machine's load does not affect a simulation, and recording it would make the output differ between runs.
  const environment = { ...environmentNow("none"), load: 0 };
  let waiting = [...jobs];
  const protocols: (string | undefined)[] = [];
  const failures: { readonly job: Job; readonly error: unknown }[] = [];
  const simulate = async (host: Host, job: Job): Promise<void> => {
    const { plan, run } = job;
    try {
      const outcome = await runOn(host, job, { scratch, signal, progress: progress.bind(null, job) });
      await hooks.finished(job, resultOf(plan, run, outcome, { ...environment, durability: plan.durability }), outcome);
      progress(job, "simulating", 1);
    } catch (error) {
      failures.push({ job, error });
      // Earlier jobs still run, so the failure that is reported does not depend on the order of execution.
      waiting = signal.aborted ? [] : waiting.filter(({ index }) => index < job.index);
    }
  };
  const bytes = jobs.reduce((most, { plan }) => Math.max(most, memoryOf(plan)), 0);
  await inThreads({ tasks: jobs.length, bytes }, async (thread) => {
    const take = (reserve: number) => (waiting.length > reserve ? takeJob(waiting, protocols, thread) : undefined);
    const own = take(0);
    if (own === undefined) return;
    const host = hooks.simulators?.pop() ?? (await hosts.sim());
    const work = async (reserve: () => number, job = take(reserve())): Promise<void> => {
      for (; job !== undefined; job = take(reserve())) await simulate(host, job);
    };
    // A thread's next job is queued while the main thread processes its last. The last jobs go to whichever thread is free.
    await Promise.all([work(() => 0, own), work(() => protocols.length)]);
    if (hooks.simulators) hooks.simulators.push(host);
    else await host.close();
  });
  const first = failures.toSorted((a, b) => a.job.index - b.job.index)[0];
  if (first === undefined) return true;
  if (signal.aborted) return false;
  throw first.error;
};
