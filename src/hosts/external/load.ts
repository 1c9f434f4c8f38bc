/**
 * Finds and loads adapters. Like a protocol, an adapter is named by its folder (in protocols/external), by path or as a
 * package.
 */
import { spelled } from "../../sdk/core/spelling.ts";
import { listPlugins, loadDefault, resolvePlugin } from "../plugins/modules.ts";
import {
  fileName,
  isObject,
  listOf,
  method,
  optional,
  text,
  truth,
  wholeFromOne,
  type Rule,
} from "../plugins/rules.ts";
import type { ExternalSystem } from "./system.ts";

/** Plans name a built-in adapter with this prefix, so that they do not depend on where paxbench is installed. */
const builtIn = "external:";

/** Returns the URL of the adapter that `spec` names, or null if it names a protocol. Throws a `UsageError`. */
export const adapterAt = async (spec: string, cwd: string): Promise<string | null> => {
  const name = spelled(spec, listPlugins("external system"));
  if (name !== undefined) return builtIn + name;
  const url = resolvePlugin("protocol", spec, cwd);
  const found = await loadDefault("protocol", url, {});
  return isObject(found) && ("connect" in found || "program" in found) && !("create" in found) ? url : null;
};

const programRules = {
  file: text,
  install: text,
  versionArgs: listOf(text),
  ports: wholeFromOne,
  syncs: truth,
  start: method,
};
const program: Rule = {
  allowed: `an object with ${Object.keys(programRules).join(", ")}`,
  holds: (value) => isObject(value) && Object.entries(programRules).every(([name, { holds }]) => holds(value[name])),
};

/** Throws a `UsageError`. */
export const loadExternal = async (url: string): Promise<ExternalSystem> => {
  const kind = "external system";
  return (await loadDefault(kind, url.startsWith(builtIn) ? resolvePlugin(kind, url.slice(builtIn.length), ".") : url, {
    name: fileName,
    summary: text,
    program: optional(program),
    operations: optional(listOf(text)),
    connect: method,
    digests: optional(method),
  })) as ExternalSystem;
};
