/** Reads the rows of a trace that is a table. layout.ts has found its columns. */
import { UsageError } from "paxbench";
import { entryOf } from "./entry.ts";
import {
  excerpt,
  meaningOf,
  plain,
  refuseAbsent,
  refuseMissing,
  soundsLike,
  type Mapping,
  type Role,
} from "./fields.ts";
import { cellsOf, isBlank, operationNames, trimmed, type Layout } from "./layout.ts";
import type { Entry } from "./recording.ts";

type Positions = Partial<Record<Role, number>>;

/**
 * Passes each row to `take` until that returns false. Returns the name of the format, followed by remarks on how it was
 * interpreted. Throws a `UsageError` that names the line.
 */
export const readRows = (
  lines: Iterable<string>,
  layout: Layout,
  mapping: Mapping,
  take: (entry: Entry) => boolean,
): string[] => {
  const { columns, hasHeader } = layout;
  /** What each spelling of an operation is replayed as. */
  const operations = new Map<string, string>();
  let at: Positions | undefined;
  let [line, titles, comments, uncounted] = [0, 0, 0, 0];
  let header: string | undefined;
  /** The error of a short row, which counts only if a line break follows. `head -c` cuts the last row of a sample. */
  let short: UsageError | undefined;
  for (const text of lines) {
    if (short !== undefined) throw short;
    if (++line === layout.line && hasHeader) header = text;
    // Files that were joined repeat the header.
    if (text === header) continue;
    if (isBlank(text)) {
      // A row whose first cell begins with # looks like a comment.
      if (/\w/.test(text)) comments++;
      continue;
    }
    if (line < layout.line) {
      titles++;
      continue;
    }
    const cells = rowOf(text, layout);
    try {
      if (cells.length !== columns.length)
        throw new UsageError(
          `${cells.length} cells in this row; allowed: ${columns.length}, for ${excerptOf(columns)}`,
        );
      at ??= positionsOf(layout, mapping, cells);
      const name = cells[at.f!]!;
      const f = operations.get(name) ?? operationOf(name, operations, at.size !== undefined);
      const key = cells[at.key!]!.trim();
      if (key === "") throw new UsageError(`${columns[at.key!]!} is empty; allowed: a key`);
      const entry = entryOf(
        { f, key, value: optional(cells, at.value) },
        optional(cells, at.process) ?? null,
        optional(cells, at.size),
        optional(cells, at.count),
      );
      if (entry.count === 0) uncounted++;
      else if (!take(entry)) break;
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      short = new UsageError(`line ${line}: ${error.message}`);
      if (at === undefined || cells.length >= columns.length) throw short;
    }
  }
  const used = Object.values(at ?? {});
  const unused = columns.filter((name, index) => name !== "" && !used.includes(index));
  return [
    layout.form,
    ...["read", "write", "append", "swap", "delete"].flatMap((f) => {
      const names = [...operations].filter(([name, its]) => its === f && plain(name) !== f);
      return names.length === 0 ? [] : [`${names.map(([name]) => name.trim()).join(", ")} → ${f}`];
    }),
    at?.count !== undefined && `each row is sent ${columns[at.count]!} times`,
    at?.size !== undefined && `written values are generated with the row's ${columns[at.size]!}`,
    unused.length > 0 && `not used: ${excerptOf(unused)}`,
    titles > 0 && `left out: the text above line ${layout.line}`,
    comments > 0 && `left out: ${comments} ${comments === 1 ? "comment" : "comments"}`,
    uncounted > 0 && `left out: ${uncounted} ${uncounted === 1 ? "row" : "rows"} with a count of 0`,
    short !== undefined && `left out: line ${line}, which is cut off`,
    "the store starts empty",
  ].filter((text) => text !== false);
};

const rowOf = (text: string, { delimiter, columns, fit }: Layout): string[] => {
  const cells = cellsOf(text, delimiter);
  if (cells.length === columns.length) return cells;
  const filled = trimmed(cells);
  // Spreadsheets may add empty cells at the end.
  if (cells.length > columns.length && filled.length <= columns.length) return cells.slice(0, columns.length);
  return fit?.(filled) ?? cells;
};

const optional = (cells: readonly string[], at: number | undefined): string | undefined => {
  const cell = at === undefined ? "" : cells[at]!.trim();
  return cell === "" ? undefined : cell;
};

/** Looks up a new spelling, and adds it to `known`. */
const operationOf = (name: string, known: Map<string, string>, hasSizes: boolean): string => {
  const named = operationNames.get(plain(name));
  // In a cache, TTLs and eviction bound a value. Here it would grow with each pass, so an append replaces it.
  const f = named === "append" && hasSizes ? "write" : named;
  if (f === undefined)
    throw new UsageError(
      `the operation is "${excerpt(name)}"; allowed: read, write, append, swap, delete, scan, and those of YCSB's, Twitter's, Meta's and IBM's traces`,
    );
  if (known.size < 100) known.set(name, f);
  return f;
};

/** Finds the column of each role. `cells` are those of the first row. */
const positionsOf = ({ columns, hasHeader }: Layout, mapping: Mapping, cells: readonly string[]): Positions => {
  refuseAbsent(mapping, columns);
  const at: Positions = {};
  const unknown: [string, string][] = [];
  for (const [index, name] of columns.entries()) {
    const meaning = meaningOf(name, mapping, true);
    if (meaning === "unknown") unknown.push([name, cells[index]!.trim()]);
    if (meaning === "unknown" || meaning === "unused") continue;
    if (at[meaning] !== undefined)
      throw new UsageError(
        `the columns ${excerptOf([columns[at[meaning]]!, name])} both give ${meaning}; allowed: one, or --set fields=${meaning}=NAME`,
      );
    at[meaning] = index;
  }
  const isNumbered = !hasHeader && columns[0] === "1";
  if (isNumbered && (at.f === undefined || at.key === undefined))
    throw new UsageError(
      `has no header, and its ${columns.length} columns are not those of Twitter's, Meta's or IBM's traces; allowed: a header, or the columns' numbers, as in --set fields=key=1,f=2,size=3`,
    );
  for (const role of ["f", "key"] as const) if (at[role] === undefined) refuseMissing([role], unknown);
  if (isNumbered) return at;
  if (at.size === undefined && at.value === undefined && unknown.length > 0)
    refuseMissing(["size", "value"], unknown, true);
  const missing = (["count", "process"] as const).filter((role) => at[role] === undefined);
  const suspects = unknown.filter(([name, cell]) =>
    missing.some((role) => /^\d+$/.test(cell) || soundsLike(role, name)),
  );
  return suspects.length === 0 ? at : refuseMissing(missing, suspects, true);
};

const excerptOf = (names: readonly string[]): string => names.slice(0, 20).map(excerpt).join(", ");
