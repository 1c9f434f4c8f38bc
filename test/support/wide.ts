/** A wide test repeats a subject with other seeds, protocols or moments. ../README.md says which tests may be wide. */
import type { describe, test } from "vitest";

/** These options make one test or suite wide: `test("title", wide, () => …)`. */
export const wide = { tags: ["wide"] };

type Body<Row> = (...cells: Row extends readonly unknown[] ? Row : [Row]) => unknown;
type Keeps<Row> = (row: Row, index?: number) => boolean;

/**
 * Declares a table as `test.each` or `describe.each` does, but only the rows that `keeps` accepts run every time, by
 * default the first. The others are wide.
 */
export const sampled =
  <Row>(declare: typeof test | typeof describe, rows: readonly Row[], keeps: Keeps<Row> = (_, index) => index === 0) =>
  (title: string, ...rest: [object, Body<Row>] | [Body<Row>]): void => {
    const [options, body] = rest.length === 1 ? [{}, rest[0]] : rest;
    if (typeof body !== "function") throw new TypeError(`"${title}": options must come before the body`);
    if (!rows.some(keeps)) throw new Error(`all rows of "${title}" would be wide`);
    for (const [index, row] of rows.entries()) {
      const tags = [...(options.tags ?? []), ...(keeps(row, index) ? [] : wide.tags)];
      declare.each([row])(title, { ...options, tags }, body);
    }
  };

/** Returns a choice for `sampled` that keeps the rows in which one of these values is a cell, or the whole row. */
export const rowsWith =
  (...values: unknown[]): Keeps<unknown> =>
  (row) =>
    (typeof row === "object" ? Object.values(row) : [row]).some((cell) => values.includes(cell));

/** A table of protocols keeps one with a leader and one without. */
export const raftAndEPaxos = rowsWith("raft", "epaxos");
