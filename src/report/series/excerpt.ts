/** Selects a part of a setting for one figure, so that no figure grows with the sweep. */
import type { RunResult } from "../../bench/result/result.ts";
import { distinct } from "../../sdk/core/lists.ts";
import { varying } from "./comparable.ts";
import type { Series, Setting } from "./setting.ts";
import { valueNamed } from "./spoken.ts";
import { valuesIn } from "./sweep-points.ts";

/** Returns the keys that vary in a sweep's setting, in the order in which they were given. */
export function keysIn({ runs }: Pick<Setting, "runs">, ...except: readonly string[]): string[] {
  return varying(runs.map(({ varied = {} }) => varied)).filter((key) => key !== "seed" && !except.includes(key));
}

/** Keeps at most `most` combinations of the values of `keys`. The kept values of a key are evenly spaced in its list. */
export function thinned(setting: Setting, keys: readonly string[], most: number): Setting {
  const counts = keys.map((key) => valuesIn(setting.runs, key).length);
  while (counts.reduce((product, count) => product * count, 1) > most)
    counts[counts.lastIndexOf(Math.max(...counts))]!--;
  return keys.reduce((rest, key, index) => withFewer(rest, key, counts[index]!), setting);
}

function withFewer(setting: Setting, key: string, count: number): Setting {
  const all = valuesIn(setting.runs, key);
  if (all.length <= count) return setting;
  const step = (all.length - 1) / Math.max(1, count - 1);
  const kept = Array.from({ length: count }, (_, index) => all[Math.round(index * step)]!);
  const note = count === 1 ? `only ${valueNamed(key, kept[0]!, setting.runs)}` : "selected values";
  return {
    ...withRuns(setting, ({ varied }) => kept.includes(varied![key]!)),
    excerpts: distinct([...(setting.excerpts ?? []), note]),
  };
}

/** Keeps the runs whose conditions a figure of these series states. Runs without replies stay for their warning. */
export function showing(setting: Setting, series: readonly Series[]): Setting {
  const shown = new Set(series.flatMap(({ runs }) => runs.map(({ result }) => result)));
  return withRuns(setting, (run) => shown.has(run) || run.completed === 0);
}

export function withRuns(setting: Setting, keeps: (run: RunResult) => boolean): Setting {
  const series = setting.series.map((one) => ({ ...one, runs: one.runs.filter(({ result }) => keeps(result)) }));
  return { ...setting, runs: setting.runs.filter(keeps), series: series.filter(({ runs }) => runs.length > 0) };
}
