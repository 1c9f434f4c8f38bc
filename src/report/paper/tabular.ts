/** Sets a table in LaTeX with booktabs: in one column if it fits, else across both, and else in several parts. */
import { marks } from "../findings/marks.ts";
import type { Cell, Table } from "../tables/table.ts";
import { brokenUp } from "../text.ts";
import { captionOf } from "./caption.ts";
import { inLatex } from "./latex.ts";

/** The widths in pt of a column and of the text in LaTeX's article class, which are narrower than publishers' are. */
const columnWidth = 229;
const textWidth = 469;
/** The space in pt on each side of a cell. */
const padding = 3;
/** Wider cells are broken into lines. */
const widestCell = 130;
/** The number of lines that fit on a page below a long caption. */
const linesPerPart = 44;

/** If such a column has one value, the caption states it. */
const constants = ["runs", "seed", "limited by"];

const outcomes = { held: "passed", failed: "FAILED", unknown: "not checked" };

interface Column {
  readonly title: string;
  readonly texts: readonly string[];
  readonly bold: readonly boolean[];
  /** The width in pt, without the padding. */
  readonly width: number;
}

/** Returns one or more floats. The first of `sentences` is the title, and `name` is part of the label. */
export function latexOf(
  table: Table,
  name: string,
  sentences: readonly string[],
  comments: readonly string[] = [],
): string {
  const columnsUpTo = (widest: number): Column[] =>
    table.columns.map(({ title }, index) =>
      columnOf(
        title,
        table.rows.map((row) => row[index]!),
        widest,
      ),
    );
  // A table of words keeps all its columns together, and its long cells share the width that the short ones leave.
  let widest = table.words ? textWidth : widestCell;
  while (table.words && totalWidth(columnsUpTo(widest)) > textWidth) widest -= 10;
  // Names are broken into more lines if the table then fits into one column.
  const narrow = table.words ? [] : [widestCell, 100, 80].map(columnsUpTo);
  const all = narrow.find((one) => totalWidth(one) <= columnWidth) ?? columnsUpTo(widest);
  const same = all.filter(({ title, texts }) => constants.includes(title) && new Set(texts).size === 1);
  const columns = all.filter((column) => !same.includes(column));
  const common = same.map(({ title, texts }) => `${title}: ${texts[0]!}`).join("; ");
  // The columns up to the protocol's name say what a row is about, so each part repeats them.
  const named = table.rows.map((row) => row.findIndex((cell) => cell.runs !== undefined));
  const keyCount = Math.max(columns.indexOf(all[Math.max(0, ...named)]!) + 1, keysOf(columns));
  const parts = across(columns, keyCount).flatMap((own) => down(own).map((rows) => ({ own, rows })));
  const [title, ...rest] = sentences;
  return parts
    .map(({ own, rows }, index) => {
      const float = totalWidth(own) <= columnWidth ? "table" : "table*";
      const caption = captionOf(
        [
          parts.length === 1 ? title! : `${title!} (part ${index + 1} of ${parts.length})`,
          ...(common === "" ? [] : [`In all rows, ${common}`]),
          ...rest,
        ],
        `tab:${name}${index === 0 ? "" : `-${index + 1}`}`,
        comments,
      );
      return `\\begin{${float}}[tp]\n${caption}${tabular(table.words ? withGroupAt(rows[0]!, own) : own, rows)}\\end{${float}}\n`;
    })
    .join("\n");
}

/** The first column names a group of rows only once, so a part that begins within a group repeats the name. */
function withGroupAt(row: number, [first, ...others]: readonly Column[]): Column[] {
  const group = first!.texts.findLast((text, index) => index <= row && text !== "") ?? "";
  return [{ ...first!, texts: first!.texts.with(row, group) }, ...others];
}

/** Returns how many of the first columns it takes to distinguish all rows, if a few do. */
function keysOf(columns: readonly Column[]): number {
  const distinguishes = (count: number): boolean => {
    const rows = columns[0]!.texts.map((_, row) =>
      JSON.stringify(columns.slice(0, count).map(({ texts }) => texts[row])),
    );
    return new Set(rows).size === rows.length;
  };
  return [1, 2, 3, 4].find(distinguishes) ?? 1;
}

function textOf({ text, outcome, isBest }: Cell): string {
  if (isBest) return text.slice(marks.best.length);
  if (outcome === undefined) return text;
  const [, count] = text.split(" ");
  return count === undefined ? outcomes[outcome] : `${outcomes[outcome]} in ${count}`;
}

function columnOf(title: string, cells: readonly Cell[], widest: number): Column {
  const texts = cells.map(textOf);
  // A heading is broken into about three lines at most.
  const widths = [
    ...texts.map((text) => widthOf(text + paddingOf(text, texts))),
    ...wordsOf(title).map(widthOf),
    widthOf(title) / 2.5,
  ];
  return {
    title,
    texts,
    bold: cells.map(({ isBest }) => isBest === true),
    width: Math.min(widest, Math.max(...widths)),
  };
}

/** Returns the decimals of a plain number with their point, or null for any other text. */
const decimalsOf = (text: string): string | null => /^\W*[\d,]+(\.\d+|)$/.exec(text)?.[1] ?? null;

/** Returns the decimals that a number lacks, for which it needs room to line up with the others of its column. */
function paddingOf(text: string, column: readonly string[]): string {
  const most = Math.max(0, ...column.map((other) => decimalsOf(other)?.length ?? 0));
  return ".".padEnd(most, "0").slice(decimalsOf(text)?.length ?? most, most);
}

/** Returns an upper bound of a text's width in pt, in Computer Modern at 8 pt. Times and Libertine are narrower. */
function widthOf(text: string): number {
  return Array.from(text).reduce((sum, sign) => {
    if (/[.,:;[\]il']/.test(sign)) return sum + 2.4;
    if (/[ ()\-fjrst]/.test(sign)) return sum + 3.4;
    if (/[\d/acegoz]/.test(sign)) return sum + 4.3;
    if (/[MW]/.test(sign)) return sum + 8.8;
    if (/[a-ln-vxy]/.test(sign)) return sum + 4.8;
    return sum + (/[ -~]/.test(sign) ? 7.1 : inLatex(sign).includes("U+") ? 48 : 8.6);
  }, 0);
}

/** Splits a text at its spaces, but keeps a number with its per cent sign, and a short remark in parentheses whole. */
const wordsOf = (text: string): string[] => text.match(/\([^()]{1,20}\)\S*|\S+(?: %\S*)?/g) ?? [""];

/** Breaks a text into lines of at most `width` pt. */
const linesOf = (text: string, width: number): string[] => brokenUp(wordsOf(text), (line) => widthOf(line) <= width);

const totalWidth = (columns: readonly Column[]): number =>
  columns.reduce((sum, { width }) => sum + width + 2 * padding, -2 * padding);

/** Divides the columns into as few parts as fit the width of the text. */
function across(columns: readonly Column[], keyCount: number): Column[][] {
  const keys = columns.slice(0, keyCount).filter((_, i) => totalWidth(columns.slice(0, i + 1)) < 0.7 * textWidth);
  const parts = [[...keys]];
  for (const column of columns.slice(keys.length)) {
    if (parts.at(-1)!.length > keys.length && totalWidth([...parts.at(-1)!, column]) > textWidth) parts.push([...keys]);
    parts.at(-1)!.push(column);
  }
  return parts;
}

/** Divides the indexes of the rows into parts that fit the height of a page. */
function down(columns: readonly Column[]): number[][] {
  const heights = columns[0]!.texts.map((_, row) =>
    Math.max(...columns.map(({ texts, width }) => linesOf(texts[row]!, width).length)),
  );
  const total = heights.reduce((sum, height) => sum + height, 0);
  // The caption of a narrow table has twice as many lines.
  const limit = total / Math.ceil(total / (totalWidth(columns) <= columnWidth ? linesPerPart - 14 : linesPerPart));
  let above = 0;
  return [...Map.groupBy(heights.keys(), (row) => Math.floor(((above += heights[row]!) - 0.5) / limit)).values()];
}

function tabular(columns: readonly Column[], rows: readonly number[]): string {
  const sides = columns.map(({ texts }) =>
    texts.some((text) => decimalsOf(text) !== null || /^\W*\d.* of \d/.test(text)) ||
    texts.every((text) => /^(?:[\d–]|$)/.test(text) && !/[a-z]{4}/.test(text))
      ? "r"
      : "l",
  );
  /** Without a `row`, this returns the headings. */
  const line = (row?: number): string => {
    const cells = columns.map(({ title, texts, bold, width }, i) => {
      const lines = linesOf(row === undefined ? title : texts[row]!, width).map(inLatex);
      if (lines.length > 1)
        return `\\begin{tabular}[${row === undefined ? "b" : "t"}]{@{}${sides[i]!}@{}}${lines.join("\\\\")}\\end{tabular}`;
      if (row === undefined) return lines[0]!;
      const lacking = paddingOf(texts[row]!, texts);
      // The digits of \textbf are wider than the others, and would not line up.
      return (
        (bold[row] ? `{\\fontseries{b}\\selectfont ${lines[0]!}}` : lines[0]!) + (lacking && `\\phantom{${lacking}}`)
      );
    });
    // A parenthesis after a rule would be its argument.
    return `${cells.join(" & ").replace(/^\(/, "{(}")} \\\\`;
  };
  // Rows of several lines need space between them.
  const isTall = columns.some(({ texts, width }) => rows.some((row) => widthOf(texts[row]!) > width));
  return [
    // Some classes leave no space below a caption.
    `\\smallskip\\centering\\footnotesize\\setlength{\\tabcolsep}{${padding}pt}`,
    `\\begin{tabular}{@{}${sides.join("")}@{}}`,
    "\\toprule",
    line(),
    "\\midrule",
    ...rows.map((row) => line(row) + (isTall && row !== rows.at(-1) ? "\\addlinespace[2pt]" : "")),
    "\\bottomrule",
    "\\end{tabular}\n",
  ].join("\n");
}
