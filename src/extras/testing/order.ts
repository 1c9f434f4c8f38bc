/** Puts the cases into one fixed order, in which the seeds of the searches take turns with each other and with the fixed cases. */
import type { SuiteCase } from "./case.ts";

/** A whole fixed case, or some seeds of a search. */
export interface Turn {
  readonly of: SuiteCase;
  readonly first: number;
  readonly last: number;
}

/** Turns with a lower place run first. */
export interface Placed extends Turn {
  readonly place: number;
}

export const wholeOf = (of: SuiteCase): Turn => ({ of, first: 1, last: of.seeds ?? 1 });

/** Divides a search into turns of so many seeds. */
export const divided = (of: SuiteCase, size: number): Turn[] => {
  const { last: seeds } = wholeOf(of);
  return Array.from({ length: Math.ceil(seeds / size) }, (_, index) => ({
    of,
    first: 1 + index * size,
    last: Math.min(seeds, (index + 1) * size),
  }));
};

/** Spreads fixed cases evenly over the places from `from` to `to`. */
export const between = (from: number, to: number, cases: readonly SuiteCase[]): Placed[] =>
  cases.map((of, index) => ({ ...wholeOf(of), place: from + ((to - from) * index) / cases.length }));

/** A turn has one seed, so that a failure waits for little else. Only a very long search has more, to save memory. */
const maxTurns = 10_000;

/** Gives a search one seed in every `gap` places. */
export const spread = (gap: number, of: SuiteCase): Placed[] =>
  divided(of, Math.ceil(of.seeds! / maxTurns)).map((turn) => ({ ...turn, place: gap * turn.first }));

export const inTurns = (placed: readonly Placed[]): Turn[] => placed.toSorted((a, b) => a.place - b.place);
