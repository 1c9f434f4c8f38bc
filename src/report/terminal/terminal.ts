/** Wraps and colours text for a terminal. Files and pipes get unwrapped lines, because scripts read them. */
import { styleText } from "node:util";
import { lines } from "../text.ts";

/** Returns the terminal's width, or Infinity if stdout is not a terminal. */
export const terminalWidth = (): number => (isPipe() ? Infinity : process.stdout.columns || 80);

/** Scripts read the tables of a pipe, so those keep their released words, even with `--verbose`. */
export const isPipe = (): boolean => !process.stdout.isTTY;

/** `verbose` is the full form, with the warnings that an interval already shows. */
export type Form = "brief" | "full" | "verbose";

/** Files and pipes always get the full tables, because scripts read them. */
export const formOf = (verbose: boolean): Form => (verbose ? "verbose" : isPipe() ? "full" : "brief");

/** Wraps text between words, but not between a number and its unit. A word that is too long stays whole. */
export const folded = (text: string, width: number): string[] =>
  text.length <= width ? [text] : lines(text.split(/ (?![%·]|[mµ]?s\b)/), " ", width);

/** Wraps each line and indents its continuation. A replay command stays on one line, because users copy it. */
export const prose = (text: string, width = terminalWidth()): string =>
  text
    .split("\n")
    .flatMap((line) => {
      if (line.length <= width || /^ *replay: /.test(line)) return line;
      const indent = `${/^ */.exec(line)![0]}  `;
      const [first, ...others] = folded(line, width - indent.length);
      return [first, ...others.map((other) => indent + other)];
    })
    .join("\n");

/** Formats a failure. The first line is its title, and the others are details. */
export const failure = (text: string): string => {
  const [title, ...details] = text.split("\n");
  return [red(prose(`✗ ${title}`)), ...details.map((line) => prose(line))].join("\n");
};

/** Colours text only if NO_COLOR, FORCE_COLOR and the terminal allow it. */
export const red = (text: string): string => styleText("red", text);
