/** Lays out a figure as a single plot, or as a grid of panels. */
import type { TopLevelSpec } from "vega-lite";
import type { Series } from "../series/setting.ts";
import { boldRatio, lookUp, spoken, wrap } from "./labels.ts";
import { isPhone, type Medium, partOf, stretched } from "./medium.ts";
import type { axisOver } from "./value-axis.ts";

type Axis = ReturnType<typeof axisOver>;
/** The same with its title broken into lines. */
type Drawn = Omit<Axis, "axis"> & { readonly axis: Omit<Axis["axis"], "title"> & { readonly title: string[] } };

export interface Grid {
  /** The field of a row that names its panel, and all names in their order. A single name "" gives a plain plot. */
  readonly field: string;
  readonly names: readonly string[];
  /** The series, if the names state the settings of their runs. */
  readonly series?: readonly Series[];
  readonly columns: number;
  /** The size of a panel in px. */
  readonly width: number;
  readonly height: number;
  /** The vertical axis, whose title appears once for all panels. */
  readonly y: Axis;
  /** If this is set, each panel has a horizontal axis of its own, which takes this many px. */
  readonly ownAxis?: number;
}

const gapIn = ({ paper }: Medium) => (paper ? { column: 16, row: 10 } : { column: 44, row: 14 });

/** Returns the width of each of several panels that together are as wide as a single plot. */
export const widthAmong = (columns: number, medium: Medium): number =>
  Math.floor((medium.width - gapIn(medium).column * (columns - 1)) / columns);

/** Returns the columns and the size of `count` panels. A screen has room for two in a row. */
export function layoutOf(count: number, medium: Medium) {
  const columns = medium.paper ? 1 : Math.min(2, count);
  const rows = Math.ceil(count / columns);
  return { columns, width: widthAmong(columns, medium), height: stretched(rows === 1 ? 165 : 115, rows, medium) };
}

/** Returns the body of a figure, in which `plot` draws a panel with the given vertical axis. */
export function panels(rows: readonly object[], grid: Grid, medium: Medium, plot: (y: Drawn) => object) {
  const { field, names, series = [], width, height, y, ownAxis } = grid;
  if (names.length === 1 && names[0] === "") {
    const body = { width, height, data: { values: rows }, ...plot(fitted(y, titleLines(y, height), height)) };
    return { body: body as TopLevelSpec, parts: 1 };
  }
  const columns = Math.min(grid.columns, names.length);
  const { shown, parts } = partOf(names, height + gapIn(medium).row + 20 + (ownAxis ?? 0), medium, columns);
  const texts = names.map((name) => wrap(spoken(name.trimEnd(), series), width / boldRatio));
  const body = {
    data: { values: rows.filter((row) => shown.includes((row as Record<string, string>)[field]!)) },
    facet: {
      field,
      type: "nominal",
      sort: shown,
      title: titleLines(y, Math.ceil(shown.length / columns) * (height + 20)),
      header: { labelAnchor: "start", labelExpr: lookUp(names, texts), titleOrient: "left" },
    },
    columns,
    // With independent scales, Vega-Lite would not align the plots below headings of different heights.
    ...(ownAxis !== undefined && { align: "each" }),
    spacing: gapIn(medium),
    spec: { width, height, ...plot(fitted(y, [], height)) },
    resolve: {
      scale: { x: ownAxis === undefined ? "shared" : "independent", y: "shared" },
      // A shared axis would also be drawn below the empty places of the last row.
      ...((isPhone(medium) || shown.length % columns !== 0) && { axis: { x: "independent" } }),
    },
  };
  return { body: body as TopLevelSpec, parts };
}

/** Breaks the title of a vertical axis into lines that are hardly longer than `length`. */
const titleLines = ({ axis }: Axis, length: number): string[] => wrap(axis.title, length + 24);

/** Returns the axis with this title. If it is logarithmic and its labels would touch, it keeps the powers of ten. */
function fitted(y: Axis, title: string[], height: number): Drawn {
  const { values } = y.axis;
  const powers = values.filter((value) => Number.isInteger(Math.log10(value)));
  const isCrowded = y.scale.type === "log" && height / (values.length - 1) < 16 && powers.length > 1;
  return { ...y, axis: { ...y.axis, title, ...(isCrowded && { values: powers }) } };
}
