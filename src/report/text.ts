/** Formats numbers and text for reports. */
import { onOneLine } from "../sdk/core/spelling.ts";

/** The locale is fixed, so that a result gives the same bytes everywhere. */

/** Creates the formatter on first use, because the first one in a process takes a twentieth of a run's start. */
const format = (options: Intl.NumberFormatOptions): ((value: number) => string) => {
  let made: Intl.NumberFormat | undefined;
  return (value) => (made ??= new Intl.NumberFormat("en", options)).format(value);
};

const short = format({ maximumSignificantDigits: 3 });
const precise = format({ minimumSignificantDigits: 3, maximumSignificantDigits: 3 });
const whole = format({ maximumFractionDigits: 0 });

/** Rounds to three significant digits or, from 1,000 on, to an integer. */
export function number(value: number): string {
  return (Math.abs(value) < 1000 ? short : whole)(value);
}

/** Works like `number`, but keeps trailing zeros, so that 13.0 lines up with 13.1. An integer gets none. */
export function measured(value: number): string {
  return (Number.isInteger(value) || Math.abs(value) >= 1000 ? whole : precise)(value);
}

export function duration(ms: number): string {
  return ms < 1000 ? `${number(ms)} ms` : `${number(ms / 1000)} s`;
}

export function size(bytes: number): string {
  if (bytes < 2 ** 10) return `${number(bytes)} B`;
  return bytes < 2 ** 20 ? `${number(bytes / 2 ** 10)} KiB` : `${number(bytes / 2 ** 20)} MiB`;
}

/** Joins parts into as few lines as they need, of at most `width` characters unless a part alone is longer. */
export function lines(parts: readonly string[], separator: string, width: number): string[] {
  const out: string[] = [];
  for (const part of parts) {
    const longer = `${out.at(-1)}${separator}${part}`;
    if (out.length > 0 && longer.length <= width) out[out.length - 1] = longer;
    else out.push(part);
  }
  return out;
}

/** Joins words into lines that each fit. It breaks them at spaces if possible, and otherwise within a word. */
export function brokenUp(words: readonly string[], fits: (line: string) => boolean): string[] {
  const out: string[] = [];
  for (const word of words) {
    const longer = `${out.at(-1)} ${word}`;
    if (out.length > 0 && fits(longer)) {
      out[out.length - 1] = longer;
      continue;
    }
    out.push("");
    for (const character of word) {
      if (!fits(out.at(-1) + character)) out.push("");
      out[out.length - 1] += character;
    }
  }
  return out;
}

/** Escapes text so that it stays on its line and in its cell, and forms no tag, link, image, code, emphasis or formula. */
export function inMarkdown(text: string): string {
  return onOneLine(text).replaceAll(
    /[\\|`*~$]|<(?! )|&(?=[#\w])|\](?=[(:[])|(?<!\w)_|^ *[#>]/g,
    (sign) => `\\${sign.trim()}`,
  );
}

/** Names a character that a font lacks, so that it is not lost without notice. */
export const codePointOf = (character: string): string =>
  `(U+${character.codePointAt(0)!.toString(16).toUpperCase().padStart(4, "0")})`;
