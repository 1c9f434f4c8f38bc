/** Turns the content of a cluster file into a configuration. A run that describes its own cluster needs no parser for that. */
import { dirname, resolve } from "node:path";
import { capabilitiesOf } from "../../../sdk/core/capabilities.ts";
import { UsageError } from "../../../sdk/core/errors.ts";
import { formerValuesOf, parseOptions, type OptionValue } from "../../../sdk/core/option.ts";
import type { Protocol } from "../../../sdk/core/protocol.ts";
import type { ClusterShape, Layout, Partitioning } from "../../../cluster/group/layout.ts";
import { loadProtocol, resolvePlugin, validateOptions } from "../../../hosts/plugins/modules.ts";
import { programOf } from "../../../hosts/runtime/node/settings.ts";
import { fingerprintOf, type ClusterConfig } from "../../../hosts/runtime/processes/config.ts";
import { readSecret, userSecret } from "../../../hosts/runtime/processes/secret-file.ts";
import { asJournaled, withFormerOptions } from "../../../hosts/runtime/processes/stored-options.ts";
import type { Secure } from "../../../hosts/transport/tcp/endpoint.ts";
import { version } from "../../result/environment.ts";
import { isLoopback } from "./address.ts";
import type { Given } from "./cluster-file.ts";
import { readKeyFolder } from "./key-files.ts";
import { sitesOf } from "../draft/regions.ts";
import { excerpt, spelled } from "../../../sdk/core/spelling.ts";
import { readText } from "../../../sdk/text/file.ts";

/** Returns the fields of a cluster file that give the layout's nodes these addresses. */
export const nodesInFile = <A>(
  { groups }: Layout,
  partitioning: Partitioning | undefined,
  nodes: readonly A[],
): { replicas?: A[]; partitions?: { from: string; replicas?: A[] }[]; manager?: { replicas: A[] } } => {
  const replicasOf = (group: number) => ({ replicas: groups.at(group)!.nodes.map((node) => nodes[node]!) });
  if (partitioning === undefined) return replicasOf(0);
  const { splits, spread } = partitioning;
  const partitions = ["", ...splits].map((from, group) => ({ from, ...(spread && replicasOf(group)) }));
  return { ...(!spread && replicasOf(0)), partitions, manager: replicasOf(-1) };
};

/** See `readCluster`. Paths are relative to `file`, and errors name it. */
export const configOf = async (given: Given, file: string, discovers = false): Promise<ClusterConfig> => {
  const { name, protocol: spec, options, spares, loads, seed, batch, durability, data, tls, insecure } = given;
  const { replicas, size, partitioning } = addressesOf(given, file);
  const listed = [...replicas, ...loads].filter(({ port }) => port !== 0);
  if (!discovers && listed.length < replicas.length + loads.length)
    throw new UsageError(`${file}: replicas: their addresses are missing; list them, or use --discovery`);
  const exposed = listed.find(({ host }) => !isLoopback(host));
  if (exposed !== undefined && tls === undefined && !insecure) {
    throw new UsageError(
      `${file}: ${exposed.host} is not this machine, and traffic to it would not be encrypted; allowed with tls, or with insecure: true`,
    );
  }
  const sites = given.sites && sitesOf(given.sites.map((site) => site.trim()));
  if (sites && (new Set(sites).size !== size || sites.length !== size || sites.includes("")))
    throw new UsageError(
      `${file}: sites: ${excerpt(sites.join(", "), 200)}; give a name for each of the ${size} replicas`,
    );
  const leader = leaderIn(given, sites ?? [], size - spares, file);
  const named = listed.map(({ host, port }) => `${host}:${port}`);
  const twice = named.find((address, node) => named.indexOf(address) < node);
  if (twice !== undefined) throw new UsageError(`${file}: ${twice} is given twice; give each node its own address`);
  const { url, protocol, protocolOptions } = await protocolOf(spec, options, size, spares, dirname(file)).catch(
    naming(file),
  );
  const manager = partitioning && (await managerOf(given, file));
  const signing = capabilitiesOf(protocol).byzantine ? protocol.name : manager?.byzantine === true && manager.name;
  if (signing !== false && given.keys === undefined)
    throw new UsageError(
      `${file}: keys: missing, and ${signing} signs its messages; name a folder with replica-0.pub, replica-0.key and so on, as docs/clusters.md describes`,
    );
  const nodes = { replicas: size, spares, initialLeader: leader, partitioning };
  const formerOptions = [
    formerValuesOf(protocol),
    manager ? formerValuesOf(await loadProtocol(manager.protocol)) : {},
  ] as const;
  const config = {
    name,
    protocol: url,
    protocolOptions,
    chosen: Object.keys(options),
    ...(formerOptions.some((each) => Object.keys(each).length > 0) && { formerOptions }),
    ...(given.machine !== undefined && { machine: await machineOf(given.machine, given, file).catch(naming(file)) }),
    ...toleranceOf(protocol, size, protocolOptions),
    replicas,
    ...(sites && { sites }),
    ...(partitioning && { partitioning, manager: manager! }),
    spares,
    loads,
    initialLeader: leader,
    seed,
    batch,
    ...(given.split !== undefined && { split: given.split }),
    durability,
    data: resolve(dirname(file), data),
    ...(insecure && { insecure }),
    ...(given.keys !== undefined && { keys: keysOf(file, name, given.keys, nodes) }),
    secure: tls === undefined ? null : new Certificates(tls, file),
    ...secretOf(given, file),
  };
  const shared = withFormerOptions(config);
  return asJournaled({ ...config, fingerprint: fingerprintOf(version, protocol.name, shared.protocolOptions, shared) });
};

const leaderIn = ({ leader }: Given, sites: readonly string[], members: number, file: string): number => {
  const replica = typeof leader === "number" ? leader : sites.indexOf(spelled(leader, sites) ?? "");
  // A cluster without members is refused later, for its spares.
  if (members <= 0 || (replica >= 0 && replica < members)) return replica;
  const named = sites.length === 0 ? "" : `a site (${sites.slice(0, members).join(", ")}) or `;
  throw new UsageError(`${file}: leader ${excerpt(String(leader))}: allowed: ${named}a replica in 0..${members - 1}`);
};

const naming =
  (where: string) =>
  (error: unknown): never => {
    throw error instanceof UsageError ? new UsageError(`${where}: ${error.message}`) : error;
  };

/** Returns the addresses of all nodes with replicas, and the `size` of one partition. May throw a `UsageError`. */
export const addressesOf = ({ replicas, partitions, manager }: Given, file: string) => {
  const refuse = (message: string): never => naming(file)(new UsageError(message));
  if (partitions !== undefined && manager === undefined)
    refuse("partitions without a manager; allowed with manager: { replicas: [host:port, …] }");
  const all = partitions ?? [{ from: "" }];
  const own = all.flatMap((each) => (each.replicas === undefined ? [] : [each.replicas]));
  if (own.length !== (replicas === undefined ? all.length : 0))
    refuse(
      `replicas: ${replicas === undefined ? "missing" : "given for the cluster and for a partition"}; give one list for the cluster, or one for each partition`,
    );
  const size = (replicas ?? own[0]!).length;
  for (const [index, { from, replicas: its }] of all.entries()) {
    if (index === 0 ? from !== "" : from <= all[index - 1]!.from)
      refuse(
        `partitions[${index}].from is ${JSON.stringify(from)}; omit it in the first partition, and give ascending keys in the others`,
      );
    if (its !== undefined && its.length !== size)
      refuse(`partitions[${index}] has ${its.length} replicas; allowed: ${size}, as the first has`);
  }
  const splits = all.slice(1).map(({ from }) => from);
  return {
    replicas: [...(replicas ?? own.flat()), ...(manager?.replicas ?? [])],
    size,
    partitioning: manager && {
      splits,
      spread: replicas === undefined,
      managers: manager.replicas.length,
      ...(manager.spares > 0 && { managerSpares: manager.spares }),
    },
  };
};

const managerOf = async (given: Given, file: string): Promise<NonNullable<ClusterConfig["manager"]>> => {
  const { replicas, spares, protocol: spec, options = spec === undefined ? given.options : {} } = given.manager!;
  const { url, protocol, protocolOptions } = await protocolOf(
    spec ?? given.protocol,
    options,
    replicas.length,
    spares,
    dirname(file),
  ).catch(naming(`${file}: manager`));
  return {
    ...programOf(url, protocol, protocolOptions, replicas.length),
    name: protocol.name,
    chosen: Object.keys(options),
    ...toleranceOf(protocol, replicas.length, protocolOptions),
  };
};

const machineOf = async (
  path: string,
  { manager }: Given,
  file: string,
): Promise<NonNullable<ClusterConfig["machine"]>> => {
  if (manager !== undefined)
    throw new UsageError("machine: its state cannot be split; allowed without partitions and manager");
  const { loadMachine, resolveMachine } = await import("../../../hosts/plugins/machine.ts");
  const url = resolveMachine(path, dirname(file));
  return { url, name: (await loadMachine(url)).name };
};

const toleranceOf = (protocol: Protocol, replicas: number, options: object) => {
  const capabilities = capabilitiesOf(protocol);
  return capabilities.byzantine ? { toleratedTraitors: capabilities.toleratedTraitors(replicas, options) } : {};
};

const protocolOf = async (
  spec: string,
  options: Readonly<Record<string, OptionValue>>,
  replicas: number,
  spares: number,
  folder: string,
) => {
  if (spares >= replicas) throw new UsageError(`spares ${spares}: allowed: fewer than the ${replicas} replicas`);
  const url = resolvePlugin("protocol", spec, folder);
  const protocol = await loadProtocol(url);
  const given = new Map(Object.entries(options).map(([key, value]) => [key, String(value)]));
  for (const key of given.keys()) {
    if (Object.hasOwn(protocol.options, key)) continue;
    throw new UsageError(
      `options: ${protocol.name} has no ${key}; allowed: ${Object.keys(protocol.options).join(", ") || "none"}`,
    );
  }
  const protocolOptions: Readonly<Record<string, OptionValue>> = parseOptions(
    protocol.name,
    protocol.options as never,
    given,
  );
  validateOptions(protocol, replicas - spares, protocolOptions);
  if (spares > 0 && !capabilitiesOf(protocol).changesMembers)
    throw new UsageError(`spares ${spares}: the members of ${protocol.name} do not change; allowed: 0`);
  return { url, protocol, protocolOptions };
};

const keysOf = (file: string, cluster: string, folder: string, nodes: ClusterShape) => {
  try {
    return readKeyFolder(cluster, resolve(dirname(file), folder), nodes);
  } catch (error) {
    return naming(file)(error);
  }
};

class Certificates implements Secure {
  readonly ca: string;
  readonly cert: string;
  readonly key: string;

  constructor({ ca, cert, key }: NonNullable<Given["tls"]>, file: string) {
    this.ca = textOf(file, "tls.ca", ca);
    this.cert = textOf(file, "tls.cert", cert);
    this.key = textOf(file, "tls.key", key);
  }

  /** Result folders store the plan of a run, and must not have the private key. */
  toJSON(): object {
    return {};
  }
}

const secretOf = ({ secret, tls, insecure }: Given, file: string): Pick<ClusterConfig, "secret"> => {
  try {
    if (secret !== undefined) return { secret: readSecret(resolve(dirname(file), secret)) };
    return tls === undefined && !insecure ? { secret: userSecret() } : {};
  } catch (error) {
    return naming(`${file}: secret`)(error);
  }
};

const textOf = (file: string, name: string, path: string): string => {
  const resolved = resolve(dirname(file), path);
  try {
    return readText(resolved);
  } catch (error) {
    throw new UsageError(`${file}: ${name}: ${(error as Error).message}`);
  }
};
