/** Keeps one curve from hiding another. Series that are alike share a line, and any other that is covered is drawn wider. */
import { median } from "../list.ts";
import { mainMeasures, meanMeasureOf, type Measure, sitePercentilesOf } from "../series/measures.ts";
import { mirrorNote } from "../series/mirror.ts";
import type { Series, Setting } from "../series/setting.ts";
import { byContrast } from "../series/style.ts";
import { fractionOf, rangeOf } from "./value-axis.ts";

/** The numbers are fractions of the axes. Anything else must be equal in two points that look alike. */
type Place = readonly unknown[];

/** Marks cover each other within this share of an axis. */
const markShare = 0.03;

/** A curve is hidden, and not just touched, within this share. */
const lineShare = 0.01;

const isEqual = (a: Place, b: Place = [], share = markShare): boolean =>
  a.length === b.length &&
  a.every((one, i) => (typeof one === "number" ? Math.abs(one - Number(b[i])) <= share : one === b[i]));

/** Returns for each series where the figure of `measure` has its points. */
function placesIn({ of }: Measure, { series }: Setting): number[][] {
  const values = series.map(({ runs }) =>
    [...Map.groupBy(runs, ({ result }) => JSON.stringify(result.varied)).values()].map((repeats) =>
      median(repeats.map(({ result }) => of(result) ?? 0)),
    ),
  );
  const range = rangeOf(values.flat());
  return values.map((own) => own.map((value) => fractionOf(range, value)));
}

/**
 * Keeps one line for each set of series whose marks would cover each other, and labels it with all their names. It has the style
 * of the one that comes first in the palette. They must also be alike in the page's other main figures, or they would change their
 * styles from one to the next. `setting` gives each of them that label, by which the page finds the line.
 */
export function joined<T extends { readonly series: string }>(
  all: readonly T[],
  whole: Setting,
  placeOf: (point: T) => Place,
) {
  const bySeries = Map.groupBy(all, ({ series }) => series);
  const elsewhere = [...mainMeasures, meanMeasureOf(whole.runs), ...sitePercentilesOf(whole.runs)]
    .filter((measure) => mirrorNote(measure, whole.runs).length === 0)
    .map((measure) => placesIn(measure, whole));
  const valuesOf = (one: Series): Place => [
    ...bySeries.get(one.label)!.flatMap(placeOf),
    ...elsewhere.flatMap((places) => places[whole.series.indexOf(one)]!),
  ];
  const values = new Map(whole.series.filter(({ label }) => bySeries.has(label)).map((one) => [one, valuesOf(one)]));
  const sets: Series[][] = [];
  for (const [one, own] of values) {
    const set = sets.find((others) => others.every((other) => isEqual(own, values.get(other))));
    if (set === undefined) sets.push([one]);
    else set.push(one);
  }
  const labels = new Map(
    sets.flatMap((set) => set.map((one) => [one.label, set.map(({ label }) => label).join(", ")])),
  );
  const kept = sets.map((set) => set.toSorted((a, b) => byContrast(a.style.colour, b.style.colour))[0]!);
  const relabelled = (one: Series): Series => ({ ...one, label: labels.get(one.label) ?? one.label });
  return {
    points: all.flatMap((point) =>
      kept.some(({ label }) => label === point.series) ? { ...point, series: labels.get(point.series)! } : [],
    ),
    series: kept.map(relabelled),
    setting: { ...whole, series: whole.series.map(relabelled) },
    notes: kept.length < labels.size ? ["Protocols that would look the same are drawn as one."] : [],
  };
}

/**
 * Gives a series a `depth` if another one covers most of its marks. It is then drawn first and wider, so that it shows around
 * the other.
 */
export function nested<T extends { readonly series: string }>(
  points: readonly T[],
  placeOf: (point: T) => Place,
): (T & { depth?: number })[] {
  const curves = [...Map.groupBy(points, ({ series }) => series)].map(([series, own]) => ({
    series,
    places: own.map(placeOf),
    depth: 0,
  }));
  for (const [index, curve] of curves.entries()) {
    const covering = curves.slice(0, index).filter(({ places }) => covers(places, curve.places));
    while (covering.some(({ depth }) => depth === curve.depth)) curve.depth++;
  }
  const depthOf = ({ series }: T): number => curves.find((curve) => curve.series === series)!.depth;
  return points
    .toSorted((a, b) => depthOf(b) - depthOf(a))
    .map((point) => (depthOf(point) === 0 ? point : { ...point, depth: depthOf(point) }));
}

const covers = (a: readonly Place[], b: readonly Place[]): boolean =>
  b.filter((place, i) => isEqual(place, a[i], lineShare)).length >= 0.75 * b.length;
