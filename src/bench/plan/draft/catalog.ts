/**
 * Resolves the name of a topology, scenario, plan or cost profile to a file in src/catalog or to the user's own file.
 */
import { existsSync, readdirSync } from "node:fs";
import { basename, dirname, extname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { allowedNames, didYouMean } from "../../../sdk/text/did-you-mean.ts";
import { UsageError } from "../../../sdk/core/errors.ts";
import { parseNumber, spelled } from "../../../sdk/core/spelling.ts";
import { keyOfFlag, lan } from "../state/flags.ts";

/** Returns the files in a folder of the catalog, by their names without the extension. */
export const builtIn = (folder: "topologies" | "scenarios" | "plans" | "costs" | "published"): Map<string, string> => {
  const path = fileURLToPath(new URL(`../../../catalog/${folder}/`, import.meta.url));
  return new Map(
    readdirSync(path)
      .sort()
      .map((file) => [basename(file, extname(file)), join(path, file)]),
  );
};

/** Returns the file that `spec` means, which is a name in `known` or a path. May throw a `UsageError`. */
export const fileOf = (
  flag: string,
  spec: string,
  known: ReadonlyMap<string, string>,
  others: readonly string[] = [],
): string => {
  const file = known.get(spec) ?? (existsSync(spec) ? spec : known.get(spelled(spec, [...known.keys()]) ?? ""));
  if (file !== undefined) return file;
  const names = [...others, ...known.keys()];
  const category = basename(dirname([...known.values()][0]!));
  throw new UsageError(
    `${flag} ${spec}: no such name or file${didYouMean(spec, names)}; ${allowedNames(names, category, "a file")}`,
  ).about(keyOfFlag(flag));
};

/** Splits a name such as `even-50ms@A` into its prefix, its time, and the sites of its clients. */
export const evenTopology = /^(even[-_ ]?)([^@]+)(.*)$/i;

/** Returns the round trip in ms that a name such as `even-50ms` gives. */
export const evenRttOf = (spec: string): number | undefined => {
  const [, , time = "", rest] = evenTopology.exec(spec) ?? [];
  const number = rest === "" ? /^(.+?) ?ms$/i.exec(time)?.[1] : undefined;
  return number === undefined ? undefined : parseNumber(number);
};

/** Returns whether the valid `spec` is a file of the user. A topology may precede the sites of its clients. */
export const isOwnFile = (flag: string, spec: string | undefined, folder: "topologies" | "scenarios"): boolean => {
  if (spec === undefined || (folder === "topologies" && spec.toLowerCase() === lan)) return false;
  const [name, known] = [spec.replace(/@[^/]*$/, ""), builtIn(folder)];
  if (folder === "topologies" && evenRttOf(name) !== undefined) return false;
  return /[./\\]/.test(spec) || spelled(name, [...known.keys()]) === undefined || fileOf(flag, name, known) === name;
};
