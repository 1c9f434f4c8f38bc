/** Puts a standing or the order of a pair into words, and decides nothing. */
import { isStall } from "../../bench/result/metric.ts";
import { distinct } from "../../sdk/core/lists.ts";
import { valuesNamed } from "../series/spoken.ts";
import type { Finding } from "./finding.ts";
import type { Metric } from "./metrics.ts";
import type { Order, PairOrder } from "./pair.ts";
import { at, atValues, located, type Point, runsAt, shownValue, withPanels } from "./points.ts";
import { atLeast, type Contender, exactly, leadIn, type Standing, valueText, whyUndecided } from "./rank.ts";
import { doubtFor, doubtText } from "./reasons.ts";
import { capitalized, list, phrase, range } from "./words.ts";

/** Sentences about outages, capacities and knees have none of these values. */
export interface Sentence extends Finding {
  readonly standing?: Standing;
  readonly pair?: PairOrder;
  /** The lowest and the highest value that a sentence names. */
  readonly extremes?: readonly { readonly point: Point; readonly one: Contender }[];
}

const namesOf = (all: readonly Contender[]): string => list(all.map(({ name }) => name));
const withUnit = (one: Contender): string => phrase(valueText(one), one.measure.unit);

/** Names the best and the next best at one point. */
export function aboutPoint(metric: Metric, standing: Standing): Sentence[] {
  const { point, all, flawed } = standing;
  if (all.length === 0) return [];
  const parts = [at(point), flawed.length > 0 && `apart from ${namesOf(flawed)}`, claimAt(metric, standing)];
  const exact = located(point, exactly(metric.measure, all));
  return [{ text: `${capitalized(parts.filter(Boolean).join(", "))}.`, exact, standing }];
}

/** Says why no point is ranked. `last` is the last of them. */
export function aboutSingleRuns({ measure }: Metric, last: Standing): Sentence[] {
  const text = `The results are ${last.doubt!.verdict}, because the machine's speed may have changed between them.`;
  return [{ text, exact: located(last.point, exactly(measure, last.all)), standing: last }];
}

function claimAt({ measure, noun, best: superlative }: Metric, standing: Standing): string {
  const { all, best, behind, doubt } = standing;
  const top = `the ${superlative} ${noun}`;
  // A run has many waits, and its longest one is what is ranked.
  const statistic = isStall(measure) ? `longest ${noun}` : noun;
  if (doubt !== null) return `these runs do not show who has ${top}: ${doubtText(doubt)}`;
  if (best.length === 0 || all.length === 1) return `the ${statistic} of ${all[0]!.name} is ${withUnit(all[0]!)}`;
  const lead = leadIn(standing);
  if (lead !== null || best.length === 1) {
    const margin = lead ? `. ${marginText(lead.ratio, lead.next)}` : "";
    return `${namesOf(best)} ${best.length > 1 ? "have" : "has"} ${top}, ${withUnit(best[0]!)}${margin}`;
  }
  const equals = [...Map.groupBy(best, withUnit)];
  const [reason] = best.flatMap((one) => whyUndecided(standing, one) ?? []);
  if (reason !== undefined) {
    const named = best.map((one) => `${one.name} (${withUnit(one)})`);
    const runs = best.flatMap((one) => one.runs);
    return `these runs do not show whether ${list(named, "or")} has ${top}: ${doubtText(doubtFor(reason, runs))}`;
  }
  if (equals.length === 1 && behind.length === 0)
    return `${namesOf(best)} have the same ${statistic}, ${withUnit(best[0]!)}`;
  const values = list(equals.map(([value, own]) => `${namesOf(own)} (${own[1] ? "each " : ""}${value})`));
  return `${values} ${behind.length > 0 ? `have ${top}, and are level with each other` : `are level in ${statistic}`}`;
}

function marginText(ratio: number, next: readonly Contender[]): string {
  const rival = `the next best, ${namesOf(next)}`;
  // A percentage says nothing if one side is zero or nearly so.
  if (ratio < 0.01 || ratio === Infinity)
    return `${capitalized(rival)}, ${next[1] ? "have" : "has"} ${withUnit(next[0]!)}`;
  if (ratio >= 2) return `That is ${range([ratio], 0.1)} times as much as ${rival}`;
  return `That is ${atLeast(next[0]!)}${range([100 * Math.abs(ratio - 1)])} % ${ratio < 1 ? "less" : "more"} than ${rival}`;
}

/**
 * Says where along the axis the first side of a pair has a lower or a higher value than the second, and by how much. It also
 * names the points at which that is not known, because the margin does not hold there.
 */
export function aboutPair(metric: Metric, pair: PairOrder): Sentence[] {
  const { sides, orders } = pair;
  const axis = orders.map(({ point }) => point);
  // The points of `--refine` lie around a crossing, where a tie is no news.
  const isRefined = runsAt(axis).some(({ refined }) => refined);
  const said: readonly Order[] = isRefined ? ["ahead", "behind"] : ["ahead", "behind", "level"];
  const decided = orders.filter(({ order }) => said.includes(order));
  if (decided.length === 0) return [];
  const parts = [...Map.groupBy(decided, ({ order }) => order)].map(([order, own], index) => {
    const points = own.map(({ point }) => point);
    const ratios = own.flatMap((one) => one.ratios);
    const [margin, link] = comparisonOf(order, ratios);
    const rival = index === 0 ? `${link} that of ${list(sides[1])}` : order === "level" ? "with it" : "";
    return phrase(margin, rival, stretchOf(points, axis));
  });
  const open = orders.flatMap(({ point, order }) => (isRefined || said.includes(order) ? [] : point));
  if (open.length > 0) parts.push(`undecided ${stretchOf(open, axis)}`);
  const clauses = parts.map((part, index) => (index > 0 && index === parts.length - 1 ? `and ${part}` : part));
  const claim = `${subjectOf(metric)} of ${list(sides[0])} is ${clauses.join(", ")}`;
  return [{ text: `${capitalized([withPanels(axis), claim].filter(Boolean).join(", "))}.`, exact: "", pair }];
}

const subjectOf = ({ measure, noun }: Metric): string => phrase(isStall(measure) ? "the longest" : "the", noun);

/** Returns a comparison, and the word that leads from it to the rival. */
function comparisonOf(order: Order, ratios: readonly number[]): [string, string] {
  if (order === "level") return ["level", "with"];
  const direction = ratios[0]! < 1 ? "lower" : "higher";
  // A percentage says nothing if one side is zero or nearly so.
  if (ratios.some((ratio) => !(ratio >= 0.01 && ratio < Infinity))) return [direction, "than"];
  if (Math.min(...ratios) >= 2) return [`${range(ratios, 0.1)} times as high`, "as"];
  return [`${range(ratios.map((ratio) => 100 * Math.abs(ratio - 1)))} % ${direction}`, "than"];
}

/** Gives the lowest and the highest value of the series with these names, or with null of all series. */
export function aboutValues(metric: Metric, axis: readonly Standing[], names: readonly string[] | null): Sentence[] {
  const own = axis.flatMap(({ point, all }) =>
    all.flatMap((one) => (names === null || one.name === names[0] ? { point, one } : [])),
  );
  if (own.length === 0) return [];
  const rising = own.toSorted((a, b) => a.one.spread.median - b.one.spread.median);
  const [low, high] = [withUnit(rising[0]!.one), withUnit(rising.at(-1)!.one)];
  const ends = [own[0]!, own.at(-1)!];
  // The first and the last point describe a curve only if it has no peak or dip between them.
  const areEnds = names !== null && [low, high].every((value) => ends.some(({ one }) => withUnit(one) === value));
  const placed = ends.map(({ point, one }) => `${withUnit(one)} ${atValues([point], [point])}`).join(", and ");
  const having = (value: string) => own.filter(({ one }) => withUnit(one) === value);
  const namesWith = (value: string): string => distinct(having(value).map(({ one }) => one.name)).join(", ");
  // If both ends belong to the same series, their points tell them apart.
  const whose = (value: string): string =>
    namesWith(low) === namesWith(high)
      ? `${value} ${atValues([having(value)[0]!.point], [having(value)[0]!.point])}`
      : `${value} (${namesWith(value)})`;
  const values =
    low === high ? `is ${low}` : areEnds ? `is ${placed}` : `lies between ${whose(low)} and ${whose(high)}`;
  const subject = phrase(subjectOf(metric), names === null ? "" : `of ${list(names)}`);
  const text = [withPanels([own[0]!.point]), `${subject} ${values}`].filter(Boolean).join(", ");
  return [{ text: `${capitalized(text)}.`, exact: "", extremes: [rising[0]!, rising.at(-1)!] }];
}

/** Returns, for example, "up to 10 % conflicts", "from 30 % conflicts on" or "at 0 and 100 % conflicts". */
function stretchOf(some: readonly Point[], axis: readonly Point[]): string {
  const [first, last] = [some[0]!, some.at(-1)!];
  const [from, to] = [axis.indexOf(first), axis.indexOf(last)];
  if (typeof first.x === "number" && some.length > 1 && some.length < axis.length && to - from + 1 === some.length) {
    if (from === 0) return `up to ${valuesNamed(first.key!, shownValue(last), runsAt(axis))}`;
    if (to === axis.length - 1) return `from ${valuesNamed(first.key!, shownValue(first), runsAt(axis))} on`;
  }
  return atValues(some, axis);
}
