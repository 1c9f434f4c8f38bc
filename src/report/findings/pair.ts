/** Compares the two sides of a pair at each point of an axis. */
import { leadOf } from "../../bench/result/lead.ts";
import { distinct } from "../list.ts";
import type { Point } from "./points.ts";
import { doubtOf, reasonsAmong, type Standing } from "./rank.ts";

/** Each side has the name of one series, or those of several with the same curve. */
export type Sides = readonly [readonly string[], readonly string[]];

/** This says how the first side stands against the second. It is `close` if the runs show no difference. */
export type Order = "ahead" | "behind" | "close" | "unranked";

export interface PairOrder {
  readonly sides: Sides;
  /** This is true if the comparison is inconclusive at some point of the sweep. If it is false, every "close" is a tie. */
  readonly isOpen: boolean;
  readonly orders: readonly { readonly point: Point; readonly order: Order }[];
}

export function pairOrder(sides: Sides, axis: readonly Standing[]): PairOrder {
  const orders = axis.map((standing) => ({ point: standing.point, order: orderAt(sides, standing) }));
  const close = axis.filter((_, index) => orders[index]!.order === "close");
  const isOpen = close.some(
    ({ all }) => reasonsAmong(all.filter(({ name }) => sides.flat().includes(name))).length > 0,
  );
  return { sides, orders, isOpen };
}

function orderAt(sides: Sides, { all }: Standing): Order {
  const [ours, theirs] = sides.map((names) => all.filter(({ name }) => names.includes(name)));
  const both = [...ours!, ...theirs!];
  if (both.length < sides.flat().length || doubtOf(both) !== null) return "unranked";
  const [kind, ...others] = distinct(ours!.flatMap((a) => theirs!.map((b) => leadOf(a, b).kind)));
  return others.length === 0 && (kind === "ahead" || kind === "behind") ? kind : "close";
}
