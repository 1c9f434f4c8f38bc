/** Fits a figure into the column of a paper, with its axes and legend. */
import type { TopLevelSpec } from "vega-lite";
import { codePointOf } from "../text.ts";
import { toSvg } from "./draw.ts";
import type { ReportFigure } from "./figures.ts";
import { hasGlyph } from "./font.ts";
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

/** Draws a figure for a narrow column, in several parts if it has more panels than fit on a page. */
export async function inColumn(figure: ReportFigure): Promise<ColumnFigure[]> {
  const drawn = [await fitted(figure, 0)];
  while (drawn.length < drawn[0]!.parts) drawn.push(await fitted(figure, drawn.length));
  return drawn;
}

/** Draws one part. Axes and labels take a width that is known only afterwards, so the plot is adjusted. */
async function fitted(figure: ReportFigure, part: number): Promise<ColumnFigure> {
  let width = usualWidth;
  for (let attempt = 1; ; attempt++) {
    const { usermeta, ...spec } = figure.drawFor({ paper: true, width, part });
    const svg = await toSvg(withGlyphs(spec));
    const spare = columnWidth - 2 * margin - sizeOf(svg).width;
    const fits = spare >= 0 && (spare <= 12 || attempt > 1);
    if (fits || attempt === attempts) return { ...(usermeta as unknown as PaperMeta), svg };
    // If the first correction was not enough, the widest part shrinks more slowly than the plot.
    width = Math.max(narrowest, width + spare * attempt ** 2);
  }
}

/** Replaces the characters that the font lacks, which would otherwise all be the same box. */
function withGlyphs(spec: object): TopLevelSpec {
  const text = JSON.stringify(spec).replaceAll(/[^ -~]/gu, (sign) => (hasGlyph(sign) ? sign : codePointOf(sign)));
  return JSON.parse(text) as TopLevelSpec;
}

export function sizeOf(svg: string): { readonly width: number; readonly height: number } {
  const [, width, height] = / width="([\d.]+)" height="([\d.]+)"/.exec(svg)!;
  return { width: Number(width), height: Number(height) };
}
