/**
 * Lists the names that were built in at the first release. A user's plug-in, option or file may have had any other name
 * before paxbench did, so it takes precedence over a built-in one of that name.
 */
import { readFileSync } from "node:fs";

/** The option names of each protocol or workload. */
type OptionNames = Readonly<Record<string, readonly string[]>>;

interface Names {
  readonly protocol: OptionNames;
  readonly workload: OptionNames;
  readonly harness: readonly string[];
  /** The names of built-in files, by the flag that takes them. */
  readonly files: OptionNames;
}

let names: Names | undefined;

const read = (file: string): unknown =>
  JSON.parse(readFileSync(new URL(`../../catalog/released/${file}`, import.meta.url), "utf8"));

/** Returns the names that the first release with aliases refused as one. Any other may be in use as an alias. */
export const reservedAliases = (): readonly string[] => read("0.3.0-reserved-aliases.json") as string[];

export const firstRelease = (): Names => (names ??= read("0.2.0-names.json") as Names);
