/** Describes the protocol or external system that a run tests, and its workload, as plain data. */
import { capabilitiesOf } from "../../../sdk/core/capabilities.ts";
import type { ExternalUse } from "../../../hosts/external/find.ts";
import { formerValuesOf, parseOptions, type Option, type Options, type OptionValue } from "../../../sdk/core/option.ts";
import type { AlwaysFast, FailureDetection, Protocol } from "../../../sdk/core/protocol.ts";
import type { ReadKind } from "../../../sdk/core/read-kind.ts";
import { onOneLine } from "../../../sdk/core/spelling.ts";
import { isBuiltIn } from "../../../hosts/plugins/modules.ts";
import { sourceDigest } from "../../../hosts/plugins/source-digest.ts";
import type { HarnessOptions } from "../state/harness-options.ts";

/** A protocol or a workload with its options. It names the module by URL, so that any thread can load it. */
export interface PluginUse {
  /** The name or path that the user typed. */
  readonly spec: string;
  readonly name: string;
  readonly title: string;
  readonly url: string;
  /** A digest of its code, or null if it is already running elsewhere. */
  readonly source: string | null;
  readonly options: Readonly<Record<string, OptionValue>>;
  /** The defaults of its options. They are absent for an external system, and in a stored plan until it is upgraded. */
  readonly defaults?: Readonly<Record<string, OptionValue>>;
  /** A digest of each file that an option names, or by their paths those of `exec:`. It is absent if there are none. */
  readonly files?: Readonly<Record<string, string>>;
  /** The titles that a workload gives to the values of its options. It is absent if there are none. */
  readonly titles?: Readonly<Record<string, string>>;
  /** The names after `--set` that the workload took as properties. */
  readonly properties?: readonly string[];
  /** See `RunResult.propertiesPassedOver`. */
  readonly passedOver?: readonly string[];
}

/** The system under test: a protocol module, or an external system that runs by itself. */
export interface SystemUnderTest extends PluginUse {
  readonly external: ExternalUse | null;
  /** The protocol's own name, if `name` and `title` are an alias. */
  readonly aliasOf?: string;
  /** See `Protocol.baseName`. An older stored plan lacks it, so its remaining runs get the costs of its finished ones. */
  readonly baseName?: string;
  /** See `Option.former`. It is stored, so that shards can be compared without the module. */
  readonly former?: PluginUse["options"];
  /** These options have other values than the flags would give them today, because the stored plan is older. */
  readonly implied?: readonly string[];
  /** If this is false, the checks that rely on an order are skipped. */
  readonly orders: boolean;
  /** If this is set, only the history is checked. */
  readonly registers?: true;
  /** The protocol's default kind of read, if the user chose none and the workload reads. */
  readonly readBy?: ReadKind;
  /** These are set by `--set NAME.ask` and `--set NAME.split`, and replace the options of the harness. */
  readonly ask?: HarnessOptions["ask"];
  readonly split?: HarnessOptions["split"];
  /** Only the batches of such a protocol are ever split. */
  readonly commutative?: true;
  /** See `RunResult.toleratedFailures`. */
  readonly toleratedFailures?: number | null;
  /** See `RunResult.multicast`. */
  readonly multicast?: true;
  readonly byzantine?: true;
  /** See `RunResult.alwaysFast`. */
  readonly alwaysFast?: AlwaysFast | null;
  /** This is absent if the protocol does not declare it. */
  readonly failureDetection?: FailureDetection | "none";
}

/** Returns whether `url` names a protocol module, which runs in paxbench's engine. */
export const isProtocol = ({ external }: SystemUnderTest): boolean => external === null;

/** Returns the members that `--endpoints` has named for this subject, or null. */
export const endpointsOf = ({ external }: SystemUnderTest): readonly string[] | null => external?.endpoints ?? null;

/** Returns whether `--set name=…` addresses this owner alone, as `owner.option`. */
export const isOwnOption = (
  { name: owner, options }: { readonly name: string; readonly options: object },
  name: string,
): boolean => name.startsWith(`${owner}.`) && Object.hasOwn(options, name.slice(owner.length + 1));

interface Plugin {
  readonly name: string;
  readonly title: string;
  readonly options: Options<object>;
}

/** Hashing the sources for each point would take almost half of the time that planning a sweep needs. */
const builtInDigests = new Map<string, string>();

/** Parses the plug-in's options from `settings`. May throw a `UsageError`. */
export const useOf = (spec: string, url: string, module: Plugin, settings: ReadonlyMap<string, string>): PluginUse => ({
  spec,
  name: module.name,
  title: onOneLine(module.title),
  url,
  source: isBuiltIn(url) ? builtInDigests.getOrInsertComputed(url, sourceDigest) : sourceDigest(url),
  options: parseOptions(module.name, module.options as Options<PluginUse["options"]>, settings),
  defaults: defaultsOf(module),
});

export const defaultsOf = ({ options }: { readonly options: object }): PluginUse["options"] =>
  Object.fromEntries(Object.entries(options as Record<string, Option>).map(([name, option]) => [name, option.default]));

/** Returns what a plan records about a protocol with these options and this number of members. */
export const declaredBy = (
  protocol: Protocol,
  members: number,
  options: object,
): Pick<
  SystemUnderTest,
  | "defaults"
  | "former"
  | "toleratedFailures"
  | "failureDetection"
  | "multicast"
  | "commutative"
  | "byzantine"
  | "alwaysFast"
> => ({
  defaults: defaultsOf(protocol),
  former: formerValuesOf(protocol),
  toleratedFailures: capabilitiesOf(protocol).toleratedFailures(members, options),
  ...(capabilitiesOf(protocol).multicast && { multicast: true }),
  ...(capabilitiesOf(protocol).commutative && { commutative: true }),
  ...(capabilitiesOf(protocol).byzantine && { byzantine: true }),
  ...(protocol.alwaysFast !== undefined && { alwaysFast: protocol.alwaysFast(members, options) }),
  ...(protocol.failureDetection !== undefined && { failureDetection: protocol.failureDetection(options) }),
});
