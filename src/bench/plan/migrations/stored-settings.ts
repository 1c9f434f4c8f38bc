/**
 * Migrates the flags in a sweep of an earlier version, where some had another meaning. Its plans hold the resolved values,
 * so its runs need no change. The flags must give those values too, because replay commands are made from them.
 */
import { settingName } from "../../../sdk/core/setting.ts";
import { listPlugins } from "../../../hosts/plugins/modules.ts";
import { freeWork } from "../state/flags.ts";
import type { Plan } from "../planned.ts";
import { harnessName, ownerOf } from "../state/precedence.ts";
import { isBuiltInName } from "../draft/protocols.ts";
import { isProtocol, type PluginUse } from "../draft/system-under-test.ts";
import { builtInUrlOf } from "./upgrade.ts";

/** These names reached the harness as well as a plug-in. */
const shared = ["batch", "requestTimeout", "ask", "arrivals", "outstanding", "jitter", "diskSync", "cores"];

/** `overridden` has the names that reached a plug-in instead of this built-in protocol or workload. */
type StoredUse = PluginUse & { readonly overridden?: readonly string[] };

/** Until 1.4.0, neither network cards nor a topology with a bandwidth implied CPU costs. */
export const withStatedCosts = (plan: Plan): Plan =>
  (plan.harness.nicMbps > 0 || plan.topology?.mbps !== undefined) && plan.transport === "sim" && !plan.costs
    ? { ...plan, typed: { ...plan.typed, costs: plan.typed.costs ?? freeWork } }
    : plan;

/** Until 2.0.0, AWS regions had these round trips, unless one of them is missing there. */
const formerAwsTable = "fantoch-aws-19-2020-06-05";

export const withStatedTopology = (plan: Plan): Plan =>
  plan.topology?.name === formerAwsTable && plan.typed.topology === undefined
    ? { ...plan, typed: { ...plan.typed, topology: formerAwsTable } }
    : plan;

/** Migrating a plan twice changes nothing, so a merged sweep may store the result. */
export const withTodaysNames = (plan: Plan): Plan => {
  const { typed, protocols, workload } = plan;
  const names = typed.set.map(settingName);
  const set = typed.set.flatMap((setting) =>
    settingsMeaning(setting, plan).filter((each) => each === setting || !names.includes(settingName(each))),
  );
  // A package could take the name of something built in.
  const isPackage = listPlugins("workload").includes(workload.spec) && !builtInUrlOf("workload", workload);
  return {
    ...plan,
    typed: { ...typed, set, ...(isPackage && { workload: workload.url }) },
    protocols: protocols.map((use) =>
      isProtocol(use) && isBuiltInName(use.spec) && !builtInUrlOf("protocol", use) ? { ...use, spec: use.url } : use,
    ),
  };
};

/** Returns the settings that reach those owners today that `setting` reached then. */
const settingsMeaning = (setting: string, { protocols, workload, cluster }: Plan): string[] => {
  const name = settingName(setting);
  const has = (use: StoredUse): boolean => Object.hasOwn(use.options, name);
  const missed = (use: StoredUse): boolean => has(use) && use.overridden?.includes(name) === true;
  if (shared.includes(name) && ownerOf(name, cluster === null ? [...protocols, workload] : [workload]))
    return [setting, `${harnessName}.${setting}`];
  // The plain name would reach the workload, so each protocol gets the setting under its own name.
  if (missed(workload))
    return protocols.filter((use) => has(use) && !missed(use)).map((use) => `${use.name}.${setting}`);
  return [setting, ...protocols.filter(missed).map((use) => `${use.name}.${name}=${use.options[name]}`)];
};
