/** Says which protocol serves the most once clients have saturated replicas that each have a core of their own. */
import { leaderFindings } from "./leaders.ts";
import { throughput } from "./metrics.ts";
import { byPanel, type Point, runsAt } from "./points.ts";

/** Returns a sentence about the most clients of each panel, or none unless a replica was the limit in all those runs. */
export function capacities(points: readonly Point[]): string[] {
  const ends = byPanel(points).map((own) => own.at(-1)!);
  const areSaturated = runsAt(ends).every(
    ({ replicaCpu, limit, openLoop }) => replicaCpu && !openLoop && limit?.by === "replica",
  );
  if (points[0]?.key !== "clients" || !areSaturated) return [];
  return ends.flatMap((end) => leaderFindings(throughput, [end])).map(({ text }) => text);
}
