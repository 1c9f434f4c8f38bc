/** Finds the points of a sweep at which one series falls behind another, and puts them into words. */
import { isGeneratorLimited } from "../../bench/result/caveats.ts";
import { distinct } from "../list.ts";
import { isInPercent, scaled } from "../series/sweep-points.ts";
import { number, spoken } from "../text.ts";
import { type Crossover, crossovers } from "./crossover.ts";
import { maxPanels, standings } from "./leaders.ts";
import type { Metric } from "./metrics.ts";
import { byPanel, type Point, valuesNamed, withPanels, withUnit } from "./points.ts";
import { contenders } from "./rank.ts";
import { list, phrase } from "./words.ts";

export interface Crossing extends Crossover {
  readonly ahead: string;
  readonly behind: string;
  /**
   * This is false where no straight line fits: if the pair lacks a value in between, as in a ramp near a knee, or if
   * the measured points are too far apart.
   */
  readonly isInterpolated: boolean;
}

/** Some series that each fall behind all of some others, between the same two points. */
export interface Change {
  /** The last point at which the series that fall behind are clearly ahead. */
  readonly from: Point;
  /** For example, "A falls behind B and C between conflict rate 2 and 30 %, near 11 %". */
  readonly text: string;
  /** The same for a table whose column names the key, as in "A falls behind B and C near 11 % (2 to 30 %)". */
  readonly brief: string;
}

/** Returns the changes from a series that was the best to one that will be. The table of crossings has all others. */
export function changes(metric: Metric, points: readonly Point[]): Change[] {
  const panels = byPanel(points);
  if (panels.length > maxPanels) return [];
  return panels.flatMap((own) => {
    const all = crossings(metric, own);
    const ranks = standings(metric, own).filter(({ ranking }) => ranking?.others.length);
    const leads = (name: string, isAmong: (x: number) => boolean): boolean =>
      ranks.some(
        ({ point, ranking }) => isAmong(point.x as number) && ranking!.leaders.some((one) => one.name === name),
      );
    const major = all.filter(
      ({ ahead, behind, from, to }) => leads(behind, (x) => x <= from) && leads(ahead, (x) => x >= to),
    );
    return grouped(major, own);
  });
}

/** `points` are those of one panel. Runs that the load generator limited are left out, because they measure it. */
export function crossings({ measure }: Metric, points: readonly Point[]): Crossing[] {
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

/**
 * Returns whether a straight line between two neighbouring values is a fair guess. Between conflict rates of 2 % and
 * 100 %, it can put a crossing at 35 % that lies at 11 %.
 */
function areClose(key: string, low: number, high: number): boolean {
  return isInPercent(key) ? scaled(key, high - low) <= 50 : low <= 0 || high / low <= 4;
}

function grouped(all: readonly Crossing[], points: readonly Point[]): Change[] {
  const { key, panel } = points[0]!;
  const byLoser = Map.groupBy(all, ({ from, to, behind }) => JSON.stringify([from, to, behind]));
  const alike = Map.groupBy(byLoser.values(), (own) =>
    JSON.stringify([own[0]!.from, own[0]!.to, own.map(({ ahead }) => ahead)]),
  );
  return [...alike.values()].map((groups) => {
    const own = groups.flat();
    const { from, to } = own[0]!;
    const [losers, winners] = [groups.map(([first]) => first!.behind), groups[0]!.map(({ ahead }) => ahead)];
    const ends = [from, to].map((x) => scaled(key!, x));
    const near = own.every(({ isInterpolated }) => isInterpolated) ? `near ${estimate(key!, own)}` : "";
    const head = `${list(losers)} ${losers.length === 1 ? "falls" : "fall"} behind ${list(winners)}`;
    const between = phrase("between", valuesNamed(key!, ends.join(" and ")), withPanels([panel]));
    return {
      from: points.find(({ x }) => x === from)!,
      text: `${head} ${between}${near && `, ${near}`}`,
      brief: near
        ? `${head} ${near} (${withUnit(key!, ends.join(" to "))})`
        : `${head} between ${withUnit(key!, ends.join(" and "))}`,
    };
  });
}

/** An interpolation deserves two digits. It gets more only if two would put it outside its interval. */
function estimate(key: string, all: readonly Crossing[]): string {
  const [from, to] = [all[0]!.from, all[0]!.to].map((x) => scaled(key, x)) as [number, number];
  const values = all.map(({ at }) => scaled(key, at.median));
  const ends = [Math.min(...values), Math.max(...values)].map((value) => {
    const rounded = Number(value.toPrecision(2));
    return rounded > from && rounded < to ? spoken(value) : number(value);
  });
  return withUnit(key, distinct(ends).join(" to "));
}
