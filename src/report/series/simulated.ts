/** The notes that mark results as simulated, and name their CPU costs. */
import type { RunResult } from "../../bench/result/result.ts";
import { distinct } from "../list.ts";

/** Returns, for example, "CPU costs ppm", or nothing if no run had costs. */
export function costs(runs: readonly RunResult[]): string[] {
  const names = distinct(runs.flatMap((run) => (run.costs ? [run.costs.name] : [])));
  const free = runs.some((run) => run.simulated && !run.costs) ? ["none"] : [];
  return names.length === 0 ? [] : [`CPU costs ${[...names, ...free].join(" or ")}`];
}

/** Returns what a reader must know about simulated numbers, or nothing if no run is simulated. */
export function virtualTime(runs: readonly RunResult[]): string[] {
  if (!runs.some((run) => run.simulated)) return [];
  const sources = distinct(
    runs.flatMap((run) => (run.costs ? [`CPU costs ${run.costs.name}: ${run.costs.source}`] : [])),
  );
  return ["simulated: all times are virtual", ...sources];
}
