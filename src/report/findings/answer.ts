/** The answer to an experiment's question. The terminal, the page, findings.md and papers only format it. */
import { loadKeys } from "../../bench/result/caveats.ts";
import { isStall } from "../../bench/result/metric.ts";
import type { Asked } from "../../bench/sweep/plan-file.ts";
import { median } from "../../bench/result/interval.ts";
import { assumptionsOf } from "../series/assumptions.ts";
import { p50Measure, p99Measure, sitesDiffer, throughputMeasure, waitMeasure } from "../series/measures.ts";
import { briefPhrases } from "../series/phrases.ts";
import { type Setting, withSpokenNames } from "../series/setting.ts";
import { valueNamed } from "../series/spoken.ts";
import { type AnswerTable, answerTable, curvesIn, mapTable } from "../tables/answer.ts";
import { duration, number } from "../text.ts";
import { type Alert, doubtsAbout, outages, survivors } from "./alerts.ts";
import { type Capacities, capacityAnswer } from "./capacity.ts";
import { type Metric, metricFor, metricIn, throughput } from "./metrics.ts";
import { leadersAt, pairOrder, type Sides } from "./pair.ts";
import { byPanel, byValue, type Point, pointsOf, runsAt, seriesAt, withoutBaselines } from "./points.ts";
import { questionFor, titleFor } from "./question.ts";
import { contenders, hasSingleLiveRuns, hasStopped, hasWinner, type Standing, standings } from "./rank.ts";
import { rankingOf } from "./reasons.ts";
import { aboutPair, aboutPoint, aboutSingleRuns, aboutValues, type Sentence } from "./sentences.ts";

/** One table of an answer, and what is said about it. */
export interface Part {
  readonly table: AnswerTable | null;
  readonly sentences: readonly Sentence[];
  /** This is true if the table has another measure than the one that decides the question. */
  readonly isExtra?: boolean;
}

export interface Answer {
  /** This is a plain title if the runs cannot be ranked. */
  readonly question: string;
  /** This is true if the runs are single live ones, which another command would rank. */
  readonly isUnranked: boolean;
  /** The main conditions that all runs share. */
  readonly conditions: readonly string[];
  /** The one statistic of the sentences, the table and the first figure. */
  readonly metric: Metric;
  /** Outages come first, and then the reasons to doubt the numbers. */
  readonly alerts: readonly Alert[];
  /** A single series without a sweep has its main figures in place of a table. */
  readonly headline: readonly (readonly [value: string, label: string])[];
  readonly parts: readonly Part[];
  /** This is true if the sweep has so many panels that the only part is the map of winners. */
  readonly isMap: boolean;
  /** If the plan has a bound on latency, these decide the question, and the first figure shows them. */
  readonly capacities?: Capacities;
}

/** Up to this many panels get a table each. */
const maxPanels = 3;

const meaningOfWait: Alert = {
  kind: "meaning",
  text: "The wait is the highest latency of any request at a healthy site, which is one whose replica was not the target of the fault.",
};

export const sentencesIn = ({ parts }: Answer): Sentence[] => parts.flatMap(({ sentences }) => sentences);

/** `key` is null if nothing varies. */
export function answerTo(asked: Asked, given: Setting, key: string | null): Answer {
  const setting = withSpokenNames(given, "(failed a check)");
  const all = pointsOf(setting, key);
  const metric = metricIn(setting.runs, asked.measure) ?? metricFor(setting.runs);
  const isReplaced = asked.measure !== undefined && !metricIn(setting.runs, asked.measure);
  const isSingle = key === null && setting.series.length === 1;
  // With one protocol, a reader compares its settings.
  const isAlone =
    key !== null && setting.series.length === 1 && all.some(({ panel, x }) => panel || typeof x === "string");
  const points = isAlone ? bySetting(all) : all;
  const ranked = standings(metric.measure, points);
  const isUnranked = ranked.some(hasSingleLiveRuns) && ranked.every(({ doubt }) => doubt !== null);
  const isMap = !isUnranked && byPanel(points).length > maxPanels;
  const capacity = asked.latencyBoundMs && key === "clients" ? capacityAnswer(setting, asked.latencyBoundMs) : null;
  const isAboutRates = metric.measure.unit.endsWith("/s");
  // Clients in a closed loop are added to raise the throughput, so the answer shows it too.
  const addsRate = key === "clients" && !isAboutRates && !isMap && setting.runs.every(({ openLoop }) => !openLoop);
  const areSingle = ranked.every((one) => hasSingleLiveRuns(one) && one.doubt!.reason === "singleRun");
  const sentencesAbout = (panel: readonly Point[]): Sentence[] => {
    if (!areSingle) return sentencesOn(metric, panel, points, asked.versus);
    return panel.includes(points.at(-1)!) ? aboutSingleRuns(metric, ranked.at(-1)!) : [];
  };
  const partsOf = (): Part[] => {
    if (isMap) return [{ table: mapTable(metric, ranked), sentences: [] }];
    if (isSingle) return [{ table: null, sentences: metric.best === "shortest" ? sentencesOn(metric, points) : [] }];
    return byPanel(points).flatMap((own) => {
      const sentences = sentencesAbout(own);
      const said = areSingle ? ranked.at(-1) : sentences.at(-1)?.standing;
      return [
        ...(addsRate ? [{ table: tableOf(throughput, own, points, said), sentences: [], isExtra: true }] : []),
        { table: tableOf(metric, own, points, said), sentences },
      ];
    });
  };
  const replaced = `The plan asks for ${asked.measure}, which these runs did not measure.`;
  return {
    question: isUnranked ? titleFor(metric, all) : (!isReplaced && asked.question) || questionFor(metric, all),
    isUnranked,
    conditions: briefPhrases(setting.runs),
    metric,
    alerts: [
      ...outages(all),
      ...assumptionsOf(setting.runs, true).map((text) => ({ kind: "assumption", text }) as const),
      ...(capacity?.alerts ?? []),
      ...(isReplaced ? [{ kind: "measure", text: replaced } as const] : []),
      ...(isUnranked
        ? [{ kind: "remedy", text: `To rank these runs, repeat them with ${rankingOf(setting.runs).flags}.` } as const]
        : []),
      ...(metric.measure === waitMeasure ? [meaningOfWait] : []),
      ...doubtsAbout(setting, key, isAboutRates || addsRate, capacity !== null),
    ],
    headline: isSingle ? headlineOf(all[0]!) : [],
    parts: capacity?.parts ?? partsOf(),
    isMap: isMap && capacity === null,
    ...(capacity && { capacities: capacity.capacities }),
  };
}

const standingsAt = ({ measure }: Metric, some: readonly Point[], all: readonly Point[]): Standing[] =>
  standings(measure, some, seriesAt(withoutBaselines(all)).length);

/** The points of `--refine` would crowd a table. */
function tableOf(metric: Metric, panel: readonly Point[], all: readonly Point[], said?: Standing): AnswerTable {
  const typed = panel.filter((point) => runsAt([point]).some(({ refined }) => !refined));
  return answerTable(metric, standingsAt(metric, typed.length > 0 ? typed : panel, all), said);
}

/** Returns the sentences on one `panel` among `all` points. `versus` has the names of a pair of protocols. */
export function sentencesOn(
  metric: Metric,
  panel: readonly Point[],
  all = panel,
  versus: readonly string[] = [],
): Sentence[] {
  if (panel.some(({ entries }) => entries.some(hasStopped))) return survivors(withoutBaselines(panel));
  const axis = standingsAt(metric, panel, all);
  const last = axis.at(-1)!;
  if (axis.length === 1) return aboutPoint(metric, last);
  const isOrdered = isNumeric(last.point);
  const sides = sidesOf(metric, axis, versus, isOrdered);
  const pair = sides && pairOrder(sides, axis);
  const onPair = pair ? aboutPair(metric, pair) : [];
  if (axis.every(({ doubt }) => doubt !== null)) return onPair.length > 0 ? onPair : aboutPoint(metric, last);
  // Among values without an order, the last is only the one that was typed last.
  const addsWinner =
    isOrdered &&
    curvesIn(metric, axis).length > 1 &&
    (onPair.length === 0 || (hasWinner(last) && !last.best.some(({ name }) => leadersAt(pair!).includes(name))));
  // The length of an outage matters more than who has the shortest.
  if (addsWinner && !isStall(metric.measure)) return [...onPair, ...aboutPoint(metric, last)];
  // More load raises all values, so only their order is news.
  if (onPair.length > 0 && loadKeys.includes(last.point.key!) && !isStall(metric.measure)) return onPair;
  const subject = isOrdered && !isStall(metric.measure) ? (sides?.[0] ?? curvesIn(metric, axis)[0]!.names) : null;
  return [...onPair, ...aboutValues(metric, axis, subject)];
}

const isNumeric = ({ x, key }: Point): boolean => typeof x === "number" && key !== "leader";

/** Without the pair that the plan names, two curves make a pair, or the best two if no point matters more than another. */
function sidesOf(
  metric: Metric,
  axis: readonly Standing[],
  versus: readonly string[],
  isOrdered: boolean,
): Sides | null {
  const series = seriesAt(axis.map(({ point }) => point));
  const [a, b] = versus.map((protocol) =>
    series.flatMap(([name, [first]]) => (first!.runs[0]!.protocol === protocol ? name : [])),
  );
  if (a?.length === 1 && b?.length === 1) return [a, b];
  const [first, second, third] = curvesIn(metric, axis).filter(({ isBaseline }) => !isBaseline);
  return first && second && !(third && isOrdered) ? [first.names, second.names] : null;
}

/** Makes the first protocol's settings the series: the panels of a numeric key, or else the values of the key. */
function bySetting(points: readonly Point[]): Point[] {
  const [[protocol] = []] = seriesAt(points);
  const isOrdered = isNumeric(points[0]!);
  return (isOrdered ? byValue(points) : byPanel(points)).map((own) => {
    const { key, x, settings } = own[0]!;
    const entries = own.flatMap((point) => {
      const name = `${protocol} with ${isOrdered ? point.settings : valueNamed(key!, point.x)}`;
      return point.entries.filter((one) => one.name === protocol).map(({ runs }) => ({ name, runs }));
    });
    const place = isOrdered ? { key, x } : { key: settings === "" ? null : "", x: settings };
    return { ...place, panel: "", settings: "", entries };
  });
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
