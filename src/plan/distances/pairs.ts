/** Finds the columns of the two sites and of the delay in a list of pairs, from a table or from JSON. */
import { UsageError } from "../../core/errors.ts";
import { excerpt, folded } from "../../core/spelling.ts";

const [from, to] = [
  /^(?:from|source|src|origin|send)|^(?:site|region)[a1]$/,
  /^(?:to(?:site|region|$)|dest|dst|target|receiv)|^(?:site|region)[b2]$/,
];
/** The first pattern that matches a heading selects the delay's column. */
const delays = [
  /avg|mean|average/,
  /median|p50/,
  /rtt|roundtrip|latency|delay|ping|oneway/,
  /^(?:ms|us|μs|value)$|milli/,
];

/** Returns whether two of these headings name the ends of a link. */
export const namesEnds = (headings: readonly string[]): boolean =>
  [from, to].every((end) => headings.some((heading) => end.test(folded(heading))));

/** Returns the column in which each row names its unit, or -1. */
export const unitColumnOf = (headings: readonly string[]): number =>
  headings.findIndex((heading) => /^units?$/.test(folded(heading)));

/** A bare number gets the unit of its row. */
export const withUnit = (delay: unknown, unit: unknown): unknown =>
  typeof unit === "string" && (typeof delay === "number" || (typeof delay === "string" && /\d$/.test(delay)))
    ? `${delay} ${unit}`
    : delay;

/**
 * Recognizes rows like `0 1 92.5` without headings. Three such rows could also be a matrix, but no matrix lists each
 * pair of three sites in its first two columns and has a positive value in its last corner.
 */
export const areNumberedPairs = (rows: readonly (readonly unknown[])[]): boolean => {
  if (!rows.every((row) => row.length === 3 && row.slice(0, 2).every((end) => /^\d+$/.test(String(end))))) return false;
  if (rows.length !== 3) return rows.length > 3;
  const ends = rows.map((row) => row.slice(0, 2).map(String).sort());
  const pairs = new Set(ends.filter(([a, b]) => a !== b).map(String));
  return pairs.size === 3 && new Set(ends.flat()).size === 3 && Number(rows[2]![2]) > 0;
};

/** Returns the columns of the two sites and of the delay. Throws a `UsageError` if the delay's is ambiguous. */
export const columnsOf = (headings: readonly string[], location: string): readonly [number, number, number] => {
  const names = headings.map(folded);
  const [first, second] = namesEnds(headings)
    ? [from, to].map((end) => names.findIndex((name) => end.test(name)))
    : [0, 1];
  const others = [...names.keys()].filter((column) => ![first, second, unitColumnOf(headings)].includes(column));
  const fitting = [...delays, /^/].map((delay) => others.filter((column) => delay.test(names[column]!)));
  const [delay, ...more] = fitting.find((columns) => columns.length > 0) ?? [];
  if (delay !== undefined && more.length === 0) return [first!, second!, delay];
  throw new UsageError(
    `${location}: which of ${excerpt(headings.join(", "), 100)} is the delay? allowed: one named rtt, avg or median`,
  );
};
