/** Reads distances from JSON or YAML that other programs wrote: a map of maps, a list of pairs, or rows of numbers. */
import { UsageError } from "../../core/errors.ts";
import { unnamedSites } from "../../network/topology.ts";
import type { Document, Path } from "../../text/document.ts";
import { forms, quantityOf, type Measured } from "./measured.ts";
import { areNumberedPairs, columnsOf, namesEnds, unitColumnOf, withUnit } from "./pairs.ts";

type Mapping = Readonly<Record<string, unknown>>;

const isMapping = (value: unknown): value is Mapping =>
  typeof value === "object" && value !== null && !Array.isArray(value);
const isDelay = (value: unknown): boolean =>
  typeof value === "number" || (typeof value === "string" && quantityOf(value) !== undefined);
const isNested = (value: unknown): value is Mapping => typeof value === "object" && value !== null;

/** Returns whether a value consists of rows, as lists or mappings, that contain delays and nothing nested. */
export const isTable = (value: unknown): value is Readonly<Record<string, Mapping>> => {
  const rows = isNested(value) ? Object.values(value) : [];
  if (!rows.every(isNested)) return false;
  const cells = rows.flatMap((row) => Object.values(row));
  return cells.some(isDelay) && !cells.some(isNested);
};

const statistic = /^(?:avg|mean|average|median|p50|rtt|latency|delay)(?:_?(?:rtt|[mnuµ]?s))*$/i;

/** If a map of maps has several statistics per pair, picks one as for a list of pairs. Other values are unchanged. */
const withOneFigure = (value: unknown, location: string, measured: Measured): unknown => {
  if (!isMapping(value) || !Object.values(value).every(isMapping)) return value;
  const rows = Object.entries(value as Readonly<Record<string, Mapping>>);
  const cells = rows.flatMap(([, row]) => Object.values(row)).filter((cell) => cell !== null);
  if (cells.length === 0 || !cells.every(isMapping)) return value;
  const headings = ["from", "to", ...Object.keys(cells[0]!).filter((key) => statistic.test(key))];
  if (headings.length === 2) return value;
  const figure = headings[columnsOf(headings, location)[2]]!;
  measured.describe(figure);
  const ofRow = (row: Mapping) =>
    Object.entries(row as Readonly<Record<string, Mapping | null>>).map(
      ([to, cell]) => [to, withUnit(cell?.[figure] ?? null, cell?.["unit"])] as const,
    );
  return Object.fromEntries(rows.map(([from, row]) => [from, Object.fromEntries(ofRow(row))]));
};

/** Indexes the rows of a data frame by site. Each has a field per site, and perhaps a label. Returns null otherwise. */
const rowsBySite = (rows: readonly Mapping[]): Readonly<Record<string, Mapping>> | null => {
  const fields = Object.keys(rows[0]!);
  const label = fields.find((field) => rows.every((row) => fields.includes(row[field] as string)));
  const sites = fields.filter((field) => field !== label);
  const isOfDelays = sites.every((site) => rows.every((row) => typeof row[site] !== "string" || isDelay(row[site])));
  if (namesEnds(fields) || sites.length !== rows.length || !isOfDelays) return null;
  return Object.fromEntries(
    rows.map((row, index) => [
      label === undefined ? sites[index]! : (row[label] as string),
      Object.fromEntries(sites.map((site) => [site, row[site] ?? null])),
    ]),
  );
};

/** Adds the document's delays, and returns the name of the detected format. May throw a `UsageError`. */
export const readNested = (document: Document, measured: Measured): string => {
  const { locationOf } = document;
  const content = withOneFigure(document.content, locationOf([]), measured);
  if (isTable(content)) return readRows(content, undefined, locationOf, measured);
  // One field has the delays, and others may name the unit and the sites.
  const fields = Object.entries(isMapping(content) ? content : {}).map(([key, value]): [string, unknown] => [
    key,
    withOneFigure(value, locationOf([key]), measured),
  ]);
  const tables = fields.filter(([, value]) => isTable(value));
  if (tables.length !== 1) {
    const what =
      tables.length === 0 ? "no delays here" : `${tables.map(([key]) => key).join(" and ")} may be the delays`;
    throw new UsageError(`${locationOf([])}: ${what}; allowed: ${forms}`);
  }
  const [key, table] = tables[0]!;
  const said = fields.flatMap((field) =>
    isMapping(field[1]) && field[1] !== table ? Object.entries(field[1]) : [field],
  );
  for (const [name, value] of said) {
    if (value === true) measured.describe(name);
    else if (typeof value === "string" && /unit|kind|type|metric|measure/i.test(name)) measured.describe(value);
  }
  measured.describe(key);
  const names = fields.map(([, value]) => value).find((value) => Array.isArray(value) && !value.some(isNested));
  const sites = (content as Mapping)["sites"];
  if (Array.isArray(sites) && !sites.some(isNested))
    for (const site of sites) measured.addSite(String(site), () => locationOf(["sites"]));
  return readRows(
    table as Record<string, Mapping>,
    (names as unknown[] | undefined)?.map(String),
    (path) => locationOf([key, ...path]),
    measured,
  );
};

const readRows = (
  table: Readonly<Record<string, Mapping>>,
  names: readonly string[] | undefined,
  locationOf: Document["locationOf"],
  measured: Measured,
): string => {
  const at =
    (...path: Path) =>
    (): string =>
      locationOf(path);
  const rows = Object.values(table);
  const bySite = Array.isArray(table) && isMapping(rows[0]) ? rowsBySite(rows) : null;
  if (bySite !== null) return readRows(bySite, names, () => locationOf([]), measured);
  const isOfPairs =
    Array.isArray(table) &&
    (isMapping(rows[0]) ||
      (typeof rows[0]![1] === "string" && !isDelay(rows[0]![1])) ||
      (names === undefined && areNumberedPairs(rows.map(Object.values))));
  if (isOfPairs) {
    const headings = Object.keys(rows[0]!);
    const [from, to, delay] = columnsOf(headings, locationOf([0])).map((column) => headings[column]!);
    const unit = headings[unitColumnOf(headings)] ?? "unit";
    measured.describe(delay!);
    for (const [index, row] of rows.entries()) {
      const ends = [from!, to!].map((end) =>
        measured.site(String((row[end] as string | number | undefined) ?? ""), at(index)),
      );
      measured.add(ends[0]!, ends[1]!, withUnit(row[delay!] ?? null, row[unit]), at(index));
    }
    return "a list of pairs";
  }
  if (measured.sites.length === 0)
    for (const name of Array.isArray(table) ? (names ?? unnamedSites(rows.length)) : Object.keys(table))
      measured.addSite(name, at(name));
  // Rows that are named lists have their columns in the order of those names.
  else if (!Array.isArray(table) && Array.isArray(rows[0]) && Object.keys(table).join() !== measured.sites.join())
    throw new UsageError(`${locationOf([])}: the rows are not those of sites; allowed: the same order`);
  if (rows.every((row) => Array.isArray(row))) {
    readLists(rows, locationOf, measured);
    return "a matrix";
  }
  for (const [name, row] of Object.entries(table))
    for (const [to, delay] of Object.entries(row))
      measured.add(measured.site(name, at(name)), measured.site(to, at(name, to)), delay, at(name, to));
  return "a map of maps";
};

/** Reads one list per site of `measured`: a full row, or a row of a triangular matrix. May throw a `UsageError`. */
export const readLists = (
  rows: readonly (readonly unknown[])[],
  locationOf: Document["locationOf"],
  measured: Measured,
): void => {
  const sites = measured.sites.length;
  if (rows.length !== sites)
    throw new UsageError(`${locationOf([])}: the matrix is not square: ${rows.length} rows for ${sites} sites`);
  const has = (length: (row: number) => number): boolean => rows.every((cells, row) => cells.length === length(row));
  const isUpper = has((row) => sites - row) || has((row) => sites - row - 1);
  const isHalf = isUpper || has((row) => row) || has((row) => row + 1);
  for (const [from, cells] of rows.entries()) {
    if (!isHalf && cells.length !== sites)
      throw new UsageError(
        `${locationOf([from])}: the matrix is not square: ${cells.length} entries in this row for ${sites} sites`,
      );
    const first = isUpper ? sites - cells.length : 0;
    for (const [column, cell] of cells.entries())
      measured.add(from, first + column, cell, () => locationOf([from, column]));
  }
};
