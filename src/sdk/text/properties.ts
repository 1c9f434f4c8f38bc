/** Reads Java properties files, such as YCSB's workloads. */
import { Properties } from "properties-file/parser";
import { readTyped } from "./file.ts";

export interface Property {
  readonly name: string;
  readonly text: string;
  /** The location, as `file:line`. */
  readonly location: string;
}

/**
 * Returns the properties in file order, without quotes around values or trailing comments. May throw a `UsageError`.
 */
export const readProperties = (file: string): Property[] =>
  new Properties(readTyped(file)).nodes
    .filter((node) => node.type === "property")
    .filter(({ key }) => !key.startsWith("//"))
    .map(({ key, value, startingLineNumber }) => ({
      name: key,
      text: value
        .split(/\s#/, 1)[0]!
        .trim()
        .replace(/^(["'])(.*)\1$/, "$2"),
      location: `${file}:${startingLineNumber}`,
    }));
