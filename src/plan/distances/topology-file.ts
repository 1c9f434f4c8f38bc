/** Detects the format of a topology file, and reads paxbench's own format. */
import { statSync } from "node:fs";
import { basename, extname, resolve } from "node:path";
import { z } from "zod";
import { UsageError } from "../../core/errors.ts";
import { inputLimits } from "../../core/limits.ts";
import { onOneLine, spelled } from "../../core/spelling.ts";
import { documentOf, type Document, type Path } from "../../text/document.ts";
import { readTyped } from "../../text/file.ts";
import { fields, nameField, shaped } from "../../text/shaped.ts";
import { Measured } from "./measured.ts";
import { isTable, readLists, readNested } from "./nested.ts";
import { folderOfPings, isPingFile, readPings } from "./ping.ts";
import { readTable } from "./table.ts";

const matrixFields = ["rttMs", "rttUs", "oneWayMs", "oneWayUs"] as const;
const matrix = z.array(z.array(z.unknown())).optional();
const names = z.array(z.string()).min(1);

const shape = fields({
  name: nameField.optional(),
  source: z.string().optional(),
  cloudRegions: z.array(z.string()).optional(),
  sites: names,
  replicas: names.optional(),
  clients: names.optional(),
  rttMs: matrix,
  rttUs: matrix,
  oneWayMs: matrix,
  oneWayUs: matrix,
  mbps: z.union([z.number(), z.array(z.array(z.number()))], "allowed: a number, or a matrix like rttMs").optional(),
});

export interface TopologyFile extends Omit<z.infer<typeof shape>, (typeof matrixFields)[number]> {
  readonly name: string;
  readonly rttMs: number[][];
}

/** Expands a single bandwidth to a matrix. */
export const matrixOf = (
  mbps: number | readonly (readonly number[])[],
  sites: number,
): readonly (readonly number[])[] =>
  typeof mbps === "number" ? Array.from({ length: sites }, () => Array.from({ length: sites }, () => mbps)) : mbps;

/** Reads a file in any format, or a folder of ping files. May throw a `UsageError`. */
export const readTopology = (path: string): TopologyFile => {
  const measured = new Measured(path);
  const name = onOneLine(basename(resolve(path), extname(path))).slice(0, inputLimits.name);
  const read = (form: string): TopologyFile => ({ name, sites: measured.sites, rttMs: measured.roundTrips(form) });
  if (statSync(path).isDirectory()) return read(readPings(path, measured));
  const text = readTyped(path);
  if (isPingFile(text)) return readTopology(folderOfPings(path));
  if (!isDocument(path, text)) return read(readTable(path, text, measured));
  const document = documentOf(path, text);
  return isOwn(document) ? readOwn(document, name, measured) : read(readNested(document, measured));
};

/** Other programs also write a list `sites`, but have their delays under another name or by site. */
const isOwn = ({ content }: Document): boolean => {
  const given = (content ?? {}) as Readonly<Record<string, unknown>>;
  const keys = Object.keys(given);
  const has = (field: string): boolean => spelled(field, keys) !== undefined;
  if (!has("sites") && !has("rttMs")) return false;
  if (["name", "replicas", "clients", "mbps"].some(has)) return true;
  const delays = keys.find((key) => isTable(given[key]));
  return delays === undefined || (Array.isArray(given[delays]) && spelled(delays, matrixFields) !== undefined);
};

/** Decides mainly by content, because pipes have no extension and files may have a wrong one. */
const isDocument = (path: string, text: string): boolean => {
  const lines = text.split("\n", 1000).filter((line) => !/^\s*(?:#|\/\/|$)/.test(line));
  if (/^\s*(?:[{[]|\/\*|---\s*$|- )/.test(lines[0] ?? "{") && !/\.[ct]sv$/i.test(path)) return true;
  return (
    lines.filter((line) => /^[^,;\t]*:(?:\s|$)/.test(line)).length >= (/\.[ct]sv$/i.test(path) ? Infinity : 2) ||
    /\.ya?ml$/i.test(path)
  );
};

const readOwn = (document: Document, fileName: string, measured: Measured): TopologyFile => {
  const { rttMs, rttUs, oneWayMs, oneWayUs, ...file } = shaped(document, shape);
  const locationOf = (path: Path): string => `${document.locationOf(path)}: ${path.join(".")}`;
  const refuse = (path: Path, what: string): never => {
    throw new UsageError(`${locationOf(path)}: ${what}`);
  };
  for (const [index, site] of file.sites.entries()) measured.addSite(site, () => locationOf(["sites", index]));
  const { sites } = measured;
  for (const field of ["replicas", "clients"] as const) {
    file[field]?.forEach((typed, index, all) => {
      const site = spelled(typed, sites) ?? refuse([field, index], `no site ${typed}; allowed: ${sites.join(", ")}`);
      all[index] = site;
      if (all.indexOf(site) < index) refuse([field, index], `site ${site} is given twice`);
    });
  }
  const { replicas = sites, clients = [], mbps = Infinity } = file;
  const idle = sites.findIndex((site) => !replicas.includes(site) && !clients.includes(site));
  if (idle >= 0)
    refuse(
      ["sites", idle],
      `site ${sites[idle]!} has neither a replica nor clients; allowed: naming it in replicas, clients or both`,
    );

  const [given, second] = Object.entries({ rttMs, rttUs, oneWayMs, oneWayUs }).filter(([, rows]) => rows !== undefined);
  const allowed = `allowed: one of ${matrixFields.join(", ")}`;
  if (second !== undefined) refuse([second[0]], `a second matrix; ${allowed}`);
  const [field, rows] = given ?? refuse(["rttMs"], `missing: ${allowed}`);
  measured.describe(field);
  readLists(rows!, (path) => locationOf([field, ...path]), measured);

  const rates = matrixOf(mbps, sites.length);
  if (rates.length !== sites.length)
    refuse(["mbps"], `the matrix is not square: ${rates.length} rows for ${sites.length} sites`);
  for (const [from, row] of rates.entries()) {
    if (row.length !== sites.length)
      refuse(["mbps", from], `the matrix is not square: ${row.length} entries in this row for ${sites.length} sites`);
    const to = row.findIndex((rate, column) => rate <= 0 && column !== from);
    if (to >= 0) refuse(Array.isArray(mbps) ? ["mbps", from, to] : ["mbps"], "a link carries more than 0 Mbit/s");
  }
  return { ...file, name: file.name ?? fileName, sites, rttMs: measured.roundTrips(null) };
};
