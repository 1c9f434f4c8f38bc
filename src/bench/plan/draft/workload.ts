/** Loads a plan's workload and resolves its options. Options override typed properties, which override a file's. */
import { existsSync, statSync } from "node:fs";
import { resolve } from "node:path";
import { didYouMean } from "../../../sdk/text/did-you-mean.ts";
import { UsageError } from "../../../sdk/core/errors.ts";
import { inputLimits } from "../../../sdk/core/limits.ts";
import { distinct } from "../../../sdk/core/lists.ts";
import { allowedInsteadOf, type Option, type OptionValue } from "../../../sdk/core/option.ts";
import { excerpt, folded, onOneLine } from "../../../sdk/core/spelling.ts";
import type { Properties, Workload } from "../../../sdk/core/workload.ts";
import {
  builtInPlugin,
  hasModuleName,
  listPlugins,
  loadWorkload,
  resolvePlugin,
} from "../../../hosts/plugins/modules.ts";
import { checkWorkload, fileDigests, withPaths } from "../../../hosts/plugins/option-files.ts";
import { notice } from "../../../sdk/text/notices.ts";
import type { Property } from "../../../sdk/text/properties.ts";
import { UnusedSetting, type Conflict } from "../check/conflicts.ts";
import { type Loaded, type Settings } from "../state/precedence.ts";
import { useOf, type PluginUse } from "./system-under-test.ts";

export interface LoadedWorkload extends Loaded {
  readonly spec: string;
  /** True if `spec` is a properties file. */
  readonly isFile: boolean;
  readonly module: Workload;
}

/** May throw a `UsageError`. */
export const findWorkload = async (spec: string, cwd: string): Promise<LoadedWorkload> => {
  const isFile = !listPlugins("workload").includes(spec) && isPropertiesFile(resolve(cwd, spec));
  const url = isFile ? await readerOfProperties() : resolvePlugin("workload", spec, cwd);
  return { spec, isFile, url, module: await loadWorkload(url) };
};

/** Adds to `conflicts` if a typed property has no effect. May throw a `UsageError`. */
export const workloadOf = async (
  loaded: LoadedWorkload,
  settings: Settings,
  cwd: string,
  conflicts: Conflict[],
): Promise<PluginUse> => {
  const { spec, isFile, url, module: workload } = loaded;
  if (isFile && settings.has("file"))
    throw new UsageError(`--set file: --workload ${spec} is one already; give only one file`).about("file", "workload");
  const plain = useOf(isFile ? workload.name : spec, url, { ...workload, title: workload.name }, settings);
  const file = isFile ? spec : settings.get("file");
  const { properties } = workload;
  const use =
    properties === undefined
      ? plain
      : await withProperties(plain, properties, settings, file && resolve(cwd, file), conflicts);
  const options = withPaths(workload, use.options, cwd);
  checkWorkload(workload, options);
  return { ...use, options, ...titlesOf(workload, options), ...(await fileDigests(workload, options)) };
};

const titlesOf = ({ titles }: Workload, options: PluginUse["options"]): Pick<PluginUse, "titles"> => {
  const own = Object.entries((titles ?? {}) as Record<string, Record<string, unknown> | undefined>).flatMap(
    ([key, byValue]) => {
      const title = byValue?.[String(options[key])];
      return typeof title === "string" ? [[key, onOneLine(title)] as const] : [];
    },
  );
  return own.length === 0 ? {} : { titles: Object.fromEntries(own) };
};

const isPropertiesFile = (path: string): boolean => !hasModuleName(path) && existsSync(path) && statSync(path).isFile();

/** Returns the URL of the built-in workload that takes properties. */
const readerOfProperties = async (): Promise<string> => {
  const urls = listPlugins("workload").map((name) => builtInPlugin("workload", name));
  const workloads = await Promise.all(urls.map(loadWorkload));
  return urls[workloads.findIndex(({ properties }) => properties !== undefined)]!;
};

const withProperties = async (
  use: PluginUse,
  properties: Properties<object>,
  settings: Settings,
  file: string | undefined,
  conflicts: Conflict[],
): Promise<PluginUse> => {
  const known = [...Object.keys(properties.options), ...Object.keys(properties.unused)];
  const isKnown = (property: Property): boolean => known.includes(keyOf(property, properties));
  const typed = [...settings].map(([name, text]) => ({ name, text, location: "--set" })).filter(isKnown);
  if (typed.length === 0 && file === undefined) return use;
  // A file without properties is most likely a trace, and so is one that is too large to be read.
  const isRead = file !== undefined && !(existsSync(file) && statSync(file).size > inputLimits.settings);
  const filed = isRead ? (await import("../../../sdk/text/properties.ts")).readProperties(file) : [];
  if (file !== undefined && !filed.some(isKnown))
    throw new UsageError(
      `${file}: ${isRead ? "has no property" : "is too large for the properties"} of ${use.name}; a trace needs --workload trace --set file=FILE; allowed: lines name=value, of ${known.join(", ")}`,
    );
  const unknown = filed.filter((property) => !isKnown(property)).map(({ name }) => name);
  const named = unknown.slice(0, 20).map((name) => excerpt(name) + didYouMean(name, known));
  if (named.length > 0)
    notice(`${file!}: passed over: ${named.join(", ")}${unknown.length > named.length ? ", …" : ""}`);

  refuseSynonyms(typed, properties);
  const ofFlags = valuesOf(typed, properties);
  const isSet = (property: Property): boolean => {
    const key = keyOf(property, properties);
    const option = properties.options[key];
    return (
      option !== undefined &&
      (Object.hasOwn(ofFlags, key) || optionsSetBy(key, option, properties).some((own) => settings.has(own)))
    );
  };
  const ofFile = valuesOf(filed.filter(isKnown), properties, isSet);
  const resolved = properties.resolve({ ...ofFile, ...ofFlags }, file !== undefined);
  const own = Object.entries(use.options).filter(([name]) => settings.has(name));
  const twice = own.find(([name]) => Object.hasOwn(properties.resolve(ofFlags, false), name));
  if (twice !== undefined)
    throw new UsageError(
      `--set ${twice[0]}: is given twice, by ${Object.keys(ofFlags).join(" or ")} too; give only one of them`,
    ).about(twice[0], ...Object.keys(ofFlags));
  const wanted = { ...use.options, ...resolved, ...Object.fromEntries(own) };
  const unused = unusedAmong([...typed, ...filed], properties, wanted, conflicts);
  const options = Object.fromEntries(
    Object.entries(wanted).filter(([name]) => name in use.options || !unused.has(name)),
  );
  const passedOver = [...filed, ...typed]
    .filter((one) => unused.has(keyOf(one, properties)) || !Object.hasOwn(properties.options, keyOf(one, properties)))
    .map(({ name }) => excerpt(name, 200));
  return {
    ...use,
    options,
    properties: ["file", ...typed.map(({ name }) => name)],
    ...(passedOver.length > 0 && { passedOver: distinct(passedOver) }),
  };
};

/** Returns the name that a property has in `Properties`, if it is one of them. */
const keyOf = ({ name }: Property, { aliases = {} }: Properties<object>): string => {
  const key = folded(name);
  return Object.hasOwn(aliases, key) ? aliases[key]! : key;
};

/** Returns the properties that have no effect with these options. A file may have such, but one of `--set` is a conflict. */
const unusedAmong = (
  given: readonly Property[],
  properties: Properties<object>,
  options: object,
  conflicts: Conflict[],
): Set<string> => {
  const reasons = new Map(Object.entries(properties.unusedWith?.(options) ?? {}));
  for (const property of given) {
    const { name, text, location } = property;
    const reason = reasons.get(keyOf(property, properties));
    if (reason === undefined) continue;
    if (location === "--set") conflicts.push(new UnusedSetting(`${name}=${text}`, reason, [name]));
    else notice(`${location}: ${name} is not used, because ${reason}`);
  }
  return new Set(reasons.keys());
};

const refuseSynonyms = (typed: readonly Property[], properties: Properties<object>): void => {
  for (const [first, second] of Map.groupBy(typed, (property) => keyOf(property, properties)).values())
    if (second !== undefined)
      throw new UsageError(`--set ${second.name}: is given twice, as ${first!.name} too; give only one of them`).about(
        second.name,
        first!.name,
      );
};

/** Returns the workload's options that a property stands for. */
const optionsSetBy = (name: string, option: Option, properties: Properties<object>): string[] => {
  try {
    return Object.keys(properties.resolve({ [name]: option.default }, false));
  } catch {
    return [];
  }
};

/** If a name occurs twice, the last one counts, as in Java. A value may be invalid if a flag replaces it. */
const valuesOf = (
  given: readonly Property[],
  properties: Properties<object>,
  isReplaced: (property: Property) => boolean = () => false,
): Record<string, OptionValue> => {
  const values: Record<string, OptionValue> = {};
  for (const [key, property] of new Map(given.map((one) => [keyOf(one, properties), one]))) {
    const { name, text, location } = property;
    const option = properties.options[key];
    const value = option?.parse(text);
    if (option === undefined) notice(`${location}: ${name} is not used, because ${properties.unused[key]!}`);
    else if (value !== undefined) values[key] = value;
    else if (!isReplaced(property))
      throw new UsageError(`${location}: ${name}=${excerpt(text, 60)}: ${allowedInsteadOf(text, option)}`).about(name);
  }
  return values;
};
