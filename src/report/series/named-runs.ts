/** Groups runs under the names that an output gives them. */
import type { NamedRuns } from "../../bench/analysis/caveats.ts";
import type { RunResult } from "../../bench/result/result.ts";
import { namer, type Setting } from "./setting.ts";

/** A figure may show only some runs of its series, and `Setting.runs` then has only those. */
export function namedSeries({ series, runs: shown }: Setting): NamedRuns[] {
  const isShown = new Set(shown);
  // Series that are the settings of one protocol share its name.
  return [...Map.groupBy(series, ({ name }) => name)]
    .map(([name, own]) => ({
      name,
      runs: own.flatMap(({ runs }) => runs.map(({ result }) => result)).filter((run) => isShown.has(run)),
    }))
    .filter(({ runs }) => runs.length > 0);
}

export function namedRuns(all: readonly RunResult[], nameOf = namer(all)): NamedRuns[] {
  return [...Map.groupBy(all, nameOf)].map(([name, runs]) => ({ name, runs }));
}

/** The terminal names protocols as users type them. */
export const namedByProtocol = (all: readonly RunResult[]): NamedRuns[] => namedRuns(all, ({ protocol }) => protocol);
