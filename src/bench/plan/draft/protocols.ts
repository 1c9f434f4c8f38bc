/** Loads the protocols that `-p` names, and resolves their options. */
import { capabilitiesOf } from "../../../sdk/core/capabilities.ts";
import { UsageError } from "../../../sdk/core/errors.ts";
import type { Protocol } from "../../../sdk/core/protocol.ts";
import { parseList } from "../../../sdk/core/spelling.ts";
import { aliased, settingsFor, type Aliased } from "../../../hosts/plugins/alias.ts";
import {
  isBuiltIn,
  listPlugins,
  loadProtocol,
  refusalOfOptions,
  resolvePlugin,
} from "../../../hosts/plugins/modules.ts";
import { protocolSets, setNames } from "../../../hosts/plugins/protocol-sets.ts";
import { notice } from "../../../sdk/text/notices.ts";
import type { RunFlags } from "../state/flags.ts";
import { perProtocolKeys } from "../state/per-protocol.ts";
import { harnessOptions } from "../state/harness-options.ts";
import { hasOption, type Loaded, type Settings } from "../state/precedence.ts";
import { declaredBy, isOwnOption, useOf, type SystemUnderTest } from "./system-under-test.ts";
import { scaledTimers, withTimeoutScale } from "./timers.ts";
import type { ClusterConfig } from "../../../hosts/runtime/processes/config.ts";
import { settingName } from "../../../sdk/core/setting.ts";
import { UnfitProtocol, type Conflict } from "../check/conflicts.ts";

export interface Named extends Aliased {
  /** The set through which alone it is named, such as `all`. */
  readonly impliedBy: string | null;
}

export interface LoadedProtocol extends Named, Loaded {
  /** Its alias, or the name that it gives itself. */
  readonly name: string;
  readonly module: Protocol;
}

/** The command of `exec:` may have commas inside quotes. */
const itemsOf = (list: string): string[] =>
  /exec:/i.test(list) ? (list.match(/(?:"[^"]*"|'[^']*'|[^,])+/g) ?? []).map((item) => item.trim()) : parseList(list);

/** Expands comma-separated lists, and sets such as `all`. May throw a `UsageError`. */
export const namedProtocols = (typed: readonly string[]): Named[] => {
  const specs = typed.flatMap(itemsOf).filter((spec) => spec !== "");
  return specs.flatMap((spec): Named[] => {
    const set = spec.toLowerCase();
    const members = protocolSets.get(set);
    if (members !== undefined)
      return members.map((name) => ({ alias: null, spec: name, impliedBy: specs.includes(name) ? null : set }));
    const named = aliased(spec);
    if (named.alias !== null && isBuiltInName(named.alias))
      throw new UsageError(`--protocol ${spec}: ${named.alias} is built in; choose another alias`);
    return [{ ...named, impliedBy: null }];
  });
};

/** Returns whether `-p` takes this name for a built-in protocol, a baseline or a set. */
export const isBuiltInName = (name: string): boolean =>
  protocolSets.has(name) || [...listPlugins("protocol"), ...listPlugins("yardstick")].includes(name);

/** Without `-p` and without a cluster, `run` and `sweep` compare the set `main`. */
export const withUsualProtocols = (flags: RunFlags): RunFlags =>
  flags.protocol.length > 0 || flags.cluster !== undefined ? flags : { ...flags, protocol: ["main"] };

/** Loads each protocol once. A plug-in replaces the member of a set that has its name. May throw a `UsageError`. */
export const loadProtocols = async (
  named: readonly Named[],
  externals: readonly SystemUnderTest[],
  cwd: string,
): Promise<LoadedProtocol[]> => {
  if (named.length + externals.length === 0)
    throw new UsageError(
      `--protocol is missing: allowed: ${listPlugins("protocol").join(", ")}, ${setNames()}, a path or a package; or --cluster FILE`,
    );
  const all: LoadedProtocol[] = [];
  for (const each of named) {
    const url = resolvePlugin("protocol", each.spec, cwd);
    if (each.alias === null && all.some((other) => other.url === url && other.alias === null)) continue;
    const module = await loadProtocol(url);
    all.push({ ...each, url, module, name: each.alias ?? module.name });
  }
  const own = [...all, ...externals].filter(({ url }) => !isBuiltIn(url));
  const loaded = all.filter(({ name, impliedBy }) => {
    const other = impliedBy === null ? undefined : own.find((each) => each.name === name);
    if (other !== undefined) notice(`--protocol ${impliedBy}: ${other.spec} takes the place of the built-in ${name}`);
    return other === undefined;
  });
  for (const [index, { name, spec }] of loaded.entries()) {
    const namesake = [...loaded.slice(0, index), ...externals].find((other) => other.name === name);
    if (namesake === undefined) continue;
    throw new UsageError(
      `--protocol: ${namesake.spec} and ${spec} are both named "${name}", and results go by names; give one of them an alias, such as other=${spec}`,
    );
  }
  return loaded;
};

/**
 * Removes the settings that only `absent` protocols take. `present` has the run's protocols and workloads. A setting that
 * nothing takes is kept, so that planning reports it.
 */
export const withoutSettingsOf = (
  absent: readonly LoadedProtocol[],
  present: readonly (Loaded | LoadedProtocol)[],
  set: readonly string[],
): string[] =>
  set.filter((setting) => {
    const key = settingName(setting);
    const takes = (each: Loaded | LoadedProtocol): boolean =>
      hasOption(each, key) ||
      ("name" in each &&
        (perProtocolKeys(each).includes(key) || isOwnOption({ name: each.name, options: each.module.options }, key)));
    return !absent.some(takes) || present.some(takes) || Object.hasOwn(harnessOptions, key);
  });

/** Resolves a protocol's options, and adds to `conflicts` if the protocol refuses them. May throw a `UsageError`. */
export const withOptions = (
  protocol: LoadedProtocol,
  settings: Settings,
  replicas: number,
  timeoutScale: number,
  scaledBy: string,
  conflicts: Conflict[],
): SystemUnderTest => {
  const { alias, spec, url, name, module } = protocol;
  const typed = settingsFor(name, settings);
  const own = withTimeoutScale(name, module.options, typed, timeoutScale, scaledBy);
  const use = useOf(spec, url, alias === null ? module : { name, title: name, options: module.options }, own);
  const scaled = scaledTimers(module, replicas, use.options, typed);
  const options = { ...use.options, ...scaled };
  const refusal = refusalOfOptions(module, replicas, options, undefined, name);
  if (refusal !== null) conflicts.push(new UnfitProtocol(name, refusal.message, refusal.keys));
  for (const [timer, value] of Object.entries(scaled))
    notice(`${name}: ${timer}=${value}, in proportion to the timers that were set`);
  return {
    ...use,
    options,
    ...(refusal === null && declaredBy(module, replicas, options)),
    external: null,
    orders: capabilitiesOf(module).orders,
    ...(alias !== null && { aliasOf: module.name }),
    ...(module.baseName !== undefined && { baseName: module.baseName }),
  };
};

/** Describes the protocol of a running cluster. */
export const protocolOf = async ({
  protocol: url,
  protocolOptions,
}: Pick<ClusterConfig, "protocol" | "protocolOptions">): Promise<SystemUnderTest> => {
  const { name, title, orders = true } = await loadProtocol(url);
  return {
    spec: url,
    name,
    title,
    url,
    source: null,
    options: protocolOptions as SystemUnderTest["options"],
    external: null,
    orders,
  };
};

/** Adds what the protocol declares to one that already runs in a cluster. */
export const declared = async (use: SystemUnderTest, replicas: number): Promise<SystemUnderTest> => ({
  ...use,
  ...declaredBy(await loadProtocol(use.url), replicas, use.options),
});
