/** Chooses the one command that would rank single live runs. The terminal and the page both show it. */
import { watchFlags, withoutFlags, withoutOutput } from "../plan/arguments.ts";
import { runDefaults } from "../plan/state/flags.ts";
import { shareOfCoreFor } from "../analysis/cores.ts";
import { farMs } from "../analysis/lead.ts";
import type { ResultFile, RunResult } from "../result/result.ts";
import { warned } from "../analysis/warning-rules.ts";
import { parseDuration } from "../../sdk/core/option.ts";
import { withoutOwner } from "../../sdk/core/setting.ts";
import { quoted } from "../../sdk/text/shell.ts";

/** Runs that cannot take turns need this many repeats. */
export const unpairedRepeats = 5;

export const simulatorFlag = "--transport sim";

export interface Ranking {
  /** With this, the command is simulated and chooses its own repeats. */
  readonly isSimulated: boolean;
  readonly isPaired: boolean;
  readonly repeats: number;
  /** This is null if the runs keep their length. */
  readonly durationMs: number | null;
  readonly isSlowed: boolean;
  /** The flags that the command adds. */
  readonly flags: string;
  /** This is null if the result cannot be repeated with these flags, or its command is not known. */
  readonly command: string | null;
}

/**
 * `words` are the arguments after `paxbench` that made the result. Each start needs a whole warm-up, so three starts of a second
 * take about as long as one run of the default length. An open loop may send too few requests in that time.
 */
export function rankingOf({ runs, incomplete, sweep }: ResultFile, words: readonly string[] = []): Ranking {
  const isVaried = (...keys: string[]): boolean => sweep?.vary.some(({ key }) => keys.includes(key)) ?? false;
  const isPaired = canTakeTurns(runs);
  const isSimulated = canBeSimulated(runs);
  const usualMs = parseDuration(runDefaults.duration)! / 1000;
  const isShortened = isPaired && runs.every(({ openLoop, durationMs }) => !openLoop && durationMs === usualMs);
  const share = isVaried("transport", "replica-cpu") ? null : shareOfCoreFor(runs);
  // Slowed replicas are nearer to each other, and a winner among them needs a larger lead.
  const repeats = isPaired && share === null ? 3 : unpairedRepeats;
  const added = {
    repeat: String(repeats),
    ...(isShortened && { duration: "1s" }),
    ...(share !== null && { transport: "tcp", "replica-cpu": share }),
  };
  const flags = isSimulated
    ? [simulatorFlag]
    : [...(isPaired ? ["--paired"] : []), ...Object.entries(added).map((flag) => `--${flag.join(" ")}`)];
  const replaced = isSimulated ? ["transport", "repeat"] : Object.keys(added);
  // The default warm-up waits for the compiler. --watch and --cpu-prof apply only to single runs.
  const warmup = runs.some((run) => warned(run, "warmup")) && isPaired && !isVaried("warmup") ? ["warmup"] : [];
  const kept = withoutFlags(withoutOutput(words), [...replaced, ...warmup, "cpu-prof", ...watchFlags]);
  // Varied seeds stand for repeats, and a failed check matters more than any ranking.
  const isWhole = !incomplete && sweep?.shard === undefined && ["run", "sweep"].includes(words[0]!);
  const isRepeatable = isWhole && !isVaried("seed") && runs.every(({ violations }) => violations.length === 0);
  return {
    isSimulated,
    isPaired,
    repeats,
    durationMs: isShortened ? 1000 : null,
    isSlowed: share !== null,
    flags: flags.join(" "),
    command: isRepeatable ? ["paxbench", ...kept.map(quoted), ...flags].join(" ") : null,
  };
}

/** The simulator has none of these options, and by default no such limit. */
const liveOptions = ["connections", "generators", "tuning"];
const machineLimits = ["replica", "generator", "disk"];

/** Returns whether live runs were decided by the distances between their sites, which the simulator models in far less time. */
export const canBeSimulated = (runs: readonly RunResult[]): boolean =>
  shareOfCoreFor(runs) === null &&
  runs.every((run) => {
    const { machine, external, exec, replicaCpu, limit, sites, varied = {}, nonDefault = {} } = run;
    const keys = [...Object.keys(varied), ...Object.keys(nonDefault)].map(withoutOwner);
    const isAboutMachine =
      replicaCpu ||
      machineLimits.includes(limit?.by ?? "") ||
      keys.some((key) => [...liveOptions, "transport"].includes(key));
    return machine && !external && !exec && !isAboutMachine && sites.some(({ floorMs }) => (floorMs ?? 0) > farMs);
  });

/** Only different protocols can take turns. */
export const canTakeTurns = (runs: readonly RunResult[]): boolean =>
  runs.every(couldBePaired) && runs.some(({ protocol }) => protocol !== runs[0]!.protocol);

/** Simulations and running clusters have no `machine`. */
function couldBePaired({ pairing, external, scenario, machine, sites }: RunResult): boolean {
  return (
    !pairing && !external && !scenario && machine !== null && sites.every(({ floorMs }) => (floorMs ?? 0) <= farMs)
  );
}
