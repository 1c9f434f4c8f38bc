/** The note that goes with every table and figure of runs with Byzantine replicas. */
import type { NamedRuns } from "./caveats.ts";
import type { RunResult } from "../result/result.ts";
import { plural } from "../../sdk/core/lists.ts";

export const traitorsText = (count: number): string => (count === 0 ? "no traitor" : plural(count, "traitor"));

/** Returns one note for each series that tolerates traitors or had some. */
export const traitorNotes = (series: readonly NamedRuns[]): string[] =>
  series.flatMap(({ name, runs: all }) => {
    const runs = all.filter(({ traitors }) => traitors !== undefined);
    if (runs.length === 0) return [];
    const tolerances = new Set(runs.toSorted((a, b) => a.replicas - b.replicas).map(toleranceOf));
    const sets = new Set(
      runs.map(({ traitors }) => traitors!.replicas.map((id) => `replica ${id}`).join(", ") || "none"),
    );
    const dropped = runs.reduce((sum, { traitors }) => sum + traitors!.droppedMessages, 0);
    const tolerance = `${name} tolerates ${[...tolerances].join(", ")}`;
    if (dropped === 0 && runs.every(({ traitors }) => traitors!.replicas.length === 0)) return [tolerance];
    const drops = `${dropped.toLocaleString("en-US")}${runs.length > 1 ? " in all runs" : ""}`;
    return [
      `${tolerance}; Byzantine, and so not checked: ${[...sets].join(" or ")}; invalid messages dropped: ${drops}`,
    ];
  });

const toleranceOf = ({ traitors, replicas, partitions }: RunResult): string =>
  `${traitors!.tolerated || "no"} Byzantine replica${traitors!.tolerated > 1 ? "s" : ""} ${partitions === undefined ? `among ${replicas}` : "in each group"}`;
