/**
 * Decides whether a `--set` reaches the harness. A plain name reaches every protocol and workload that has such an option,
 * and the harness only if none has. `OWNER.NAME` reaches one protocol, the workload or the harness.
 */
import { settingsFor } from "../../../hosts/plugins/alias.ts";
import { distinct } from "../../../sdk/core/lists.ts";
import { settingName, withoutOwner } from "../../../sdk/core/setting.ts";
import { notice } from "../../../sdk/text/notices.ts";
import { harnessOptions, type HarnessOptions } from "./harness-options.ts";
import type { Plan } from "../planned.ts";
import { isOwnOption, type PluginUse } from "../draft/system-under-test.ts";

export type Settings = ReadonlyMap<string, string>;

/** Only the names of its options matter, so they may be declarations or values. */
interface Owner {
  readonly name: string;
  readonly options: object;
}

/** A protocol or workload that has been loaded. */
export interface Loaded {
  readonly url: string;
  readonly module: Owner;
}

/** `--set run.think=5ms` reaches the harness alone. */
export const harnessName = "run";

export const hasOption = ({ module }: Loaded, name: string): boolean => Object.hasOwn(module.options, name);

export const ownerOf = (name: string, owners: readonly Owner[]): Owner | undefined =>
  owners.find(({ options }) => Object.hasOwn(options, name));

/** Returns whether `--set name=…` reaches the harness in a run with these protocols and this workload. */
export const reachesHarness = (name: string, protocols: readonly Owner[], ...workloads: Owner[]): boolean =>
  isOwnOption({ name: harnessName, options: harnessOptions }, name)
    ? !protocols.some((protocol) => isOwnOption(protocol, name))
    : Object.hasOwn(harnessOptions, name) && ownerOf(name, [...protocols, ...workloads]) === undefined;

/** Returns the settings of the harness' options, by their unqualified names. */
export const harnessSettings = (settings: Settings, protocols: readonly Owner[], workload: Owner): Settings =>
  settingsFor(harnessName, new Map([...settings].filter(([name]) => reachesHarness(name, protocols, workload))));

/** Returns the unqualified names of the harness' options that a plan's flags set. */
export function harnessOptionsIn({ typed, protocols, workload }: Plan): string[] {
  const names = typed.set.map(settingName);
  return distinct(names.filter((name) => reachesHarness(name, protocols, workload)).map(withoutOwner));
}

/** Tells the user about each of these names of the harness that means a plug-in's option instead. */
export const noticeTaken = (names: readonly string[], owners: readonly Owner[]): void => {
  for (const name of names) {
    const owner = ownerOf(name, owners);
    if (owner !== undefined)
      notice(`${name} is the option of ${owner.name}; that of the harness is ${harnessName}.${name}`);
  }
};

/**
 * A result has the options of protocol and harness side by side. Returns what to lay over them where both have a name:
 * the protocol's value under the plain name, and that of the harness under the qualified one.
 */
export const shadowingOptions = ({ options }: PluginUse, harness: HarnessOptions): PluginUse["options"] =>
  Object.fromEntries(
    Object.entries(harness as Required<HarnessOptions>)
      .filter(([name]) => Object.hasOwn(options, name))
      .flatMap(([name, value]) => [
        [name, options[name]!],
        [`${harnessName}.${name}`, value],
      ]),
  );
