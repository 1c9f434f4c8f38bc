/** Executes the runs of a plan: live runs one after another, and simulated runs in parallel in a pool of threads. */
import { availableParallelism } from "node:os";
import { pluginFrames } from "../../sdk/core/thrown.ts";
import type { Quorums } from "../../cluster/faults/quorums.ts";
import { environmentNow } from "../result/environment.ts";
import { hostOf, hosts } from "./host.ts";
import type { Host, Outcome, RunContext } from "./outcome.ts";
import { resultOf } from "./result-of.ts";
import { runsOf, type Plan, type PlannedRun } from "../plan/planned.ts";
import { replayOf } from "../plan/replay.ts";
import type { RunResult } from "../result/result.ts";
import { Interrupted } from "../../hosts/runtime/coordinator/coordinate.ts";
import type { RunHooks } from "../../hosts/runtime/coordinator/outcome.ts";
import { withApplicableChecks } from "./verdicts.ts";

/** One run to execute. */
export interface Job {
  /** Its index among the runs of the result. */
  readonly index: number;
  readonly plan: Plan;
  readonly run: PlannedRun;
}

export const jobsOf = (plan: Plan): Job[] => runsOf(plan).map((run, index) => ({ index, plan, run }));

export interface ExperimentHooks {
  /** `done` is the fraction of the whole experiment that is finished, 0 … 1. */
  progress?(doing: string, done: number): void;
  /** This is called when a live run of a protocol begins, and returns the hooks that follow that run. */
  watch?(job: Job, quorums: Quorums): RunHooks;
  /** This is called when a run ends. Simulated runs may end in any order. */
  finished(job: Job, result: RunResult, outcome: Outcome): Promise<void> | void;
}

/** A run ended with an exception from the protocol, the workload or the harness. */
export class RunFailure extends Error {
  override readonly name = "RunFailure";
  /** The command that reproduces the failure. */
  readonly replay: string;

  constructor(plan: Plan, run: PlannedRun, cause: unknown) {
    super(`${run.protocol.name}: ${cause instanceof Error ? cause.message : String(cause)}`, { cause });
    this.replay = replayOf(plan, run);
  }

  /** The message for the user: what happened, where a plug-in threw it, and how to reproduce it. */
  get report(): string {
    return [`paxbench: ${this.message}`, ...this.#frames(), `replay: ${this.replay}`].join("\n");
  }

  /** Returns the stack frames from the thread that failed, not from the one that passed the error on. */
  #frames(): string[] {
    let origin = this.cause;
    while (origin instanceof Error && origin.cause !== undefined) origin = origin.cause;
    const stack = origin instanceof Error ? (origin.stack ?? "") : "";
    const frames = pluginFrames(stack);
    if (frames.length > 0 || stack === "" || stack.startsWith("Error:")) return frames; // from a plug-in, or thrown on purpose
    return [stack];
  }
}

/**
 * Executes the simulated jobs in a pool, and then the live ones in the given order. Returns false if `signal`
 * interrupted them. Runs create and remove the folder `scratch` for their temporary files. If runs fail, it throws the
 * `RunFailure` of the first in order.
 */
export const runExperiment = async (
  jobs: readonly Job[],
  scratch: string,
  hooks: ExperimentHooks,
  signal: AbortSignal,
): Promise<boolean> => {
  const done = new Map<Job, number>();
  const progress: Progress = (job, doing, share) => {
    done.set(job, share);
    hooks.progress?.(doing, [...done.values()].reduce((sum, other) => sum + other, 0) / jobs.length);
  };
  const { simulated = [], live = [] } = Object.groupBy(jobs, ({ plan }) =>
    plan.transport === "sim" ? "simulated" : "live",
  );
  return (
    (await simulateAll(simulated, scratch, hooks, progress, signal)) &&
    runAllLive(live, scratch, hooks, progress, signal)
  );
};

/** `share` is the finished fraction of this job, 0 … 1. */
type Progress = (job: Job, doing: string, share: number) => void;

const runOn = async (host: Host, { plan, run }: Job, context: RunContext): Promise<Outcome> => {
  try {
    return withApplicableChecks(run, await host.run(plan, run, context));
  } catch (error) {
    throw error instanceof Interrupted ? error : new RunFailure(plan, run, error);
  }
};

const runAllLive = async (
  jobs: readonly Job[],
  scratch: string,
  hooks: ExperimentHooks,
  progress: Progress,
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
  progress: Progress,
  signal: AbortSignal,
): Promise<boolean> => {
  if (jobs.length === 0) return true;
  const simulators = await Promise.all(
    Array.from({ length: Math.min(jobs.length, availableParallelism()) }, hosts.sim),
  );
  // The machine's load does not affect a simulation, and recording it would make the output differ between runs.
  const environment = { ...environmentNow("none"), load: 0 };
  let waiting = [...jobs];
  const protocols = simulators.map((): string | undefined => undefined);
  const failures: { readonly job: Job; readonly error: unknown }[] = [];
  /** Runs jobs in this thread for as long as more than `reserve` are waiting. */
  const work = async (thread: number, reserve: number): Promise<void> => {
    while (waiting.length > reserve) await simulate(simulators[thread]!, takeJob(waiting, protocols, thread)!);
  };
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
  try {
    // A thread's next job is queued while the main thread processes its last. The last jobs go to whichever thread is free.
    await Promise.all(
      [0, simulators.length].flatMap((reserve) => simulators.map((_, thread) => work(thread, reserve))),
    );
  } finally {
    await Promise.all(simulators.map((host) => host.close()));
  }
  const first = failures.toSorted((a, b) => a.job.index - b.job.index)[0];
  if (first === undefined) return true;
  if (signal.aborted) return false;
  throw first.error;
};
