/** Recognizes delays and their units in cells and names. */
import { folded, parseNumber } from "../../../../sdk/core/spelling.ts";

export const msIn = { ns: 1e-6, µs: 1e-3, ms: 1, s: 1000 } as const;
export type Unit = keyof typeof msIn;

/** No round trip on earth takes longer. */
export const earthMs = 1000;

const unitWords: readonly (readonly [Unit, RegExp])[] = [
  ["ms", /^(?:ms|msecs?|millis\w*)$/],
  ["µs", /^(?:[µμu]s(?:ecs?)?|mi[ck]ros(?:e[ckg]\w*)?)$/],
  ["ns", /^(?:ns|nsecs?|nanos\w*)$/],
  ["s", /^(?:s|secs?|seconds?)$/],
];

export const wordsOf = (text: string): string =>
  text
    .replaceAll(/(?<=[a-z])(?=[A-Z])|_/g, " ")
    .trim()
    .toLowerCase();

export const unitOf = (word: string): Unit | undefined => unitWords.find(([, words]) => words.test(word))?.[0];

export const delayWord = "(?:rtt|roundtrip|laten(?:cy|cia|ce|za?)|delay|ping|oneway|owd)";
export const tableWord = "(?:matrix|table|data|rows|links|edges|pairs|values?|distances)";
export const typical = "avg|mean|average|median|p50";

export const plain = (heading: string): string => folded(heading).replaceAll(/[^\p{L}\d]/gu, "");

/** Returns whether a name says that its values are something other than delays, such as `avg_loss` or `ping_count`. */
export const namesOtherQuantity = (name: string): boolean =>
  /jitter|mdev|std|deviation|variance|loss|lost|count(?!r)|hops|bandwidth|[kmg]bps|throughput|stamp/.test(
    plain(name),
  ) || /\b(?:id|seq|km|speed|rate|success)\b/.test(wordsOf(name));

/** Returns whether a cell stands for a missing value. */
export const isBlank = (cell: string): boolean => /^(?:\p{Pd}*|x|#?n\/?a|nan|null|none)$/iu.test(cell);

/** Parses `92.5` or `92.5 ms`. Returns undefined for anything else. */
export const quantityOf = (cell: string): { readonly value: number; readonly unit: Unit | undefined } | undefined => {
  if (/^\d{1,15}(?:\.\d+)?$/.test(cell)) return { value: Number(cell), unit: undefined }; // A list may have millions.
  const [, digits = "", word = ""] = /^([\d\s.,_'’+−e-]{0,40}\d\.?) ?(\p{L}*)$/iu.exec(cell.trim()) ?? [];
  const [value, unit] = [parseNumber(digits), word === "" ? undefined : unitOf(word.toLowerCase())];
  return value === undefined || (word !== "" && unit === undefined) ? undefined : { value, unit };
};

/** Returns whether a cell is a unit and nothing else. */
export const isUnit = (cell: unknown): cell is string =>
  typeof cell === "string" && unitOf(cell.replaceAll(/^[([]|[)\]]$/g, "")) !== undefined;
