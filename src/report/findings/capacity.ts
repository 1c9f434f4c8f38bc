/** Says which protocol serves the most once clients have saturated replicas that each have a core of their own. */
import { leaderFindings } from "./leaders.ts";
import { throughput } from "./metrics.ts";
import { byPanel, type Point, runsAt } from "./points.ts";
import { contenders } from "./rank.ts";
import { amount, list } from "./words.ts";

/** Points are not paired with each other, so a smaller fall may be the machine's drift. */
const minFall = 0.1;

/** Returns a sentence about the most clients of each panel, or none unless a replica was the limit in all those runs. */
export function capacities(points: readonly Point[]): string[] {
  const ends = byPanel(points).map((own) => own.at(-1)!);
  const areSaturated = runsAt(ends).every(
    ({ replicaCpu, limit, openLoop }) => replicaCpu && !openLoop && limit?.by === "replica",
  );
  if (points[0]?.key !== "clients" || !areSaturated) return [];
  return byPanel(points).flatMap((own) =>
    leaderFindings(throughput, own.slice(-1)).map(({ text }) => `${text.slice(0, -1)}${earlierPeaks(own)}.`),
  );
}

/** Throughput can fall under overload, and the last point alone would then understate a protocol. */
function earlierPeaks(points: readonly Point[]): string {
  const curves = points.map(({ entries }) => contenders(throughput.measure, entries));
  const fallen = curves.at(-1)!.flatMap(({ name, spread }) => {
    const peak = Math.max(...curves.flat().map((one) => (one.name === name ? one.spread.median : 0)));
    return spread.median < (1 - minFall) * peak ? { name, peak } : [];
  });
  if (fallen.length === 0) return "";
  const [names, peaks] = [fallen.map(({ name }) => name), fallen.map(({ peak }) => peak)];
  return `; with fewer clients, ${list(names)} reached ${amount(throughput.measure, peaks)}`;
}
