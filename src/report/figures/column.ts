/** Fits a figure with its axes and legend into a column of a paper or of the page. */
import type { TopLevelSpec } from "vega-lite";
import { type Drawn, toSvg, toSvgs } from "./draw.ts";
import type { ReportFigure } from "./figures.ts";
import { printable } from "./font.ts";
import { columnWidth, screen } from "./medium.ts";
import type { PaperMeta } from "./theme.ts";

/** The width in px that a plot usually has beside its axis, and the least that it may have. */
const usualWidth = 284;
const narrowest = 100;
/** The margin in px that keeps the outermost glyphs from being cut. */
export const margin = 1;
const attempts = 5;

export interface ColumnFigure extends PaperMeta {
  readonly spec: TopLevelSpec;
  readonly svg: string;
}

/** The heights in px that are tried for a figure's panels. The first leaves room for a usual legend and caption. */
const heights = [580, 420, 280, 0];

/** Draws a figure for a narrow column. Many panels are divided into parts, and further until each part `fits`. */
export async function inColumn(
  figure: ReportFigure,
  fits: (part: ColumnFigure) => boolean = () => true,
): Promise<ColumnFigure[]> {
  let drawn: ColumnFigure[] = [];
  for (const height of heights) {
    drawn = [await fitted(figure, height, 0)];
    while (drawn.length < drawn[0]!.parts) drawn.push(await fitted(figure, height, drawn.length));
    if (drawn.every(fits)) break;
  }
  return drawn;
}

/** Draws one part. Axes and labels take a width that is known only afterwards, so the plot is adjusted. */
async function fitted(figure: ReportFigure, height: number, part: number): Promise<ColumnFigure> {
  let [width, stretch] = [usualWidth, 0];
  for (let attempt = 1; ; attempt++) {
    const { usermeta, ...rest } = figure.drawFor({ paper: true, width, height, part, stretch }, printable);
    const spec = JSON.parse(printable(JSON.stringify({ ...rest, usermeta: { paper: true } }))) as TopLevelSpec;
    const svg = await toSvg(spec);
    const meta = usermeta as unknown as PaperMeta;
    const spare = columnWidth - 2 * margin - sizeOf(svg).width;
    // A figure that has to be divided has no room to grow.
    const lacking = meta.parts === 1 && height === heights[0] ? heightForLegend(svg) - sizeOf(svg).height : 0;
    stretch += Math.max(0, lacking);
    const isGood = lacking <= 0 && spare >= 0 && (spare <= 12 || attempt > 1);
    if (isGood || attempt === attempts) return { ...meta, spec, svg };
    // If the first correction was not enough, the widest part shrinks more slowly than the plot.
    width = Math.max(narrowest, width + spare * attempt ** 2);
  }
}

/** Returns the height in px of which the legend takes a fifth, but no more than suits a column. */
function heightForLegend(svg: string): number {
  const legend = /role-legend".*? d="M0,0h[\d.]+v([\d.]+)/.exec(svg)?.[1] ?? 0;
  return Math.min(5 * Number(legend), 1.25 * columnWidth);
}

/** The height in px of a figure with its axes and legend, unless it or its neighbour has too many panels for that. */
const usualHeight = 340;

export type RowFigure = Drawn & { readonly spec: TopLevelSpec };

export const asSpecified = async ({ spec }: ReportFigure): Promise<RowFigure> => ({ spec, ...(await toSvgs(spec)) });

/** Draws neighbours on the page with one height. That of axes and legends is known only afterwards, so it is taken from a first drawing of each. */
export async function inRow(figures: readonly ReportFigure[]): Promise<RowFigure[]> {
  const least: number[] = [];
  for (const figure of figures) least.push(sizeOf((await asSpecified(figure)).bare).height - screen.stretch);
  const height = Math.max(usualHeight, ...least);
  const drawn = [];
  for (const [index, figure] of figures.entries()) {
    const stretch = height - least[index]!;
    const tried = await onScreen(figure, stretch);
    // The title of an axis may have reached beyond the plot that was measured.
    const lacking = height - sizeOf(tried.bare).height;
    drawn.push(Math.abs(lacking) <= 1 ? tried : await onScreen(figure, stretch + lacking));
  }
  return drawn;
}

async function onScreen(figure: ReportFigure, stretch: number): Promise<RowFigure> {
  const spec = figure.drawFor({ ...screen, stretch });
  return { spec, ...(await toSvgs(spec)) };
}

export function sizeOf(svg: string): { readonly width: number; readonly height: number } {
  const [, width, height] = / width="([\d.]+)" height="([\d.]+)"/.exec(svg)!;
  return { width: Number(width), height: Number(height) };
}
