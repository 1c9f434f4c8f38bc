/**
 * Puts the ranking by one metric into words, and decides nothing. Every number in a sentence is computed from all the
 * points that the sentence names.
 */
import { leadOf, notable, type Reason } from "../../bench/result/lead.ts";
import { isStall, negligible } from "../../bench/result/metric.ts";
import { distinct } from "../list.ts";
import { valuesNamed } from "../series/spoken.ts";
import { plural } from "../text.ts";
import { maxPanels } from "./crossed.ts";
import type { Finding } from "./finding.ts";
import type { Metric } from "./metrics.ts";
import { at, byPanel, located, type Point, runsAt, seriesAt, shownValue, where } from "./points.ts";
import {
  atLeast,
  bestFirst,
  type Contender,
  contenders,
  doubtOf,
  exactly,
  hasStopped,
  isAhead,
  medians,
  reasonsAmong,
  type Standing,
  standings,
  valuesText,
} from "./rank.ts";
import { doubtFor, doubtText } from "./reasons.ts";
import { amount, atMost, capitalized, list, lookEqual, phrase, range } from "./words.ts";

/** Returns the sentences that name a winner, and those about the points and series that have no place in them. */
export function rankingOf(metric: Metric, points: readonly Point[]): { wins: Finding[]; rest: Finding[] } {
  const all = standings(metric.measure, points).map(withCloseLeaders);
  const say = (own: readonly Standing[], text: string): Finding => {
    const some = own.map(({ point }) => point);
    return {
      text: `${capitalized([where(some, points, 60), text].filter(Boolean).join(", "))}.`,
      exact: own.map((one) => located(one.point, exactly(metric.measure, one.all))).join(" "),
    };
  };
  const won = all.filter(({ ranking }) => ranking?.others.length);
  const byLeaders = [...Map.groupBy(won, (one) => JSON.stringify(leaderNames([one]))).values()];
  const unplaced = Map.groupBy(won, unplacedText);
  unplaced.delete("");
  const open = Map.groupBy(
    all.filter((one) => !won.includes(one)),
    (one) => doubtOf(one.all)?.verdict ?? reasonsAmong(one.all)[0],
  );
  return {
    wins: (byLeaders.length <= 3 && byPanel(points).length <= maxPanels ? byLeaders : byWinner(won)).map((own) =>
      say(own, winText(metric, own)),
    ),
    rest: [
      ...[...open.values()].sort((a, b) => b.length - a.length).map((own) => say(own, openText(metric, own))),
      ...[...unplaced].map(([text, own]) => say(own, text)),
    ],
  };
}

/** A leader that is far from the best is one only because its runs could not show the difference. */
function withCloseLeaders(standing: Standing): Standing {
  const { ranking } = standing;
  if (!ranking?.others.length) return standing;
  const [best] = bestFirst(ranking.leaders);
  const leaders = ranking.leaders.filter((one) => {
    const { kind, ratio } = leadOf(one, best!);
    return kind === "level" || !(Math.min(ratio, 1 / ratio) < 1 - notable);
  });
  const unplaced = [...ranking.unplaced, ...ranking.leaders.filter((one) => !leaders.includes(one))];
  return { ...standing, ranking: { ...ranking, leaders, unplaced } };
}

const named = (all: readonly Contender[], wanted: string) => all.find(({ name }) => name === wanted);
const leaderIn = ({ ranking }: Standing, name: string) => named(ranking!.leaders, name);
const leaderNames = (own: readonly Standing[]): string[] =>
  distinct(own.flatMap(({ ranking }) => ranking!.leaders.map(({ name }) => name)));

/** If the leaders change too often for a sentence each, this covers the points with few winners, the one with the most points first. */
function byWinner(won: readonly Standing[]): Standing[][] {
  if (won.length === 0) return [];
  const all = leaderNames(won).map((name) => won.filter((one) => leaderIn(one, name)));
  const first = all.reduce((best, one) => (one.length > best.length ? one : best));
  return [first, ...byWinner(won.filter((one) => !first.includes(one)))];
}

/** The shortest wait of a ranking is the longest of each run. */
const statisticOf = ({ measure, noun }: Metric): string => (isStall(measure) ? `longest ${noun}` : noun);

function winText({ measure, best, noun }: Metric, own: readonly Standing[]): string {
  const names = leaderNames(own).filter((name) => own.every((one) => leaderIn(one, name)));
  const gaps = own.flatMap((one) =>
    one.ranking!.leaders.flatMap((other) =>
      names.map((name) => leadOf(leaderIn(one, name)!, other).ratio ** (measure.better === "less" ? 1 : -1) - 1 || 0),
    ),
  );
  // Equal series that are all named need no words about their gap.
  const gap = leaderNames(own).length > names.length || Math.max(...gaps) >= negligible ? Math.max(...gaps) : null;
  const [has, shares, is] = names.length > 1 ? ["have", "share", "are"] : ["has", "shares", "is"];
  const verb = gap !== null && gap < negligible ? `${has} or ${shares}` : has;
  const near = gap !== null && gap >= negligible ? `, or ${is} within ${atMost(gap)} of it` : "";
  // A series without a place may be better still.
  const isSure = own.every(({ ranking }) => ranking!.unplaced.every(({ flaw }) => flaw));
  const isFirst = own.every(({ all }) => names.includes(bestFirst(all)[0]!.name));
  const claim = isSure
    ? `${verb} the ${best} ${noun}${near}`
    : `${is} ${isFirst ? "ahead" : "among the best"} in ${noun}`;
  const winners = own.flatMap((one) => names.map((name) => leaderIn(one, name)!));
  const margin = marginText(names, own);
  return `${list(names)} ${claim}: ${amount(measure, medians(winners))}${margin && `, ${margin}`}`;
}

/** Compares the winners with the series that is behind at the most points, and among those with the nearest. */
function marginText(winners: readonly string[], own: readonly Standing[]): string {
  const rivals = distinct(own.flatMap(({ ranking }) => ranking!.others.map(({ name }) => name))).map((name) => {
    const pairs = own.flatMap((one) => {
      const rival = named(one.ranking!.others, name);
      const ahead = winners.map((each) => leaderIn(one, each)!).filter((each) => rival && isAhead(each, rival));
      return ahead.map((each) => ({ rival: rival!, ...leadOf(each, rival!) }));
    });
    const distance = pairs.reduce((sum, { ratio }) => sum + Math.abs(Math.log(ratio)), 0);
    return { name, pairs, distance, values: medians(pairs.map(({ rival }) => rival)) };
  });
  const { pairs, values } = rivals.sort((a, b) => b.pairs.length - a.pairs.length || a.distance - b.distance)[0]!;
  const equals = rivals.filter(
    (one) => one.pairs.length === pairs.length && one.values.every((value, i) => lookEqual([value, values[i]!])),
  );
  const [{ rival, interval } = { rival: undefined }] = pairs;
  if (rival === undefined) return "";
  const [who, ratios] = [list(equals.map(({ name }) => name)), pairs.map(({ ratio }) => ratio)];
  // A percentage says nothing if one side is zero or nearly so.
  if (ratios.some((ratio) => ratio < 0.01 || ratio === Infinity))
    return `against ${amount(rival.measure, values)} for ${who}`;
  const isLess = rival.measure.better === "less";
  const isMultiple = !isLess && (Math.min(...ratios) >= 2 || Math.max(...ratios) >= 3);
  const sized = (all: readonly number[]): string =>
    isMultiple ? `${range(all, 0.1)} times` : `${range(all.map((ratio) => (isLess ? 1 - ratio : ratio - 1) * 100))} %`;
  const [isPartial, isSingle] = [pairs.length < own.length * winners.length, pairs.length === 1];
  const size = isPartial ? `up to ${sized([isLess ? Math.min(...ratios) : Math.max(...ratios)])}` : sized(ratios);
  const error = isSingle && interval && rival.isNoisy ? `(95 % interval: ${sized([interval.low, interval.high])})` : "";
  const bound = isPartial ? "" : atLeast(...pairs.map((one) => one.rival));
  return phrase(bound + size, isLess ? "below" : isMultiple ? "that of" : "above", who, error);
}

function unplacedText({ ranking }: Standing): string {
  const { leaders, unplaced } = ranking!;
  const reasonOf = (one: Contender): Reason | undefined => one.flaw ?? reasonsAmong([one, ...leaders])[0];
  return [...Map.groupBy(unplaced, reasonOf)]
    .map(([reason = "noise", own]) => {
      const names = list(own.map(({ name }) => name));
      if (reason === "noise") return `the runs varied too much to place ${names}`;
      return `${names} cannot be placed (${doubtFor(reason, own[0]!.runs).verdict})`;
    })
    .join("; ");
}

/** Bounds the difference where nobody is ahead, and says what would decide it. */
function openText(metric: Metric, own: readonly Standing[]): string {
  const [{ measure }, noun] = [metric, statisticOf(metric)];
  const doubt = doubtOf(own[0]!.all);
  if (doubt !== null)
    return `the ${noun} names no winner: ${doubtText(doubt).replace(/^(not ranked|undecided), as /, "")}`;
  const everyone = own.flatMap(({ all }) => all);
  const names = distinct(everyone.map(({ name }) => name));
  const isEveryone = own.every(({ all, point }) => all.length === point.entries.length);
  const who = names.length > 3 && isEveryone ? `all ${plural(names.length, "protocol")}` : list(names);
  const leads = own.flatMap(({ all }) => all.flatMap((a) => all.filter((b) => b !== a).map((b) => leadOf(a, b))));
  const [reason] = reasonsAmong(own[0]!.all);
  const values = valuesText(measure, everyone);
  if (own.every(({ all }) => lookEqual(medians(all))) && !reason)
    return `${who} have the same ${noun}${own.length > 1 ? " as each other" : ""}: ${values}`;
  const isBounded = reason === "noise" && leads.every(({ interval }) => interval);
  const widest = Math.max(
    ...leads.map(({ ratio, interval }) => Math.max(isBounded ? interval!.high : 0, ratio) - 1 || 0),
  );
  const apart = widest < 1 ? `are within ${atMost(widest)} of each other` : "cannot be told apart";
  const { verdict, remedy } = doubtFor(
    reason ?? "noise",
    everyone.flatMap(({ runs }) => runs),
  );
  const why = reason === "noise" ? `; ${remedy.replace("one", "a difference")}` : reason && `; ${verdict}`;
  return `${who} ${apart} in ${noun} (${values})${why ?? ""}`;
}

/** Says how the series change along a numeric axis: the best at its end, and the one that changes most. */
export function trendOf(metric: Metric, points: readonly Point[]): Finding[] {
  const [{ measure }, noun, first, last] = [metric, statisticOf(metric), points[0], points.at(-1)];
  if (first === last || typeof first?.x !== "number" || first.key === "leader" || byPanel(points).length > 1) return [];
  const changes = contenders(measure, first.entries).flatMap((from) => {
    const to = named(contenders(measure, last!.entries), from.name);
    const own = new Map(seriesAt(points)).get(from.name)!;
    if (to === undefined || own.some(hasStopped)) return [];
    const [low, high, all] = [[from], [to], own].map((some) => valuesText(measure, some));
    const bare = (one: Contender): string => valuesText({ ...measure, unit: "" }, [one]);
    // The ends alone would hide an optimum between them.
    const [best] = bestFirst(contenders(measure, own)) as [Contender];
    const place = at(points.find((point) => runsAt([point]).includes(best.runs[0]!))!);
    const turn = isAhead(best, from) && isAhead(best, to) ? `to ${bare(best)} ${place}, and then` : "";
    const text = low === all ? `stays at ${low}` : phrase("goes from", bare(from), turn, "to", high!);
    return { ...to, text, size: Math.abs(Math.log(to.spread.median / from.spread.median)) };
  });
  const chosen = [bestFirst(changes)[0], changes.toSorted((a, b) => b.size - a.size)[0]];
  const parts = distinct(chosen.flatMap((one) => changes.find(({ name }) => name === one?.name)?.text ?? [])).map(
    (text) => {
      const names = changes.filter((one) => one.text === text).map(({ name }) => name);
      return `${text} for ${list(names.length > 3 ? [names[0]!, `${names.length - 1} others`] : names)}`;
    },
  );
  const ends = valuesNamed(first.key!, `${shownValue(first)} to ${shownValue(last!)}`);
  return parts.length === 0 ? [] : [{ text: `From ${ends}, the ${noun} ${parts.join(", and ")}.`, exact: "" }];
}

/** Gives the values of series that have no rival. */
export function valuesOf(metric: Metric, points: readonly Point[]): Finding[] {
  return seriesAt(points).flatMap(([name, entries]) => {
    const values = entries.some(hasStopped) ? "" : valuesText(metric.measure, entries);
    const text = phrase(
      `The ${statisticOf(metric)} is ${values} for ${name}`,
      points.length === 1 ? at(points[0]!) : "",
    );
    return values === "" ? [] : { text: `${text}.`, exact: "" };
  });
}
