/** Lays out the help and the output of `list` for the terminal's width. Lines break only between words. */
import { folded } from "../report/terminal/terminal.ts";
import { lines } from "../report/text.ts";

/** Wraps each line of the text, and indents it. */
export const indented = (text: string, indent: number, width: number): string =>
  text
    .split("\n")
    .flatMap((line) => folded(line, width - indent))
    .map((line) => (" ".repeat(indent) + line).trimEnd())
    .join("\n");

export type Definition = readonly [term: string, text: string];

/** Puts each text beside its term, or below a term that is longer than a third of the width. */
export const definitions = (rows: readonly Definition[], width: number): string => {
  const short = rows.map(([term]) => term.length).filter((length) => length <= width / 3);
  const column = Math.max(2, ...short) + 4;
  return rows
    .map(([term, text]) => {
      const body = indented(text, column, width);
      return term.length + 4 > column ? `  ${term}\n${body}` : `  ${term}`.padEnd(column) + body.trimStart();
    })
    .join("\n");
};

/** Breaks long commands before a flag, in a way that a shell accepts. The indent and the backslash take eight columns. */
export const commandLines = (commands: readonly string[], width: number): string =>
  commands
    .map((command) => {
      const parts = command.split(/ (?=-)/).flatMap((part) => (part.length > width - 8 ? part.split(" ") : part));
      return `  $ ${lines(parts, " ", width - 8).join(" \\\n      ")}`;
    })
    .join("\n");
