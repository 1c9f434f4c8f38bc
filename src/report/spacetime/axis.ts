/** The vertical time axis of a space-time diagram. */
import type { Micros } from "../../sdk/core/ids.ts";

/** An event that needs a position on the axis. Marks are given in chronological order. */
export interface Mark {
  readonly at: Micros;
  /** A label needs a row of its own. */
  readonly hasLabel: boolean;
}

export interface Axis {
  /** The position of each mark in px from the top. It never decreases. */
  readonly ys: readonly number[];
  readonly height: number;
  /** Returns the position of any time, interpolated between marks. */
  yOf(at: Micros): number;
  /** The idle periods, which are labelled instead of drawn to scale. */
  readonly gaps: readonly { readonly from: Micros; readonly until: Micros; readonly y: number }[];
}

const row = 17;
/** An idle period longer than this is a gap. */
const idle: Micros = 300_000;
const gapHeight = 34;

/**
 * Maps time to rows. Later is lower, and a longer interval takes more room, but only up to a limit, so that idle hours
 * take no more room than a busy moment.
 */
export const axisOf = (marks: readonly Mark[], top: number): Axis => {
  let last = -Infinity;
  const gaps: { from: Micros; until: Micros; y: number }[] = [];
  const ys: number[] = [];
  let [y, now] = [top, marks[0]?.at ?? 0];
  for (const { at, hasLabel } of marks) {
    const passed = at - now;
    if (passed > idle) {
      gaps.push({ from: now, until: at, y: y + gapHeight / 2 + 4 });
      y += gapHeight + 8;
    } else if (passed > 0) {
      y += Math.min(26, 3 + passed / 4000);
    }
    now = at;
    if (hasLabel) last = y = Math.max(y, last + row);
    ys.push(y);
  }
  const yOf = (at: Micros): number => {
    const next = firstAfter(marks, at);
    if (next === 0) return top;
    const [before, y0] = [marks[next - 1]!, ys[next - 1]!];
    if (next === marks.length) return at === before.at ? y0 : y + row;
    const share = (at - before.at) / (marks[next]!.at - before.at);
    return y0 + share * (ys[next]! - y0);
  };
  return { ys, height: y + 2 * row, yOf, gaps };
};

/** Returns the index of the first mark that is later than `at`. */
const firstAfter = (marks: readonly Mark[], at: Micros): number => {
  let [low, high] = [0, marks.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (marks[middle]!.at <= at) low = middle + 1;
    else high = middle;
  }
  return low;
};
