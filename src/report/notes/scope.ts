/** Names the runs that a note concerns. */
import type { NamedRuns } from "../../bench/analysis/caveats.ts";
import type { RunResult } from "../../bench/result/result.ts";
import { distinct } from "../../sdk/core/lists.ts";
import { list } from "../findings/words.ts";

/** Returns, for example, "Raft, EPaxos at clients=32, 64; Atlas". */
export function scopeOf(series: readonly NamedRuns[], applies: (run: RunResult) => boolean, all = "series"): string {
  const affected = series.filter(({ runs }) => runs.some(applies));
  return [...Map.groupBy(affected, ({ runs }) => pointsOf(runs, applies))]
    .map(([points, own]) => {
      if (own.length > 1 && own.length === series.length) return `all ${points === "" ? "runs" : all + points}`;
      return own.map(({ name }) => name).join(", ") + points;
    })
    .join("; ");
}

export function noteOn(series: readonly NamedRuns[], text: string, applies: (run: RunResult) => boolean): string[] {
  if (!series.some(({ runs }) => runs.some(applies))) return [];
  return [series.length === 1 && series[0]!.runs.every(applies) ? text : `${text}: ${scopeOf(series, applies)}`];
}

/** Longer lists of values are replaced by a count. */
const maxValues = 6;

/** Returns which of the runs of one series are affected, or nothing if all are. */
function pointsOf(runs: readonly RunResult[], applies: (run: RunResult) => boolean): string {
  const affected = runs.filter(applies);
  if (affected.length === runs.length) return "";
  const keys = sweptKeys(runs);
  const points = (some: readonly RunResult[]): string[] =>
    distinct(some.map(({ varied }) => keys.map((key) => `${key}=${varied?.[key]}`).join(" ")));
  const [some, all] = [points(affected), points(runs)];
  const sparesRepeats = points(runs.filter((run) => !applies(run))).some((point) => some.includes(point));
  if (sparesRepeats) return ` in ${affected.length} of ${runs.length} runs`;
  const ranges = keys.map((key) => ({ key, values: valuesOf(affected, key) }));
  const isGrid = ranges.reduce((product, { values }) => product * values.length, 1) === some.length;
  const partial = ranges.filter(({ key, values }) => values.length < valuesOf(runs, key).length);
  if (isGrid && partial.length > 0 && partial.every(({ values }) => values.length <= maxValues))
    return ` at ${partial.map(({ key, values }) => `${key}=${values.join(", ")}`).join(" with ")}`;
  return some.length <= 2 ? ` at ${some.join(" and ")}` : ` at ${some.length} of ${all.length} points`;
}

/** Runs that differ only in their seed are repeats of one point. */
export const sweptKeys = (runs: readonly RunResult[]): string[] =>
  distinct(runs.flatMap(({ varied = {} }) => Object.keys(varied))).filter(
    (key) =>
      key !== "seed" && runs.every(({ varied = {} }) => Object.hasOwn(varied, key)) && valuesOf(runs, key).length > 1,
  );

const valuesOf = (runs: readonly RunResult[], key: string) =>
  distinct(runs.map(({ varied }) => varied![key]!)).sort((a, b) => Number(a) - Number(b) || 0);

export const titlesIn = (runs: readonly RunResult[], applies: (run: RunResult) => unknown = () => true): string[] =>
  distinct(runs.filter(applies).map(({ title }) => title));

export const titlesOf = (runs: readonly RunResult[]): string => list(titlesIn(runs));
