/** Finds the points of a sweep at which one series falls behind another, and puts them into words. */
import { isGeneratorLimited, loadKeys } from "../../bench/analysis/caveats.ts";
import { leadOf } from "../../bench/analysis/lead.ts";
import { distinct } from "../../sdk/core/lists.ts";
import { spread, type Spread } from "../series/spread.ts";
import { valuesNamed, valueWord } from "../series/spoken.ts";
import { isInPercent, scaled, withUnit } from "../series/sweep-points.ts";
import { meanLatencies, type Metric, percentiles } from "./metrics.ts";
import { type Point, runsAt, withPanels } from "./points.ts";
import { type Contender, contenders, isAhead, medians, standings } from "./rank.ts";
import { list, lookEqual, phrase } from "./words.ts";

/** The two contenders at one value of a sweep. */
export interface Pair {
  readonly x: number;
  readonly a: Contender;
  readonly b: Contender;
}

/** A point at which the larger series becomes the smaller. */
export interface Crossover {
  /** The nearest values on either side at which one series is clearly ahead. */
  readonly from: number;
  readonly to: number;
  /** The values between which their order changes, by however little. They lie within `from` and `to`. */
  readonly turn: readonly [number, number];
  /** The series that is larger afterwards. */
  readonly larger: "a" | "b";
  /** Where the interpolated lines of the single repeats cross. */
  readonly at: Spread;
}

export interface Crossing extends Crossover {
  readonly ahead: string;
  readonly behind: string;
  /**
   * This is false where no straight line fits: if the metric is not smooth, if the pair lacks a value in between, or if
   * the measured points are too far apart. Sentences give only measured values.
   */
  readonly isInterpolated: boolean;
}

/** Returns the changes along one panel from a series that was the best to one that will be. The table of crossings has all others. */
export function changes(metric: Metric, points: readonly Point[]): string[] {
  const ranks = standings(metric.measure, points).filter(({ behind }) => behind.length > 0);
  const leads = (name: string, isAmong: (x: number) => boolean): boolean =>
    ranks.some(({ point, best }) => isAmong(point.x as number) && best.some((one) => one.name === name));
  const major = crossings(metric, points).filter(
    ({ ahead, behind, from, to }) => leads(behind, (x) => x <= from) && leads(ahead, (x) => x >= to),
  );
  return grouped(metric, major, points);
}

/** `points` are those of one panel. Runs that the load generator limited are left out, because they measure it. */
export function crossings(metric: Metric, points: readonly Point[]): Crossing[] {
  const { measure } = metric;
  const samples = points.map(({ x, entries }) => ({
    x: x as number,
    all: contenders(
      measure,
      entries.filter(({ runs }) => !runs.some(isGeneratorLimited)),
    ),
  }));
  const names = distinct(samples.flatMap(({ all }) => all.map(({ name }) => name)));
  const found = names.flatMap((one, i) =>
    names.slice(i + 1).flatMap((other) => {
      const pairs = samples.flatMap(({ x, all }) => {
        const [a, b] = [one, other].map((wanted) => all.find(({ name }) => name === wanted));
        return a === undefined || b === undefined ? [] : [{ x, a, b }];
      });
      return crossovers(pairs).map((crossover) => {
        const [ahead, behind] =
          (crossover.larger === "a") === (measure.better === "more") ? [one, other] : [other, one];
        const isInside = ({ x }: { x: number }): boolean => x > crossover.from && x < crossover.to;
        const isInterpolated =
          isSmooth(metric, points[0]!.key!) &&
          samples.filter(isInside).length === pairs.filter(isInside).length &&
          areClose(
            points[0]!.key!,
            pairs.findLast(({ x }) => x < crossover.at.median)?.x ?? crossover.from,
            pairs.find(({ x }) => x >= crossover.at.median)?.x ?? crossover.to,
          );
        return { ...crossover, ahead, behind, isInterpolated };
      });
    }),
  );
  return found.toSorted((a, b) => a.from - b.from || a.to - b.to);
}

/** A percentile jumps when enough requests take a slower path, and any latency does when the load reaches a limit. */
function isSmooth(metric: Metric, key: string): boolean {
  return !percentiles.includes(metric) && !(meanLatencies.includes(metric) && loadKeys.includes(key));
}

/**
 * Returns whether a straight line between two neighbouring values is a fair guess. Between conflict rates of 2 % and
 * 100 %, it can put a crossing at 35 % that lies at 11 %.
 */
function areClose(key: string, low: number, high: number): boolean {
  return isInPercent(key) ? scaled(key, high - low) <= 50 : low <= 0 || high / low <= 4;
}

function grouped({ noun }: Metric, all: readonly Crossing[], points: readonly Point[]): string[] {
  const { key } = points[0]!;
  const byLoser = Map.groupBy(all, ({ from, to, behind }) => JSON.stringify([from, to, behind]));
  const alike = Map.groupBy(byLoser.values(), (own) =>
    JSON.stringify([own[0]!.from, own[0]!.to, own.map(({ ahead }) => ahead)]),
  );
  return [...alike.values()].map((groups) => {
    const own = groups.flat();
    const { from, to } = own[0]!;
    const [losers, winners] = [groups.map(([first]) => first!.behind), groups[0]!.map(({ ahead }) => ahead)];
    const ends = [from, to].map((x) => valueWord(key!, x));
    const near = nearOf(key!, own, points);
    const head = `${list(losers)} ${losers.length === 1 ? "falls" : "fall"} behind ${list(winners)}`;
    const between = phrase("between", valuesNamed(key!, ends.join(" and "), runsAt(points)), withPanels(points));
    return `In ${noun}, ${head} ${between}${near && `, ${near} in these runs`}.`;
  });
}

/** Says where the order changes, if the points between the clear leads narrow that down on both sides, or to a half. */
function nearOf(key: string, all: readonly Crossing[], points: readonly Point[]): string {
  const { from, to } = all[0]!;
  const turns = all.flatMap(({ turn }) => turn);
  const [low, high] = [Math.min(...turns), Math.max(...turns)];
  const isNarrower = (low > from && high < to) || (high - low) / (to - from) < 0.5 + 1e-9;
  return isNarrower ? `near ${withUnit(key, `${scaled(key, low)} to ${scaled(key, high)}`, runsAt(points))}` : "";
}

/**
 * `pairs` must be in ascending order. Values at which the intervals overlap are skipped, because neither series is
 * ahead.
 */
export function crossovers(pairs: readonly Pair[]): Crossover[] {
  const clear = pairs.filter(isDecided);
  return clear.slice(1).flatMap((after, i) => {
    const before = clear[i]!;
    const larger = signOf(after) > 0 ? "a" : "b";
    if (signOf(before) === signOf(after)) return [];
    const between = pairs.filter(({ x }) => x >= before.x && x <= after.x);
    const crossings = repeatsOf(between).flatMap((differences) =>
      crossing(
        between.map(({ x }) => x),
        differences,
      ),
    );
    return crossings.length === 0
      ? []
      : [{ from: before.x, to: after.x, turn: turnOf(between), larger, at: spread(crossings) }];
  });
}

const isDecided = ({ a, b }: Pair): boolean => isAhead(a, b) || isAhead(b, a);

/** If noise reverses the order several times, the range covers them all. */
function turnOf(pairs: readonly Pair[]): [number, number] {
  const signs = pairs.map((pair) => (hasOrder(pair) ? signOf(pair) : 0));
  const first = signs.findIndex((sign) => sign !== signs[0]);
  const last = signs.findLastIndex((sign) => sign !== signs.at(-1));
  return [pairs[first - 1]!.x, pairs[last + 1]!.x];
}

/** A small difference counts only in the simulator, and only if the repeats agree on it. */
function hasOrder({ x, a, b }: Pair): boolean {
  const areApart = a.spread.high < b.spread.low || b.spread.high < a.spread.low;
  return (
    isDecided({ x, a, b }) || (a.runs[0]!.simulated && !a.flaw && !b.flaw && areApart && !lookEqual(medians([a, b])))
  );
}

function signOf({ a, b }: Pair): number {
  return Math.sign(leadOf(a, b).ratio - 1);
}

/**
 * Returns the differences at each value, for every repeat that both series have throughout, or else for the medians.
 */
function repeatsOf(pairs: readonly Pair[]): number[][] {
  const values = pairs.map(({ a, b }) => [bySeed(a), bySeed(b)] as const);
  const repeats = [...values[0]![0].keys()].filter((repeat) => values.flat().every((own) => own.has(repeat)));
  const paired = repeats.map((repeat) => values.map(([a, b]) => a.get(repeat)! - b.get(repeat)!));
  return paired.length > 0 ? paired : [pairs.map(({ a, b }) => a.spread.median - b.spread.median)];
}

/** Runs from several result folders can have the same seed and repeat, so they are also numbered. */
function bySeed({ runs, measure }: Contender): Map<string, number> {
  const measured = runs.filter((run) => measure.of(run) !== null);
  const groups = [...Map.groupBy(measured, ({ seed, repeat }) => `${seed} ${repeat}`)];
  return new Map(groups.flatMap(([key, own]) => own.map((run, index) => [`${key} ${index}`, measure.of(run)!])));
}

/** Returns the first change of sign, interpolated linearly. */
function crossing(xs: readonly number[], differences: readonly number[]): number[] {
  const start = Math.sign(differences[0]!);
  const after = differences.findIndex((difference) => Math.sign(difference) !== start);
  if (start === 0 || after < 0) return [];
  const [x0, x1] = [xs[after - 1]!, xs[after]!];
  const [d0, d1] = [differences[after - 1]!, differences[after]!];
  return [x0 + ((x1 - x0) * d0) / (d0 - d1)];
}
