/** Collects the delays between sites that a file lists, in any unit, and builds the matrix of round trips from them. */
import { UsageError } from "../../../../sdk/core/errors.ts";
import { inputLimits } from "../../../../sdk/core/limits.ts";
import { excerpt, onOneLine, spelled } from "../../../../sdk/core/spelling.ts";
import { notice } from "../../../../sdk/text/notices.ts";
import type { Hints, Role } from "./hints.ts";
import { Meaning } from "./meaning.ts";
import { earthMs, isBlank, msIn, quantityOf, type Unit } from "./quantity.ts";
import type { Kind } from "./wording.ts";
import { impossibleZeros, zerosIn, type Matrix, type Pair } from "./zeros.ts";

/** A location in the file. It is computed only when a message needs it. */
export type Location = () => string;

const converted = (value: number, unit: Unit): number =>
  unit === "ms" ? value : Number((value * msIn[unit]).toPrecision(12));

const risingDelays = (matrix: Matrix): Float64Array =>
  Float64Array.from(matrix.flatMap((row, from) => row.filter((ms, to) => to !== from && ms >= 0))).sort();

/** Lists the first few of some names. */
export const someOf = (names: readonly string[], shown = 5): string =>
  `${names.slice(0, shown).join(", ")}${names.length > shown ? ` and ${names.length - shown} more` : ""}`;

/** The measurements of one direction of a pair. They are kept outside the heap, because a file may have millions. */
class Samples {
  #values = new Float64Array(8);
  #count = 0;

  constructor(first: number) {
    this.add(first);
  }

  add(ms: number): void {
    if (this.#count === this.#values.length) {
      const grown = new Float64Array(Math.ceil(1.5 * this.#count));
      grown.set(this.#values);
      this.#values = grown;
    }
    this.#values[this.#count++] = ms;
  }

  /** A zero among positive values is a failed measurement, and does not count. */
  median(inMs: (stored: number) => number): number {
    const all = this.#values.subarray(0, this.#count).map(inMs);
    const rising = all.filter((ms) => ms > 0).sort();
    const [low = 0, high = 0] = [rising[(rising.length - 1) >> 1], rising[rising.length >> 1]];
    return low === high ? low : Number(((low + high) / 2).toPrecision(12));
  }
}

export class Measured {
  /** The sites in the order in which the file names them. */
  readonly sites: string[] = [];
  readonly meaning = new Meaning();
  /** The field of a document that has the delays, and their name within a record. */
  readonly holder: { field?: string; column?: string } = {};
  readonly file: string;
  readonly hints: Hints;
  readonly #isOwn: boolean;
  readonly #unusedRoles: Set<string>;
  readonly #numbers = new Map<string, number>();
  /** The delays in ms. A bare number is stored negated, because its unit is settled only when all are known. */
  readonly #delays: (number | Samples | undefined)[][] = [];
  /** The locations of the delays that may exceed the limit, by pair. One outlier among many measurements does no harm. */
  readonly #tooLong = new Map<string, Location>();
  #count = 0;
  #unitOfCells: Unit | undefined;

  /** `isOwn` says that the file has paxbench's own format, in which every number means what it says. */
  constructor(file: string, hints: Hints, isOwn = false) {
    this.file = file;
    this.hints = hints;
    this.#isOwn = isOwn;
    this.#unusedRoles = new Set(Object.keys(hints.fields));
  }

  /** Returns the name that `--topology-fields` gives for a role. The caller has to use it. */
  fieldFor(role: Role): string | undefined {
    this.#unusedRoles.delete(role);
    return this.hints.fields[role];
  }

  /** Works like `fieldFor`, but only if the name is one of these. */
  fieldAmong(role: Role, names: readonly string[]): string | undefined {
    const field = this.hints.fields[role];
    const name = field === undefined ? undefined : spelled(field, names);
    if (name !== undefined) this.#unusedRoles.delete(role);
    return name;
  }

  get hasMappedFields(): boolean {
    return Object.keys(this.hints.fields).length > 0;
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
    const find = (): number => this.#numbers.get(spelled(name, this.sites) ?? "") ?? this.addSite(name, location);
    return this.#numbers.getOrInsertComputed(name, find);
  }

  /** Adds a measurement. Throws a `UsageError` if it is invalid. */
  add(from: number, to: number, given: unknown, location: Location): void {
    if (given === null || (typeof given === "string" && isBlank(given.trim()))) return;
    const text = typeof given === "string" ? given : JSON.stringify(given);
    const quantity = typeof given === "number" ? { value: given, unit: undefined } : quantityOf(text);
    const refuse = (what: string): never => {
      throw new UsageError(`${location()}: ${this.#nameOf([from, to])}: ${what}`);
    };
    if (quantity === undefined) return refuse(`"${excerpt(text)}" is not a delay; allowed: a number, such as 92.5`);
    if (quantity.value === -1 && (from === to || !this.#isOwn)) return; // Programs write -1 for "not measured".
    if (!(quantity.value >= 0)) refuse("a round trip is at least 0 ms");
    if (++this.#count > inputLimits.measurements) refuse(`too many measurements; allowed: ${inputLimits.measurements}`);
    this.#unitOfCells ??= quantity.unit;
    const ms = quantity.unit === undefined ? 0 - quantity.value : converted(quantity.value, quantity.unit);
    if (2 * Math.abs(ms) > inputLimits.roundTripMs) this.#tooLong.set(`${from} ${to}`, location);
    const row = this.#delays[from]!;
    const before = row[to];
    if (before === undefined) row[to] = ms;
    else (row[to] = typeof before === "number" ? new Samples(before) : before).add(ms);
  }

  /**
   * Returns the round trips in ms. A missing direction gets the value of the other, and a pair without any gets NaN.
   * `form` names the detected format for a notice to the user. May throw a `UsageError`.
   */
  roundTrips(form: string): number[][] {
    const [role] = this.#unusedRoles;
    if (role !== undefined)
      throw new UsageError(
        `--topology-fields: ${this.file} is ${form}, and has no such field for ${role}; allowed: fields of a list of pairs, or the name of a matrix`,
      );
    const { file, hints, meaning } = this;
    const isOneWay = (hints.kind ?? meaning.settle<Kind>(file, "round-trip", () => 1)) === "one-way";
    const bare = risingDelays(this.#matrix((stored) => -stored)).filter((number) => number > 0);
    const median = this.#isOwn ? NaN : (isOneWay ? 2 : 1) * (bare[bare.length >> 1] ?? NaN);
    const unit = hints.unit ?? meaning.settle<Unit>(file, "ms", (each) => median * msIn[each]);
    const given = this.#matrix(
      (stored) => (isOneWay ? 2 : 1) * (stored < 0 ? converted(-stored, unit ?? "ms") : stored),
    );
    const remarks = [this.#dropHalfOfZeros(given), this.#dropImpossibleZeros(given)];
    const matrix = given.map((row, from) =>
      row.map((ms, to) => [ms, given[to]![from]!].find((each) => !Number.isNaN(each)) ?? (from === to ? 0 : NaN)),
    );
    const rising = risingDelays(matrix);
    this.#checkMagnitude(given, rising, this.#unitOfCells ?? unit);
    if (!this.#isOwn) {
      if (rising.length === 0) throw new UsageError(`${this.file}: has no delay between two sites; allowed: ${forms}`);
      remarks.unshift(this.#summary(form, rising, this.#unitOfCells ?? unit ?? "ms", isOneWay), this.#repeats(matrix));
      const together = zerosIn(matrix).filter(([from, to]) => from < to);
      if (together.length > 0) remarks.push(`0 ms means that the sites are in one place: ${this.#list(together)}`);
    }
    for (const remark of remarks) if (remark !== null) notice(`${this.file}: ${remark}`);
    return matrix;
  }

  #matrix(inMs: (stored: number) => number): number[][] {
    return this.#delays.map((row) =>
      this.sites.map((_, to) => (row[to] instanceof Samples ? row[to].median(inMs) : inMs(row[to] ?? NaN))),
    );
  }

  #nameOf([from, to]: Pair): string {
    return `${this.sites[from]!} to ${this.sites[to]!}`;
  }

  #list(pairs: readonly Pair[]): string {
    const names = pairs.map((pair) => this.#nameOf(pair));
    return someOf(names, 3);
  }

  #checkMagnitude(given: Matrix, rising: Float64Array, unit: Unit | undefined): void {
    if (rising[rising.length >> 1]! > earthMs) {
      const doubt = `${this.file}: most round trips are above ${earthMs} ms, as if they were in µs`;
      if (unit === undefined)
        throw new UsageError(
          `${doubt}; put a unit such as "rtt µs" or "rtt ms" in a heading, or use --topology-fields unit=us`,
        );
      if (unit === "ms" && this.hints.unit === undefined) notice(`${doubt}; they are read as ms, as the file says`);
    }
    for (const [from, row] of given.entries()) {
      const to = row.findIndex((ms) => ms > inputLimits.roundTripMs);
      if (to >= 0)
        throw new UsageError(
          `${this.#tooLong.get(`${from} ${to}`)?.() ?? this.file}: the round trip is too long; allowed: ${inputLimits.roundTripMs} ms, or µs with rttUs or "µs" in a heading`,
        );
    }
  }

  #summary(form: string, rising: Float64Array, unit: Unit, isOneWay: boolean): string {
    const { length } = this.sites;
    const kind = `${isOneWay ? "one-way delays" : "round trips"} in ${unit}`;
    const overridden = isOneWay && this.meaning.states("round-trip") ? " (the file says round trips)" : "";
    const gaps = (length * (length - 1) - rising.length) / 2;
    const missing = gaps === 0 ? "" : `, and ${gaps} ${gaps === 1 ? "pair" : "pairs"} without a delay`;
    return `read as ${form}, ${kind}${overridden}: ${length} sites, ${rising[0]!} to ${rising.at(-1)!} ms there and back${missing}`;
  }

  #repeats(matrix: Matrix): string | null {
    const repeated = this.#delays.flatMap((row, from) =>
      row.flatMap((delay, to) => (delay instanceof Samples ? [[from, to] as const] : [])),
    );
    if (repeated.length === 0) return null;
    const [from, to] = repeated[0]!;
    const more = repeated.length === 1 ? "" : `, and likewise for ${repeated.length - 1} more`;
    return `repeated measurements are combined by their median: a round trip of ${matrix[from]![to]!} ms from ${this.#nameOf([from, to])}${more}`;
  }

  /** If one side of the diagonal has only zeros, only the other side was filled in. Returns a remark for the user. */
  #dropHalfOfZeros(given: number[][]): string | null {
    const [below, above] = [-1, 1].map((side) =>
      given.flatMap((row, from) => row.filter((ms, to) => Math.sign(to - from) === side && ms >= 0)),
    );
    const [hasBelow, hasAbove] = [below!, above!].map((half) => half.some((ms) => ms > 0));
    if (hasBelow === hasAbove || (hasBelow ? above! : below!).length === 0) return null;
    for (const [from, to] of zerosIn(given))
      if (to > from === hasBelow && given[to]![from]! >= 0) given[from]![to] = NaN;
    return `all delays ${hasBelow ? "above" : "below"} the diagonal are 0; those opposite are taken`;
  }

  /** Returns a remark for the user. paxbench's own format keeps its zeros, because it may describe an ideal network. */
  #dropImpossibleZeros(given: number[][]): string | null {
    const zeros = impossibleZeros(given);
    if (zeros.length === 0) return null;
    const doubt = `0 ms does not fit the other delays for ${this.#list(zeros)}`;
    if (this.#isOwn) return `${doubt}; it is kept, so write null if it means "not measured"`;
    for (const [from, to] of zeros) given[from]![to] = NaN;
    return `${doubt}; it is read as "not measured"`;
  }
}

export const forms = "a topology, a matrix, a map of maps, a list of pairs, or a folder of ping files (docs/inputs.md)";
