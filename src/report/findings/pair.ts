/** Compares the two sides of a pair at each point of an axis. */
import { leadOf } from "../../bench/result/lead.ts";
import { distinct } from "../list.ts";
import type { Point } from "./points.ts";
import { doubtOf, reasonsAmong, type Standing } from "./rank.ts";

/** Each side has the name of one series, or those of several with the same curve. */
export type Sides = readonly [readonly string[], readonly string[]];

/** This says how the first side stands against the second. `level` is a tie, and `close` is too close to call. */
export type Order = "ahead" | "behind" | "level" | "close" | "unranked";

export interface PairOrder {
  readonly sides: Sides;
  readonly orders: readonly { readonly point: Point; readonly order: Order }[];
}

export function pairOrder(sides: Sides, axis: readonly Standing[]): PairOrder {
  return { sides, orders: axis.map((standing) => ({ point: standing.point, order: orderAt(sides, standing) })) };
}

function orderAt(sides: Sides, { all }: Standing): Order {
  const [ours, theirs] = sides.map((names) => all.filter(({ name }) => names.includes(name)));
  const both = [...ours!, ...theirs!];
  if (both.length < sides.flat().length || doubtOf(both) !== null) return "unranked";
  const [kind, ...others] = distinct(ours!.flatMap((a) => theirs!.map((b) => leadOf(a, b).kind)));
  if (others.length === 0 && (kind === "ahead" || kind === "behind")) return kind;
  return reasonsAmong(both).length > 0 ? "close" : "level";
}
