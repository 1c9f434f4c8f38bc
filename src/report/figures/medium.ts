/** The two media for which every figure is laid out: a screen, and a column of a paper. */

export interface Medium {
  readonly paper: boolean;
  /** The width in px of a single plot, without its axes. */
  readonly width: number;
  /** The height in px that the panels of a figure may take. */
  readonly height: number;
  /** The number of the part to draw, from 0, if the panels need more than that. */
  readonly part: number;
  /** The height in px that the plots of a figure share, beyond the least that they need. */
  readonly stretch?: number;
}

export const screen = { paper: false, width: 490, height: Infinity, part: 0, stretch: 60 } satisfies Medium;

/** A phone has the layout of a paper's column, but at any length, so it may show only one panel at a time. */
export const isPhone = ({ paper, height }: Medium): boolean => paper && height === Infinity;

/** Returns the height of each of `rows` plots that stand above each other and need `least` px. */
export const stretched = (least: number, rows: number, { stretch = 0 }: Medium): number => least + stretch / rows;

/** The size in px of the smallest text in any figure. */
export const smallestText = 12;

/** The width in px of a paper's column. At 3.33 in the smallest text has 8.5 pt, and at 3.15 in still 8 pt. */
export const columnWidth = 340;

/** Returns the panels of the medium's part. Each row of `columns` panels is `rowHeight` px high. */
export function partOf<T>(panels: readonly T[], rowHeight: number, { height, part }: Medium, columns = 1) {
  const rows = Math.ceil(panels.length / columns);
  const parts = Math.max(1, Math.ceil(rows / Math.max(1, Math.floor(height / rowHeight))));
  const start = (index: number): number => columns * Math.ceil((index * rows) / parts);
  return { shown: panels.slice(start(part), start(part + 1)), parts };
}
