/** Reads distances from a spreadsheet or a pasted table: a matrix with site names, or one row per pair. */
import { UsageError } from "../../core/errors.ts";
import { excerpt, spelled } from "../../core/spelling.ts";
import { unnamedSites } from "../../network/topology.ts";
import { notice } from "../../text/notices.ts";
import { tableOf, type Row } from "../../text/table.ts";
import { forms, isBlank, quantityOf, type Measured } from "./measured.ts";
import { areNumberedPairs, columnsOf, namesEnds, unitColumnOf, withUnit } from "./pairs.ts";

const isDelay = (cell: string): boolean => quantityOf(cell.replaceAll(/[,.]/g, "")) !== undefined;
const isName = (cell = ""): boolean => !isDelay(cell) && !/^(?:\p{Pd}*|#?n\/a)$/iu.test(cell);

/** Adds the table's delays, and returns the name of the detected format. May throw a `UsageError`. */
export const readTable = (file: string, text: string, measured: Measured): string => {
  const { rows: all, notes } = tableOf(file, text);
  const rows = withOneHead(all, measured);
  if (!rows.some(({ cells }) => cells.some(isDelay)))
    throw new UsageError(`${file}:${rows[0]?.line ?? 1}: no delays here; allowed: ${forms}`);
  for (const note of notes) measured.describe(note);
  const table = new Table(file, rows, measured);
  const head = rows[0]!.cells.some(isDelay) ? undefined : rows[0]!;
  const body = rows.slice(head === undefined ? 0 : 1);
  const isOfPairs =
    namesEnds(head?.cells ?? []) ||
    body.every(({ cells }) => isName(cells[0]) && isName(cells[1])) ||
    (head === undefined && areNumberedPairs(rows.map(({ cells }) => cells)));
  if (isOfPairs)
    table.readPairs(
      head,
      body.filter(({ cells }) => !isSum(cells[0]) || isName(cells[1])),
    );
  else table.readMatrix(head === undefined ? rows : withNamesFirst(withAllSites(withoutSums(file, rows))));
  return isOfPairs ? "a list of pairs" : "a matrix";
};

const isUnit = (cell: string): boolean => /^[([]?[mµμun]?s[)\]]?$/.test(cell);

/** Removes the row of groups above the headings, or of units below them, that spreadsheets often have. */
const withOneHead = (rows: readonly Row[], measured: Measured): readonly Row[] => {
  const [first = [], second = []] = rows.slice(0, 2).map(({ cells }) => cells);
  if (rows.length < 3 || first.some(isDelay)) return rows;
  const units = new Set(second.filter((cell) => !isBlank(cell)));
  if (units.size <= 1 && second[0] === "" && [...units].every(isUnit)) {
    measured.describe([...units].join());
    return rows.toSpliced(1, 1);
  }
  if (second.length < 3 || !second.slice(1).every((cell) => isName(cell) && !isBlank(cell))) return rows;
  // Keep a data row that has words instead of delays, so that it is reported as an error.
  if (namesEnds(first) || spelled(second[0]!, first.filter(isName)) !== undefined) return rows;
  for (const cell of first) measured.describe(cell);
  return withOneHead(rows.slice(1), measured);
};

const isSum = (name = ""): boolean => /^(?:(?:grand )?total|sum|average|avg|mean|median|min|max)$/i.test(name);

/** Removes the totals and averages that a spreadsheet computed beside and below the matrix. */
const withoutSums = (file: string, rows: readonly Row[]): readonly Row[] => {
  const head = rows[0]!;
  const end = head.cells.findLastIndex((cell) => !isSum(cell)) + 1;
  const last = rows.findLastIndex(({ cells }) => !isSum(cells[0]));
  const sums = [...head.cells.slice(end), ...rows.slice(last + 1).map(({ cells }) => cells[0]!)];
  if (sums.length === 0 || end < 2 || last < 1) return rows;
  notice(`${file}: no site, and passed over: ${[...new Set(sums)].join(", ")}`);
  const kept = rows.slice(0, last + 1);
  if (end === head.cells.length) return kept;
  return kept.map(({ line, cells, width }) => ({ line, cells: cells.slice(0, end), width: Math.min(width, end) }));
};

/** Returns whether `names` is a new name followed by all of `others` except the last. */
const isAhead = (names: readonly string[], others: readonly string[]): boolean =>
  names.length > 1 &&
  names.length === others.length &&
  spelled(names[0]!, others) === undefined &&
  names.slice(1).every((name, i) => name === others[i]);

/** Restores the empty row and column that papers omit when they print half a matrix. */
const withAllSites = (rows: readonly Row[]): readonly Row[] => {
  const [head, ...body] = rows as [Row, ...Row[]];
  const [headings, labels] = [head.cells.slice(1), body.map(({ cells }) => cells[0]!)];
  const [isUpper, isLower] = [isAhead(labels, headings), isAhead(headings, labels)];
  if (!isUpper && !isLower) return rows;
  const [column, name] = isUpper ? [1, labels[0]!] : [head.cells.length, labels.at(-1)!];
  return rows.map((row) => ({
    line: row.line,
    cells: row === head || isUpper ? row.cells.toSpliced(column, 0, row === head ? name : "") : row.cells,
    width: row.width + 1,
  }));
};

/** Moves the column that names the rows to the front, and drops columns of remarks. */
const withNamesFirst = (rows: readonly Row[]): readonly Row[] => {
  const [head, ...body] = rows as [Row, ...Row[]];
  const columns = [...head.cells.keys()];
  const cellsOf = (column: number): string[] => body.map(({ cells }) => cells[column] ?? "");
  const names = columns.find((column) =>
    cellsOf(column).every((cell) => isName(cell) && spelled(cell, head.cells) !== undefined),
  );
  if (names === undefined || body.some(({ width }) => width !== head.width)) return [head, ...body];
  const isSite = (column: number): boolean =>
    cellsOf(column).some(isDelay) || spelled(head.cells[column]!, cellsOf(names)) !== undefined;
  const kept = [names, ...columns.filter((column) => column !== names && isSite(column))];
  return [head, ...body].map(({ line, cells }) => ({
    line,
    cells: kept.map((column) => cells[column] ?? ""),
    width: kept.length,
  }));
};

class Table {
  readonly #file: string;
  readonly #measured: Measured;
  /** The decimal separator, as the unambiguous cells show it, or null if there are none. */
  readonly #point: "." | "," | null;

  constructor(file: string, rows: readonly Row[], measured: Measured) {
    this.#file = file;
    this.#measured = measured;
    const shows = (form: RegExp): boolean =>
      rows.some(({ cells }) => cells.some((cell) => form.test(cell) && isDelay(cell)));
    const hasComma = shows(/^0,|\.\d{3},|,(?:\d\d?|\d{4,})(?!\d)/);
    this.#point = hasComma ? "," : shows(/\.\d|,\d{3},/) ? "." : null;
  }

  readPairs(head: Row | undefined, rows: readonly Row[]): void {
    const headings = head?.cells ?? rows[0]!.cells.map((_, column) => `column ${column + 1}`);
    const [from, to, delay] = columnsOf(headings, this.#locationOf(head ?? rows[0]!)());
    const unit = unitColumnOf(headings);
    this.#measured.describe(headings[delay]!);
    for (const row of rows) {
      const location = this.#locationOf(row);
      if (row.cells.length > headings.length) this.#refuse(row, headings.length);
      const ends = [from, to].map((column) => this.#measured.site(row.cells[column] ?? "", location));
      this.#add(ends[0]!, ends[1]!, withUnit(row.cells[delay] ?? "", row.cells[unit]) as string, row);
    }
  }

  readMatrix(all: readonly Row[]): void {
    const [top, ...below] = all as [Row, ...Row[]];
    // If sites are named by numbers, the first column repeats the first row.
    const repeats = below.length > 1 && below.every(({ cells }, row) => cells[0] === top.cells[row + 1]);
    const isNumbered = repeats && !isDelay(top.cells[0]!) && (isName(top.cells[0]) || below[0]!.cells[1] !== "");
    const hasHead =
      isNumbered ||
      (top.cells.slice(1).some(isName) && !top.cells.slice(1).every((cell) => isDelay(cell) || isBlank(cell)));
    const rows = hasHead ? below : all;
    const hasLabels = isNumbered || rows.some(({ cells }) => isName(cells[0]) && !isBlank(cells[0]!));
    const labels = rows.map(({ cells }) => cells[0]!);
    const hasCorner = hasHead && hasLabels && spelled(top.cells[0]!, labels) === undefined;
    if (hasCorner) this.#measured.describe(top.cells[0]!);
    const headings = hasHead ? top.cells.slice(hasCorner ? 1 : 0) : hasLabels ? labels : unnamedSites(rows.length);
    for (const heading of headings) {
      const [unit = ""] = / ?[([](?:[mµμun]?s)[)\]]$/.exec(heading) ?? [];
      this.#measured.describe(unit);
      this.#measured.addSite(heading.slice(0, heading.length - unit.length), this.#locationOf(top));
    }
    if (!hasLabels && rows.length !== headings.length)
      throw new UsageError(
        `${this.#locationOf(top)()}: ${rows.length} rows for ${headings.length} sites; allowed: one row per site`,
      );
    for (const [number, row] of rows.entries()) {
      const cells = row.cells.slice(hasLabels ? 1 : 0);
      const from = hasLabels ? this.#measured.site(row.cells[0]!, this.#locationOf(row)) : number;
      if (from >= headings.length)
        throw new UsageError(
          `${this.#locationOf(row)()}: ${excerpt(row.cells[0]!)} has a row and no column; allowed: the sites of line ${top.line}`,
        );
      // A short row is valid only in a lower triangle. Otherwise a cell is missing, and it is unknown which.
      const isWhole = row.width - (hasLabels ? 1 : 0) >= headings.length;
      const isLower = cells.length <= from + 1 && rows[0]!.cells.length <= 2;
      if (cells.length > headings.length || !(isWhole || isLower))
        this.#refuse(row, headings.length + (hasLabels ? 1 : 0));
      for (const [to, cell] of cells.entries()) this.#add(from, to, cell, row);
    }
  }

  #add(from: number, to: number, cell: string, row: Row): void {
    const location = this.#locationOf(row);
    const [grouping, grouped] =
      this.#point === "," ? [".", /^\d{1,3}(?:\.\d{3})+(?!\d)/] : [",", /^\d{1,3}(?:,\d{3})+(?!\d)/];
    if (this.#point === null && grouped.test(cell))
      throw new UsageError(
        `${location()}: the comma of ${excerpt(cell)} may part thousands or decimals; allowed: a point before decimals`,
      );
    const plain = grouped.test(cell) ? cell.replaceAll(grouping, "") : cell;
    this.#measured.add(from, to, plain.replace(",", "."), location);
  }

  #refuse(row: Row, expected: number): never {
    const hint = row.cells.length > expected ? "; a comma within a number needs quotes" : "";
    throw new UsageError(
      `${this.#locationOf(row)()}: ${row.cells.length} cells in this row; allowed: ${expected}${hint}`,
    );
  }

  #locationOf({ line }: Row): () => string {
    return () => `${this.#file}:${line}`;
  }
}
