/** Names keys so that a workload decides which range each is in, and so how many ranges a transaction spans. */
import type { Random } from "../core/random.ts";

const prefixOf = (range: number): string => `r${String(range).padStart(3, "0")}/`;

/** Returns the key with this name in a range of `rangeSplits`. */
export const keyInRange = (range: number, name: string | number): string => `${prefixOf(range)}${name}`;

/** This can be a workload's `splits`. */
export const rangeSplits = (partitions: number): string[] =>
  Array.from({ length: partitions - 1 }, (_, split) => prefixOf(split + 1));

/** Draws the distinct ranges of a transaction: `span` of them with the probability `crossGroup`, and otherwise one. */
export const drawRanges = (random: Random, partitions: number, crossGroup: number, span = 2): number[] => {
  const count = random.unit() < crossGroup ? Math.min(span, partitions) : 1;
  const ranges = new Set<number>();
  while (ranges.size < count) ranges.add(random.below(partitions));
  return [...ranges];
};
