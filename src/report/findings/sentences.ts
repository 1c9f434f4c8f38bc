/** Puts a standing or the order of a pair into words, and decides nothing. */
import { isStall } from "../../bench/result/metric.ts";
import { tooClose } from "../series/names.ts";
import { valuesNamed } from "../series/spoken.ts";
import type { Finding } from "./finding.ts";
import type { Metric } from "./metrics.ts";
import type { Order, PairOrder } from "./pair.ts";
import { at, atValues, located, type Point, runsAt, shownValue, withPanels } from "./points.ts";
import { atLeast, type Contender, exactly, leadIn, type Standing, valueText, whyUndecided } from "./rank.ts";
import { doubtFor, doubtText } from "./reasons.ts";
import { capitalized, list, phrase, range } from "./words.ts";

/** Sentences about outages, capacities and knees have neither value. */
export interface Sentence extends Finding {
  readonly standing?: Standing;
  readonly pair?: PairOrder;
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

/** Says where along the axis the first side of a pair is ahead of the second, and where it is not. */
export function aboutPair(pair: PairOrder): Sentence[] {
  const { sides, orders } = pair;
  const axis = orders.map(({ point }) => point);
  if (axis.length < 2 || orders.every(({ order }) => order === "unranked")) return [];
  const rival = list(sides[1]);
  const parts = [...Map.groupBy(orders, ({ order }) => order)].map(([order, own], index) => {
    const points = own.map(({ point }) => point);
    return phrase(wordsFor(order, index === 0 ? rival : null), stretchOf(points, axis));
  });
  const clauses = parts.map((part, index) => (index > 0 && index === parts.length - 1 ? `and ${part}` : part));
  const claim = `${list(sides[0])} ${sides[0].length > 1 ? "are" : "is"} ${clauses.join(", ")}`;
  return [{ text: `${[capitalized(withPanels(axis)), claim].filter(Boolean).join(", ")}.`, exact: "", pair }];
}

/** Only the first clause of a sentence names the `rival`. */
const wordsFor = (order: Order, rival: string | null): string =>
  ({
    ahead: rival ? `ahead of ${rival}` : "ahead",
    behind: rival ? `behind ${rival}` : "behind",
    level: rival ? `level with ${rival}` : "level",
    close: rival ? `${tooClose} against ${rival}` : tooClose,
    unranked: rival ? `not ranked against ${rival}` : "not ranked",
  })[order];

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
