/**
 * The configuration of a cluster of processes, and what follows from it: node numbers, journal folders and the
 * fingerprint.
 */
import { createHash, type KeyObject } from "node:crypto";
import { join } from "node:path";
import type { ReplicaId } from "../../../sdk/core/ids.ts";
import { Layout, nodeCountOf, type ClusterShape, type Partitioning } from "../../../cluster/group/layout.ts";
import type { GroupId, NodeId } from "../../../cluster/group/spec.ts";
import type { FormerOptions } from "../../storage/identity.ts";
import type { Address, Secure } from "../../transport/tcp/endpoint.ts";
import { fingerprintBytes } from "../../transport/tcp/hello.ts";
import type { PublicKeys } from "../node/keys.ts";
import type { Durability, GroupProgram } from "../node/settings.ts";
import type { Split } from "../../../cluster/engine/split.ts";

export interface KeyFolder extends PublicKeys {
  /** The path of each node's two files, without `.pub` and `.key`. */
  readonly paths: readonly string[];
}

/** Holds the settings on which all nodes must agree, and their addresses. It is read from the cluster file. */
export interface ClusterConfig {
  readonly name: string;
  /** The URL of the protocol's module. */
  readonly protocol: string;
  readonly protocolOptions: object;
  /** The options that the file sets; all others have the protocol's defaults. */
  readonly chosen: readonly string[];
  /** This is set if journals keep the values of some options; see stored-options.ts. */
  readonly formerOptions?: FormerOptions;
  /** This is set if the replicas have a state machine of the user's. */
  readonly machine?: { readonly url: string; readonly name: string };
  /** This is set if the protocol is Byzantine. */
  readonly toleratedTraitors?: number;
  /** The nodes that hold replicas, in the order of their `Layout`. With partitions, the manager's come last. */
  readonly replicas: readonly Address[];
  /** The site of each replica of a partition. Only results use these names, so nodes may differ in them. */
  readonly sites?: readonly string[];
  /** These two are set if the cluster has partitions. `manager.name` is that of its protocol. */
  readonly partitioning?: Partitioning;
  readonly manager?: GroupProgram & Pick<ClusterConfig, "chosen" | "name" | "toleratedTraitors">;
  /** This many replicas of each partition, the last ones, begin as spares. */
  readonly spares: number;
  /** The nodes that hold clients. */
  readonly loads: readonly Address[];
  readonly initialLeader: ReplicaId;
  readonly seed: number;
  /** The most requests in one command. */
  readonly batch: number;
  /** Replicas may differ in this, so it is not part of the fingerprint. */
  readonly split?: Exclude<Split, "alternate">;
  readonly secure: Secure | null;
  /** Only those who have this can connect to a node. By default it is the user's own; see secret-file.ts. */
  readonly secret?: KeyObject;
  /** This is true if the file allows other machines without TLS, and other users without a secret. */
  readonly insecure?: boolean;
  /** Every cluster of a Byzantine protocol has these. */
  readonly keys?: KeyFolder;
  readonly durability: Durability;
  /** An absolute path. Each node keeps its journal in a `journalFolder` below it. */
  readonly data: string;
  /** A hash of all settings that must be the same on every node. */
  readonly fingerprint: Uint8Array;
}

/** `version` is paxbench's. It is included because nodes of two versions may not understand each other's messages. */
export const fingerprintOf = (
  version: string,
  protocol: string,
  options: object,
  config: Omit<ClusterConfig, "fingerprint">,
): Uint8Array => {
  const { name, replicas, spares, loads, initialLeader, seed, batch, durability, partitioning, manager } = config;
  const shared = [
    version,
    name,
    protocol,
    options,
    replicas.length,
    loads.length,
    initialLeader,
    seed,
    batch,
    durability,
    ...(spares === 0 ? [] : [spares]),
    ...(partitioning === undefined ? [] : [partitioning, manager!.name, manager!.options]),
    ...(config.keys?.publicKeys ?? []),
    ...(config.machine === undefined ? [] : [config.machine.name]),
  ];
  return createHash("sha256").update(JSON.stringify(shared)).digest().subarray(0, fingerprintBytes);
};

/** Returns the cluster as a `Layout` and the settings of a run describe it. */
export const shapeOf = ({ replicas: nodes, spares, initialLeader, partitioning }: ClusterConfig): ClusterShape => {
  const sets = partitioning?.spread === true ? partitioning.splits.length + 1 : 1;
  return { replicas: (nodes.length - (partitioning?.managers ?? 0)) / sets, spares, initialLeader, partitioning };
};

/** Returns the nodes of one group, and what it runs. */
export const groupIn = (
  config: ClusterConfig,
  group: GroupId,
): Pick<GroupProgram, "protocol" | "options"> & { readonly nodes: readonly NodeId[] } => {
  const { groups, manager } = new Layout(shapeOf(config));
  const { protocol, options } = group === manager ? config.manager! : { ...config, options: config.protocolOptions };
  return { nodes: groups[group]!.nodes, protocol, options };
};

export const addressesOf = ({ replicas, loads }: ClusterConfig): Address[] => [...replicas, ...loads];

/** Names the folder and the keys of each node: `replica-1`, `manager-1`, or `partition-2-replica-1` if partitions have their own nodes. */
export const fileNamesOf = (shape: ClusterShape): string[] =>
  Array.from({ length: nodeCountOf(shape) }, (_, node) => {
    const { command, partition, id } = commandOf(shape, node);
    return `${partition === null ? "" : `partition-${partition}-`}${command}-${id}`;
  });

export const journalFolder = (config: ClusterConfig, node: NodeId): string =>
  join(config.data, fileNamesOf(shapeOf(config))[node]!);

/** Returns the command that starts a node, and the values of its `--partition` and `--id`. */
export const commandOf = (
  shape: ClusterShape,
  node: NodeId,
): { readonly command: "replica" | "manager" | "load"; readonly partition: number | null; readonly id: number } => {
  const layout = new Layout(shape);
  if (node >= layout.nodes) return { command: "load", partition: null, id: node - layout.nodes };
  const id = layout.peersOf(node).indexOf(node);
  if (layout.isManager(node)) return { command: "manager", partition: null, id };
  return { command: "replica", partition: shape.partitioning?.spread === true ? layout.groupsOn(node)[0]! : null, id };
};

/** Returns the coordinator's node number, which follows those of all nodes with an address. */
export const coordinatorNode = ({ replicas, loads }: ClusterConfig): number => replicas.length + loads.length;

/** Returns the node number of the operator, which requests membership changes. */
export const operatorNode = (config: ClusterConfig): number => coordinatorNode(config) + 1;

/** Returns the number that every gateway gives in its hello. A replica numbers its gateways from here on. */
export const gatewayNode = (config: ClusterConfig): number => operatorNode(config) + 1;

/** The exit code of a node whose I/O has failed, for example on a full disk. It is EX_IOERR of sysexits(3). */
export const failedIo = 74;
/** The exit code of a node that refuses its arguments or its journal. Its last line of output says why. */
export const refusedToStart = 2;

/**
 * `paxbench run` and `serve` set this variable for the nodes that they start. An IPC channel would not prove that,
 * because PM2 also provides one.
 */
export const startedByRun = "PAXBENCH_STARTED_BY_RUN";
/** This takes the place of a command for a node that gets its configuration from its parent. */
export const directNode = "--node-of-run";
/** The variable has this value if the run has traitors. No other node can be made one over the network. */
export const withTraitors = "with traitors";
