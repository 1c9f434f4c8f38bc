/** Prints the command that would rank the single live runs of another, with an estimate of its time. */
import type { ResultFile } from "../bench/result/result.ts";
import type { Job } from "../bench/run/job.ts";
import { clusterKeyOf } from "../bench/run/warm-clusters.ts";
import { rankingOf } from "../bench/run/ranking.ts";
import { answersOf } from "../report/terminal/answer.ts";
import { roughly, secondsOf } from "./estimate.ts";

/**
 * Returns the last line of an experiment's output, or null if it needs none. `jobs` are those of its runs, and `words` are its
 * arguments after `paxbench`.
 */
export function rankingLine(result: ResultFile, jobs: readonly Job[], words: readonly string[]): string | null {
  const { runs } = result;
  const { command, isSimulated, isPaired, isSlowed, repeats, durationMs } = rankingOf(result, words);
  if (command === null || !answersOf(result).some(({ isUnranked }) => isUnranked)) return null;
  if (isSimulated) return `to rank them in the simulator: ${command}`;
  const keys = jobs.map((job) =>
    isPaired ? clusterKeyOf(isSlowed ? { ...job, plan: { ...job.plan, transport: "tcp" } } : job) : null,
  );
  const live = runs.flatMap((run, index) => {
    const inThreads = run.transport === "inproc" && !isSlowed;
    const key = keys[index] ?? null;
    return run.simulated ? [] : { key, inThreads, warmupMs: run.warmupMs, durationMs: durationMs ?? run.durationMs };
  });
  return `to rank them, in about ${roughly(repeats * secondsOf(live))}: ${command}`;
}
