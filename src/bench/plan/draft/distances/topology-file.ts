/** Detects the format of a topology file, and reads paxbench's own format. */
import { statSync } from "node:fs";
import { cardMbps } from "../../state/harness-options.ts";
import { basename, extname, resolve } from "node:path";
import { z } from "zod";
import { UsageError } from "../../../../sdk/core/errors.ts";
import { inputLimits } from "../../../../sdk/core/limits.ts";
import { onOneLine, spelled } from "../../../../sdk/core/spelling.ts";
import { documentOf, type Document, type Path } from "../../../../sdk/text/document.ts";
import { withBeginning, type Beginning } from "../../../../sdk/text/file.ts";
import { notice } from "../../../../sdk/text/notices.ts";
import { fields, nameField, numeric, shaped } from "../../../../sdk/text/shaped.ts";
import { readComments } from "./comments.ts";
import { noHints, type Hints } from "./hints.ts";
import { Measured, someOf } from "./measured.ts";
import { isTable, readLists, readNested } from "./nested.ts";
import { folderOfPings, isPingFile, readPings, refusePingOutput } from "./ping.ts";
import { readTable } from "./table.ts";
import type { Matrix } from "./zeros.ts";

const matrixFields = ["rttMs", "rttUs", "oneWayMs", "oneWayUs"] as const;
const matrix = z.array(z.array(z.unknown())).optional();
const bandwidth = numeric(z.number());
const names = z.array(z.string()).min(1);

/** Users write a ratio in many ways, such as A*3 or A:75, so every refusal of the clients' sites says which way works. */
export const moreShares = "to give a site more load, repeat it once for each share";

const ownFields = {
  name: nameField.optional(),
  source: z.string().optional(),
  cloudRegions: z.array(z.string()).optional(),
  sites: names,
  replicas: names.optional(),
  clients: z
    .array(z.string(`allowed: a site; ${moreShares}`), `allowed: a list of sites; ${moreShares}`)
    .min(1)
    .optional(),
  rttMs: matrix,
  rttUs: matrix,
  oneWayMs: matrix,
  oneWayUs: matrix,
  mbps: z.union([bandwidth, z.array(z.array(bandwidth))], "allowed: a number, or a matrix like rttMs").optional(),
  nicMbps: bandwidth
    .refine(
      (mbps) => mbps >= cardMbps.least && mbps <= cardMbps.most,
      `allowed: a number in ${cardMbps.least}..${cardMbps.most}`,
    )
    .optional(),
};
const shape = fields(ownFields);

const oneMatrix = `allowed: one of ${matrixFields.join(", ")}`;
/** This schema reports a missing matrix together with the unknown field that may hold it. */
const shapeWithMatrix = fields({ ...ownFields, rttMs: z.array(z.array(z.unknown()), `missing: ${oneMatrix}`) });

export interface TopologyFile extends Omit<z.infer<typeof shape>, (typeof matrixFields)[number]> {
  readonly name: string;
  /** A pair of sites without a delay has NaN. */
  readonly rttMs: number[][];
}

/** Expands a single bandwidth to a matrix. */
export const matrixOf = (mbps: number | Matrix, sites: number): Matrix =>
  typeof mbps === "number" ? Array.from({ length: sites }, () => Array.from({ length: sites }, () => mbps)) : mbps;

/** The large file that was read last, because every point of a sweep asks for the same one. */
let last: { readonly key: string; readonly topology: TopologyFile } | undefined;

/** Reads a file in any format, or a folder of ping files. May throw a `UsageError`. */
export const readTopology = (path: string, hints: Hints = noHints): TopologyFile => {
  const stats = statSync(path);
  if (stats.isDirectory()) return readForeign(path, hints, (measured) => readPings(path, measured));
  const read = (): TopologyFile => withBeginning(path, (beginning) => readFile(path, beginning, hints));
  if (stats.isFile() && stats.size < 2 ** 16) return read();
  // A pipe is kept too, because it can be read only once.
  const key = JSON.stringify([path, hints, stats.ino, stats.isFile() && [stats.size, stats.mtimeMs]]);
  if (last?.key !== key) last = { key, topology: read() };
  return last.topology;
};

const readFile = (path: string, beginning: Beginning, hints: Hints): TopologyFile => {
  const { text, rest } = beginning;
  if (isPingFile(text)) return readTopology(folderOfPings(path), hints);
  refusePingOutput(path, text);
  if (!isDocument(path, text)) return readForeign(path, hints, (measured) => readTable(path, beginning, measured));
  const whole = withBlanksFilled(rest?.whole() ?? text);
  const document = documentOf(path, whole);
  if (isOwn(document, hints)) return readOwn(path, document, hints);
  return readForeign(path, hints, (measured) => {
    const form = readNested(document, measured);
    readComments(whole, document, measured);
    return form;
  });
};

/** People leave the diagonal blank, as in `[ , 44, 96]`, which is neither JSON nor YAML. */
const withBlanksFilled = (text: string): string =>
  text.replaceAll(/\[[^[\]{}"'#/]*\]/g, (row) => row.replaceAll(/[[,]\s*(?=,)/g, "$&null"));

const nameOf = (path: string): string => onOneLine(basename(resolve(path), extname(path))).slice(0, inputLimits.name);

/** `read` adds the delays, and returns the name of the format. A site without any delay gets no replica by default. */
const readForeign = (path: string, hints: Hints, read: (measured: Measured) => string): TopologyFile => {
  const measured = new Measured(path, hints);
  const rttMs = measured.roundTrips(read(measured));
  const { sites } = measured;
  const unmeasured = sites.filter((_, from) => rttMs[from]!.every((ms, to) => to === from || Number.isNaN(ms)));
  if (unmeasured.length === 0) return { name: nameOf(path), sites, rttMs };
  notice(`${path}: sites without any delay are left out: ${someOf(unmeasured)}`);
  return { name: nameOf(path), sites, replicas: sites.filter((site) => !unmeasured.includes(site)), rttMs };
};

/** Other programs also write a list `sites`, but have their delays under another name or by site. */
const isOwn = ({ content }: Document, { fields: mapped }: Hints): boolean => {
  const given = (content ?? {}) as Readonly<Record<string, unknown>>;
  const keys = Object.keys(given);
  const has = (field: string): boolean => spelled(field, keys) !== undefined;
  if (["replicas", "clients", "mbps", "nicMbps"].some(has) && ["sites", ...matrixFields].some(has)) return true;
  if (!has("sites") && !has("rttMs")) return false;
  if (has("name") && mapped.delay === undefined) return true;
  const delays = keys.find((key) => isTable(given[key]));
  return delays === undefined || (Array.isArray(given[delays]) && spelled(delays, matrixFields) !== undefined);
};

/** Decides mainly by content, because pipes have no extension and files may have a wrong one. */
const isDocument = (path: string, text: string): boolean => {
  if (/\.ya?ml$/i.test(path)) return true;
  // The second test finds the rule of a Markdown table, whose colons and title could pass for YAML.
  if (/\.[ct]sv$/i.test(path) || /^(?:\| *)?:?-+:? *\|[ |:-]*$/m.test(text)) return false;
  const lines = text.split("\n", 1000).filter((line) => !/^\s*(?:#|\/\/|$)/.test(line));
  if (/^\s*(?:[{[]|\/\*|---\s*$|- )/.test(lines[0] ?? "{")) return true;
  return lines.filter((line) => /^[^,;\t|]*:(?:\s|$)/.test(line)).length >= 2;
};

const readOwn = (path: string, document: Document, hints: Hints): TopologyFile => {
  const measured = new Measured(path, hints, true);
  const hasMatrix = matrixFields.some((field) => field in (document.content as object));
  const { rttMs, rttUs, oneWayMs, oneWayUs, ...file } = shaped(document, hasMatrix ? shape : shapeWithMatrix);
  const locationOf = (keys: Path): string => `${document.locationOf(keys)}: ${keys.join(".")}`;
  const refuse = (keys: Path, what: string): never => {
    throw new UsageError(`${locationOf(keys)}: ${what}`);
  };
  for (const [index, site] of file.sites.entries()) measured.addSite(site, () => locationOf(["sites", index]));
  const { sites } = measured;
  for (const field of ["replicas", "clients"] as const) {
    file[field]?.forEach((typed, index, all) => {
      const allowed = `${sites.join(", ")}${field === "clients" ? `; ${moreShares}` : ""}`;
      const site = spelled(typed, sites) ?? refuse([field, index], `no site ${typed}; allowed: ${allowed}`);
      all[index] = site;
      if (field === "replicas" && all.indexOf(site) < index) refuse([field, index], `site ${site} is given twice`);
    });
  }
  const { replicas = sites, clients = [], mbps = Infinity } = file;
  const idle = sites.findIndex((site) => !replicas.includes(site) && !clients.includes(site));
  if (idle >= 0)
    refuse(
      ["sites", idle],
      `site ${sites[idle]!} has neither a replica nor clients; name it in replicas, clients or both`,
    );

  const [given, second] = Object.entries({ rttMs, rttUs, oneWayMs, oneWayUs }).filter(([, rows]) => rows !== undefined);
  if (second !== undefined) refuse([second[0]], `a second matrix; ${oneMatrix}`);
  const [field, rows] = given!;
  if (hints.kind === "one-way" && field.startsWith("rtt"))
    refuse([field], "these are round trips, but --one-way is given; omit the flag, or rename the field to oneWayMs");
  measured.meaning.read(field, "heading");
  if ([hints.unit, hints.kind].some((typed) => typed !== undefined && !measured.meaning.states(typed)))
    refuse([field], "--topology-fields contradicts this name; omit the flag");
  readLists(rows!, (keys) => locationOf([field, ...keys]), measured);

  const rates = matrixOf(mbps, sites.length);
  if (rates.length !== sites.length)
    refuse(["mbps"], `the matrix is not square: ${rates.length} rows for ${sites.length} sites`);
  for (const [from, row] of rates.entries()) {
    if (row.length !== sites.length)
      refuse(["mbps", from], `the matrix is not square: ${row.length} entries in this row for ${sites.length} sites`);
    const to = row.findIndex((rate, column) => rate <= 0 && column !== from);
    if (to >= 0) refuse(Array.isArray(mbps) ? ["mbps", from, to] : ["mbps"], "a link carries more than 0 Mbit/s");
  }
  return { ...file, name: file.name ?? nameOf(path), sites, rttMs: measured.roundTrips("in paxbench's format") };
};
