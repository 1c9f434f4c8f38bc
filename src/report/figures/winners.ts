/** The map of winners: a grid over two keys of a sweep, whose cells show the best series and their lead. */
import type { TopLevelSpec } from "vega-lite";
import type { RunResult } from "../../bench/result/result.ts";
import { type Outcome, outcomeOf } from "../findings/winners.ts";
import type { Entry } from "../findings/points.ts";
import { list, phrase } from "../findings/words.ts";
import { distinct } from "../list.ts";
import { keysIn, thinned, withRuns } from "../series/excerpt.ts";
import type { Measure } from "../series/measures.ts";
import type { Series, Setting } from "../series/setting.ts";
import { byContrast } from "../series/style.ts";
import { panelName, titleOf, valuesIn, valueText } from "../series/sweep-points.ts";
import { number } from "../text.ts";
import { isBaseline } from "../verdict.ts";
import { advance } from "./font.ts";
import { hover } from "./hover.ts";
import { boldRatio, lookUp, spoken, wrap } from "./labels.ts";
import { type Medium, partOf, smallestText } from "./medium.ts";
import { frame, ink, muted, pooled } from "./theme.ts";

/** More columns would leave no room for their text in a paper. */
const most = { columns: 7, rows: 12, panels: 6 };
/** These sizes are in px. */
const cellHeight = 36;
const markStep = 11;
const lineHeight = 15;
/** The room below a cell for its next best and a gap, and the offset of that strip from the middle of both. */
const stripHeight = 21;
const stripAt = (cellHeight + lineHeight - stripHeight) / 2;
const heading = { fontSize: 13, offset: 5, frame: "group" };

/** A cell has its darkest shade from this lead on. */
const largeLead = 0.5;

interface Cell extends Outcome {
  readonly panel: string;
  readonly x: string | number;
  readonly y: string | number;
  readonly position: string;
  /** The best of the others. */
  readonly next: Outcome | null;
}

/** `key` gives the columns. The next key, with numbers if possible, gives the rows, and all others give panels. */
export function winners(measure: Measure, key: string, whole: Setting, medium: Medium): TopLevelSpec | null {
  const ranked = withRuns(whole, (run) => !isBaseline(run));
  const others = keysIn(ranked, key).filter((other) => ranked.runs.every(({ varied }) => other in varied!));
  const rowKey = others.find((other) => typeof valuesIn(ranked.runs, other)[0] === "number") ?? others[0];
  if (rowKey === undefined || ranked.series.length < 2) return null;
  const panelKeys = keysIn(ranked, key, rowKey);
  const setting = thinned(thinned(thinned(ranked, [key], most.columns), [rowKey], most.rows), panelKeys, most.panels);
  const cells = cellsOf(measure, setting, key, rowKey, panelKeys, ranked.series.length);
  if (cells.every(({ kind }) => kind === "unranked")) return null;

  const [xs, ys] = [valuesIn(setting.runs, key), valuesIn(setting.runs, rowKey)];
  const names = distinct(cells.map(({ panel }) => panel));
  const columns = medium.paper ? 1 : Math.min(2, names.length);
  const width = medium.paper || columns === 1 ? medium.width : Math.max(280, 50 * xs.length);
  // A series that wins widely would hide where the others cross, so each cell then shows its next best too.
  const hasStrips = [...Map.groupBy(cells, ({ best }) => list(best)).values()].some(
    (own) => distinct(own.flatMap(({ next }) => (next ? list(next.best) : []))).length > 1,
  );
  const strip = hasStrips ? stripHeight : 0;
  const [cellWidth, height] = [width / xs.length, ys.length * (cellHeight + strip)];
  const { shown, parts } = partOf(names, height + 70, medium, columns);
  const colours = coloursOf([...cells, ...cells.flatMap(({ next }) => next ?? [])], setting.series);
  const painted = <T extends Outcome>(outcome: T) => ({
    ...outcome,
    colour: outcome.kind === "win" ? colours.get(list(outcome.best))! : "white",
    marks: marksOf(outcome.best, setting.series, cellWidth),
  });
  const rows = cells
    .filter(({ panel }) => shown.includes(panel))
    .map((cell) => ({
      ...painted(cell),
      text: textOf(measure, cell, cellWidth),
      shade: 0.12 + 0.33 * Math.min(1, (cell.margin ?? largeLead) / largeLead),
      next: hasStrips && cell.next ? painted(cell.next) : null,
    }));
  const x = axisOf("x", key, xs, cellWidth - 3);
  const y = axisOf("y", rowKey, ys.toReversed(), height);
  // In a facet within a concatenation, Vega-Lite would draw the marks of all panels into each of them.
  const concat = shown.map((name, index) => ({
    ...(name !== "" && { title: { text: wrap(name, width / boldRatio), ...heading } }),
    width,
    height,
    data: { values: rows.filter(({ panel }) => panel === name) },
    encoding: { x, y: index % columns === 0 ? y : { ...y, axis: null } },
    layer: cellLayers(strip),
  }));
  const legend = legendOf(
    [...rows, ...rows.flatMap(({ next }) => next ?? [])],
    setting.series,
    explanations(rows, setting, medium),
    width * columns,
  );
  const title = `${measure.better === "less" ? "Lowest" : "Highest"} ${measure.title.toLowerCase()}`;
  return {
    ...frame(pooled(title, setting, measure), setting, medium, { parts }),
    spacing: 10,
    vconcat: [legend, { columns, spacing: { column: 20, row: 14 }, align: "each", concat }],
  } as TopLevelSpec;
}

function cellsOf(
  measure: Measure,
  { runs, series }: Setting,
  key: string,
  rowKey: string,
  panelKeys: readonly string[],
  expected: number,
): Cell[] {
  const labels = new Map(series.flatMap(({ label, runs: own }) => own.map(({ result }) => [result, label] as const)));
  return [...Map.groupBy(runs, (run) => placeOf(run, panelKeys))].flatMap(([name, ofPanel]) => {
    const leaders = distinct(ofPanel.map(({ leader }) => leader));
    const hidesSite =
      panelKeys.includes("leader") && leaders.length === 1 && ofPanel[0]!.varied!["leader"] !== leaders[0];
    const panel = phrase(spoken(name, series), hidesSite ? `(${leaders[0]})` : "");
    return [...Map.groupBy(ofPanel, (run) => placeOf(run, [key, rowKey]))].map(([position, own]) => {
      const entries = [...Map.groupBy(own, (run) => labels.get(run)!)]
        .map(([label, repeats]) => ({ name: label, runs: repeats }))
        .toSorted((a, b) => a.name.localeCompare(b.name, "en"));
      const varied = own[0]!.varied!;
      const outcome = outcomeOf(measure, entries, expected);
      const next = nextOf(measure, entries, outcome);
      return { ...outcome, next, panel, x: varied[key]!, y: varied[rowKey]!, position };
    });
  });
}

function nextOf(measure: Measure, entries: readonly Entry[], { best, excluded }: Outcome): Outcome | null {
  const rest = entries.filter(({ name }) => !best.includes(name) && !excluded.includes(name));
  if (best.length === 0 || rest.length === 0) return null;
  const next = outcomeOf(measure, rest, rest.length);
  if (next.best.length > 0) return next;
  return next.kind === "tie" || rest.length === 1 ? { ...next, kind: "win", best: rest.map(({ name }) => name) } : null;
}

const placeOf = ({ varied }: RunResult, keys: readonly string[]): string =>
  panelName(Object.fromEntries(keys.map((key) => [key, varied![key] ?? "none"])));

/** A single winner has its own colour. Several take the colour of one of them if that is still free, and are grey otherwise. */
function coloursOf(cells: readonly Outcome[], series: readonly Series[]): Map<string, string> {
  const colours = new Map<string, string>();
  for (const { kind, best } of cells.toSorted((a, b) => a.best.length - b.best.length)) {
    if (kind !== "win" || colours.has(list(best))) continue;
    const own = series
      .filter(({ label }) => best.includes(label))
      .map(({ style }) => style.colour)
      .sort(byContrast);
    const free = own.find((colour) => ![...colours.values()].includes(colour));
    colours.set(list(best), free ?? (best.length > 1 ? "#8c8c8c" : own[0]!));
  }
  return colours;
}

function textOf({ better }: Measure, { kind, isUndecided, margin, excluded, limited }: Outcome, width: number): string {
  const signs = (excluded.length > 0 ? "*" : "") + (limited ? "†" : "");
  if (margin === null) return (kind === "unranked" ? "?" : isUndecided ? "~" : kind) + signs;
  const percentage = `${better === "less" ? "−" : "+"}${Math.round(100 * margin)} %`;
  const text = (margin >= 1 ? `${Number((margin + 1).toPrecision(2))} ×` : percentage) + signs;
  return advance(text, smallestText) > width - 4 ? text.replace(" ", "") : text;
}

/** The winners' marks identify them in print without colour. */
function marksOf(best: readonly string[], series: readonly Series[], width: number) {
  const step = Math.min(markStep, (width - 4) / best.length);
  return best.map((name, index) => ({
    shape: series.find(({ label }) => label === name)!.style.shape,
    dx: (index - (best.length - 1) / 2) * step,
    size: (0.7 * step) ** 2,
  }));
}

const fromRow = (field: string) => ({ expr: `datum.${field}` });
const box = { type: "rect", fill: fromRow("colour"), stroke: "#b3b3b3", strokeWidth: 0.6 };

const markLayer = (yOffset: number, marks = "datum.marks") => ({
  transform: [
    { calculate: marks, as: "own" },
    { flatten: ["own"], as: ["mark"] },
  ],
  mark: { type: "point", filled: true, opacity: 1, color: ink, xOffset: fromRow("mark.dx"), yOffset, aria: false },
  encoding: { shape: { value: fromRow("mark.shape") }, size: { value: fromRow("mark.size") } },
});

const excludedTip = "(length(datum.excluded) ? ' * ' + join(datum.excluded, ', ') : '')";
const cellLayers = (strip: number) => [
  {
    mark: {
      ...box,
      height: cellHeight,
      yOffset: -strip / 2,
      fillOpacity: fromRow("shade"),
      ...hover("datum.position", `datum.exact + ${excludedTip}`),
    },
  },
  {
    transform: [{ filter: "datum.next" }],
    mark: { ...box, fill: fromRow("next.colour"), fillOpacity: 0.35, height: lineHeight, yOffset: stripAt },
  },
  markLayer(-8 - strip / 2),
  markLayer(stripAt, "datum.next ? datum.next.marks : []"),
  {
    mark: { type: "text", fontSize: smallestText, dy: { expr: `(length(datum.marks) ? 8 : 0) - ${strip / 2}` } },
    encoding: { text: { field: "text" } },
  },
];

/** `room` is the width in px of a column, or the height of all rows. */
function axisOf(field: "x" | "y", key: string, values: readonly (string | number)[], room: number) {
  const labels = values.map((value) =>
    typeof value === "number" && value >= 1000 ? number(value) : valueText(key, value),
  );
  const isTurned = field === "x" && labels.some((label) => advance(label, smallestText) > room);
  const axis = {
    title: field === "x" ? titleOf(key) : wrap(key === "rate" ? "offered ops/s" : titleOf(key), room),
    labelExpr: lookUp(values, labels),
    labelLimit: 130,
    labelAngle: isTurned ? -90 : 0,
    labelPadding: 5,
    ticks: false,
    domain: false,
  };
  return { field, type: "ordinal", scale: { type: "band", domain: values, padding: 0 }, axis };
}

function explanations(cells: readonly Cell[], { runs }: Setting, { paper }: Medium): string[] {
  const ifAny = (applies: (cell: Cell) => boolean, text: string): string[] => (cells.some(applies) ? [text] : []);
  return [
    ...ifAny(({ margin }) => margin !== null, "Numbers compare the winners with the next best."),
    ...ifAny(({ next }) => next !== null, "The strip below each cell shows who that is."),
    ...ifAny(({ excluded }) => excluded.length > 0, "* Cannot win: overloaded, failed, or spared a fault."),
    ...ifAny(({ limited }) => limited, "† Limited by the load generator."),
    ...ifAny(
      ({ kind, isUndecided }) => kind === "tie" && isUndecided,
      "~ Not decided: chance may explain the difference.",
    ),
    ...ifAny(({ kind }) => kind === "unranked", "? Runs are missing, or cannot be ranked."),
    ...(paper && runs.some(({ simulated }) => simulated) ? ["Results are simulated."] : []),
  ];
}

/** Vega's legends have one mark for each entry, so this one is drawn as a view: a small cell for each set of winners. */
function legendOf(
  cells: readonly (Outcome & { readonly colour: string })[],
  series: readonly Series[],
  notes: readonly string[],
  width: number,
) {
  const named = cells.filter(({ best }) => best.length > 0).toSorted((a, b) => a.best.length - b.best.length);
  const boxWidth = 6 + markStep * Math.max(2, ...named.map(({ best }) => best.length));
  let top = 0;
  const entries = [...Map.groupBy(named, ({ colour, best }) => colour + list(best)).values()].map((alike) => {
    const [cell] = alike;
    const lines = wrap(labelOf(alike), width - boxWidth - 6);
    const at = top + lineHeight / 2;
    top += lines.length * lineHeight + 4;
    return { lines, at, colour: cell!.colour, marks: marksOf(cell!.best, series, boxWidth) };
  });
  const footer = { lines: wrap(notes.join(" "), width), at: top + lineHeight / 2 };
  const text = { type: "text", align: "left", fontSize: smallestText, lineHeight, text: fromRow("lines") };
  return {
    width,
    height: top + footer.lines.length * lineHeight,
    data: { values: entries },
    encoding: { x: { value: boxWidth / 2 }, y: { value: fromRow("at") } },
    layer: [
      { mark: { ...box, fillOpacity: 0.35, width: boxWidth, height: lineHeight + 1 } },
      markLayer(0),
      { mark: { ...text, dx: boxWidth / 2 + 6 } },
      { data: { values: [footer] }, mark: { ...text, dx: -boxWidth / 2, color: muted } },
    ],
  };
}

/** Cells that look alike share one entry of the legend. */
function labelOf(alike: readonly Outcome[]): string {
  const { kind, best } = alike[0]!;
  if (kind !== "win") return `${list(best, "or")} (no clear lead)`;
  const remarks = alike.flatMap(({ isUndecided }) => (isUndecided ? "order uncertain" : best[1] ? "tied" : []));
  return phrase(list(best), remarks.length > 0 ? `(${distinct(remarks).join(", or ")})` : "");
}
