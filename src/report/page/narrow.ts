/** Draws the second layout of a figure, which the page shows on narrow screens. */
import { toSvg } from "../figures/draw.ts";
import type { ReportFigure } from "../figures/figures.ts";

/** The width in px of a plot that fits on a phone with its axis. The page scales down what is a little wider. */
const width = 300;

/** Its layout is that of a paper's column, with a legend and stacked panels. */
export function drawNarrow(figure: ReportFigure): Promise<string> {
  const { usermeta: _, ...spec } = figure.drawFor({ paper: true, width, height: Infinity, part: 0 });
  return toSvg(spec);
}
