/** The points at which series are compared, and the words that name a set of them. */
import { rankable } from "../../bench/analysis/accidents.ts";
import { cached } from "../series/cached.ts";
import type { RunResult } from "../../bench/result/result.ts";
import { distinct } from "../../sdk/core/lists.ts";
import { panelOf, without } from "../series/families.ts";
import type { Setting } from "../series/setting.ts";
import { settingsNamed, valuesNamed, valueWord } from "../series/spoken.ts";
import { isInPercent, panelName, panelsIn, valuesIn } from "../series/sweep-points.ts";
import { unusedKeysIn } from "../series/unused-options.ts";
import { isBaseline } from "../verdict.ts";
import { capitalized, list, phrase } from "./words.ts";

/** The runs of one series at one point. */
export interface Entry {
  /** The label of the series, so that a winner that failed a check says so. */
  readonly name: string;
  readonly runs: readonly RunResult[];
  /** The subject of the series, in a sweep. */
  readonly subject?: string | undefined;
  /** This is set if it stands for a setting of the only protocol. */
  readonly isSetting?: true;
}

export interface Point {
  /** The key that the sweep varies, or null without a sweep. */
  readonly key: string | null;
  readonly x: string | number;
  /** The values of the sweep's other keys, in words. */
  readonly panel: string;
  /** The same as a sentence has them. */
  readonly settings: string;
  readonly entries: readonly Entry[];
}

/** Returns the points by panel and rising value. Without a key the whole setting is one point. */
export function pointsOf(setting: Setting, key: string | null): Point[] {
  if (key === null) {
    const entries = setting.series.map(({ label, runs }) => ({ name: label, runs: runs.map(({ result }) => result) }));
    return [{ key, x: "", panel: "", settings: "", entries }];
  }
  const placed = setting.series.map(({ label, subject, runs }) => ({
    name: label,
    subject,
    byPoint: Map.groupBy(runs, (run) =>
      JSON.stringify([panelName(panelOf(run, key, setting)), run.result.varied![key]]),
    ),
  }));
  const words = new Map(
    setting.series
      .flatMap(({ runs }) => runs)
      .map((run) => {
        const panel = panelOf(run, key, setting);
        return [panelName(panel), settingsNamed(without(panel, unusedKeysIn([run.result])), setting.runs)];
      }),
  );
  const values = valuesIn(setting.runs, key);
  return panelsIn(setting, key).flatMap((panel) =>
    values.flatMap((x) => {
      const entries = placed.flatMap(({ byPoint, ...series }) => {
        const runs = (byPoint.get(JSON.stringify([panel, x])) ?? []).map(({ result }) => result);
        return runs.length === 0 ? [] : [{ ...series, runs }];
      });
      return entries.length === 0 ? [] : [{ key, x, panel, settings: words.get(panel)!, entries }];
    }),
  );
}

/** If the key had no effect in a panel, its first point stands for all, and has no key. */
export const appliedPoints = (panel: readonly Point[]): readonly Point[] =>
  unusedKeysIn(runsAt(panel)).includes(panel[0]!.key!) ? [{ ...panel[0]!, key: null }] : panel;

/** Keeps the series that may be ranked. */
export function withoutBaselines(points: readonly Point[]): Point[] {
  return points
    .map((point) => ({ ...point, entries: point.entries.filter(({ runs }) => !runs.some(isBaseline)) }))
    .filter(({ entries }) => entries.length > 0);
}

/** Leaves out the runs that had an accident, and the series that have no others. */
export function withoutAccidents(entries: readonly Entry[]): Entry[] {
  return entries.map(({ name, runs }) => ({ name, runs: rankable(runs) })).filter(({ runs }) => runs.length > 0);
}

export function runsAt(points: readonly Point[]): RunResult[] {
  return points.flatMap(({ entries }) => entries.flatMap(({ runs }) => runs));
}

export function seriesAt(points: readonly Point[]): [name: string, entries: Entry[]][] {
  const entries = points.flatMap((point) => point.entries);
  return [...Map.groupBy(entries, ({ name }) => name)];
}

/** Counts the series that each point should have. One that several versions have divided counts once. */
export const subjectsAt = cached(
  (points: readonly Point[]): number =>
    new Set(withoutBaselines(points).flatMap(({ entries }) => entries.map(({ name, subject = name }) => subject))).size,
);

export function byPanel(points: readonly Point[]): Point[][] {
  return [...Map.groupBy(points, ({ panel }) => panel).values()];
}

/** Groups the points by their value. The first panel may lack some values, so numbers are sorted again. */
export function byValue(points: readonly Point[]): Point[][] {
  return [...Map.groupBy(points, ({ x }) => x).values()].sort(([a], [b]) => +a!.x - +b!.x || 0);
}

/** Names a point that has a panel of its own in a figure. */
export const panelFor = ({ panel, key, x }: Point): string =>
  [panel, key && panelName({ [key]: x })].filter(Boolean).join(", ");

/** The numbers of leaders are names. */
export const isOrdered = ({ x, key }: Point): boolean => typeof x === "number" && key !== "leader";

export const shownValue = (point: Point): string => valueWord(point.key!, point.x, runsAt([point]));

/** Returns, for example, "with 5 or 20 clients per site", or "" if the sweep has one panel. */
export function withPanels(points: readonly Point[], word = "with"): string {
  const names = distinct(points.map(({ settings }) => settings)).filter(Boolean);
  return names.length === 0 ? "" : `${word} ${list(names, "or")}`;
}

function prepositionOf(key: string, count = 1): string {
  if (key === "scenario") return count > 1 ? "in the scenarios" : "in scenario";
  return isInPercent(key) || key === "rate" ? "at" : "with";
}

/** Names some points of one axis, as in "at 0 to 10 and 100 % conflicts". */
export function atValues(some: readonly Point[], axis: readonly Point[]): string {
  const key = axis[0]!.key!;
  return `${prepositionOf(key, some.length)} ${valuesNamed(key, spans(some, axis), runsAt(axis))}`;
}

const inPanels = (place: string, points: readonly Point[]): string =>
  phrase(place, withPanels(points, place !== "" && prepositionOf(points[0]!.key!) === "with" ? "and" : "with"));

/** Returns, for example, "at 10 % conflicts with 5 replicas", or "" without a sweep. */
export function at(point: Point): string {
  return point.key === null ? "" : inPanels(atValues([point], [point]), [point]);
}

/** Returns, for example, "With 5 replicas: TEXT." */
export function located(point: Point, text: string): string {
  return point.key === null ? `${text}.` : `${capitalized(at(point))}: ${text}.`;
}

/** A longer text names so many points that nobody would read it. */
const longestPlace = 90;

/** Names exactly the points `some` among `all`, or counts them if that would be too long. */
export function where(some: readonly Point[], all: readonly Point[]): string {
  if (all[0]!.key === null) return "";
  if (some.length === all.length)
    return all.length === 1 ? at(all[0]!) : `in every ${all[0]!.key === "scenario" ? "scenario" : "case"}`;
  const [panels, chosen] = [byPanel(all), new Set(some)];
  const locations = panels.flatMap((points) => {
    const own = points.filter((point) => chosen.has(point));
    if (own.length === 0) return [];
    return [{ values: own.length === points.length ? "" : atValues(own, points), panel: points[0]! }];
  });
  const text = [...Map.groupBy(locations, ({ values }) => values)]
    .map(([values, own]) =>
      own.length === panels.length
        ? values
        : inPanels(
            values,
            own.map(({ panel }) => panel),
          ),
    )
    .join(", and ");
  return text.length <= longestPlace ? text : `in ${some.length} of ${all.length} cases`;
}

/** Lists values as in "0 to 0.1, 0.5 and 1". Three or more consecutive numbers form a range. */
function spans(some: readonly Point[], all: readonly Point[]): string {
  const groups: Point[][] = [];
  const previous = new Map(all.map((point, index) => [point, all[index - 1]]));
  for (const point of some) {
    const follows = isOrdered(point) && previous.get(point) === groups.at(-1)?.at(-1);
    if (follows && groups.length > 0) groups.at(-1)!.push(point);
    else groups.push([point]);
  }
  return list(
    groups.flatMap((group) =>
      group.length < 3 ? group.map(shownValue) : [`${shownValue(group[0]!)} to ${shownValue(group.at(-1)!)}`],
    ),
  );
}

/** The runs for which a condition holds. */
export interface Affected {
  /** For example, "all 12 runs" or "3 of 12 runs (Raft)". */
  readonly count: string;
  /** For example, "Raft at 1 to 4 replicas; EPaxos". A series without a location is affected at every point. */
  readonly locations: string;
  /** Each run with its series and point in words. */
  readonly runs: readonly { readonly name: string; readonly run: RunResult }[];
}

/** Returns null if the condition holds for no run. */
export function affected(points: readonly Point[], holds: (run: RunResult, point: Point) => boolean): Affected | null {
  const found = points.flatMap((point) =>
    point.entries.flatMap(({ name, runs }) =>
      runs.filter((run) => holds(run, point)).map((run) => ({ name, point, run })),
    ),
  );
  if (found.length === 0) return null;
  const total = runsAt(points).length;
  const bySeries = [...Map.groupBy(found, ({ name }) => name)];
  const byLocation = Map.groupBy(bySeries, ([, own]) => {
    const some = distinct(own.map(({ point }) => point));
    return some.length === points.length ? "" : where(some, points);
  });
  const places = new Map<Point, string>();
  const every = total === 1 ? "the run" : total === 2 ? "both runs" : `all ${total} runs`;
  return {
    count:
      found.length === total ? every : `${found.length} of ${total} runs (${list(bySeries.map(([name]) => name))})`,
    locations: [...byLocation].map(([location, own]) => phrase(list(own.map(([name]) => name)), location)).join("; "),
    runs: found.map(({ name, point, run }) => ({ name: phrase(name, places.getOrInsertComputed(point, at)), run })),
  };
}
