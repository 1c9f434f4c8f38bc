/** Draws the second layout of a figure, which the page shows on narrow screens. */
import { toSvg } from "../figures/draw.ts";
import type { ReportFigure } from "../figures/figures.ts";
import type { PaperMeta } from "../figures/theme.ts";

/** The width in px of a plot that fits on a phone with its axis. The page scales down what is a little wider. */
const width = 300;

export interface NarrowDrawing {
  /** The SVG of each part. The layout is that of a paper's column, with a legend and stacked panels. */
  readonly narrow: readonly string[];
  /** The sentences that explain the marks, which this layout leaves to the caption. */
  readonly notes: readonly string[];
}

export async function drawNarrow(figure: ReportFigure): Promise<NarrowDrawing> {
  const narrow: string[] = [];
  for (;;) {
    const { usermeta, ...spec } = figure.drawFor({ paper: true, width, height: Infinity, part: narrow.length });
    const { parts, notes } = usermeta as unknown as PaperMeta;
    narrow.push(await toSvg(spec));
    if (narrow.length >= parts) return { narrow, notes };
  }
}
