/** Says who won the elections that followed faults, and when they leave a comparison to chance. */
import { isFailure } from "../../cluster/faults/scenario.ts";
import { hasFaults } from "../../bench/result/maintenance.ts";
import type { RunResult } from "../../bench/result/result.ts";
import { distinct } from "../list.ts";
import { type Measure, stallMeasure } from "../series/measures.ts";
import type { Finding } from "./finding.ts";
import { at, type Point } from "./points.ts";
import { type Doubt, repeatFlag } from "./single-runs.ts";
import { phrase } from "./words.ts";

/** The ranges of two equal protocols are apart in less than 1 % of all tries with this many repeats. */
const enoughFailures = 5;

const tooFew: Doubt = { verdict: "too few runs to rank after a fault", remedy: `run with ${repeatFlag}` };
const sameWinner: Doubt = {
  verdict: "not ranked, as one site won all of a protocol's elections",
  remedy: "another order of the sites may change that leader",
};

/** Several partitions and older results only count their elections. */
export function hadElection(run: RunResult): boolean {
  if (!hasFaults(run)) return false;
  const first = run.faults!.events[0]?.atMs ?? Infinity;
  return run.leaders?.some(({ atMs }) => atMs > first) ?? (run.leaderChanges ?? 0) > 0;
}

/** Returns the site that won the last election, for each run in which one followed a fault. */
function winnersOf(runs: readonly RunResult[]): string[] {
  return runs.filter(hadElection).flatMap(({ leaders }) => leaders?.at(-1)?.site ?? []);
}

/** Returns, for example, "OR ×4, VA ×1" or "always JP", and "" without elections. */
export function electedText(runs: readonly RunResult[]): string {
  const wins = [...Map.groupBy(winnersOf(runs), (site) => site)].sort(([, a], [, b]) => b.length - a.length);
  if (wins[0]?.[1].length === runs.length) return `${runs.length > 1 ? "always " : ""}${wins[0][0]}`;
  return wins.map(([site, { length }]) => `${site} ×${length}`).join(", ");
}

/** With more points, one sentence counts the elections of them all. */
const maxSentences = 5;

export function electionFindings(points: readonly Point[]): Finding[] {
  return (points.length > maxSentences ? [points] : points.map((point) => [point])).flatMap((own) => {
    const entries = own.flatMap((point) => point.entries);
    const parts = [...Map.groupBy(entries, ({ name }) => name)].flatMap(([name, same]) => {
      const elected = electedText(same.flatMap(({ runs }) => runs));
      return elected === "" ? [] : `${elected} in ${name}`;
    });
    const place = own.length === 1 ? at(own[0]!) : "over all points";
    return parts.length === 0
      ? []
      : { text: `${phrase("Last leader elected", place)}: ${parts.join("; ")}.`, exact: "" };
  });
}

/**
 * The length of a stall depends on the moment of the fault, and everything afterwards on where the new leader is. A
 * protocol that breaks ties by replica number elects the same site with every seed, so repeats do not sample that.
 */
export function doubtAfterFaults(measure: Measure, runs: readonly RunResult[]): Doubt | null {
  const isStall = measure === stallMeasure;
  const isChance = (run: RunResult): boolean =>
    hadElection(run) || (isStall && (run.faults?.events.some(({ fault }) => isFailure(fault)) ?? false));
  if (runs.length < enoughFailures) return runs.some(isChance) ? tooFew : null;
  const [{ sites, leader }] = runs as [RunResult];
  const winners = winnersOf(runs);
  const isFixed = winners.length === runs.length && distinct(winners).length === 1 && winners[0] !== leader;
  const placeMatters = distinct(sites.flatMap(({ floorMs }) => floorMs ?? [])).length > 1;
  return isFixed && placeMatters && !isStall ? sameWinner : null;
}
