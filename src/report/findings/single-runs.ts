/** Decides whether one live run can be compared with another, and what to do if it cannot. */
import type { Limit, RunResult, WarningRule } from "../../bench/result/result.ts";
import type { Measure } from "../series/measures.ts";

/**
 * A round trip of more than this many ms outweighs a request's CPU time. Any two majorities intersect, so sites that
 * are no further from theirs are at most twice as far from each other, which `--paired` allows.
 */
const farMs = 5;

const noise: readonly WarningRule[] = ["unsteady", "dispersion", "machine", "stolen"];
const machineLimits: readonly Limit["by"][] = ["replica", "generator", "disk", "unknown"];

/** Says why runs cannot be ranked, and what to do about it. */
export interface Doubt {
  readonly verdict: string;
  readonly remedy: string;
}

export function tooNoisy(runs: readonly RunResult[]): Doubt {
  return { verdict: "too noisy to rank from single runs", remedy: `run with ${remedy(runs)}` };
}

/** Returns whether round trips decided a value of a live run, so that the machine's changing speed hardly affects it. */
export function distancesDecide(measure: Measure, run: RunResult): boolean {
  const { sites, limit, warnings } = run;
  // Local reads, for example, wait for no round trip.
  const isLocal = measure.unit === "ms" && (measure.of(run) ?? 0) <= farMs;
  return (
    !isLocal &&
    sites.every(({ floorMs }) => (floorMs ?? 0) > farMs) &&
    !(limit && machineLimits.includes(limit.by)) &&
    !warnings.some(({ rule }) => noise.includes(rule))
  );
}

export const repeatFlag = "--repeat 5";

/** Returns the flag that makes these runs comparable. */
export function remedy(runs: readonly RunResult[]): string {
  return runs.every(couldBePaired) ? "--paired" : repeatFlag;
}

/** Simulations and running clusters have no `machine`. */
function couldBePaired({ pairing, external, scenario, machine, sites }: RunResult): boolean {
  return (
    !pairing && !external && !scenario && machine !== null && sites.every(({ floorMs }) => (floorMs ?? 0) <= farMs)
  );
}
