/** Parses `--discovery` and the flags that go with it. */
import { isIPv6 } from "node:net";
import { UsageError } from "../../../sdk/core/errors.ts";
import { millisecond, second } from "../../../sdk/core/ids.ts";
import { parseDuration } from "../../../sdk/core/option.ts";
import type { NodeId } from "../../../cluster/group/spec.ts";
import type { DiscoverySettings } from "../../../hosts/runtime/discovery/directory.ts";
import type { OperatorDirectory } from "../../../hosts/runtime/discovery/operator-directory.ts";
import type { ClusterConfig } from "../../../hosts/runtime/processes/config.ts";
import { freePorts } from "../../../hosts/runtime/processes/ports.ts";
import { asRunning } from "../../../hosts/runtime/processes/stored-options.ts";
import type { Address } from "../../../hosts/transport/tcp/endpoint.ts";
import { isLoopback, parseAddress } from "./address.ts";
import { readCluster } from "./cluster-file.ts";

export interface DiscoveryFlags {
  readonly discovery?: string | undefined;
  readonly address?: string | undefined;
  readonly "discovery-ttl"?: string | undefined;
  readonly "replace-after"?: string | undefined;
}

const timeFlags = ["discovery-ttl", "replace-after"] as const;

/** Returns null without `--discovery`. May throw a `UsageError`. */
export const discoveryOf = (flags: DiscoveryFlags, config: ClusterConfig): DiscoverySettings | null => {
  const { discovery, "discovery-ttl": ttlText = "2s", "replace-after": graceText = "1m" } = flags;
  if (discovery === undefined) {
    const stray = (["address", ...timeFlags] as const).find((name) => flags[name] !== undefined);
    if (stray === undefined) return null;
    throw new UsageError(`--${stray} ${flags[stray]}: allowed with --discovery`);
  }
  const ttl = parseDuration(ttlText) ?? 0;
  if (ttl < 2 * second || ttl > 3600 * second || ttl % second !== 0)
    throw new UsageError(`--discovery-ttl ${ttlText}: allowed: whole seconds from 2s to 1h`);
  const grace = graceText.toLowerCase() === "never" ? Infinity : (parseDuration(graceText) ?? 0);
  if (grace < second) throw new UsageError(`--replace-after ${graceText}: allowed: a time of at least 1s, or never`);
  return {
    endpoints: discovery.split(",").map((text) => endpointOf(text.trim(), discovery)),
    ttl: ttl / millisecond,
    grace: grace / millisecond,
    allows: (host) => allows(config, host),
  };
};

/** Resolves to null without `--discovery`. The command starts the `local` nodes itself. May throw a `UsageError`. */
export const directoryOf = async (
  flags: DiscoveryFlags,
  config: ClusterConfig,
  local: readonly NodeId[] = [],
): Promise<OperatorDirectory | null> => {
  const settings = discoveryOf(flags, config);
  if (settings === null) return null;
  return (await import("../../../hosts/runtime/discovery/operator-directory.ts")).OperatorDirectory.open(
    config,
    settings,
    local,
  );
};

/** Reads the cluster file, and with `discovery` looks up the replicas' addresses once. May throw a `UsageError`. */
export const locatedCluster = async (file: string, discovery: string | undefined): Promise<ClusterConfig> => {
  const config = await readCluster(file, discovery !== undefined);
  const directory = await directoryOf({ discovery }, config);
  await directory?.close();
  return directory?.config ?? config;
};

/** Also asks the replicas for the options that their journals keep, because a result states them. */
export const measuredCluster = async (file: string, discovery: string | undefined): Promise<ClusterConfig> =>
  asRunning(await locatedCluster(file, discovery));

const endpointOf = (text: string, all: string): URL => {
  const url = URL.parse(text);
  if (url !== null && /^https?:$/.test(url.protocol) && url.href === `${url.origin}/`) return url;
  throw new UsageError(
    `--discovery ${all.replaceAll(/[^/,]*@/g, "…@")}: allowed: URLs such as http://127.0.0.1:2379 or https://…, without a user or a path, separated by commas`,
  );
};

const allows = ({ secure, insecure }: ClusterConfig, host: string): boolean =>
  secure !== null || insecure === true || isLoopback(host);

const textOf = ({ host, port }: Address): string => `${isIPv6(host) ? `[${host}]` : host}:${port}`;

/** Returns the address at which a replica listens. Its port is 0 if any will do. May throw a `UsageError`. */
export const ownAddressOf = ({ address }: DiscoveryFlags, config: ClusterConfig, node: NodeId): Address => {
  const listed = config.replicas[node]!;
  if (address === undefined) return listed.port === 0 ? { host: "127.0.0.1", port: 0 } : listed;
  const parsed = isIPv6(address) ? { host: address, port: 0 } : (parseAddress(address) ?? parseAddress(`${address}:0`));
  if (parsed === undefined || /^(?:0\.0\.0\.0|::|\d+)$/.test(parsed.host))
    throw new UsageError(`--address ${address}: allowed: HOST or HOST:PORT, at which the other nodes reach this one`);
  if (!allows(config, parsed.host))
    throw new UsageError(
      `--address ${address}: traffic to other machines would be in the clear; allowed with tls or insecure: true in the cluster file`,
    );
  return parsed;
};

/**
 * Chooses the addresses of the nodes that a service starts. Returns the cluster with these addresses, and the flags of
 * each node. May throw a `UsageError`.
 */
export const localNodesOf = async (flags: DiscoveryFlags, config: ClusterConfig, starts: readonly NodeId[]) => {
  const replicas = [...config.replicas];
  const own = starts.filter((node) => node < replicas.length);
  const common = ["--discovery", flags.discovery!];
  const times = timeFlags.flatMap((name) => (flags[name] === undefined ? [] : [`--${name}`, flags[name]]));
  const discovery = new Map(starts.map((node) => [node, common]));
  if (flags.address !== undefined && own.length === 0)
    throw new UsageError(`--address ${flags.address}: this service starts no replica; allowed with --id`);
  for (const node of own) {
    const { host, port } = ownAddressOf(flags, config, node);
    if (flags.address !== undefined && port !== 0 && own.length > 1)
      throw new UsageError(`--address ${flags.address}: ${own.length} replicas start here; give a host without a port`);
    replicas[node] = { host, port: port === 0 ? (await freePorts(1))[0]! : port };
    discovery.set(node, [...common, ...times, "--address", textOf(replicas[node])]);
  }
  return { config: { ...config, replicas }, discovery };
};
