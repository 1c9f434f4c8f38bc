import { onOneLine } from "../core/spelling.ts";

/** Numbers as people read them. The locale is fixed: the same result gives the same bytes everywhere. */

/** Made at its first use, because the first format of a process takes a twentieth of a run's start. */
const format = (options: Intl.NumberFormatOptions): ((value: number) => string) => {
  let made: Intl.NumberFormat | undefined;
  return (value) => (made ??= new Intl.NumberFormat("en", options)).format(value);
};

const short = format({ maximumSignificantDigits: 3 });
const rough = format({ maximumSignificantDigits: 2 });
const precise = format({ minimumSignificantDigits: 3, maximumSignificantDigits: 3 });
const whole = format({ maximumFractionDigits: 0 });

/** Three significant digits; above a thousand, to the unit. */
export function number(value: number): string {
  return (Math.abs(value) < 1000 ? short : whole)(value);
}

/** As `number`, but with the zeros of what was measured: 13.0 beside 13.1. A count has none. */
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

/** Two significant digits, as a person says it. */
export function spoken(value: number): string {
  return rough(value);
}

export function spokenDuration(ms: number): string {
  return ms < 1000 ? `${spoken(ms)} ms` : `${spoken(ms / 1000)} s`;
}

export function percent(share: number): string {
  return `${number(share * 100)} %`;
}

export function plural(count: number, noun: string): string {
  return `${number(count)} ${noun}${count === 1 ? "" : "s"}`;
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

/** Stays on its line and in its cell, and is no tag, link, picture, code or emphasis. */
export function inMarkdown(text: string): string {
  return onOneLine(text).replaceAll(
    /[\\|`*~]|<(?! )|&(?=[#\w])|\](?=[(:[])|(?<!\w)_|^ *[#>]/g,
    (sign) => `\\${sign.trim()}`,
  );
}
