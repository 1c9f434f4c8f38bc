/**
 * Updates stored plans, which may come from an earlier version of paxbench or of a plug-in, so that a sweep can resume.
 */
import { UsageError } from "../../../sdk/core/errors.ts";
import { withoutAuto } from "../../../cluster/engine/split.ts";
import { formerValuesOf, parseOptions } from "../../../sdk/core/option.ts";
import { parseBoolean, parseNumber, spelled } from "../../../sdk/core/spelling.ts";
import {
  builtInPlugin,
  listPlugins,
  loadProtocol,
  loadWorkload,
  validateOptions,
} from "../../../hosts/plugins/modules.ts";
import { sourceDigest } from "../../../hosts/plugins/source-digest.ts";
import { settingsFor } from "../../../hosts/plugins/alias.ts";
import { liveWarmup, runDefaults, type RunFlags } from "../state/flags.ts";
import { harnessOptions } from "../state/harness-options.ts";
import { withPreload } from "../check/memory.ts";
import { takesAsName, type Plan } from "../planned.ts";
import { codeOf } from "../draft/systems.ts";
import { declared } from "../draft/protocols.ts";
import {
  declaredBy,
  defaultsOf,
  isProtocol,
  type PluginUse,
  type SystemUnderTest,
} from "../draft/system-under-test.ts";
import { fileDigests } from "../../../hosts/plugins/option-files.ts";
import { parseSettings, settingName, settingValue } from "../../../sdk/core/setting.ts";

/** These fields are absent in the sweeps of earlier versions, as are newer options of the harness. */
const laterFields = { spares: 0, readBy: "log" } as const satisfies Partial<Plan>;

/** Up to 3.0.0, the set `all` was also called `every`. */
const withoutEvery = (list: string): string => list.replaceAll(/(?<=^|,)\s*every\s*(?=,|$)/gi, "all");

/**
 * Returns the plan with the current code, and with the former values or else the defaults of options that were added since.
 * May throw a `UsageError`.
 */
export const upgraded = async (plan: Plan): Promise<Plan> => {
  const cluster =
    plan.cluster === null
      ? null
      : {
          ...plan.cluster,
          config: await (
            await import("../cluster/discovery.ts")
          ).measuredCluster(plan.cluster.file, plan.cluster.discovery),
        };
  // A cluster file without `durability` meant `none` until 1.4.0.
  if (cluster !== null && cluster.config.durability !== plan.durability)
    throw new UsageError(
      `${cluster.file}: the sweep began with another durability than ${cluster.config.durability}; to resume it, start the cluster with durability: ${plan.durability} in that file`,
    );
  const harness = { ...parseOptions("run", harnessOptions, new Map()), ...plan.harness };
  return withPreload({
    ...laterFields,
    ...plan,
    typed: { ...plan.typed, protocol: plan.typed.protocol.map(withoutEvery) },
    protocols: await Promise.all(
      plan.protocols.map((use) =>
        upgradedProtocol(withCurrentSplit(use), { ...laterFields, ...plan, harness, cluster }),
      ),
    ),
    workload: await upgradedWorkload(plan.workload),
    harness: withCurrentSplit(harness),
    cluster,
  });
};

const withCurrentSplit = <T extends { readonly split?: string }>(stored: T): T =>
  stored.split === undefined ? stored : { ...stored, split: withoutAuto(stored.split) };

const upgradedProtocol = async (use: SystemUnderTest, plan: Plan): Promise<SystemUnderTest> => {
  const { replicas, cluster, typed } = plan;
  if (!isProtocol(use)) return use.files ? { ...use, ...(await codeOf(use.external!.command!)) } : use;
  if (cluster !== null) return declared({ ...use, options: { ...cluster.config.protocolOptions } }, replicas);
  const url = builtInUrlOf("protocol", use) ?? use.url;
  const protocol = await loadProtocol(url);
  const former = formerValuesOf(protocol);
  const defaults = defaultsOf(protocol);
  const options = { ...defaults, ...former, ...use.options };
  const settings = settingsFor(use.name, parseSettings(typed.set));
  const newDefaults = Object.entries(defaults).filter(
    ([name, value]) => !settings.has(name) && (use.defaults ?? options)[name] !== value,
  );
  const today = Object.fromEntries(newDefaults);
  const implied = Object.keys(defaults).filter((name) =>
    Object.hasOwn(use.options, name)
      ? Object.hasOwn(today, name) && today[name] !== options[name]
      : Object.hasOwn(former, name),
  );
  validateOptions(protocol, replicas, options);
  return {
    ...use,
    url,
    source: sourceDigest(url),
    options,
    ...(implied.length > 0 && { implied }),
    ...declaredBy(protocol, replicas, options),
  };
};

const upgradedWorkload = async (use: PluginUse): Promise<PluginUse> => {
  const url = builtInUrlOf("workload", use) ?? use.url;
  const workload = await loadWorkload(url);
  const defaults = defaultsOf(workload);
  const options = { ...defaults, ...use.options };
  return { ...use, url, source: sourceDigest(url), options, defaults, ...(await fileDigests(workload, options)) };
};

/** Returns today's URL of what was built in, wherever paxbench was installed then. Returns undefined for a plug-in. */
export const builtInUrlOf = (kind: "protocol" | "workload", { spec, url }: PluginUse): string | undefined => {
  for (const each of kind === "protocol" ? ([kind, "yardstick"] as const) : [kind]) {
    const name = spelled(spec, listPlugins(each));
    const today = name === undefined ? undefined : builtInPlugin(each, name);
    // A package may have the same name.
    if (today !== undefined && url.endsWith(today.slice(today.lastIndexOf(`/${kind}s/`)))) return today;
  }
  return undefined;
};

/**
 * Returns a string that identifies what the user asked for, independent of the code that would run it. Flags at their
 * defaults are omitted, so that a newer flag makes no difference. Built-in protocols count as they were typed, because
 * `all` may include more of them today.
 */
export const askedFor = (plan: Plan): string => {
  const { typed, protocols, workload, topology, scenario, costs } = plan;
  const set = typed.set.map(
    (setting) => `${settingName(setting)}=${meaningOf(plan, settingName(setting), settingValue(setting))}`,
  );
  const defaults: Readonly<Record<string, unknown>> = runDefaults;
  const flags = Object.entries({ ...typed, set, leader: plan.sites[plan.initialLeader] } satisfies RunFlags)
    .map(([name, value]) => [name, typeof value === "string" ? meaningOf(plan, name, value) : value] as const)
    .filter(
      ([name, value]) =>
        !["json", "chosen", "leftOut", "unstated"].includes(name) &&
        !isEmpty(value) &&
        value !== defaults[name] &&
        !(name === "warmup" && value === liveWarmup),
    );
  const plugins = protocols.filter((use) => builtInUrlOf("protocol", use) === undefined);
  const modules = [...plugins, workload].map(({ spec, name, url }) =>
    url.startsWith("file:") && /^(\.|\/|file:)/.test(spec) ? url : name,
  );
  // These marks change no number, and older plans lack them.
  const prices = costs && { ...costs, borrowed: undefined, calibrated: undefined, implied: undefined };
  // A later version may describe the same faults in other words.
  const faults = scenario && { ...scenario, summary: undefined };
  const sorted = flags.sort(([a], [b]) => (a < b ? -1 : 1));
  return JSON.stringify([sorted, modules, topology, faults, prices, plan.enough]);
};

/** `0.10` asks for the same as `0.1`, which is how versions up to 0.4.0 stored it from a plan file. */
const meaningOf = (plan: Plan, key: string, text: string): string =>
  takesAsName(plan, key, text) ? text : String(parseNumber(text) ?? parseBoolean(text) ?? text);

const isEmpty = (value: unknown): boolean =>
  value === undefined || value === false || (Array.isArray(value) && value.length === 0);
