/** Prints the command that would rank the single live runs of another, with an estimate of its time. */
import type { ResultFile } from "../bench/result/result.ts";
import type { Job } from "../bench/run/job.ts";
import { clusterKeyOf } from "../bench/run/warm-clusters.ts";
import { rankingOf } from "../bench/run/ranking.ts";
import { answersOf } from "../report/terminal/answer.ts";

/** Starting, checking and stopping a cluster takes about this many seconds on two cores. */
const overhead = { inThreads: 1, inProcesses: 2.5 };
/** This is the overhead and the warm-up of a run in processes that an earlier one has used. */
const inWarmProcesses = 2;

/**
 * Returns the last line of an experiment's output, or null if it needs none. `jobs` are those of its runs, and `words` are its
 * arguments after `paxbench`.
 */
export function rankingLine(result: ResultFile, jobs: readonly Job[], words: readonly string[]): string | null {
  const { runs } = result;
  const { command, isPaired, isSlowed, repeats, durationMs } = rankingOf(result, words);
  if (command === null || !answersOf(result).some(({ isUnranked }) => isUnranked)) return null;
  const keys = jobs.map((job) =>
    isPaired ? clusterKeyOf(isSlowed ? { ...job, plan: { ...job.plan, transport: "tcp" } } : job) : null,
  );
  const seconds = runs.map((run, index) => {
    if (run.simulated) return 0;
    const isWarm = keys[index] !== null && keys.indexOf(keys[index]!) < index;
    const start =
      run.warmupMs / 1000 + (run.transport === "inproc" && !isSlowed ? overhead.inThreads : overhead.inProcesses);
    return (isWarm ? inWarmProcesses : start) + (durationMs ?? run.durationMs) / 1000;
  });
  const total = repeats * seconds.reduce((sum, each) => sum + each, 0);
  return `to rank them, in about ${roughly(total)}: ${command}`;
}

const roughly = (seconds: number): string =>
  seconds < 95 ? `${10 * Math.max(1, Math.round(seconds / 10))} s` : `${Math.round(seconds / 60)} minutes`;
