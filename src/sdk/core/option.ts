/** The options that protocols and workloads declare, and the parsing of `--set name=value`. */
import { UsageError } from "./errors.ts";
import { millisecond, second, type Micros } from "./ids.ts";
import type { Conversion } from "./large-file.ts";
import { parseBoolean, parseNumber, parseWhole, punctuationHint, spelled } from "./spelling.ts";

export type OptionValue = string | number | boolean;

/** One setting of a protocol or a workload. */
export interface Option<T extends OptionValue = OptionValue> {
  readonly default: T;
  /** One line for `paxbench list` that says what the option does, and its unit. */
  readonly doc: string;
  /** Describes the valid values, for help and error messages. */
  readonly allowed: string;
  /** Other values that `fuzz` tries besides the default. Choose those that make rare situations frequent. */
  readonly tries?: readonly T[];
  /** Set this to false for a time in `milliseconds` that `--set timeoutScale` must not change, such as a batching delay. */
  readonly scales?: boolean;
  /**
   * Set this for a time in `milliseconds` that must exceed the leader's round trip to a majority, and to each replica that
   * reaches a majority within it. Other runs are refused.
   */
  readonly exceedsRoundTrip?: boolean;
  /**
   * Set this if a protocol's option decides what its records mean. It is the value of journals, sweeps and fuzz cases from
   * before the option existed. A journal keeps its value for life, whatever the default is.
   */
  readonly former?: T;
  /** Returns undefined if `text` is not valid. */
  parse(text: string): T | undefined;
}

/** An option that names a file. The workload receives what `read` returns for the file's text. */
export interface FileOption<T = unknown> extends Option<string> {
  /** Parses the file. Throws a `UsageError` that names the line and what is allowed. */
  read(text: string): T;
  /** If this is set, hosts stream the file through it and do not call `read`; see `largeFile`. */
  readonly conversion?: Conversion<T>;
}

export type Options<O> = { readonly [K in keyof O]: O[K] extends OptionValue ? Option<O[K]> : FileOption<O[K]> };

export type OptionValues = Readonly<Record<string, OptionValue>>;

/** Returns `former` of each option that has it. */
export const formerValuesOf = ({ options }: { readonly options: object }): OptionValues =>
  Object.fromEntries(
    Object.entries(options as Record<string, Option>).flatMap(([name, { former }]) =>
      former === undefined ? [] : [[name, former]],
    ),
  );

/** Declares an integer between `min` and `max`, inclusive. */
export const wholeNumber = (value: number, min: number, max: number, doc: string): Option<number> => ({
  default: value,
  doc,
  allowed: `a whole number in ${min}..${max}`,
  parse: (text) => parseWhole(text, min, max),
});

/** Declares a fraction or probability in 0..1. Users may type 0.3 as `30%`. */
export const share = (value: number, doc: string): Option<number> => ({
  default: value,
  doc,
  allowed: "a number in 0..1",
  parse: (text) => within(parseNumber(text.trim().replace(/\s?%$/, "e-2")), 0, 1),
});

/** Declares a number between `min` and `max`, inclusive. */
export const number = (value: number, min: number, max: number, doc: string): Option<number> => ({
  default: value,
  doc,
  allowed: `a number in ${min}..${max}`,
  parse: (text) => within(parseNumber(text), min, max),
});

const within = (value: number | undefined, min: number, max: number): number | undefined =>
  value !== undefined && value >= min && value <= max ? value : undefined;

/** Declares a choice among `words`. */
export const oneOf = <const T extends string>(value: T, words: readonly T[], doc: string): Option<T> => ({
  default: value,
  doc,
  allowed: words.join(", "),
  parse: (text) => spelled(text, words),
});

export const flag = (value: boolean, doc: string): Option<boolean> => ({
  default: value,
  doc,
  allowed: "true or false",
  parse: parseBoolean,
});

/** Declares a required input file of a workload. Plug-ins do no I/O, so the loader reads the file for them. */
export const file = <T>(doc: string, read: (text: string) => T): FileOption<T> => ({
  default: "",
  doc,
  allowed: "a file",
  parse: (text) => text,
  read,
});

/** Declares a time, typed in ms or with a unit. The value is in ms: multiply it by `millisecond` to set a timer. */
export const milliseconds = (value: number, min: number, max: number, doc: string): Option<number> => ({
  ...wholeNumber(value, min, max, doc),
  allowed: `milliseconds, a whole number in ${min}..${max}`,
  scales: true,
  parse(text) {
    const micros = parseDuration(text);
    return parseWhole(micros === undefined ? text : String(micros / millisecond), min, max);
  },
});

export const mebibyte = 2 ** 20;

const sizeUnits: Readonly<Record<string, number>> = { b: 1, kib: 2 ** 10, mib: mebibyte, gib: 2 ** 30 };

/** Returns the bytes of a size with a unit, such as "4KiB". It rejects "4KB", which may mean 4,000 bytes or 4,096. */
export const parseSize = (text: string): number | undefined => {
  const [, digits = "", unit = ""] = /^(.*\d)\s*((?:[kmg]i)?b)$/.exec(text.trim().toLowerCase()) ?? [];
  const count = punctuationHint(digits) === "" ? parseNumber(digits) : undefined;
  return count === undefined ? undefined : count * sizeUnits[unit]!;
};

/** Declares a number of bytes. Users may type 4096 as `4KiB`. */
export const byteSize = (value: number, min: number, max: number, doc: string): Option<number> => ({
  ...wholeNumber(value, min, max, doc),
  parse: (text) => parseWhole(String(parseWhole(text) ?? parseSize(text)), min, max),
});

/** Declares a size. The value is in MiB: multiply it by `mebibyte` to get bytes. */
export const mebibytes = (value: number, min: number, max: number, doc: string): Option<number> => ({
  ...number(value, min, max, doc),
  allowed: `MiB, a number in ${min}..${max}`,
  parse: (text) => within(parseNumber(text.replace(/MiB$/i, "")), min, max),
});

const durationUnits: readonly (readonly [RegExp, Micros])[] = [
  [/^(?:[uµμ]s|[uµμ]secs?|microseconds?)$/, 1],
  [/^(?:ms|msecs?|milliseconds?)$/, millisecond],
  [/^(?:s|secs?|seconds?)$/, second],
  [/^(?:m|mins?|minutes?)$/, 60 * second],
  [/^(?:h|hours?)$/, 3600 * second],
];

/** Parses a duration such as "250ms", "10 s", "1m30s" or "0". Returns undefined if the text is not one. */
export const parseDuration = (text: string): Micros | undefined => {
  if (parseNumber(text) === 0) return 0;
  const parts = text
    .trim()
    .toLowerCase()
    .split(/(\p{L}+)/u);
  if (parts.pop() !== "" || parts.length === 0) return undefined;
  let sum = 0;
  for (let at = 0; at < parts.length; at += 2) {
    const count = within(parseNumber(parts[at]!), 0, Number.MAX_VALUE);
    const unit = durationUnits.find(([name]) => name.test(parts[at + 1]!));
    if (count === undefined || unit === undefined) return undefined;
    sum += count * unit[1];
  }
  return Math.round(sum);
};

/** Returns the end of the refusal of `text`. It suggests a percentage or a binary unit if the option accepts that. */
export const allowedInsteadOf = (text: string, option: Option): string => {
  const binary = text.replace(/(?<=\d) ?([kmg])[ib]?$/i, (_, prefix: string) => `${prefix.toUpperCase()}iB`);
  const meant = parseNumber(text) === undefined ? binary : `${text}%`;
  const hint = option.parse(meant) === undefined ? "" : ` (did you mean ${meant}?)`;
  return `allowed: ${option.allowed}${punctuationHint(text) || hint}`;
};

/**
 * Returns each option's value from `given`, or else its default. The value of a file option is the file's name. Throws
 * a `UsageError` that names the option and what is allowed.
 *
 * Unknown names in `given` are ignored, because the protocol and the workload share one `--set`.
 */
export const parseOptions = <O>(owner: string, options: Options<O>, given: ReadonlyMap<string, string>): O => {
  const values: Record<string, OptionValue> = {};
  for (const [name, option] of Object.entries<Option>(options)) {
    const text = given.get(name);
    const value = text === undefined ? option.default : option.parse(text);
    if (value === undefined)
      throw new UsageError(`${owner}: ${name}=${text}: ${allowedInsteadOf(text!, option)}`).about(`${owner}.${name}`);
    values[name] = value;
  }
  return values as O;
};
