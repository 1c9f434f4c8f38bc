/**
 * Parses numbers and names as people type them. Flags, options and files share these rules, so a value means the same
 * everywhere.
 */

/** Normalizes a name by removing letter case, accents and word separators. */
export const folded = (name: string): string =>
  name
    .normalize("NFKD")
    .replaceAll(/[\p{M}\p{Pd}\p{Cf}\s_]/gu, "")
    .toLowerCase();

/** Returns the name that equals `text`, or else the only one that matches after normalizing, as `Omni-Paxos` does. */
export const spelled = <T extends string>(text: string, names: readonly T[]): T | undefined => {
  if (names.includes(text as T)) return text as T;
  const wanted = folded(text);
  // Do not normalize numbers, because that would drop a minus sign.
  const alike = parseNumber(text) === undefined ? names.filter((name) => folded(name) === wanted) : [];
  return alike.length === 1 ? alike[0] : names.find((name) => name === text.trim());
};

/**
 * Parses forms such as `.5`, `1e6`, `10 000` and `10_000`. Returns undefined if the text has a comma, which could
 * separate decimals, thousands or list items.
 */
export const parseNumber = (text: string): number | undefined => {
  const typed = text.trim().replace("−", "-");
  const plain = /^[+-]?\d{1,3}(?:[\s_'’]\d{3})+(?:\.\d+)?$/.test(typed) ? typed.replaceAll(/[\s_'’]/g, "") : typed;
  return plain === "" || Number.isNaN(Number(plain)) ? undefined : Number(plain);
};

/** Parses an integer between `min` and `max`, inclusive. It rejects `1.000`, which means a thousand in some locales. */
export const parseWhole = (text: string, min = 0, max = Number.MAX_SAFE_INTEGER): number | undefined => {
  const number = /\.000\s*$/.test(text) ? undefined : parseNumber(text);
  return number !== undefined && Number.isInteger(number) && number >= min && number <= max ? number : undefined;
};

/** Splits at commas and trims each item. */
export const parseList = (text: string): string[] => text.split(",").map((part) => part.trim());

/** Returns a hint for an error message if `text` has an ambiguous comma or point, and otherwise "". */
export const punctuationHint = (text: string): string =>
  /\d,\d|\d\.000$/.test(text) ? " (one value, with a point before decimals and none between thousands)" : "";

/** Shortens input for an error message, and escapes its control characters. */
export const excerpt = (text: string, length = 40): string => {
  const beginning = text.length <= length ? text : `${text.slice(0, length)}…`;
  return beginning.replaceAll(/\p{Cc}/gu, (control) => `\\u${control.charCodeAt(0).toString(16).padStart(4, "0")}`);
};

/** Replaces line breaks and control characters with spaces, for a table cell, a label or a heading. */
export const onOneLine = (text: string): string => text.replaceAll(/[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]/gu, " ");
