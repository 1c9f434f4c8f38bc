/** Names the options that had no effect, and keeps them out of the conditions and sentences of an answer. */
import { needsOf } from "../../bench/plan/harness-options.ts";
import { harnessName } from "../../bench/plan/precedence.ts";
import { unusedAmong } from "../../bench/plan/unused-options.ts";
import { type NamedRuns, noteOn } from "../../bench/result/caveats.ts";
import type { RunResult } from "../../bench/result/result.ts";
import { distinct } from "../../sdk/core/lists.ts";
import { varying } from "./comparable.ts";
import type { Setting } from "./setting.ts";

/** `key` is one of `nonDefault` or `varied`. Beside the harness' qualified name, the plain one is that of a plug-in. */
export const isUnused = ({ unusedOptions = [], nonDefault = {} }: RunResult, key: string): boolean =>
  unusedOptions.some((name) => {
    const qualified = `${harnessName}.${name}`;
    return key === qualified || (key === name && !Object.hasOwn(nonDefault, qualified));
  });

export const unusedText = (name: string, flags = needsOf(name)?.flags ?? "other flags"): string =>
  `the option ${name} had no effect, because it needs ${flags}`;

export function unusedNotes(series: readonly NamedRuns[]): string[] {
  const all = series.flatMap(({ runs }) => runs);
  return distinct(all.flatMap(({ unusedOptions = [] }) => unusedOptions)).flatMap((name) => {
    // The simulation that predicts a cluster's latency gets the same options.
    const isPredicted = all.some(
      ({ prediction, environment }) => prediction && unusedAmong([name], true, environment.durability).length === 0,
    );
    const text = isPredicted
      ? `the option ${name} had no effect on the cluster, only on the prediction`
      : unusedText(name);
    const applies = ({ unusedOptions = [] }: RunResult): boolean => unusedOptions.includes(name);
    return all.every(applies) ? text : noteOn(series, text, applies);
  });
}

/** An option that applies in only a part of a sweep has this value in the rest. */
const unused = "unused";

const hasUnusedKey = (run: RunResult): boolean => Object.keys(run.varied ?? {}).some((one) => isUnused(run, one));

function marked(run: RunResult): RunResult {
  const values = Object.entries(run.varied ?? {}).map(([key, value]) => [key, isUnused(run, key) ? unused : value]);
  return { ...run, varied: Object.fromEntries(values) };
}

/**
 * Of the runs that differ only in unused options, keeps the first. They are no repeats, because they have the same
 * seed. If `key` is such an option, another varied key takes its place, or null if none is left.
 */
export function appliedPart(setting: Setting, key: string | null): [Setting, key: string | null] {
  if (key === null || !setting.runs.some(hasUnusedKey)) return [setting, key];
  const series = setting.series.map((one) => {
    const all = one.runs.map((run) => ({ ...run, result: marked(run.result) }));
    const alike = Map.groupBy(all, ({ result }) => JSON.stringify([result.varied, result.seed, result.repeat]));
    return { ...one, runs: Array.from(alike.values(), ([first]) => first!) };
  });
  const runs = series.flatMap((one) => one.runs.map(({ result }) => result));
  const other = varying(runs.map(({ varied }) => varied!)).find((one) => one !== "seed") ?? null;
  return [{ ...setting, series, runs }, setting.runs.every((run) => isUnused(run, key)) ? other : key];
}
