/** Fits a figure into the column of a paper, with its axes and legend. */
import type { TopLevelSpec } from "vega-lite";
import { toSvg } from "./draw.ts";
import type { ReportFigure } from "./figures.ts";
import { printable } from "./font.ts";
import { columnWidth } from "./medium.ts";
import type { PaperMeta } from "./theme.ts";

/** The width in px that a plot usually has beside its axis, and the least that it may have. */
const usualWidth = 284;
const narrowest = 100;
/** The margin in px that keeps the outermost glyphs from being cut. */
export const margin = 1;
const attempts = 5;

export interface ColumnFigure extends PaperMeta {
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
  let width = usualWidth;
  for (let attempt = 1; ; attempt++) {
    const { usermeta, ...spec } = figure.drawFor({ paper: true, width, height, part }, printable);
    const svg = await toSvg(JSON.parse(printable(JSON.stringify(spec))) as TopLevelSpec);
    const spare = columnWidth - 2 * margin - sizeOf(svg).width;
    const isGood = spare >= 0 && (spare <= 12 || attempt > 1);
    if (isGood || attempt === attempts) return { ...(usermeta as unknown as PaperMeta), svg };
    // If the first correction was not enough, the widest part shrinks more slowly than the plot.
    width = Math.max(narrowest, width + spare * attempt ** 2);
  }
}

export function sizeOf(svg: string): { readonly width: number; readonly height: number } {
  const [, width, height] = / width="([\d.]+)" height="([\d.]+)"/.exec(svg)!;
  return { width: Number(width), height: Number(height) };
}
