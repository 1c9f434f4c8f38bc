/** Builds the command that would rank the single live runs of another, and estimates its time. */
import { runDefaults } from "../bench/plan/flags.ts";
import type { ResultFile } from "../bench/result/result.ts";
import type { Job } from "../bench/run/job.ts";
import { clusterKeyOf } from "../bench/run/warm-clusters.ts";
import { rankingOf } from "../report/findings/reasons.ts";
import { answersOf } from "../report/terminal/answer.ts";
import { quoted } from "../sdk/text/shell.ts";
import { withoutFlags, watchFlags } from "../bench/plan/arguments.ts";

/** Starting, checking and stopping a cluster takes about this many seconds on two cores. */
const overhead = { inThreads: 1, inProcesses: 2.5 };
/** This is the overhead and the warm-up of a run in processes that an earlier one has used. */
const inWarmProcesses = 2;

/**
 * Returns the last line of an experiment's output, or null if it needs none. `jobs` are those of its runs, and `words` are its
 * arguments after `paxbench`.
 */
export function rankingLine(result: ResultFile, jobs: readonly Job[], words: readonly string[]): string | null {
  const { runs, incomplete, sweep } = result;
  // Varied seeds stand for repeats, and a failed check matters more than any ranking.
  const isRepeatable = runs.every(
    ({ varied, violations }) => varied?.["seed"] === undefined && violations.length === 0,
  );
  if (incomplete || sweep?.shard !== undefined || !isRepeatable) return null;
  if (!answersOf(result).some(({ isUnranked }) => isUnranked)) return null;
  const hasDefaultLength =
    jobs.every(({ plan }) => plan.typed.duration === runDefaults.duration) &&
    withoutFlags(words, ["duration"]).length === words.length;
  const { flags, isPaired, repeats, durationMs } = rankingOf(runs, hasDefaultLength);

  const keys = jobs.map((job) => (isPaired ? clusterKeyOf(job) : null));
  const seconds = runs.map((run, index) => {
    if (run.simulated) return 0;
    const isWarm = keys[index] !== null && keys.indexOf(keys[index]!) < index;
    const start = run.warmupMs / 1000 + (run.transport === "inproc" ? overhead.inThreads : overhead.inProcesses);
    return (isWarm ? inWarmProcesses : start) + (durationMs ?? run.durationMs) / 1000;
  });
  const total = repeats * seconds.reduce((sum, each) => sum + each, 0);
  // The new command needs its own --out, and --watch and --cpu-prof apply only to single runs.
  const kept = withoutFlags(words, ["out", "repeat", "cpu-prof", ...watchFlags]);
  return `to rank them, in about ${roughly(total)}: paxbench ${kept.map(quoted).join(" ")} ${flags}`;
}

const roughly = (seconds: number): string =>
  seconds < 95 ? `${10 * Math.max(1, Math.round(seconds / 10))} s` : `${Math.round(seconds / 60)} minutes`;
