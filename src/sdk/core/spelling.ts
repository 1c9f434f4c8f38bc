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

const significantDigits = (text: string): string =>
  /[1-9](?:\d*[1-9])?/.exec(text.replaceAll(/e.*|\D/gi, ""))?.[0] ?? "";

/**
 * Returns whether `number`, which was parsed from the decimal `text`, has lost any of its digits. A fraction may have more
 * digits than it needs, as in 0.10000000000000001, if they are the double's own.
 */
export const isRounded = (text: string, number: number): boolean => {
  const digits = significantDigits(text);
  if (digits === significantDigits(String(number))) return false;
  if (!/[.e]/i.test(text) || digits.length > 80) return true;
  // C rounds a final 5 to the even digit, whereas JavaScript rounds it up.
  return (
    digits !== significantDigits(number.toPrecision(digits.length)) &&
    `${digits}5` !== significantDigits(number.toPrecision(digits.length + 20))
  );
};

/** Parses an integer between `min` and `max`, inclusive. It rejects `1.000`, which means a thousand in some locales. */
export const parseWhole = (text: string, min = 0, max = Number.MAX_SAFE_INTEGER): number | undefined => {
  const number = /\.000\s*$/.test(text) ? undefined : parseNumber(text);
  if (number === undefined || !Number.isInteger(number) || number < min || number > max) return undefined;
  const isExact = /^\s*0[box]/i.test(text) ? BigInt(text) === BigInt(number) : !isRounded(text, number);
  return isExact ? number : undefined;
};

export const parseBoolean = (text: string): boolean | undefined =>
  spelled(text, ["true", "yes", "on"]) ? true : spelled(text, ["false", "no", "off"]) && false;

/** Splits at commas and trims each item. */
export const parseList = (text: string): string[] => text.split(",").map((part) => part.trim());

/** Returns an error message if two items of a list look like one number, as in `1,024` or `0,05`, and otherwise null. */
export const ambiguityIn = (items: readonly string[]): string | null => {
  const [number] =
    /(?<=^|,|\.\.|:)[+-]?(?:[1-9]\d{0,2},0\d\d|\d,0\d+)(?!\d)/.exec(items.map((item) => item.trim()).join()) ?? [];
  return number === undefined
    ? null
    : `${excerpt(number)} may be one number or two; allowed: commas only between values, and no leading zeros`;
};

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
