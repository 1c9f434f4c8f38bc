/** Compares the two sides of a pair at each point of an axis. */
import { leadOf } from "../../bench/result/lead.ts";
import { distinct } from "../../sdk/core/lists.ts";
import type { Point } from "./points.ts";
import { doubtOf, reasonsAmong, type Standing } from "./rank.ts";

/** Each side has the name of one series, or those of several with the same curve. */
export type Sides = readonly [readonly string[], readonly string[]];

/** This says how the first side stands against the second. `level` is a tie, and `close` is too close to call. */
export type Order = "ahead" | "behind" | "level" | "close" | "unranked";

export interface PairOrder {
  readonly sides: Sides;
  /** `ratios` has the value of each series on the first side, divided by that of each on the second. */
  readonly orders: readonly { readonly point: Point; readonly order: Order; readonly ratios: readonly number[] }[];
}

export function pairOrder(sides: Sides, axis: readonly Standing[]): PairOrder {
  return { sides, orders: axis.map((standing) => ({ point: standing.point, ...orderAt(sides, standing) })) };
}

/** Returns the series of the pair that are known to be behind neither at its last point. */
export function leadersAt({ sides: [ours, theirs], orders }: PairOrder): readonly string[] {
  return { ahead: ours, behind: theirs, level: [...ours, ...theirs], close: [], unranked: [] }[orders.at(-1)!.order];
}

function orderAt(sides: Sides, { all }: Standing): { order: Order; ratios: number[] } {
  const [ours, theirs] = sides.map((names) => all.filter(({ name }) => names.includes(name)));
  const both = [...ours!, ...theirs!];
  if (both.length < sides.flat().length || doubtOf(both) !== null) return { order: "unranked", ratios: [] };
  const leads = ours!.flatMap((a) => theirs!.map((b) => leadOf(a, b)));
  const ratios = leads.map(({ ratio }) => ratio);
  const [kind, ...others] = distinct(leads.map((lead) => lead.kind));
  if (others.length === 0 && (kind === "ahead" || kind === "behind")) return { order: kind, ratios };
  return { order: reasonsAmong(both).length > 0 ? "close" : "level", ratios };
}
