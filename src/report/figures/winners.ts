/** The map of winners: a grid over two keys of a sweep, whose cells name the best series and their lead. */
import type { TopLevelSpec } from "vega-lite";
import type { RunResult } from "../../bench/result/result.ts";
import { captionOfWaits } from "../findings/outages.ts";
import { pointsOf, runsAt } from "../findings/points.ts";
import { exactly, leadIn, type Standing, standings } from "../findings/rank.ts";
import { keyOfMap, winnersOf } from "../findings/winners.ts";
import { phrase } from "../findings/words.ts";
import { distinct } from "../../sdk/core/lists.ts";
import { keysIn, thinned, withRuns } from "../series/excerpt.ts";
import type { Measure } from "../series/measures.ts";
import { valueTitle } from "../series/names.ts";
import type { Setting } from "../series/setting.ts";
import { panelName, titleOf, valuesIn, valueText } from "../series/sweep-points.ts";
import { number } from "../text.ts";
import { isBaseline } from "../verdict.ts";
import { advance } from "./font.ts";
import { hover } from "./hover.ts";
import { boldRatio, lookUp, spoken, wrap } from "./labels.ts";
import { type Medium, partOf, smallestText, stretched } from "./medium.ts";
import { frame, pooled } from "./theme.ts";

const most = { rows: 12, panels: 6 };
/** These sizes are in px. A cell is wider if a winner's name needs it. */
const [narrowestCell, lineHeight, padding] = [78, 14, 4];
const heading = { fontSize: 13, offset: 5, frame: "group" };

/** A cell has its darkest shade from this lead on. */
const largeLead = 0.5;

/** `key` and the next key, with numbers if possible, give the axes. All others give panels. */
export function winners(measure: Measure, key: string, whole: Setting, medium: Medium): TopLevelSpec | null {
  const ranked = withRuns(whole, (run) => !isBaseline(run));
  const others = keysIn(ranked, key).filter((other) => ranked.runs.every(({ varied }) => other in varied!));
  const second = others.find((other) => typeof valuesIn(ranked.runs, other)[0] === "number") ?? others[0];
  if (second === undefined || ranked.series.length < 2) return null;
  const { width } = medium;
  const words = standings(measure, pointsOf(ranked, key)).flatMap((one) => wrap(winnersOf(one).who, 0));
  const needed = Math.max(narrowestCell, ...words.map((word) => advance(word, smallestText) + padding));
  const fitting = Math.max(2, Math.floor(width / needed));
  const [count, otherCount] = [key, second].map((one) => valuesIn(ranked.runs, one).length);
  const [xKey, yKey] = count! > fitting && otherCount! < count! ? [second, key] : [key, second];
  const panelKeys = keysIn(ranked, key, second);
  const setting = thinned(thinned(thinned(ranked, [xKey], fitting), [yKey], most.rows), panelKeys, most.panels);
  const all = standings(measure, pointsOf(setting, key));
  if (all.every(({ doubt }) => doubt !== null)) return null;

  const [xs, ys] = [valuesIn(setting.runs, xKey), valuesIn(setting.runs, yKey)];
  const cellWidth = width / xs.length;
  const cells = all.map((standing) => {
    const run = runsAt([standing.point])[0]!;
    const place = { x: run.varied![xKey]!, y: run.varied![yKey]!, position: placeOf(run, [key, second]) };
    return { ...cellOf(measure, standing, setting, cellWidth), ...place, panel: panelOf(run, panelKeys, setting) };
  });
  const names = distinct(cells.map(({ panel }) => panel));
  const least = ys.length * (2 * padding + lineHeight * Math.max(2, ...cells.map(({ lines }) => lines.length)));
  const height = stretched(least, names.length, medium);
  const { shown, parts } = partOf(names, height + 70, medium);
  // In a facet within a concatenation, Vega-Lite would draw the marks of all panels into each of them.
  const vconcat = shown.map((name) => ({
    ...(name !== "" && { title: { text: wrap(name, width / boldRatio), ...heading } }),
    width,
    height,
    data: { values: cells.filter(({ panel }) => panel === name) },
    encoding: {
      x: axisOf("x", xKey, xs, cellWidth - 3, setting),
      // Numbers rise upwards, whereas words are read from the top.
      y: axisOf("y", yKey, typeof ys[0] === "number" ? ys.toReversed() : ys, height, setting),
    },
    layer,
  }));
  const title = `${measure.better === "less" ? "Lowest" : "Highest"} ${measure.title.toLowerCase()}`;
  const notes = [
    ...keyOfMap(all),
    ...captionOfWaits(
      measure,
      all.map(({ point }) => point),
    ),
  ];
  const framed = frame(pooled(title, setting, measure), setting, medium, { notes, parts });
  return { ...framed, spacing: 14, vconcat } as TopLevelSpec;
}

/** A single winner has its own colour, and several are grey. */
function cellOf(measure: Measure, standing: Standing, { series }: Setting, width: number) {
  const { all, best, behind, doubt } = standing;
  const { who, lead, signs } = winnersOf(standing);
  const own = best.length === 1 ? series.find(({ label }) => label === best[0]!.name)!.style.colour : "#8c8c8c";
  const margin = Math.abs((leadIn(standing) ?? 1) - 1);
  return {
    best: best.map(({ name }) => name),
    lines: [...(who ? wrap(who, width - padding) : []), ...(lead || signs ? [lead + signs] : [])],
    colour: best.length === 0 || (best.length > 1 && behind.length === 0) ? "white" : own,
    shade: 0.14 + 0.26 * Math.min(1, margin / largeLead),
    exact: all.length === 0 ? "" : [exactly(measure, all), doubt?.verdict ?? []].flat().join(": "),
  };
}

const placeOf = ({ varied }: RunResult, keys: readonly string[]): string =>
  panelName(Object.fromEntries(keys.map((key) => [key, varied![key] ?? "none"])));

/** "The best leader" does not say at which site it is. */
function panelOf(run: RunResult, keys: readonly string[], { runs, series }: Setting): string {
  const name = placeOf(run, keys);
  const leaders = distinct(runs.flatMap((other) => (placeOf(other, keys) === name ? other.leader : [])));
  const hidesSite = keys.includes("leader") && leaders.length === 1 && run.varied!["leader"] !== leaders[0];
  return phrase(spoken(name, series), hidesSite ? `(${leaders[0]})` : "");
}

const fromRow = (field: string) => ({ expr: `datum.${field}` });

const layer = [
  {
    mark: {
      type: "rect",
      fill: fromRow("colour"),
      fillOpacity: fromRow("shade"),
      stroke: "#b3b3b3",
      strokeWidth: 0.6,
      ...hover("datum.position", "datum.exact"),
    },
  },
  {
    mark: {
      type: "text",
      text: fromRow("lines"),
      fontSize: smallestText,
      lineHeight,
      // Vega centres only the first line.
      dy: { expr: `${-lineHeight / 2} * (length(datum.lines) - 1)` },
    },
  },
];

/** `room` is the width in px of a column, or the height of all rows. */
function axisOf(field: "x" | "y", key: string, values: readonly (string | number)[], room: number, { runs }: Setting) {
  const labels = values.map((value) =>
    typeof value === "number" && value >= 1000
      ? number(value)
      : (valueTitle(key, value, runs) ?? valueText(key, value)),
  );
  const isTurned = field === "x" && labels.some((label) => advance(label, smallestText) > room);
  const axis = {
    title: field === "x" ? titleOf(key, runs) : wrap(key === "rate" ? "offered ops/s" : titleOf(key, runs), room),
    labelExpr: lookUp(values, labels),
    labelLimit: 130,
    labelAngle: isTurned ? -90 : 0,
    labelPadding: 5,
    ticks: false,
    domain: false,
  };
  return { field, type: "ordinal", scale: { type: "band", domain: values, padding: 0 }, axis };
}
