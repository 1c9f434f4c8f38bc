/** Reads distances from a spreadsheet or a pasted table: a matrix with site names, or one row per pair. */
import { UsageError } from "../../../../sdk/core/errors.ts";
import { excerpt, spelled } from "../../../../sdk/core/spelling.ts";
import { unnamedSites } from "../../../../cluster/network/topology.ts";
import { notice } from "../../../../sdk/text/notices.ts";
import type { Beginning } from "../../../../sdk/text/file.ts";
import { tableOf, type Row } from "../../../../sdk/text/table.ts";
import { forms, someOf, type Measured } from "./measured.ts";
import { areNumberedPairs, columnsOf, namesDelay, namesEnds, numberedHeadings, withUnit } from "./pairs.ts";
import { isBlank, isUnit, quantityOf, typical } from "./quantity.ts";

const isAddress = (cell: string): boolean => /^\d+(?:\.\d+){3}$/.test(cell);
const isDelay = (cell: string): boolean => quantityOf(cell.replaceAll(/[,.]/g, "")) !== undefined && !isAddress(cell);
const isName = (cell = ""): boolean => !isDelay(cell) && !/^(?:\p{Pd}*|#?n\/a)$/iu.test(cell);

/**
 * Adds the table's delays, and returns the name of the detected format. A long list of pairs is streamed. May throw a
 * `UsageError`.
 */
export const readTable = (file: string, { text, rest }: Beginning, measured: Measured): string => {
  const parsed = tableOf(file, text);
  const { rows, units = [] } = withOneHead(parsed.rows, measured);
  const hasDelays = rows.some(({ cells }) => cells.some(isDelay));
  const head = rows[0]?.cells.some(isDelay) === true ? undefined : rows[0];
  const body = rows.slice(head === undefined ? 0 : 1);
  const isOfPairs = hasDelays && (measured.hasMappedFields || arePairs(head, body));
  if (rest !== null && !isOfPairs) return readTable(file, { text: rest.whole(), rest: null }, measured);
  if (!hasDelays) throw new UsageError(`${file}:${rows[0]?.line ?? 1}: no delays here; allowed: ${forms}`);
  const readNote = (note: string): void => measured.meaning.read(note, "title");
  for (const note of parsed.notes) readNote(note);
  const table = new Table(rows, measured);
  if (isOfPairs)
    return table.readPairs(head, units, body, rest === null ? [] : parsed.continuedBy(rest.lines, readNote));
  for (const unit of units) measured.meaning.read(unit, "heading");
  table.readMatrix(head === undefined ? rows : withNamesFirst(withAllSites(withoutSums(file, rows))));
  return "a matrix";
};

const arePairs = (head: Row | undefined, body: readonly Row[]): boolean => {
  if (body.every(({ cells }) => isName(cells[0]) && isName(cells[1]))) return true;
  if (head === undefined) return areNumberedPairs(body.map(({ cells }) => cells));
  // A matrix may have a column of averages too, but its rows repeat its headings, or there is one row per site.
  const isMatrix = (): boolean =>
    body.some(({ cells }) => cells.some((cell) => cell !== "" && head.cells.includes(cell))) ||
    (isSum(head.cells.at(-1)) && body[0]!.cells[0] === "0" && head.cells.length === body.length + 1);
  return namesEnds(head.cells) || (head.cells.slice(1).some(namesDelay) && !isMatrix());
};

/** Removes the row of groups above the headings, or of units below them, that spreadsheets often have. */
const withOneHead = (rows: readonly Row[], measured: Measured): { rows: readonly Row[]; units?: readonly string[] } => {
  const [first = [], second = []] = rows.slice(0, 2).map(({ cells }) => cells);
  if (rows.length < 3 || first.some(isDelay)) return { rows };
  const units = new Set(second.filter((cell) => !isBlank(cell)));
  const startsBlank = second[0] === "" || (isBlank(second[0]!) && namesEnds(first));
  if (units.size <= 1 && startsBlank && [...units].every(isUnit)) return { rows: rows.toSpliced(1, 1), units: second };
  if (second.length < 3 || !second.slice(1).every((cell) => isName(cell) && !isBlank(cell))) return { rows };
  // Keep a data row that has words instead of delays, so that it is reported as an error.
  if (namesEnds(first) || spelled(second[0]!, first.filter(isName)) !== undefined) return { rows };
  measured.meaning.read(first.filter(Boolean).join(", "), "title");
  return withOneHead(rows.slice(1), measured);
};

const sum = new RegExp(`^(?:(?:grand )?total|sum|${typical}|min|max)$`, "i");
const isSum = (name = ""): boolean => sum.test(name);

const isTotal = ({ cells }: Row): boolean => isSum(cells[0]) && !isName(cells[1]);

/** Removes the totals and averages that a spreadsheet computed beside and below the matrix. */
const withoutSums = (file: string, rows: readonly Row[]): readonly Row[] => {
  const head = rows[0]!;
  const end = head.cells.findLastIndex((cell) => !isSum(cell)) + 1;
  const last = rows.findLastIndex(({ cells }) => !isSum(cells[0]));
  const sums = [...head.cells.slice(end), ...rows.slice(last + 1).map(({ cells }) => cells[0]!)];
  if (sums.length === 0 || end < 2 || last < 1) return rows;
  notice(`${file}: not sites, and therefore ignored: ${[...new Set(sums)].join(", ")}`);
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
  // A full matrix also looks like this if one site's row was renamed and moved. The corner cell is then that site's zero delay to itself.
  const corner = isUpper ? body[0]!.cells.at(-1) : body.at(-1)!.cells[1];
  const isWhole = body.every(({ cells }) => cells.filter(isDelay).length === headings.length);
  if (isWhole && quantityOf(corner!)?.value === 0) return rows;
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
  readonly #measured: Measured;
  /** The decimal separator, as the unambiguous cells show it, or null if there are none. */
  readonly #point: "." | "," | null;

  constructor(rows: readonly Row[], measured: Measured) {
    this.#measured = measured;
    const shows = (form: RegExp): boolean =>
      rows.some(({ cells }) => cells.some((cell) => form.test(cell) && isDelay(cell)));
    const hasComma = shows(/^0,|\.\d{3},|,(?:\d\d?|\d{4,})(?!\d)/);
    this.#point = hasComma ? "," : shows(/\.\d|,\d{3},/) ? "." : null;
  }

  /** Returns the name of the format. The columns are chosen by `rows`, and `later` rows are read one at a time. */
  readPairs(head: Row | undefined, unitRow: readonly string[], rows: readonly Row[], later: Iterable<Row>): string {
    const sample = rows.filter((row) => !isTotal(row)).map(({ cells }) => cells);
    const width = sample.find((cells) => cells.length > 2)?.length ?? 2;
    const headings = head?.cells ?? numberedHeadings(width + (sample.some((cells) => isUnit(cells[width])) ? 1 : 0));
    const listing = { headings, rows: sample, location: this.#locationOf(head ?? rows[0]!) };
    const { from, to, delay, units, form } = columnsOf(listing, this.#measured);
    this.#measured.meaning.read(unitRow[delay] ?? "", "heading");
    let short: Row | undefined;
    for (const part of [rows, later]) {
      for (const row of part) {
        const { cells } = row;
        // Files that were joined repeat their headings.
        if (isTotal(row) || (cells[from] === headings[from] && cells[delay] === headings[delay])) continue;
        const location = this.#locationOf(row);
        if (cells.length > headings.length) this.#refuse(row, headings.length);
        if (row.width < headings.length && delay < cells.length && head !== undefined) short ??= row;
        const sender = this.#measured.site(cells[from] ?? "", location);
        const receiver = this.#measured.site(cells[to] ?? "", location);
        const unit = units.map((column) => cells[column]).find(Boolean);
        this.#add(sender, receiver, withUnit(cells[delay] ?? "", unit) as string, row);
      }
    }
    if (short !== undefined)
      notice(
        `${this.#locationOf(short)()}: this row has fewer cells than the header; the last ones are taken to be missing`,
      );
    return form;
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
    if (hasCorner) this.#measured.meaning.read(top.cells[0]!, "heading");
    const headings = hasHead ? top.cells.slice(hasCorner ? 1 : 0) : hasLabels ? labels : unnamedSites(rows.length);
    const suffixes = headings.map((heading) => / ?[([][mµμun]?s[)\]]$/.exec(heading)?.[0] ?? "");
    for (const [column, heading] of headings.entries()) {
      // The brackets of "Ohio (us)" belong to its name if its row repeats them, or if other sites lack them.
      const isOfName = hasLabels ? labels.includes(heading) : suffixes.includes("") && /us.$/.test(heading);
      const unit = isOfName ? "" : suffixes[column]!;
      if (unit.includes("us") && suffixes.includes("")) this.#measured.meaning.read(heading, "field");
      else this.#measured.meaning.read(unit, "heading");
      this.#measured.addSite(heading.slice(0, heading.length - unit.length), this.#locationOf(top));
    }
    if (!hasLabels && rows.length !== headings.length)
      throw new UsageError(
        `${this.#locationOf(top)()}: ${rows.length} rows for ${headings.length} sites; give one row per site`,
      );
    if (hasLabels && rows.length === headings.length) this.#refuseRenamed(rows);
    for (const [number, row] of rows.entries()) {
      const cells = row.cells.slice(hasLabels ? 1 : 0);
      const from = hasLabels ? this.#measured.site(row.cells[0]!, this.#locationOf(row)) : number;
      // A short row is valid only in a lower triangle. Otherwise a cell is missing, and it is unknown which.
      const isWhole = row.width - (hasLabels ? 1 : 0) >= headings.length;
      const isLower = cells.length <= from + 1 && rows[0]!.cells.length <= 2;
      if (cells.length > headings.length || !(isWhole || isLower))
        this.#refuse(row, headings.length + (hasLabels ? 1 : 0));
      for (const [to, cell] of cells.entries()) this.#add(from, to, cell, row);
    }
    const added = this.#measured.sites.slice(headings.length);
    if (added.length > 0) notice(`${this.#measured.file}: sites with a row and no column: ${someOf(added)}`);
  }

  /** A site whose row and column have different names would become two sites, which could form a quorum without any delay. */
  #refuseRenamed(rows: readonly Row[]): void {
    const { sites } = this.#measured;
    const partners = rows.map(({ cells }) => spelled(cells[0]!, sites));
    const unpaired = [...sites.keys()].filter((column) => !partners.includes(sites[column]));
    for (const [position, row] of rows.entries()) {
      if (partners[position] !== undefined || row.cells[0] === "") continue;
      // If no name is shared, the rows may really be other sites than the columns, so their position says nothing.
      const column =
        unpaired.find((each) => delayOf(row.cells[each + 1]) === 0) ??
        unpaired.find((each) => each === position && unpaired.length < sites.length && isNearest(row, each));
      if (column !== undefined)
        throw new UsageError(
          `${this.#locationOf(row)()}: the row "${excerpt(row.cells[0]!)}" has no column, and the column "${sites[column]!}" has no row; use the same name for both, or a row and a column for each`,
        );
    }
  }

  #add(from: number, to: number, cell: string, row: Row): void {
    const location = this.#locationOf(row);
    const [grouping, grouped] =
      this.#point === "," ? [".", /^\d{1,3}(?:\.\d{3})+(?!\d)/] : [",", /^\d{1,3}(?:,\d{3})+(?!\d)/];
    if (this.#point === null && grouped.test(cell))
      throw new UsageError(
        `${location()}: the comma of ${excerpt(cell)} may separate thousands or decimals; write a point before decimals`,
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
    return () => `${this.#measured.file}:${line}`;
  }
}

const delayOf = (cell = ""): number => quantityOf(cell)?.value ?? NaN;

/** No site is further from itself than from another. */
const isNearest = ({ cells: [, ...delays] }: Row, column: number): boolean =>
  !delays.some((cell) => delayOf(cell) < delayOf(delays[column]));
