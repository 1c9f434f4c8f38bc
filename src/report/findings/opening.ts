/** The sentences that open a section. They put the ranking into words, and decide nothing. */
import { capacities } from "./capacity.ts";
import { leads, type Winners } from "./leaders.ts";
import { meanLatencies, medianLatencies, type Metric, outageOf, percentiles, ratesOf, throughput } from "./metrics.ts";
import { pairedFindings } from "./paired.ts";
import { type Point, runsAt, seriesAt, where } from "./points.ts";
import { valuesText } from "./rank.ts";
import { capitalized, list, phrase } from "./words.ts";

const most = { sentences: 3, series: 5 };

/** The metrics that figures show, by their names. Any other figure that can come first has the median latency. */
const subjects = (outage: Metric): [RegExp, readonly Metric[]][] => [
  [/^(stall|throughput-over-time)/, [outage]],
  [/^(paired-|winners-|latency-over-)?throughput/, [throughput]],
  [/^(winners|mean|site-mean-mean)/, meanLatencies],
];

/** Begins with the metric of the `figure`. If there is room, the metrics that have one winner at all points follow. */
export function opening(points: readonly Point[], figure = ""): string[] {
  const saturated = capacities(points);
  if (saturated.length > 0 && saturated.length <= most.sentences) return saturated;
  const runs = runsAt(points);
  const shown = subjects(outageOf(runs)).find(([name]) => name.test(figure))?.[1] ?? medianLatencies;
  const rates = runs.every(({ openLoop }) => openLoop) ? [] : ratesOf(runs).slice(-1);
  const metrics = [...new Set([...shown, ...rates, ...percentiles])].filter((one) => valueSentences(one, points)[0]);
  const [main = [], ...others] = metrics.map((metric) => leads(metric, points, true));
  // The ends of a sweep come first, because they show whether the order changes.
  const weight = ({ points: own }: Winners): number =>
    own.length + (own.includes(points[0]!) || own.includes(points.at(-1)!) ? points.length : 0);
  const chosen = main.toSorted((a, b) => weight(b) - weight(a)).slice(0, most.sentences);
  const told = main.filter((one) => chosen.includes(one)).toSorted((a, b) => +!a.winners - +!b.winners);
  const wins = others.flatMap(([one, more]) => (one?.winners && !more ? sentence(one, points) : []));
  const values = metrics.flatMap((one) => valueSentences(one, points));
  const [ratios] = points.length === 1 && figure.startsWith("paired") ? pairedFindings(points[0]!.entries) : [];
  if (ratios) values[0] = ratios.text;
  const [first = [], ...more] = main.length > 0 && seriesAt(points).length > most.series ? [] : values;
  const rest = told[0]?.winners && !ratios ? [wins, first] : [first, wins, more];
  return [...told.map((one) => sentence(one, points)), ...rest.flat()].slice(0, most.sentences);
}

function sentence(lead: Winners, all: readonly Point[]): string {
  const { metric, winners, who, location, points, margin, briefMargin } = lead;
  if (winners === 0) return `${phrase(capitalized(metric.noun), location)}: ${who}${margin && `; ${margin}`}.`;
  const what = `${metric.best.toLowerCase()} ${metric.noun}`.replace("lowest longest", "shortest");
  const by = location === "" ? margin : briefMargin;
  // A count of points does not say where they are.
  const whole = points.filter(({ x }) => all.every((other) => other.x !== x || points.includes(other)));
  const always = location.endsWith(" points") && whole.length > 0 ? `, including all ${where(whole, all)}` : "";
  return `${phrase(who, winners === 1 ? "has the" : "have the", what, location + always, by && `(${by})`)}.`;
}

/** Returns one sentence with the values of all series, or none if no series has the metric. */
export function valueSentences({ measure, noun }: Metric, points: readonly Point[]): string[] {
  const alike = Map.groupBy(seriesAt(points), ([, entries]) => valuesText(measure, entries));
  const parts = [...alike].flatMap(([text, own]) => (text ? `${text} for ${list(own.map(([name]) => name))}` : []));
  const medians = points.some(({ entries }) => entries.some(({ runs }) => runs.length > 1)) ? ", median of runs" : "";
  return parts.length === 0 ? [] : [`${capitalized(noun)}${medians}: ${parts.join("; ")}.`];
}
