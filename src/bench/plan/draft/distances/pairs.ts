/** Finds the columns of the two sites and of the delay in a list of pairs, from a table or from JSON. */
import { UsageError } from "../../../../sdk/core/errors.ts";
import { excerpt, parseBoolean, parseWhole, spelled } from "../../../../sdk/core/spelling.ts";
import type { Role } from "./hints.ts";
import { someOf, type Location, type Measured } from "./measured.ts";
import { delayWord, isBlank, isUnit, namesOtherQuantity, plain, quantityOf, typical, wordsOf } from "./quantity.ts";
import { namesUnit } from "./wording.ts";

/** The headings of a list, and all or the first of its rows. */
export interface Listing {
  readonly headings: readonly string[];
  readonly rows: readonly (readonly unknown[])[];
  readonly location: Location;
}

const place = "(?:site|region|city|name|host|node|location|zone|dc|ip|id)";
const endPatterns = (word: string, words: string, others: string): RegExp[] =>
  [`^${word}$`, `^(?:${words})$`, `^(?:${word}|${words})${place}$|^${place}(?:${word}|${words})$`, others].map(
    (source) => new RegExp(source),
  );

const anyUnit = "(?:[mnuμ]?s)?";
const statisticPattern = (words: string): RegExp =>
  new RegExp(`^(?:${words})${anyUnit}$|(?:${words}).*${delayWord}|${delayWord}.*(?:${words})`);

/** The first pattern that matches a heading selects the column. If it matches several, the user has to choose. */
const patterns: Readonly<Record<Role, readonly RegExp[]>> = {
  from: endPatterns("from", "source|src|origin|sender", "^(?:from|source|src|origin|send)|^(?:site|region)[a1]$"),
  to: endPatterns("to", "destination|dest|dst|target|receiver", "^(?:dest|dst|target|receiv)|^(?:site|region)[b2]$"),
  delay: [
    statisticPattern("avg|mean|average"),
    statisticPattern("median|p50"),
    new RegExp(`^${delayWord}${anyUnit}$`),
    new RegExp(delayWord),
    new RegExp(typical),
    /^(?:ms|us|μs|value)$|milli/,
  ],
};

/** Returns the positions of the headings that fit a role best. */
const candidates = (role: Role, headings: readonly string[], taken: readonly number[] = []): number[] => {
  const free = [...headings.keys()].filter(
    (column) => !taken.includes(column) && !(role === "delay" && namesOtherQuantity(headings[column]!)),
  );
  const fitting = patterns[role].map((pattern) => free.filter((column) => pattern.test(plain(headings[column]!))));
  return fitting.find((columns) => columns.length > 0) ?? [];
};

/** Returns whether two of these headings name the ends of a link. */
export const namesEnds = (headings: readonly string[]): boolean =>
  candidates("from", headings).length > 0 && candidates("to", headings).length > 0;

/** Returns whether a name consists of words for delays and their statistics, so that it cannot be a site's. */
export const namesDelay = (name: string): boolean =>
  new RegExp(`^(?:${typical}|${delayWord}){1,2}${anyUnit}$`).test(plain(name));

/** Returns whether a name may stand for delays. */
export const mayNameDelay = (name: string): boolean => candidates("delay", [name]).length > 0;

/** Returns headings for a list that has none. */
export const numberedHeadings = (length: number): string[] => Array.from({ length }, (_, at) => `column ${at + 1}`);

/** A bare number gets the unit of its row. */
export const withUnit = (delay: unknown, unit: unknown): unknown =>
  typeof unit === "string" && (typeof delay === "number" || (typeof delay === "string" && /\d\.?$/.test(delay)))
    ? `${delay} ${unit}`
    : delay;

const isNumberedPair = (row: readonly unknown[]): boolean =>
  row.length === (isUnit(row[3]) ? 4 : 3) && row.slice(0, 2).every((end) => /^\d+(?:\.0+)?$/.test(String(end)));

/**
 * Recognizes rows like `0 1 92.5` without headings. Three such rows could also be a matrix, but no matrix lists each
 * pair of three sites in its first two columns and has a positive value in its last corner.
 */
export const areNumberedPairs = (rows: readonly (readonly unknown[])[]): boolean => {
  if (!rows.every(isNumberedPair)) return false;
  if (rows.length !== 3) return rows.length > 3;
  const ends = rows.map((row) => row.slice(0, 2).map(String).sort());
  const pairs = new Set(ends.filter(([a, b]) => a !== b).map(String));
  return pairs.size === 3 && new Set(ends.flat()).size === 3 && Number.parseFloat(String(rows[2]![2])) > 0;
};

/** Words the refusal of a record that lacks a field. It names the fields that may have been meant. */
export const missingField = (location: Location, needed: string, unused: readonly string[], allowed: string): Error => {
  const names = someOf(
    unused.map((name) => excerpt(name)),
    8,
  );
  const others = unused.length === 0 ? "" : `, and ${names} ${unused.length === 1 ? "is" : "are"} not used`;
  return new UsageError(`${location()}: ${excerpt(needed)} is missing${others}; allowed: ${allowed}`);
};

/** Shows how to map a role to a heading. */
export const mappingOf = (role: Role, heading = "NAME"): string => {
  const name = excerpt(heading.replace(/^column (?=\d+$)/, ""), 100);
  return `--topology-fields ${/^[\w.-]+$/.test(name) ? `${role}=${name}` : `'${role}=${name}'`}`;
};

/** Returns the column that the user mapped to a role, by name or by number. May throw a `UsageError`. */
const mappedColumn = (role: Role, { headings, location }: Listing, measured: Measured): number | undefined => {
  const field = measured.fieldFor(role);
  if (field === undefined) return undefined;
  const heading = spelled(field, headings);
  const number = heading === undefined ? parseWhole(field, 1, headings.length) : headings.indexOf(heading) + 1;
  if (number !== undefined) return number - 1;
  throw new UsageError(
    `${location()}: no field ${excerpt(field)} for --topology-fields ${role}; allowed: ${excerpt(headings.join(", "), 200)}`,
  );
};

/** Returns the only column that is named for a role. Throws a `UsageError` if there are several. */
const namedColumn = (role: Role, { headings, location }: Listing, taken: readonly number[]): number | undefined => {
  const columns = candidates(role, headings, taken);
  if (columns.length < 2) return columns[0];
  const names = columns.map((column) => excerpt(headings[column]!));
  throw new UsageError(
    `${location()}: ${role} could be any of ${someOf(names, 8)}; choose one, as in ${mappingOf(role, headings[columns[0]!])}`,
  );
};

const usualNames = { from: "from or source", to: "to or destination", delay: "rtt, avg or median" };

const missingColumn = (role: Role, { headings, location }: Listing, taken: readonly unknown[]): Error => {
  const unused = headings.filter((_, column) => !taken.includes(column));
  const flag = unused.length === 0 ? "" : `${mappingOf(role, unused.length === 1 ? unused[0] : undefined)}, or `;
  return missingField(location, role, unused, `${flag}a field named ${usualNames[role]}`);
};

export interface DelayColumns {
  readonly delay: number;
  /** The columns in which a row may name its unit. */
  readonly units: readonly number[];
}

/** Returns the different values of a column. Files that were joined repeat their headings. */
const labelsIn = ({ headings, rows }: Listing, column: number): string[] =>
  [...new Set(rows.map((row) => row[column]))]
    .filter((cell) => typeof cell === "string" || typeof cell === "number" || typeof cell === "boolean")
    .map(String)
    .filter((cell) => cell !== "" && cell !== headings[column]);

const hasUnits = (listing: Listing, column: number): boolean => {
  const heading = plain(listing.headings[column]!);
  if (/^units?$/.test(heading)) return true;
  const labels = labelsIn(listing, column).filter((label) => !isBlank(label));
  // `us` alone is most likely a place, unless the heading says otherwise or is missing.
  return labels.every(isUnit) && labels.some((label) => label !== "us" || /unit|^column\d/.test(heading));
};

/** Returns whether a column of units applies to the delays, and passes on what it may say about them otherwise. */
const isUnitOf = (delay: number, column: number, listing: Listing, { meaning, hints }: Measured): boolean => {
  const { headings } = listing;
  const owner = plain(headings[column]!).replace(/units?/, "");
  const isNamed = plain(headings[delay]!).includes(owner) || namesDelay(owner);
  const isOfOther = namesOtherQuantity(owner) || headings.some((name, at) => at !== column && plain(name) === owner);
  if (!isNamed && isOfOther) return false;
  const [labels, isStated] = [labelsIn(listing, column), namesUnit(headings[delay]!)];
  const applies = isNamed || (!isStated && column === delay + 1);
  // Rows may differ in their unit, unless the heading has one. A single unit is a hint like any other.
  if (applies && !isStated && (labels.length > 1 || listing.rows.some((row) => !row[column]))) return true;
  for (const label of labels) meaning.field(applies ? "unit" : headings[column]!, label);
  return applies && hints.unit === undefined;
};

/** Finds the delay among the columns that are not `taken`, and reads its heading. May throw a `UsageError`. */
export const delayColumnsOf = (listing: Listing, taken: readonly number[], measured: Measured): DelayColumns => {
  const { headings, rows } = listing;
  const free = [...headings.keys()].filter((column) => !taken.includes(column));
  const units = free.filter((column) => hasUnits(listing, column));
  const others = free.filter((column) => !units.includes(column));
  const numeric = others.filter(
    (column) =>
      !namesOtherQuantity(headings[column]!) && rows.some((row) => quantityOf(String(row[column])) !== undefined),
  );
  const found = (): number | undefined => {
    const named = namedColumn("delay", listing, [...taken, ...units]);
    const column = named ?? (others.length === 1 ? numeric[0] : undefined);
    if (column === undefined) return undefined;
    const heading = headings[column]!;
    // The typical delay may be under an unknown name beside an extreme one.
    if (named !== undefined)
      return /\b(?:min|max|p ?9\d+)/.test(wordsOf(heading)) && numeric.length > 1 ? undefined : named;
    // The only column left is the delay if it has no heading, or if it is a time or the weight of an edge.
    const hasUnit = units.length > 0 || rows.some((row) => quantityOf(String(row[column]))?.unit !== undefined);
    return hasUnit || namesUnit(heading) || /^(?:column \d+|weight|duration)$|\btime$/.test(wordsOf(heading))
      ? column
      : undefined;
  };
  const delay = mappedColumn("delay", listing, measured) ?? found();
  if (delay === undefined) throw missingColumn("delay", listing, [...taken, ...units]);
  measured.holder.column = headings[delay]!;
  measured.meaning.read(headings[delay]!, "heading");
  readLabels(listing, [...taken, delay, ...units], measured);
  return { delay, units: units.filter((column) => isUnitOf(delay, column, listing, measured)) };
};

const measure = new RegExp(`^(?:p\\d+|min|max|${typical}|jitter|loss|${delayWord}.*)$`);

/**
 * Reads the columns that say what a row's number is. Throws a `UsageError` if rows have different quantities or
 * statistics, because the median of those would mean nothing.
 */
const readLabels = (listing: Listing, taken: readonly number[], { meaning }: Measured): void => {
  const { headings, location } = listing;
  for (const [column, heading] of headings.entries()) {
    if (taken.includes(column)) continue;
    const labels = labelsIn(listing, column);
    const isOfLabels =
      /^(?:percentile|quantile|statistic|metric)$/.test(plain(heading)) ||
      (labels.length <= 20 && labels.some((label) => measure.test(plain(label))));
    // A flag such as `one_way` has up to two values.
    if (labels.length === 1 || labels.every((label) => parseBoolean(label) !== undefined))
      for (const label of labels) meaning.field(heading, label);
    if (!isOfLabels || labels.length === 0) continue;
    if (labels.length > 1)
      throw new UsageError(
        `${location()}: the rows differ in ${excerpt(heading)} (${excerpt(someOf(labels), 100)}); keep only the rows of one of these`,
      );
    meaning.read(labels[0]!, "field");
  }
};

export interface Columns extends DelayColumns {
  readonly from: number;
  readonly to: number;
  /** Describes the format and the chosen columns for a notice. */
  readonly form: string;
}

/** Finds the columns of a list of pairs. Throws a `UsageError` if one is missing or ambiguous. */
export const columnsOf = (listing: Listing, measured: Measured): Columns => {
  const { headings, rows, location } = listing;
  const mapped = (["from", "to", "delay"] as const).map((role) => mappedColumn(role, listing, measured));
  const taken = mapped.filter((column) => column !== undefined);
  if (new Set(taken).size < taken.length)
    throw new UsageError(`${location()}: --topology-fields names a field twice; give each field one role`);
  const namedFrom = mapped[0] ?? namedColumn("from", listing, taken);
  const namedTo = mapped[1] ?? namedColumn("to", listing, [...taken, namedFrom ?? -1]);
  const [from, to] = [namedFrom ?? 0, namedTo ?? 1];
  if (namedFrom === undefined || namedTo === undefined) {
    // Whatever their headings, the first two columns are the ends if they share a site, as those of three sites must.
    const senders = new Set(rows.map((row) => row[0]));
    const isShared = rows.length === 1 || headings[0] === "column 1" || rows.some((row) => senders.has(row[1]));
    const delays = mapped[2] === undefined ? candidates("delay", headings) : [mapped[2]];
    if (from !== 0 || to !== 1 || !isShared || delays.includes(0) || delays.includes(1))
      throw missingColumn(namedFrom === undefined ? "from" : "to", listing, [namedFrom, namedTo, ...delays]);
  }
  const { delay, units } = delayColumnsOf(listing, [from, to], measured);
  const chosen = [from, to, delay].map((column) => excerpt(headings[column]!)).join(", ");
  const form = headings[0] === "column 1" ? "a list of pairs" : `a list of pairs (${chosen})`;
  return { from, to, delay, units, form };
};
