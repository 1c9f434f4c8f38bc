/** Recognizes delays and their units in cells, headings and comments. */
import { parseNumber } from "../../../sdk/core/spelling.ts";

export const msIn = { ns: 1e-6, µs: 1e-3, ms: 1, s: 1000 } as const;
export type Unit = keyof typeof msIn;

/** `us` is a unit at the end of a name or in brackets, but not in us-east-1. */
const unitWords: readonly (readonly [Unit, RegExp])[] = [
  ["ms", /\b(?:ms|msecs?|millis\w*)\b/],
  [
    "µs",
    /[µμ]s|\busecs?\b|\bmicro(?:s|seconds?)\b|(?:^|[([]|\b(?:in|rtt|trips?|latency|delay|ping|way|avg|mean)[ -])us(?![\w-])/m,
  ],
  ["ns", /\b(?:ns|nanos\w*)\b/],
  ["s", /\b(?:secs?|seconds)\b|(?:^|[([ ])s[)\]]?$/m],
];

export const wordsOf = (text: string): string =>
  text
    .replaceAll(/(?<=[a-z])(?=[A-Z])|_/g, " ")
    .trim()
    .toLowerCase();

export const unitIn = (text: string): Unit | undefined => unitWords.find(([, words]) => words.test(wordsOf(text)))?.[0];

/** Returns whether a cell stands for a missing value. */
export const isBlank = (cell: string): boolean => /^(?:\p{Pd}*|x|#?n\/?a|nan|null|none)$/iu.test(cell);

/** Parses `92.5` or `92.5 ms`. Returns undefined for anything else. */
export const quantityOf = (cell: string): { readonly value: number; readonly unit: Unit | undefined } | undefined => {
  if (/^\d{1,15}(?:\.\d+)?$/.test(cell)) return { value: Number(cell), unit: undefined }; // A list may have millions.
  const [, digits = "", word = ""] = /^([\d\s.,_'’+−e-]{0,40}\d\.?) ?(\p{L}*)$/iu.exec(cell.trim()) ?? [];
  const [value, unit] = [parseNumber(digits), word === "" ? undefined : unitIn(word.toLowerCase())];
  return value === undefined || (word !== "" && unit === undefined) ? undefined : { value, unit };
};

/** Returns whether a cell is a unit and nothing else. */
export const isUnit = (cell: unknown): cell is string =>
  typeof cell === "string" && /^[([]?(?:[mµμun]?s|[mµμu]secs?|(?:milli|micro|nano)?seconds)[)\]]?$/.test(cell);
