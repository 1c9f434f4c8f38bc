/** Keeps one curve from hiding another. Curves that coincide take turns along one line, so each keeps its colour and its mark. */
import { distinct } from "../../sdk/core/lists.ts";
import { list } from "../findings/words.ts";

/** Says where a point is drawn. */
export interface Place {
  readonly panel: string;
  /** Points of different series are compared if they have the same value here. */
  readonly at: unknown;
  /** These are fractions of the axes. */
  readonly shares: readonly number[];
}

/** A piece of a curve draws every `turns`th dash of the line that it shares with others, or has its own dashes if that is 1. */
interface Piece {
  readonly id: number;
  readonly turn: number;
  readonly turns: number;
}

/** A point belongs to two pieces where curves meet or part. A curve leaves out the marks that belong to the others. */
interface Turn {
  readonly pieces?: readonly Piece[];
  readonly isLeftOut?: boolean;
}

/** Marks cover each other within this share of an axis. */
const markShare = 0.03;

/** Lines hide each other within this share, which is about their width. */
const lineShare = 0.012;

/** A curve is hidden, and not just touched, if this share of its points is covered. */
const hiddenShare = 0.75;

const covers = (a: Place, b: Place | undefined, within: number): boolean =>
  b !== undefined && a.shares.every((share, axis) => Math.abs(share - b.shares[axis]!) <= within);

type Curve = ReadonlyMap<unknown, Place>;

const hides = (a: Curve, b: Curve): boolean =>
  [...b].filter(([at, place]) => covers(place, a.get(at), lineShare)).length >= hiddenShare * b.size;

/** Divides the curves of one panel into sets that share a line. */
function setsOf(curves: readonly Curve[]): Curve[][] {
  const sets: Curve[][] = [];
  for (const curve of curves) {
    const set = sets.find((others) => others.some((other) => hides(other, curve) || hides(curve, other)));
    if (set === undefined) sets.push([curve]);
    else set.push(curve);
  }
  return sets;
}

/** Returns the piece that leads from each place to the next. Curves take turns only while they coincide, or they would have gaps. */
function piecesOf(curve: Curve, set: readonly Curve[], places: readonly Place[]): Piece[] {
  let piece: Piece | undefined;
  return places.slice(0, Math.max(1, places.length - 1)).map((_, id) => {
    const ends = places.slice(id, id + 2);
    const together = set.filter((other) => ends.every((end) => covers(end, other.get(end.at), lineShare)));
    const [turn, turns] = [together.indexOf(curve), together.length];
    return (piece = piece?.turn === turn && piece.turns === turns ? piece : { id, turn, turns });
  });
}

/** Returns the points with their turns, and the note that explains them. */
export function inTurns<T extends { readonly series: string }>(all: readonly T[], placeOf: (point: T) => Place) {
  const places = new Map(all.map((point) => [point, placeOf(point)]));
  const turns = new Map<T, Turn>();
  const names: string[] = [];
  for (const inPanel of Map.groupBy(all, (point) => places.get(point)!.panel).values()) {
    const bySeries = [...Map.groupBy(inPanel, ({ series }) => series).values()];
    const curves = bySeries.map(
      (own): Curve => new Map(own.map((point) => [places.get(point)!.at, places.get(point)!])),
    );
    const order = distinct(inPanel.map((point) => places.get(point)!.at));
    const sets = setsOf(curves).filter(({ length }) => length > 1);
    names.push(...sets.map((set) => list(set.map((curve) => bySeries[curves.indexOf(curve)]![0]!.series))));
    for (const set of sets)
      for (const curve of set) {
        const own = bySeries[curves.indexOf(curve)]!;
        const pieces = piecesOf(
          curve,
          set,
          own.map((point) => places.get(point)!),
        );
        for (const [index, point] of own.entries()) {
          const place = places.get(point)!;
          const together = set.filter((other) => covers(place, other.get(place.at), markShare));
          const isLeftOut = together[order.indexOf(place.at) % together.length] !== curve;
          turns.set(point, { pieces: distinct(pieces.slice(Math.max(0, index - 1), index + 1)), isLeftOut });
        }
      }
  }
  return {
    points: all.map((point): T & Turn => ({ ...point, ...turns.get(point) })),
    notes: noteOn(distinct(names)),
  };
}

/** A longer list of names would not be read. */
const longestNames = 120;

/** A curve with few points may get no turn for a mark, so the note names those that share a line. */
function noteOn(sets: readonly string[]): string[] {
  const names = sets.join("; ");
  const note = "Curves that coincide take turns with their colours and marks";
  return sets.length === 0 ? [] : [names.length > longestNames ? `${note}.` : `${note}: ${names}.`];
}
