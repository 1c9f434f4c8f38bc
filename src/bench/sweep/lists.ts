/** Reads a list in a flag or in `--set`, as in `--conflict 0,0.3,1`, as values to vary. */
import { existsSync } from "node:fs";
import { UsageError } from "../../sdk/core/errors.ts";
import { notice } from "../../sdk/text/notices.ts";
import { runDefaults, type RunFlags } from "../plan/state/flags.ts";
import type { Option } from "../../sdk/core/option.ts";
import { parseWhole, spelled } from "../../sdk/core/spelling.ts";
import { evenRttOf } from "../plan/draft/catalog.ts";
import { hintsOf } from "../plan/draft/distances/hints.ts";
import { harnessOptions } from "../plan/state/harness-options.ts";
import { siteList, splitSites } from "../plan/draft/sites.ts";
import { loadTopology, splitAtClients, topologyNames } from "../plan/draft/topology.ts";
import { harnessName } from "../plan/state/precedence.ts";
import type { Modules, SweepFlags } from "./overrides.ts";
import { flagKeys, problemOfKey, valuesOf, variedFlags } from "./vary.ts";
import { settingName, settingValue, withoutOwner } from "../../sdk/core/setting.ts";

/** A value of the command line that looks like a list or a range. */
export interface List {
  readonly key: string;
  readonly text: string;
  /** The argument of `--set`, if the value is not that of a flag. */
  readonly setting?: string;
}

/** A part with a leading zero, as in 0,02 or 10,000, belongs to one number. */
export const isList = (text: string): boolean =>
  /,|\d(?:[a-zµ%]*|(?:[KMG]i)?B) ?\.\. ?[\d.]/.test(text) && !/,0\d|=/.test(text);

/** Commas also separate the sites of one placement, so several placements need plus signs. */
const isSeveral = ({ key, text }: List): boolean =>
  isList(text) && (key !== "sites" || text.split(",").every((item) => item.includes("+")));

const valuesIn = ({ flags, typed }: SweepFlags): List[] => [
  ...variedFlags.filter((key) => typed.has(key)).map((key) => ({ key, text: String(flags[key]) })),
  ...flags.set.map((setting) => ({ key: settingName(setting), text: settingValue(setting), setting })),
];

export const listsIn = (given: SweepFlags): List[] =>
  valuesIn(given).filter((list) => isSeveral(list) && problemOfKey(list.key) === null);

/** Returns true if the user may have meant some value as a list, even if it is none, such as 1,000. */
export const mayHaveLists = (given: SweepFlags): boolean =>
  valuesIn(given).some(({ text }) => text.includes(",") || isList(text));

export const spelling = ({ key, text, setting }: List): string => (setting ? `--set ${setting}` : `--${key} ${text}`);

/** Returns the command line with `--vary` in place of the list. May throw a `UsageError`. */
export const withVaried = (given: SweepFlags, list: List): SweepFlags => {
  const { key, text, setting } = list;
  const values = valuesOf(text.split(","));
  if (typeof values === "string") throw new UsageError(`${spelling(list)}: ${values}`);
  if (/^\d{1,2}(?:,\d{3})+$/.test(text))
    notice(`${spelling(list)} is read as ${values.length} values, not as one number`);
  const placeOf = (axis: string): number =>
    given.order?.findIndex((each) => [each, `${harnessName}.${each}`].includes(settingName(axis))) ?? 0;
  const owner = setting === undefined && flagKeys.includes(key) ? `${harnessName}.` : "";
  return {
    ...given,
    flags: {
      ...given.flags,
      ...(setting === undefined && { [key]: (runDefaults as Record<string, string>)[key] }),
      set: given.flags.set.filter((each) => each !== setting),
    },
    typed: new Set([...given.typed].filter((name) => setting !== undefined || name !== key)),
    vary: [...given.vary, `${owner}${key}=${text}`].sort((a, b) => placeOf(a) - placeOf(b)),
  };
};

/** Returns whether the type of its flag or option accepts a list as one value. `flags` include those of the plan file. */
export const isOneValue = ({ key, text, setting }: List, flags: RunFlags, modules: Modules): boolean => {
  if (setting !== undefined || key === "conflict") return isOneOptionValue(key, text, modules);
  if (existsSync(text)) return ["workload", "topology", "scenario", "costs"].includes(key);
  if (key === "topology") {
    const [file, clients] = splitAtClients(text);
    return (
      clients !== undefined &&
      (existsSync(file) || !file.includes(",")) &&
      !clients.split(",").slice(1).some(isTopology)
    );
  }
  if (key === "sites") {
    const sites = siteList(splitSites(text)[0]);
    const count = (parseWhole(flags.replicas ?? "") ?? NaN) + (parseWhole(flags.spares ?? "0") ?? 0);
    return (
      !/@.*@/.test(text) && new Set(sites).size === sites.length && (Number.isNaN(count) || count === sites.length)
    );
  }
  // In a user's topology, the name of a site may have a comma.
  const [file] = splitAtClients(flags.topology ?? "");
  return (
    ["leader", "scenario"].includes(key) &&
    existsSync(file) &&
    loadTopology(file, hintsOf(flags)).sites.some(
      (site) => site.includes(",") && text.toLowerCase().endsWith(site.toLowerCase()),
    )
  );
};

const isTopology = (spec: string): boolean =>
  existsSync(spec) || evenRttOf(spec) !== undefined || spelled(spec, topologyNames()) !== undefined;

const isOneOptionValue = (key: string, text: string, modules: Modules): boolean => {
  const options = [...modules.map(({ module }) => module.options), harnessOptions].flatMap(
    (declared) => (declared as Record<string, Option | undefined>)[withoutOwner(key)] ?? [],
  );
  // `--vary` would take this name for the flag.
  if (options.length === 0) return flagKeys.includes(key) || key === "conflict";
  const accepts = (value: string): boolean =>
    options.every((option) => ("read" in option ? existsSync(value) : option.parse(value) !== undefined));
  // If 0,3 is no valid list, it was probably meant as 0.3, and the refusal of the whole says so.
  return (
    accepts(text) ||
    (/^\d+,\d+\D*$/.test(text) &&
      !text.split(",").every((value) => options.some((option) => option.parse(value) !== undefined)))
  );
};
