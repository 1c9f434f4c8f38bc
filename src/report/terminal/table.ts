/** Lays out tables for the terminal, and formats the numbers in them. */
import { lines } from "../text.ts";
import { folded, red, terminalWidth } from "./terminal.ts";

/** A column's cells, starting with the header. Each cell is a list of lines. */
interface Column {
  readonly cells: readonly (readonly string[])[];
  readonly width: number;
  readonly left: boolean;
}

const gap = "  ";

/**
 * Aligns the first column and text to the left, and numbers to the right. The first `names` columns identify a row.
 * Columns that do not fit in `width` continue in a further table below, which repeats those. A cell that is too wide is
 * wrapped, as is one beyond the `widest` for names or values. One that starts with ✗ is red.
 */
export const table = (
  header: readonly string[],
  rows: readonly (readonly string[])[],
  names = 1,
  width = terminalWidth(),
  widest: readonly [names: number, values: number] = [Infinity, Infinity],
): string => {
  const texts = header.map((title, column) => [title, ...rows.map((row) => row[column]!)]);
  const named = texts.slice(0, names).map((cells, column) => columnOf(cells, widest[0], column === 0));
  const room = Math.max(width - named.reduce((sum, column) => sum + column.width + gap.length, 0), narrowest);
  const columns = texts.slice(names).map((cells) => columnOf(cells, Math.min(room, widest[1]), false));
  return partsOf(columns, room)
    .map((part) => drawn([...named, ...part]))
    .join("\n\n");
};

/** Splits the columns into as few tables as fit, of about equal width, so that no column is left alone. */
const partsOf = (columns: readonly Column[], room: number): Column[][] => {
  let parts = filled(columns, room);
  if (parts.length === 1) return parts;
  for (let less = room - 1; less >= narrowest; less--) {
    const narrower = filled(columns, less);
    if (narrower.length > parts.length) break;
    parts = narrower;
  }
  return parts;
};

const filled = (columns: readonly Column[], room: number): Column[][] => {
  const parts: Column[][] = [[]];
  let left = room;
  for (const column of columns) {
    if (column.width > left && parts.at(-1)!.length > 0) {
      parts.push([]);
      left = room;
    }
    parts.at(-1)!.push(column);
    left -= column.width + gap.length;
  }
  return parts;
};

/** A narrower column is unreadable, so it is better to let the terminal wrap the line. */
const narrowest = 16;

const columnOf = (texts: readonly string[], room: number, left: boolean): Column => {
  // The name of a region is one word, which may still be too long.
  const broken = (line: string): string[] => (/^[a-z]{2}-/.test(line) ? lines(line.split(/(?<=-)/), "", room) : [line]);
  const cells = texts.map((text) => folded(text, room).flatMap(broken));
  return {
    cells,
    width: Math.max(...cells.flat().map(({ length }) => length)),
    left: left || cells.some(({ length }) => length > 1) || texts.slice(1).every((text) => /^\p{L}/u.test(text)),
  };
};

const drawn = (columns: readonly Column[]): string => {
  const rule = columns.map(({ width }) => "─".repeat(width)).join(gap);
  const [header, ...rows] = columns[0]!.cells.map((_, row) => rowOf(columns, row));
  return [header, rule, ...rows].join("\n");
};

const rowOf = (columns: readonly Column[], row: number): string => {
  const height = Math.max(...columns.map(({ cells }) => cells[row]!.length));
  return Array.from({ length: height }, (_, line) =>
    columns
      .map(({ cells, width, left }) => {
        const text = cells[row]![line] ?? "";
        const padding = " ".repeat(width - text.length);
        const shown = cells[row]![0]!.startsWith("✗") && text !== "" ? red(text) : text;
        return left ? shown + padding : padding + shown;
      })
      .join(gap)
      .trimEnd(),
  ).join("\n");
};

/** Formats a number with three significant digits, or from 1,000 on as an integer with thousands separators. */
export const figure = (value: number): string => (value >= 999.5 ? whole(value) : value.toPrecision(3));

/** Formats a count with all its digits. */
export const whole = (value: number): string => Math.round(value).toLocaleString("en-US");
