/** Names the options that had no effect, and keeps them out of the conditions and sentences of an answer. */
import { formerNeeds, isUnused, unusedAmong } from "../../bench/plan/migrations/unused-options.ts";
import { type NamedRuns, noteOn } from "../../bench/analysis/caveats.ts";
import type { RunResult } from "../../bench/result/result.ts";
import { distinct } from "../../sdk/core/lists.ts";
import { withoutOwner } from "../../sdk/core/setting.ts";
import { varying } from "./comparable.ts";
import { without } from "./families.ts";
import type { Setting } from "./setting.ts";

/** Only runs that 2.0.0 or earlier has planned can have got an option that they did not use. */
export function unusedNotes(series: readonly NamedRuns[]): string[] {
  const all = series.flatMap(({ runs }) => runs);
  const got = all.flatMap((run) => Object.keys(run.nonDefault ?? {}).filter((key) => isUnused(run, key)));
  return distinct(got.map(withoutOwner)).flatMap((name) => {
    // The simulation that predicts a cluster's latency gets the same options.
    const isPredicted = all.some(
      ({ prediction, environment }) => prediction && unusedAmong([name], true, environment.durability).length === 0,
    );
    const text = isPredicted
      ? `the option ${name} had no effect on the cluster, only on the prediction`
      : `the option ${name} had no effect, because it needs ${formerNeeds.get(name)?.flags ?? "other flags"}`;
    const applies = ({ unusedOptions = [] }: RunResult): boolean => unusedOptions.includes(name);
    return all.every(applies) ? text : noteOn(series, text, applies);
  });
}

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
