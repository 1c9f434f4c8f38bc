/** Finds the files that a plan names beside the plan. */
import { existsSync, statSync } from "node:fs";
import { dirname, isAbsolute, join, resolve } from "node:path";
import { spelled } from "../../sdk/core/spelling.ts";
import { notice } from "../../sdk/text/notices.ts";
import { listPlugins } from "../../hosts/plugins/modules.ts";
import { protocolSets } from "../../hosts/plugins/protocol-sets.ts";
import { builtIn } from "../plan/draft/catalog.ts";
import { freeWork } from "../plan/state/flags.ts";
import { topologyNames } from "../plan/draft/topology.ts";

/** The settings that may name a file, with their built-in names. */
const builtInNames = new Map<string, () => readonly string[]>([
  ["topology", topologyNames],
  ["scenario", () => [...builtIn("scenarios").keys()]],
  ["costs", () => [freeWork, ...builtIn("costs").keys()]],
  ["workload", () => listPlugins("workload")],
  ["protocol", () => [...listPlugins("protocol"), ...listPlugins("yardstick"), ...protocolSets.keys()]],
  ["file", () => []],
]);

/** Returns the value of a setting in the file `plan`, with any path in it as a flag would give it. */
export const withPath = (plan: string, key: string, text: string): string => {
  if (key === "set")
    return text.replace(
      /^(.*?)=(.*)$/,
      (_, name: string, value: string) => `${name}=${withPath(plan, optionOf(name), value)}`,
    );
  // A protocol may follow an alias, and a topology may precede the sites of its clients.
  const path = key === "protocol" ? /[^\s=,][^=,]*(?=,|$)/g : key === "topology" ? /^.+(?=@[^/]*$)|^.+/ : /^.+/;
  return text.replace(path, (typed) => besidePlan(plan, key.endsWith(".file") ? "file" : key, typed));
};

/** Only the option `file` is known to be a path before its workload is loaded. */
const optionOf = (name: string): string => (/(?:^|\.)file$/.test(name) ? "file" : "");

/** The working directory comes first, because plans for versions up to 0.4.0 rely on it. */
const besidePlan = (plan: string, key: string, typed: string): string => {
  const names = builtInNames.get(key)?.();
  if (names === undefined || isAbsolute(typed) || spelled(typed, names) !== undefined) return typed;
  const path = join(dirname(plan), typed);
  if (!existsSync(path) || resolve(path) === resolve(typed)) return typed;
  const mayBePackage = key !== "topology" && !typed.startsWith(".") && statSync(path).isDirectory();
  if (mayBePackage) return typed;
  if (!existsSync(typed)) return isAbsolute(path) ? path : `./${path}`;
  notice(`${plan}: ${typed} is read from the working directory, although the plan's folder has one too`);
  return typed;
};
