/**
 * Decides whether a live run had an accident: something outside its scenario that makes its numbers describe the
 * machine instead of the protocol. Tables, figures, rankings, exit codes and `--resume` all ask here.
 */
import type { Micros } from "../../sdk/core/ids.ts";
import type { Fault } from "../../cluster/faults/scenario.ts";
import type { MachineUsage } from "../../cluster/measure/usage.ts";
import { isManagerIn, nodeNameIn } from "./partitions.ts";
import type { RunResult, Warning } from "./result.ts";

/** This holds the name of each accident in tables and figures, by the rule of its warning. The worst comes first. */
const names = {
  unwritable: "quorum lost to a full or failed disk",
  quorum: "quorum lost",
  lost: "replica lost",
  suspended: "suspended",
  throttled: "throttled by a CPU quota",
  slowed: "slowed by its history",
} as const;

export type Accident = keyof typeof names;

export const accidentKinds = Object.keys(names) as readonly Accident[];

export const accidentName = (accident: Accident): string => names[accident];

/** Returns the worst accident of a run, or null. Older results record lost replicas without a warning. */
export const accidentOf = (run: RunResult): Accident | null =>
  accidentKinds.find((kind) => run.warnings.some(({ rule }) => rule === kind)) ?? lossOf(run)?.rule ?? null;

export const hadAccident = (run: RunResult): boolean => accidentOf(run) !== null;

export const lostQuorum = (run: RunResult): boolean => ["unwritable", "quorum"].includes(accidentOf(run) ?? "");

/** Returns the runs that may be compared with others. */
export const rankable = (runs: readonly RunResult[]): RunResult[] => runs.filter((run) => !hadAccident(run));

/**
 * Returns the repeats of one point whose numbers are shown. If all had accidents, as under a permanent quota, those that
 * kept their quorum are shown with a mark.
 */
export const shownRepeats = (repeats: readonly RunResult[]): RunResult[] =>
  repeats.every(hadAccident) ? repeats.filter((run) => !lostQuorum(run)) : rankable(repeats);

/** Returns, for example, "suspended" or "replica lost in 1 of 3", and "" if there was no accident. */
export const accidentsText = (runs: readonly RunResult[]): string =>
  [...Map.groupBy(runs, accidentOf)]
    .flatMap(([accident, { length }]) =>
      accident === null ? [] : names[accident] + (length === runs.length ? "" : ` in ${length} of ${runs.length}`),
    )
    .join(", ");

/**
 * Returns whether another attempt with `cores` usable cores should replace the run. A failed check is evidence that must
 * stay, and the same quota or history would slow the run again.
 */
export const needsRepeat = (run: RunResult, cores: number): boolean =>
  run.violations.length === 0 &&
  accidentOf(run) !== "slowed" &&
  (accidentOf(run) === "throttled" ? cores !== run.environment.cores : hadAccident(run));

/** Recognizes a full or failed disk in the last words of another process, which are all that is known of its error. */
export const blamesDisk = (message: string): boolean =>
  /\b(?:ENOSPC|EDQUOT|EROFS|EFBIG|EIO):|^stopped: cannot write |no space left on device/i.test(message);

type Observed = Pick<
  RunResult,
  | "simulated"
  | "failed"
  | "unknown"
  | "lost"
  | "gone"
  | "faults"
  | "replicas"
  | "toleratedFailures"
  | "partitions"
  | "partitioning"
>;

/** A quota that stops a run in fewer of its periods hardly moves the percentiles that are compared. */
const throttledShare = 0.05;

/** Returns the warnings by which a result records its accidents. */
export function accidentWarnings(run: Observed, suspended: Micros, quota: MachineUsage["quota"]): Warning[] {
  const loss = lossOf(run);
  const warnings: Warning[] = loss === null ? [] : [loss];
  if (suspended > 0) {
    warnings.push({
      rule: "suspended",
      detail: `the run was suspended for about ${(suspended / 1e6).toFixed(1)} s, as by Ctrl-Z or a paused container, so it is not ranked (rule: a time in which paxbench neither ran nor waited for a core)`,
    });
  }
  if (quota !== undefined && quota.throttled > Math.max(1, throttledShare * quota.periods)) {
    warnings.push({
      rule: "throttled",
      detail: `a CPU quota throttled the run in ${quota.throttled} of ${quota.periods} periods, so it is not ranked; raise the quota, or assign whole cores, as with taskset or --cpuset-cpus (rule: more than one period, and more than ${throttledShare * 100} %)`,
    });
  }
  return warnings;
}

function lossOf(run: Observed): { readonly rule: Accident; readonly detail: string } | null {
  if (run.simulated || run.lost.length === 0) return null;
  // A scenario that harms journals may stop a replica on purpose, but no step makes a write fail.
  const harmsJournals = run.faults?.events.some(({ fault }) => harmsJournal(fault)) ?? false;
  const lost = run.lost.filter(({ reason }) => !harmsJournals || blamesDisk(reason));
  if (lost.length === 0) return null;
  const fatal = lost.filter(({ replica }) => lacksQuorum(run, replica));
  const unwritable = fatal.find(({ reason }) => blamesDisk(reason));
  const { replica, reason } = unwritable ?? lost[0]!;
  const cause = `${nodeNameIn(run, replica)} ${reason}`;
  if (fatal.length === 0)
    return { rule: "lost", detail: `the run lost a replica, so it is not ranked: ${cause} (rule: outside a scenario)` };
  return {
    rule: unwritable === undefined ? "quorum" : "unwritable",
    detail: `the run lost its quorum, so it is no measurement: ${cause} (rule: more replicas down than the protocol tolerates, outside a scenario)`,
  };
}

const harmsJournal = (fault: Fault): boolean =>
  fault.type === "damage" || (fault.type === "crash" && (fault.unsynced ?? "kept") !== "kept");

/**
 * Returns whether the group of this node has lost too many replicas. A protocol that tolerates less than a minority may
 * still survive, which shows in that all requests got replies.
 */
function lacksQuorum(run: Observed, node: number): boolean {
  const groupOf = (one: number) => run.partitions?.findIndex(({ nodes }) => nodes.includes(one));
  const all = new Set([...run.gone, ...run.lost.map(({ replica }) => replica)]);
  const down = [...all].filter((other) => groupOf(other) === groupOf(node)).length;
  if (isManagerIn(run, node)) return down > minorityOf(run.partitioning!.managerReplicas);
  return (
    down > minorityOf(run.replicas) || (down > (run.toleratedFailures ?? Infinity) && run.failed + run.unknown > 0)
  );
}

const minorityOf = (replicas: number): number => Math.floor((replicas - 1) / 2);
