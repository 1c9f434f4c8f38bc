/** Selects the runs of a setting that its figures show. */
import { accidentsText, hadAccident, shownRepeats } from "../../bench/analysis/accidents.ts";
import { accidentNotes } from "../notes/warnings.ts";
import { withRuns } from "./excerpt.ts";
import { namedSeries } from "./named-runs.ts";
import { isUnanswered, type Measure } from "./measures.ts";
import { settingsNamed } from "./spoken.ts";
import { distinct } from "../../sdk/core/lists.ts";
import { without } from "./families.ts";
import { lapseText } from "./served.ts";
import type { Setting } from "./setting.ts";
import { repeatsOf } from "./source.ts";

/** Leaves out the runs that `--refine` added, which would crowd a figure or table that has a place for each value. */
export function withoutRefined(setting: Setting): Setting {
  return setting.runs.every(({ refined }) => refined) ? setting : withRuns(setting, ({ refined }) => !refined);
}

/** Returns the setting of a figure whose title and caption say where it omits the latency `of`. */
export function withGaps(setting: Setting, ...shown: Measure["of"][]): Setting {
  const gaps = namedSeries(setting).flatMap(({ name, runs }) => {
    const lacking = runs.filter((run) => shown.some((of) => isUnanswered(of, run)));
    const points = distinct(lacking.map(({ varied = {} }) => settingsNamed(without(varied, ["seed"]), runs)));
    const where = points.length > 2 ? `${points.length} points` : points.join(" and ");
    return lacking.length === 0 ? [] : name + (where && ` at ${where}`);
  });
  if (gaps.length === 0) return setting;
  const omissions = [...(setting.omissions ?? []), `latency unknown, as requests went unanswered: ${gaps.join("; ")}`];
  return { ...setting, omissions, excerpts: [...(setting.excerpts ?? []), "omitted where requests went unanswered"] };
}

/** Returns null if no run remains. A series that has only runs with accidents says so in its label. */
export function plotted(setting: Setting): Setting | null {
  if (!setting.runs.some(hadAccident)) return setting;
  const series = setting.series.flatMap((one) => {
    const own = repeatsOf(one).flatMap(shownRepeats);
    if (own.length === 0) return [];
    const label = own.every(hadAccident) ? `${one.label} (${accidentsText(own)})` : one.label;
    return [{ ...one, label, runs: one.runs.filter(({ result }) => own.includes(result)) }];
  });
  if (series.length === 0) return null;
  const shown = new Set(series.flatMap(({ runs }) => runs.map(({ result }) => result)));
  const omissions = accidentNotes(namedSeries(setting), "left out", (run) => !shown.has(run));
  return { ...setting, series, runs: setting.runs.filter((run) => shown.has(run)), omissions };
}

/** A curve or a bar of the requests that were answered cannot show that its series stopped serving, so its label says so. */
export function withStopsNamed(setting: Setting): Setting {
  const series = setting.series.map((one) => {
    const lapse = lapseText(one.runs.map(({ result }) => result));
    return lapse === "" ? one : { ...one, label: `${one.label} (${lapse})` };
  });
  return { ...setting, series };
}
