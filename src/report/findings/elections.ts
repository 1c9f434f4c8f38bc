/** Says who won the elections that followed faults. */
import { winnersOf } from "../../bench/analysis/elections.ts";
import type { RunResult } from "../../bench/result/result.ts";
import type { Finding } from "./finding.ts";
import { at, type Point, seriesAt } from "./points.ts";
import { phrase } from "./words.ts";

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
    const parts = seriesAt(own).flatMap(([name, same]) => {
      const elected = electedText(same.flatMap(({ runs }) => runs));
      return elected === "" ? [] : `${elected} in ${name}`;
    });
    const place = own.length === 1 ? at(own[0]!) : "over all points";
    return parts.length === 0
      ? []
      : { text: `${phrase("Last leader elected", place)}: ${parts.join("; ")}.`, exact: "" };
  });
}
