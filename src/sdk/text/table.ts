/**
 * Parses tables as spreadsheets save them, or as pasted from pages and papers. Cells may be separated by commas,
 * semicolons, tabs, bars or spaces.
 */
import { CsvError, parse } from "csv-parse/sync";
import { UsageError } from "../core/errors.ts";

export interface Row {
  readonly line: number;
  /** The cells without trailing empty ones. */
  readonly cells: readonly string[];
  /** The number of cells including those. */
  readonly width: number;
}

export interface Table {
  readonly rows: readonly Row[];
  /** Comments, captions, and the single-cell lines above and below the rows. */
  readonly notes: readonly string[];
  /** Parses the lines that follow the text in its file, one at a time, and passes on notes. May throw a `UsageError`. */
  continuedBy(lines: Iterable<string>, onNote: (note: string) => void): Generator<Row, void>;
}

const isComment = (line: string): boolean => /^\s*(?:#(?!N\/A)|\/\/|"?sep=)/.test(line);
/** Recognizes the line below the header of a Markdown table. */
const isRule = (line: string): boolean => /^[\s|:+=-]*$/.test(line) && /--|==|\|:?-:?\|/.test(line);

const isRow = ({ cells }: Row): boolean => cells.filter((cell) => cell !== "").length > 1;

/** Converts a row of a LaTeX tabular to cells between bars, and drops rules and other commands. */
const fromLatex = (line: string): string =>
  line.includes("&")
    ? line
        .replaceAll(/\\\\.*|(?<!\\)%.*|\\[a-z]+|[{}$]/g, "")
        .replaceAll("\\_", "_")
        .replaceAll("&", "|")
    : "";

/** `file` is only used in messages. May throw a `UsageError`. */
export const tableOf = (file: string, text: string): Table => {
  const all = text.replaceAll(/\\(?:text)?mu\b[ ${}]*/g, "µ").split("\n");
  const isLatex = all.some((line) => line.includes("&") && line.includes("\\\\"));
  const lines = all.map((line) => (isComment(line) || isRule(line) ? "" : isLatex ? fromLatex(line) : line));
  const filled = lines.filter((line) => line.trim() !== "");
  // The text around a Markdown table may have more lines than the table.
  const isMarkdown = all.some((line, index) => isRule(line) && line.includes("|") && lines[index - 1]?.includes("|"));
  // Commas are tried last, because they may occur within numbers.
  const delimiter = isMarkdown
    ? "|"
    : ["\t", ";", "|", ","].find(
        (sign) => 2 * filled.filter((line) => line.trim().includes(sign)).length >= filled.length,
      );
  const spaces =
    filled.some((line) => /\d \d/.test(line)) || !filled.some((line) => /\S {2}/.test(line)) ? / +/g : / {2,}/g;
  const delimited = (line: string): string => (delimiter === undefined ? line.trim().replaceAll(spaces, "\t") : line);
  const sign = delimiter ?? "\t";
  const found = rowsOf(file, lines.map(delimited).join("\n"), sign, 0).filter(({ cells }) => cells.length > 0);
  const [first, end] = [found.findIndex(isRow), found.findLastIndex(isRow) + 1];
  const rows = found.slice(Math.max(0, first), end);
  const margin = rows.reduce(
    (least, { cells }) =>
      Math.min(
        least,
        cells.findIndex((cell) => cell !== ""),
      ),
    Infinity,
  );
  const around = [...found.slice(end), ...found.slice(0, Math.max(0, first))];
  const withoutMargin = (row: Row): Row =>
    margin === 0 ? row : { line: row.line, cells: row.cells.slice(margin), width: row.width - margin };
  const before = all.length;
  return {
    rows: rows.map(withoutMargin),
    notes: [
      ...all.filter(isComment),
      ...all.flatMap((line) => /(?<=\\caption\{).*/.exec(line)?.[0].replaceAll("$", "") ?? []),
      ...around.map(({ cells }) => cells.join("")),
    ],
    *continuedBy(later, onNote) {
      let line = before;
      for (const typed of later) {
        line++;
        if (isComment(typed)) onNote(typed);
        else if (!isRule(typed)) {
          const row = rowOfLine(file, delimited(isLatex ? fromLatex(typed) : typed), sign, line);
          if (isRow(row)) yield withoutMargin(row);
          else onNote(row.cells.join(""));
        }
      }
    },
  };
};

const rowOf = (record: readonly string[], line: number): Row => {
  const cells = record.map((cell) => {
    const text = cell.trim();
    return /^["'`*]/.test(text) ? text.replace(/^(["'`]|\*\*)(.*)\1$/, "$2") : text;
  });
  return { line, cells: cells.slice(0, cells.findLastIndex((cell) => cell !== "") + 1), width: cells.length };
};

/** Splitting is several times faster than the parser, and gives the same cells unless quotes hide something. */
const rowOfLine = (file: string, text: string, delimiter: string, line: number): Row => {
  const cells = text
    .split(delimiter)
    .map((cell) => (cell.length > 1 && cell.startsWith('"') && cell.endsWith('"') ? cell.slice(1, -1) : cell));
  return cells.some((cell) => cell.includes('"')) ? rowsOf(file, text, delimiter, line - 1)[0]! : rowOf(cells, line);
};

/** `before` is the number of lines that precede the text in its file. */
const rowsOf = (file: string, text: string, delimiter: string, before: number): Row[] => {
  const rows: Row[] = [];
  const take = (record: string[], { lines }: { readonly lines: number }): null => {
    rows.push(rowOf(record, before + lines));
    return null;
  };
  try {
    const lenient = { ltrim: true, relax_column_count: true, relax_quotes: true, skip_empty_lines: true };
    parse(text, { delimiter, ...lenient, on_record: take });
    return rows;
  } catch (error) {
    if (!(error instanceof CsvError)) throw error;
    throw new UsageError(`${file}:${(rows.at(-1)?.line ?? before) + 1}: a quote is not closed; close or remove it`);
  }
};
