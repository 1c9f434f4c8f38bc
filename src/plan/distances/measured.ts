/** Collects the delays between sites that a file lists, in any unit, and builds the matrix of round trips from them. */
import { UsageError } from "../../core/errors.ts";
import { inputLimits } from "../../core/limits.ts";
import { excerpt, onOneLine, parseNumber, spelled } from "../../core/spelling.ts";
import { notice } from "../../text/notices.ts";

const msIn = { ns: 1e-6, µs: 1e-3, ms: 1, s: 1000 } as const;
type Unit = keyof typeof msIn;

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

const wordsOf = (text: string): string =>
  text
    .replaceAll(/(?<=[a-z])(?=[A-Z])|_/g, " ")
    .trim()
    .toLowerCase();

const unitIn = (text: string): Unit | undefined => unitWords.find(([, words]) => words.test(wordsOf(text)))?.[0];

/** Returns whether a cell stands for a missing value. */
export const isBlank = (cell: string): boolean => /^(?:\p{Pd}*|x|#?n\/?a|nan|null|none)$/iu.test(cell);

/** Parses `92.5` or `92.5 ms`. Returns undefined for anything else. */
export const quantityOf = (cell: string): { readonly value: number; readonly unit: Unit | undefined } | undefined => {
  const [, digits = "", word = ""] = /^([\d\s.,_'’+−e-]{0,40}\d\.?) ?(\p{L}*)$/iu.exec(cell.trim()) ?? [];
  const [value, unit] = [parseNumber(digits), word === "" ? undefined : unitIn(word.toLowerCase())];
  return value === undefined || (word !== "" && unit === undefined) ? undefined : { value, unit };
};

/** A location in the file. It is computed only when a message needs it. */
type Location = () => string;

interface Delay {
  readonly value: number;
  readonly unit: Unit | undefined;
  readonly location: Location;
}

const longestMs = 60_000;
/** No round trip on earth takes longer. */
const earthMs = 1000;

export class Measured {
  /** The sites in the order in which the file names them. */
  readonly sites: string[] = [];
  readonly #file: string;
  readonly #numbers = new Map<string, number>();
  readonly #delays: (Delay | undefined)[][] = [];
  #unit: Unit | undefined;
  #isOneWay = false;

  constructor(file: string) {
    this.#file = file;
  }

  /** Takes hints from a title, a heading or a field name, which may give the unit or say that delays are one-way. */
  describe(words: string): void {
    this.#unit = unitIn(words) ?? this.#unit;
    if (/\b(?:one[ -]?way|owd)\b/.test(wordsOf(words))) this.#isOneWay = true;
    else if (/\b(?:rtt|round[ -]?trip)/.test(wordsOf(words))) this.#isOneWay = false;
  }

  /** Adds a site and returns its number. Throws a `UsageError` if it exists or its name is invalid. */
  addSite(typed: string, location: Location): number {
    const name = onOneLine(typed).trim();
    if (name === "" || name.length > inputLimits.name)
      throw new UsageError(
        `${location()}: site "${excerpt(name)}"; allowed: a name of 1 to ${inputLimits.name} characters`,
      );
    if (this.#numbers.has(name)) throw new UsageError(`${location()}: site ${name} is given twice`);
    if (this.sites.length === inputLimits.sites)
      throw new UsageError(`${location()}: too many sites; allowed: ${inputLimits.sites}`);
    this.#numbers.set(name, this.sites.length);
    this.#delays.push([]);
    return this.sites.push(name) - 1;
  }

  /** Returns the number of a site in any spelling, and adds it if it is new. May throw a `UsageError`. */
  site(name: string, location: Location): number {
    const known = this.#numbers.get(name) ?? this.#numbers.get(spelled(name, this.sites) ?? "");
    const number = known ?? this.addSite(name, location);
    this.#numbers.set(name, number);
    return number;
  }

  /** Adds a delay. Throws a `UsageError` if it is invalid or contradicts an earlier one. */
  add(from: number, to: number, given: unknown, location: Location): void {
    if (given === null || (typeof given === "string" && isBlank(given.trim()))) return;
    const text = typeof given === "string" ? given : JSON.stringify(given);
    const quantity = typeof given === "number" ? { value: given, unit: undefined } : quantityOf(text);
    const refuse = (what: string): never => {
      throw new UsageError(`${location()}: ${this.sites[from]!} to ${this.sites[to]!}: ${what}`);
    };
    if (quantity === undefined) return refuse(`"${excerpt(text)}" is not a delay; allowed: a number, such as 92.5`);
    if (from === to && quantity.value === -1) return; // how programs leave the diagonal blank
    if (!(quantity.value >= 0)) refuse("a round trip is at least 0 ms");
    const before = this.#delays[from]![to];
    if (before !== undefined && before.value !== quantity.value)
      refuse(`${before.location()} has another delay; allowed: one a direction`);
    this.#delays[from]![to] = { ...quantity, location };
  }

  /**
   * Returns the round trips in ms. A missing direction gets the value of the other. `form` names the detected format
   * for a notice to the user, and is null for paxbench's own. May throw a `UsageError`.
   */
  roundTrips(form: string | null): number[][] {
    this.#dropHalfOfZeros();
    const matrix = this.sites.map((_, from) => this.sites.map((_, to) => this.#roundTrip(from, to)));
    const rising = Float64Array.from(matrix.flatMap((row, from) => row.toSpliced(from, 1))).sort();
    const delays = this.#delays.flat().filter((delay) => delay !== undefined);
    const unit = delays.find((delay) => delay.unit !== undefined)?.unit ?? this.#unit;
    if (rising[rising.length >> 1]! > earthMs) {
      const doubt = `${this.#file}: most round trips are above ${earthMs} ms, as if they were in µs`;
      if (unit === undefined)
        throw new UsageError(`${doubt}; allowed: a unit such as "rtt µs" or "rtt ms" in a heading`);
      if (unit === "ms") notice(`${doubt}; they are taken for ms, as the file says`);
    }
    const tooLong = delays.find((delay) => this.#inMs(delay) > longestMs);
    if (tooLong !== undefined)
      throw new UsageError(
        `${tooLong.location()}: a round trip is at most ${longestMs} ms; µs go by rttUs, or "µs" in a heading`,
      );
    if (form === null) return matrix;
    if (rising.length === 0) throw new UsageError(`${this.#file}: has no delay between two sites; allowed: ${forms}`);
    const kind = `${this.#isOneWay ? "one-way delays" : "round trips"} in ${unit ?? "ms"}`;
    notice(
      `${this.#file}: read as ${form}, ${kind}: ${matrix.length} sites, ${rising[0]!} to ${rising.at(-1)!} ms there and back`,
    );
    return matrix;
  }

  #roundTrip(from: number, to: number): number {
    const delay = this.#delays[from]![to] ?? this.#delays[to]![from];
    if (delay !== undefined) return this.#inMs(delay);
    if (from === to) return 0;
    const pair = `${this.sites[from]!} and ${this.sites[to]!}`;
    throw new UsageError(`${this.#file}: no delay between ${pair}; allowed: one for each pair, in either direction`);
  }

  #inMs({ value, unit = this.#unit ?? "ms" }: Delay): number {
    const ms = unit === "ms" ? value : Number((value * msIn[unit]).toPrecision(12));
    return this.#isOneWay ? 2 * ms : ms;
  }

  /** If one side of the diagonal has only zeros, only the other side was filled in. */
  #dropHalfOfZeros(): void {
    const [below, above] = [-1, 1].map((side) =>
      this.#delays.flatMap((row, from) => row.filter((_, to) => Math.sign(to - from) === side)),
    );
    const [hasBelow, hasAbove] = [below!, above!].map((half) => half.some((delay) => delay!.value > 0));
    if (hasBelow === hasAbove || (hasBelow ? above! : below!).length === 0) return;
    for (const [from, row] of this.#delays.entries()) {
      for (const to of row.keys())
        if (to !== from && to > from === hasBelow && this.#delays[to]![from] !== undefined) row[to] = undefined;
    }
    notice(`${this.#file}: all delays ${hasBelow ? "above" : "below"} the diagonal are 0; those opposite are taken`);
  }
}

export const forms =
  "a topology, a matrix, a map of maps, a list of pairs, or a folder of ping files (docs/topologies.md)";
