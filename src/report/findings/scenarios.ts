/** Describes the scenarios of a section, each in one line. */
import { downPrefix, regionDown } from "../../bench/plan/draft/regions.ts";
import { scenarioNames, scenarioSummary } from "../../bench/plan/draft/scenario.ts";
import type { RunResult } from "../../bench/result/result.ts";
import { faultInWords } from "../faults.ts";
import { duration } from "../text.ts";

const mostSteps = 6;

/** A result does not store the summary of a user's scenario, so the faults of its first run describe it. */
export const scenarioLines = (runs: readonly RunResult[]): [name: string, line: string][] =>
  [...Map.groupBy(runs, ({ scenario }) => scenario)].flatMap(([name, own]) => {
    const [first] = own;
    if (!name) return [];
    if (first!.steps === undefined && scenarioNames().includes(name))
      return [[name, scenarioSummary(name, Math.max(...own.map(({ durationMs }) => durationMs)))]];
    if (name.startsWith(downPrefix)) return [[name, regionDown(name.slice(downPrefix.length), []).summary!]];
    const steps = (first!.faults?.events ?? []).map(
      ({ atMs, fault }) => `at ${duration(atMs)} ${faultInWords(fault, (replica) => `replica ${replica}`)}`,
    );
    const more = steps.length > mostSteps ? [`${steps.length - mostSteps} more steps`] : [];
    return [[name, [...steps.slice(0, mostSteps), ...more].join("; ") || "no fault was injected"]];
  });
