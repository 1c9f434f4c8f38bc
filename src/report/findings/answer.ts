/** The answer to an experiment's question. The terminal, the page, findings.md and papers only format it. */
import { accidentNotes, caveatsOf, isShapedBySplits, splitNote } from "../../bench/result/caveats.ts";
import { fastPathNotes, isTooSmallForSlowPath } from "../../bench/result/fast-path.ts";
import { type Outage, outageIn } from "../../bench/result/outage.ts";
import type { RunResult } from "../../bench/result/result.ts";
import type { Asked } from "../../bench/sweep/plan-file.ts";
import { median } from "../list.ts";
import { p50Measure, p99Measure, sitesDiffer, throughputMeasure } from "../series/measures.ts";
import { namedSeries } from "../series/notes.ts";
import { briefPhrases } from "../series/phrases.ts";
import type { Setting } from "../series/setting.ts";
import { valueNamed } from "../series/spoken.ts";
import { type AnswerTable, answerTable } from "../tables/answer.ts";
import { duration, number } from "../text.ts";
import { type Capacities, capacityAnswer } from "./capacity.ts";
import type { Finding } from "./finding.ts";
import { type Metric, metricFor, metricIn } from "./metrics.ts";
import {
  affected,
  byPanel,
  byValue,
  type Entry,
  type Point,
  pointsOf,
  runsAt,
  seriesAt,
  where,
  withoutBaselines,
} from "./points.ts";
import { questionFor } from "./question.ts";
import { contenders, hasStopped } from "./rank.ts";
import { rankingOf, trendOf, valuesOf } from "./sentences.ts";
import { capitalized, list, phrase } from "./words.ts";

export interface Answer {
  readonly question: string;
  /** The main conditions that all runs share. */
  readonly conditions: readonly string[];
  /** The one statistic of the sentences, the table and the first figure. */
  readonly metric: Metric;
  /** Outages and reasons to doubt the numbers. They stand before the sentences. */
  readonly alerts: readonly string[];
  /** There are at most three. */
  readonly sentences: readonly Finding[];
  /** A single series without a sweep has its main figures in place of sentences and a table. */
  readonly headline: readonly (readonly [value: string, label: string])[];
  readonly table: AnswerTable | null;
  /** If the plan has a bound on latency, these decide the question, and the first figure shows them. */
  readonly capacities?: Capacities;
}

/** `key` is null if nothing varies. */
export function answerTo(asked: Asked, setting: Setting, key: string | null): Answer {
  const all = pointsOf(setting, key);
  const metric = metricIn(setting.runs, asked.measure) ?? metricFor(setting.runs);
  const isReplaced = asked.measure !== undefined && !metricIn(setting.runs, asked.measure);
  const isSingle = key === null && setting.series.length === 1;
  const isAboutRates = metric.measure.unit.endsWith("/s");
  const series = namedSeries(setting);
  // Accidents stand among the notices, and only a rate says less if nothing saturated.
  const caveats = caveatsOf(series)
    .slice(accidentNotes(series, "").length)
    .filter((text) => isAboutRates || !text.startsWith("without CPU"));
  if (isReplaced) caveats.unshift(`the plan asks for ${asked.measure}, which these runs did not measure`);
  const alwaysFast = fastPathNotes(series, (run) => isTooSmallForSlowPath(run) && !run.alwaysFast!.unless.options);
  const isAlone = seriesAt(all).length === 1;
  const capacity = asked.latencyBoundMs && key === "clients" ? capacityAnswer(setting, asked.latencyBoundMs) : null;
  if (capacity !== null || setting.runs.some(isShapedBySplits)) caveats.unshift(...splitNote(series));
  const doubts = [...caveats.map(capitalized), ...alwaysFast].map((text) => `${text}.`);
  return {
    question: (!isReplaced && asked.question) || questionFor(metric, all),
    conditions: conditionsIn(setting.runs),
    metric,
    sentences: isSingle && metric.best !== "shortest" ? [] : sentencesOn(metric, withoutBaselines(all)),
    headline: isSingle ? headlineOf(all[0]!) : [],
    table: isSingle ? null : answerTable(metric, isAlone && all.some(({ panel }) => panel) ? bySetting(all) : all),
    ...capacity,
    alerts: [...outages(all), ...(capacity?.alerts ?? []), ...doubts],
  };
}

export function conditionsIn(runs: readonly RunResult[]): string[] {
  const hasSeveral = runs.some(({ scenario }) => scenario !== runs[0]!.scenario);
  return briefPhrases(runs)
    .filter((text) => !(hasSeveral && text.startsWith("scenario ")))
    .map((text) => text.replaceAll(/\bsim(?= on )/g, "simulated"));
}

const tolerated = ({ runs }: Entry): number => runs[0]!.toleratedFailures ?? 0;

export function sentencesOn(metric: Metric, given: readonly Point[]): Finding[] {
  // Among equals, the one that tolerates more failures is the better choice.
  const points = given.map((one) => ({ ...one, entries: one.entries.toSorted((a, b) => tolerated(b) - tolerated(a)) }));
  // A protocol that stopped serving at one point is no choice at another.
  const stopped = seriesAt(points).flatMap(([name, own]) => (own.some(hasStopped) ? name : []));
  const serving = points.map((one) => ({ ...one, entries: one.entries.filter(({ name }) => !stopped.includes(name)) }));
  const { wins, rest } = rankingOf(metric, serving);
  // If the protocols do not differ, the settings are what a reader compares.
  const settings = wins.length === 0 ? bySetting(points) : [];
  const ranks = [...wins, ...rest, ...rankingOf(metric, settings).wins];
  const told = [...survivors(points), ...(stopped.length > 0 ? amongSurvivors(ranks) : ranks)];
  const trend = [points, settings].flatMap((own) => trendOf(metric, own)).slice(0, 1);
  const said = told.length + trend.length > 0 ? [...told, ...trend] : valuesOf(metric, points);
  return said.slice(0, stopped.length > 0 ? 2 : 3);
}

/** Makes the first protocol's settings the series: the panels of a numeric key, or else the values of the key. */
function bySetting(points: readonly Point[]): Point[] {
  const [[protocol] = []] = seriesAt(points);
  const isNumeric = typeof points[0]?.x === "number" && points[0].key !== "leader";
  if (!points[0]?.key) return [];
  return (isNumeric ? byValue(points) : byPanel(points)).map((own) => {
    const { key, x, settings } = own[0]!;
    const entries = own.flatMap((point) => {
      const name = `${protocol} with ${isNumeric ? point.settings : valueNamed(key!, point.x)}`;
      return point.entries.filter((one) => one.name === protocol).map(({ runs }) => ({ name, runs }));
    });
    const place = isNumeric ? { key, x } : { key: settings === "" ? null : "", x: settings };
    return { ...place, panel: "", settings: "", entries };
  });
}

function outages(points: readonly Point[]): string[] {
  const kinds = ["until the run ended", "until the fault ended", "some healthy site throughout the fault"];
  const kindOf = (outage: Outage | null) => outage && kinds[outage.isPartial ? 2 : +outage.recovered];
  return kinds.flatMap((kind) => {
    const found = affected(points, (run) => kindOf(outageIn(run)) === kind);
    if (found === null) return [];
    const longest = duration(Math.max(...found.runs.map(({ run }) => outageIn(run)!.ms)));
    return `Stopped serving ${kind}, for ${found.runs.length > 1 ? "up to " : ""}${longest}: ${found.locations}.`;
  });
}

/** If some series stopped serving, it matters more who did not than who is the fastest. */
function survivors(points: readonly Point[]): Finding[] {
  const all = seriesAt(points);
  const names = all.flatMap(([name, own]) => (own.length < points.length || own.some(hasStopped) ? [] : name));
  const { length: stopped } = all.filter(([, own]) => own.some(hasStopped));
  if (all.length < 2 || stopped === 0 || (names.length === 0 && stopped < all.length)) return [];
  const runs = all.flatMap(([name, own]) => (names.includes(name) ? own.flatMap((one) => one.runs) : []));
  const wait = Math.max(...runs.map(({ longestWaitMs }) => longestWaitMs ?? NaN));
  const text = phrase(
    names.length > 0 ? `Only ${list(names)}` : "No protocol",
    "went on serving",
    where(points, points),
  );
  return [
    {
      text: `${text}${wait > 0 ? `, with waits of up to ${duration(wait)}${runs.some(({ repeat }) => repeat > 0) ? " in the worst run" : ""}` : ""}.`,
      exact: "",
    },
  ];
}

/** Beside the outages there is room for one sentence, and one of several would praise only some of the survivors. */
function amongSurvivors([one, ...more]: readonly Finding[]): Finding[] {
  const rest = one?.text.replace(/^(In|At|With|The|All) /, (word) => word.toLowerCase());
  return one && more.length === 0 ? [{ ...one, text: `Among these, ${rest}` }] : [];
}

function headlineOf(point: Point): Answer["headline"] {
  const pooled = runsAt([point]).some(sitesDiffer) ? "pooled " : "";
  const labels = ["ops/s", `${pooled}median`, `${pooled}p99`];
  return [throughputMeasure, p50Measure, p99Measure].flatMap((measure, index) =>
    contenders(measure, point.entries).map(({ values, isLowerBound }) => {
      const value = median(values);
      const text = index === 0 ? number(Number(value.toPrecision(3))) : duration(value);
      return [`${isLowerBound ? "≥ " : ""}${text}`, labels[index]!] as const;
    }),
  );
}
