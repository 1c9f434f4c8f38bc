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
  /** Comments, and the single-cell lines above and below the rows. */
  readonly notes: readonly string[];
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
  const all = text.split("\n");
  const isLatex = all.some((line) => line.includes("&") && line.includes("\\\\"));
  const lines = all.map((line) => (isComment(line) || isRule(line) ? "" : isLatex ? fromLatex(line) : line));
  const filled = lines.filter((line) => line.trim() !== "");
  // Commas are tried last, because they may occur within numbers.
  const delimiter = ["\t", ";", "|", ","].find(
    (sign) => 2 * filled.filter((line) => line.trim().includes(sign)).length >= filled.length,
  );
  const spaces =
    filled.some((line) => /\d \d/.test(line)) || !filled.some((line) => /\S {2}/.test(line)) ? / +/g : / {2,}/g;
  const parted = delimiter === undefined ? lines.map((line) => line.trim().replaceAll(spaces, "\t")) : lines;
  const found = rowsOf(file, parted.join("\n"), delimiter ?? "\t").filter(({ cells }) => cells.length > 0);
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
  return {
    rows: rows.map(({ line, cells, width }) => ({ line, cells: cells.slice(margin), width: width - margin })),
    notes: [...all.filter(isComment), ...around.map(({ cells }) => cells.join(""))],
  };
};

const rowsOf = (file: string, text: string, delimiter: string): Row[] => {
  const rows: Row[] = [];
  const take = (record: string[], { lines }: { readonly lines: number }): null => {
    const cells = record.map((cell) => cell.trim().replace(/^(["'`]|\*\*)(.*)\1$/, "$2"));
    rows.push({
      line: lines,
      cells: cells.slice(0, cells.findLastIndex((cell) => cell !== "") + 1),
      width: cells.length,
    });
    return null;
  };
  try {
    parse(text, { delimiter, relax_column_count: true, relax_quotes: true, skip_empty_lines: true, on_record: take });
    return rows;
  } catch (error) {
    if (!(error instanceof CsvError)) throw error;
    throw new UsageError(
      `${file}:${(rows.at(-1)?.line ?? 0) + 1}: a quote is not closed; allowed: cells with both, or none`,
    );
  }
};
