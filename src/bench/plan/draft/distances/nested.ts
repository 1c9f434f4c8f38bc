/** Reads distances from JSON or YAML that other programs wrote: a map of maps, a list of pairs, or rows of numbers. */
import { UsageError } from "../../../../sdk/core/errors.ts";
import { excerpt } from "../../../../sdk/core/spelling.ts";
import { unnamedSites } from "../../../../cluster/network/topology.ts";
import { inOrder, type Document, type Path } from "../../../../sdk/text/document.ts";
import { typedAs } from "../../../../sdk/text/shaped.ts";
import { forms, someOf, type Location, type Measured } from "./measured.ts";
import {
  areNumberedPairs,
  columnsOf,
  delayColumnsOf,
  mappingOf,
  mayNameDelay,
  missingField,
  namesDelay,
  namesEnds,
  numberedHeadings,
  withUnit,
  type DelayColumns,
} from "./pairs.ts";
import { isUnit, namesOtherQuantity, quantityOf, tableWord } from "./quantity.ts";

type Mapping = Readonly<Record<string, unknown>>;
type Rows = Readonly<Record<string, Mapping>>;
type Locator = Document["locationOf"];

const isMapping = (value: unknown): value is Mapping =>
  typeof value === "object" && value !== null && !Array.isArray(value);
const isDelay = (value: unknown): boolean =>
  typeof value === "number" || (typeof value === "string" && quantityOf(value) !== undefined);
const isNested = (value: unknown): value is Mapping => typeof value === "object" && value !== null;

/** Returns whether a value consists of rows, as lists or mappings, that contain delays and nothing nested. */
export const isTable = (value: unknown): value is Rows => {
  const rows = isNested(value) ? Object.values(value) : [];
  if (!rows.every(isNested)) return false;
  const cells = rows.flatMap((row) => Object.values(row));
  return cells.some(isDelay) && !cells.some(isNested);
};

const fieldsOf = (records: readonly Mapping[]): string[] => [...new Set(records.flatMap(Object.keys))];

/** Throws a `UsageError` if a record lacks a field that the others have. */
const requireFields = (record: Mapping, needed: readonly string[], location: Location): void => {
  const missing = needed.find((field) => !Object.hasOwn(record, field));
  if (missing === undefined) return;
  const unused = Object.keys(record).filter((field) => !needed.includes(field));
  throw missingField(location, missing, unused, "the same names in every record, and null for an unknown delay");
};

const delayIn = (row: readonly unknown[], { delay, units }: DelayColumns): unknown =>
  withUnit(
    row[delay] ?? null,
    units.map((column) => row[column]).find((unit) => unit !== undefined),
  );

/** If a map of maps has several statistics per pair, picks one as for a list of pairs. Other values are unchanged. */
const withOneFigure = (value: unknown, locationOf: Locator, measured: Measured): unknown => {
  if (!isMapping(value) || !Object.values(value).every(isMapping)) return value;
  const rows = Object.entries(value as Rows);
  const cells = rows.flatMap(([, row]) => Object.values(row)).filter((cell) => cell !== null);
  if (cells.length === 0 || !cells.every(isMapping)) return value;
  const headings = fieldsOf(cells);
  // Three levels may also be several maps of maps. Then the first two levels share no site.
  const isBySite = rows.some(([, row]) => Object.keys(row).some((to) => Object.hasOwn(value, to)));
  if (!isBySite && !headings.some(namesDelay)) return value;
  const valuesOf = (cell: Mapping): unknown[] => headings.map((heading) => cell[heading]);
  const columns = delayColumnsOf({ headings, rows: cells.map(valuesOf), location: () => locationOf([]) }, [], measured);
  const figureOf = (cell: Mapping | null, from: string, to: string): unknown => {
    if (cell === null) return null;
    if (from !== to) requireFields(cell, [headings[columns.delay]!], () => locationOf([from, to]));
    return delayIn(valuesOf(cell), columns);
  };
  const ofRow = (row: Mapping, from: string) =>
    Object.entries(row).map(([to, cell]) => [to, figureOf(cell as Mapping | null, from, to)] as const);
  return inOrder(rows.map(([from, row]) => [from, inOrder(ofRow(row, from))]));
};

/** Indexes the rows of a data frame by site. Each has a field per site, and perhaps a label. Returns null otherwise. */
const rowsBySite = (rows: readonly Mapping[], locationOf: Locator): Rows | null => {
  const fields = Object.keys(rows[0]!);
  const isLabel = (field: string): boolean =>
    rows.every((row) => row[field] !== null && fields.includes(typedAs(row[field])));
  const label = fields.length > rows.length ? fields.find(isLabel) : undefined;
  const sites = fields.filter((field) => field !== label);
  const isOfDelays = sites.every((site) => rows.every((row) => typeof row[site] !== "string" || isDelay(row[site])));
  if (namesEnds(fields) || sites.length !== rows.length || !isOfDelays) return null;
  for (const [index, row] of rows.entries())
    if (Object.keys(row).some((field) => !fields.includes(field) && isDelay(row[field])))
      requireFields(row, fields, () => locationOf([index]));
  return inOrder(
    rows.map((row, index) => [
      label === undefined ? sites[index]! : typedAs(row[label]),
      Object.fromEntries(sites.map((site) => [site, row[site] ?? null])),
    ]),
  );
};

/** Flattens a list with one record per sender, in which each record has a list of its measurements. */
const withoutGroups = (value: unknown): Mapping[] =>
  (Array.isArray(value) && value.every(isMapping) ? value : []).flatMap((group) => {
    const fields = Object.entries(group);
    const lists = fields.map(([, inner]) => inner).filter(isNested);
    const sender = Object.fromEntries(fields.filter(([, inner]) => !isNested(inner)));
    const [list] = lists;
    return lists.length === 1 && Array.isArray(list) && list.every(isMapping)
      ? list.map((record: Mapping) => Object.assign({}, sender, record))
      : [group];
  });

/** Returns the field that has the delays, and its value. May throw a `UsageError`. */
const tableAmong = (fields: Mapping, location: Location, measured: Measured): [string, Record<string, Mapping>] => {
  const keys = Object.keys(fields).filter((key) => isTable(fields[key]));
  if (keys.length === 0) throw new UsageError(`${location()}: no delays here; allowed: ${forms}`);
  const tableOf = (key: string): [string, Record<string, Mapping>] => [key, fields[key] as Record<string, Mapping>];
  const [first, table] = tableOf(keys[0]!);
  // A list of pairs names the delay itself. Beside `sites`, a matrix needs a name that says what it holds.
  const isOfRecords = Array.isArray(table) && isMapping(table[0]);
  const isNamed = mayNameDelay(first) || new RegExp(tableWord, "i").test(first);
  if (keys.length === 1 && isOfRecords) return tableOf(first);
  const mapped = measured.fieldAmong("delay", keys);
  if (mapped !== undefined) return tableOf(mapped);
  const names = keys.map((key) => excerpt(key));
  if (keys.length > 1)
    throw new UsageError(
      `${location()}: delay could be any of ${someOf(names)}; choose one, as in ${mappingOf("delay", first)}`,
    );
  if (namesOtherQuantity(first) || (!isNamed && "sites" in fields))
    throw missingField(location, "delay", keys, `${mappingOf("delay", first)}, or a field named rttMs`);
  return tableOf(first);
};

/** Adds the document's delays, and returns the name of the detected format. May throw a `UsageError`. */
export const readNested = (document: Document, measured: Measured): string => {
  const { locationOf } = document;
  const within = (key: string) => (path: Path) => locationOf([key, ...path]);
  const content = withOneFigure(document.content, locationOf, measured);
  if (isTable(content)) return readRows(content, undefined, locationOf, measured);
  const ungrouped = withoutGroups(content);
  if (isTable(ungrouped)) return readPairs(ungrouped, () => locationOf([]), measured);
  // One field has the delays, and others may name the unit and the sites.
  const fields = Object.entries(isMapping(content) ? content : {}).map(([key, value]): [string, unknown] => [
    key,
    withOneFigure(value, within(key), measured),
  ]);
  const [key, table] = tableAmong(Object.fromEntries(fields), () => locationOf([]), measured);
  measured.holder.field = key;
  for (const [name, value] of fields) {
    if (!isNested(value)) measured.meaning.field(name, typedAs(value));
    if (!isMapping(value) || value === table || namesOtherQuantity(name)) continue;
    // In `timeout: {value: 5, unit: s}`, the unit is that of the number beside it.
    const owner = Object.values(value).some(isDelay) && !/^meta/i.test(name) ? `${name} ` : "";
    for (const [inner, said] of Object.entries(value))
      if (!isNested(said)) measured.meaning.field(isUnit(said) ? owner + inner : inner, typedAs(said));
  }
  // Records name their delay themselves, so the name of their list may be anything.
  measured.meaning.read(key, Array.isArray(table) && isMapping(table[0]) ? "field" : "heading");
  const lists = fields.filter(
    (field): field is [string, unknown[]] => Array.isArray(field[1]) && !field[1].some(isNested),
  );
  const sites = lists.find(([name]) => name === "sites");
  for (const site of sites?.[1] ?? []) measured.addSite(String(site), () => locationOf(["sites"]));
  const names = sites ?? lists.find(([, list]) => list.length === Object.keys(table).length) ?? lists[0];
  const form = readRows(table, names?.[1].map(String), within(key), measured);
  return form === "a matrix" && lists.length > 1 ? `${form} with the sites of ${excerpt(names![0])}` : form;
};

const readPairs = (records: readonly Mapping[], locationOf: Locator, measured: Measured): string => {
  const fields = fieldsOf(records);
  const isOfLists = Array.isArray(records[0]);
  const rows = records.map((record) => fields.map((field) => record[field]));
  const headings = isOfLists ? numberedHeadings(fields.length) : fields;
  const columns = columnsOf({ headings, rows, location: () => locationOf([0]) }, measured);
  const needed = [columns.from, columns.to, columns.delay].map((column) => fields[column]!);
  for (const [index, row] of rows.entries()) {
    const location = (): string => locationOf([index]);
    const [from = "", to = ""] = [row[columns.from], row[columns.to]] as (string | number | null | undefined)[];
    if (!isOfLists && from !== to) requireFields(records[index]!, needed, location);
    const ends = [from, to].map((end) => measured.site(String(end ?? ""), location));
    measured.add(ends[0]!, ends[1]!, delayIn(row, columns), location);
  }
  return columns.form;
};

const readRows = (table: Rows, names: string[] | undefined, locationOf: Locator, measured: Measured): string => {
  const at =
    (...path: Path) =>
    (): string =>
      locationOf(path);
  const rows = Object.values(table);
  const isFrame = Array.isArray(table) && isMapping(rows[0]) && !measured.hasMappedFields;
  const bySite = isFrame ? rowsBySite(rows, locationOf) : null;
  if (bySite !== null) return readRows(bySite, names, () => locationOf([]), measured);
  const isOfPairs =
    Array.isArray(table) &&
    (isMapping(rows[0]) ||
      (typeof rows[0]![1] === "string" && !isDelay(rows[0]![1])) ||
      (names === undefined && areNumberedPairs(rows.map(Object.values))));
  if (isOfPairs) return readPairs(rows, locationOf, measured);
  if (measured.sites.length === 0)
    for (const name of Array.isArray(table) ? (names ?? unnamedSites(rows.length)) : Object.keys(table))
      measured.addSite(name, at(name));
  // Rows that are named lists have their columns in the order of those names.
  else if (!Array.isArray(table) && Array.isArray(rows[0]) && Object.keys(table).join() !== measured.sites.join())
    throw new UsageError(`${locationOf([])}: the rows are not those of sites; put them in the same order`);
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
export const readLists = (rows: readonly (readonly unknown[])[], locationOf: Locator, measured: Measured): void => {
  const sites = measured.sites.length;
  if (rows.length !== sites)
    throw new UsageError(`${locationOf([])}: the matrix is not square: ${rows.length} rows for ${sites} sites`);
  const has = (length: (row: number) => number): boolean => rows.every((cells, row) => cells.length === length(row));
  const isUpper = has((row) => sites - row) || has((row) => sites - row - 1);
  const isHalf = isUpper || has((row) => row) || has((row) => row + 1);
  for (const [from, cells] of rows.entries()) {
    // `[96, 60, ]` has two entries, although its author meant a blank diagonal.
    const endsBlank = from === sites - 1 && cells.length === from && rows[0]![0] === null;
    if (!isHalf && !endsBlank && cells.length !== sites)
      throw new UsageError(
        `${locationOf([from])}: the matrix is not square: ${cells.length} entries in this row for ${sites} sites`,
      );
    const first = isUpper ? sites - cells.length : 0;
    for (const [column, cell] of cells.entries())
      measured.add(from, first + column, cell, () => locationOf([from, column]));
  }
};
