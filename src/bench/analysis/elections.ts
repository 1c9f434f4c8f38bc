/** Decides when faults and the elections after them leave a comparison to chance. */
import { isFailure } from "../../cluster/faults/scenario.ts";
import { isDegraded } from "./degraded.ts";
import { hasFaults } from "../result/maintenance.ts";
import type { RunResult } from "../result/result.ts";

/** The ranges of two equal protocols are apart in less than 1 % of all tries with this many repeats. */
export const enoughFailures = 5;

export const faultDoubts = ["tooFew", "sameMoment", "sameWinner"] as const;
type Runs = readonly RunResult[];
export type FaultDoubt = (typeof faultDoubts)[number];

/** Several partitions and older results only count their elections. */
export const hadElection = (run: RunResult): boolean => {
  if (!hasFaults(run)) return false;
  const first = run.faults!.events[0]?.atMs ?? Infinity;
  return run.leaders?.some(({ atMs }) => atMs > first) ?? (run.leaderChanges ?? 0) > 0;
};

export const hadFailure = (run: RunResult): boolean =>
  !isDegraded(run) && (run.faults?.events ?? []).some(({ fault }) => isFailure(fault));

/** Returns the site that won the last election, for each run in which one followed a fault. */
export const winnersOf = (runs: Runs): string[] =>
  runs.filter(hadElection).flatMap(({ leaders }) => leaders?.at(-1)?.site ?? []);

/**
 * The length of a stall depends on the moment of the fault, and everything afterwards on where the new leader is. A
 * protocol that breaks ties by replica number elects the same site with every seed, so repeats do not sample that.
 */
const faultDoubtOf = (runs: Runs, isStall: boolean): FaultDoubt | null => {
  const hasFailed = runs.some(hadFailure);
  if (!runs.some(hadElection) && !(isStall && hasFailed)) return null;
  if (runs.length < enoughFailures) return "tooFew";
  const [{ sites, leader, warmupMs }] = runs as [RunResult];
  if (hasFailed && runs.every((run) => run.warmupMs === warmupMs)) return "sameMoment";
  const winners = winnersOf(runs);
  const isFixed = winners.length === runs.length && new Set(winners).size === 1 && winners[0] !== leader;
  const placeMatters = new Set(sites.flatMap(({ floorMs }) => floorMs ?? [])).size > 1;
  return isFixed && placeMatters && !isStall ? "sameWinner" : null;
};

const faultHistoryOf = (runs: Runs): string =>
  JSON.stringify(runs.map((run) => [run.protocol, run.seed, run.simulated && run.warmupMs, winnersOf([run])]));

export const faultDoubtBetween = (a: Runs, b: Runs, isStall: boolean): FaultDoubt | null => {
  const doubts = [a, b].flatMap((runs) => faultDoubtOf(runs, isStall) ?? []);
  // One protocol before and after a change may have met the faults at the same moments, and elected the same sites.
  if (doubts.length === 0 || faultHistoryOf(a) === faultHistoryOf(b)) return null;
  // A site that wins every election on both sides favours neither.
  const winners = winnersOf([...a, ...b]);
  const hasOneWinner = winners.length === a.length + b.length && new Set(winners).size === 1;
  return doubts.find((doubt) => doubt !== "sameWinner" || !hasOneWinner) ?? null;
};
