/** Names the options that had no effect, and keeps them out of the conditions and sentences of an answer. */
import { isUnused } from "../../bench/plan/migrations/unused-options.ts";
import type { RunResult } from "../../bench/result/result.ts";
import { varying } from "./comparable.ts";
import { without } from "./families.ts";
import type { Setting } from "./setting.ts";

/** Returns the varied keys that had no effect in any of these runs. */
export const unusedKeysIn = (runs: readonly RunResult[]): string[] =>
  Object.keys(runs[0]?.varied ?? {}).filter((key) => runs.every((run) => isUnused(run, key)));

/**
 * Returns a sweep without the keys that never had an effect. Of the runs that differ only in those it keeps the first, because
 * with the same seed they are no repeats. If `key` is among them, another takes its place, or null if none is left.
 */
export function appliedPart(setting: Setting, key: string | null): [Setting, key: string | null] {
  const unused = unusedKeysIn(setting.runs);
  if (key === null || unused.length === 0) return [setting, key];
  const series = setting.series.map((one) => {
    const all = one.runs.map((run) => ({
      ...run,
      result: { ...run.result, varied: without(run.result.varied!, unused) },
    }));
    const alike = Map.groupBy(all, ({ result }) => JSON.stringify([result.varied, result.seed, result.repeat]));
    return { ...one, runs: Array.from(alike.values(), ([first]) => first!) };
  });
  const runs = series.flatMap((one) => one.runs.map(({ result }) => result));
  const other = varying(runs.map(({ varied }) => varied)).find((one) => one !== "seed") ?? null;
  return [{ ...setting, series, runs }, unused.includes(key) ? other : key];
}
