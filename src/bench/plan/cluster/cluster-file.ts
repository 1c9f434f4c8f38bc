/** Reads and validates `cluster.yaml`, with which the nodes of a cluster start on one machine or many. */
import { isDeepStrictEqual } from "node:util";
import { z } from "zod";
import { UsageError } from "../../../sdk/core/errors.ts";
import { maxReplicas } from "../../../sdk/core/ids.ts";
import { inputLimits } from "../../../sdk/core/limits.ts";
import { parseWhole } from "../../../sdk/core/spelling.ts";
import { maxPartitions, type Partitioning } from "../../../cluster/group/layout.ts";
import { durabilities } from "../../../hosts/runtime/node/settings.ts";
import type { Address } from "../../../hosts/transport/tcp/endpoint.ts";
import { shapeOf, type ClusterConfig } from "../../../hosts/runtime/processes/config.ts";
import { parseAddress } from "./address.ts";
import { configOf, addressesOf } from "./cluster-config.ts";
import { evenSplits } from "../draft/splits.ts";
import { asParsed, documentOf, type Document } from "../../../sdk/text/document.ts";
import { readTyped } from "../../../sdk/text/file.ts";
import { fields, nameField, readShaped, shaped, typedAs } from "../../../sdk/text/shaped.ts";
import { splits, withoutAuto } from "../../../cluster/engine/split.ts";

const unknown = "unknown";

const address = z.string().transform((text, context): Address => {
  if (text === unknown) return { host: unknown, port: 0 };
  const parsed = parseAddress(text);
  if (parsed !== undefined && parsed.port >= 1) return parsed;
  context.addIssue({
    code: "custom",
    message: `${text} is not an address; allowed: host:port, with a port in 1..65535`,
  });
  return z.NEVER;
});

/** Expands a number to a list of that length. */
const counted =
  (max: number, listOf: (length: number) => unknown[]) =>
  (given: unknown): unknown => {
    const length = parseWhole(typedAs(given), 1, max);
    return length === undefined ? given : listOf(length);
  };

const partitionsAllowed = `allowed: a number in 1..${maxPartitions}, or a list of partitions`;

/** A number stands for that many nodes, whose addresses discovery finds. */
const addresses = z.preprocess(
  counted(maxReplicas, (length) => Array.from({ length }, () => unknown)),
  z
    .array(address, { error: `allowed: a list of addresses, or with --discovery a number in 1..${maxReplicas}` })
    .min(1)
    .max(maxReplicas),
);
const optionValues = z.record(z.string(), z.union([z.string(), z.number(), z.boolean()]));

/** `from` is the first key of the partition's range. With `replicas` the partition has nodes of its own. */
const partition = fields({ from: z.string().default(""), replicas: addresses.optional() });

const shape = fields({
  name: z.string().min(1),
  /** A built-in name, a package, or a path relative to this file. */
  protocol: z.string().min(1),
  options: optionValues.default({}),
  /** The path of a state machine of the user's, relative to this file. */
  machine: z.string().min(1).optional(),
  /** All partitions share these nodes, unless each names its own. */
  replicas: addresses.optional(),
  /** The names of the replicas' sites, in their order. */
  sites: z.array(nameField).optional(),
  /** A number stands for that many ranges, which divide the lower-case letters evenly. */
  partitions: z
    .preprocess(
      counted(maxPartitions, (length) => ["", ...evenSplits(length)].map((from) => ({ from }))),
      z.array(partition, { error: partitionsAllowed }).min(1).max(maxPartitions),
    )
    .optional(),
  /** By default the manager runs the protocol of the partitions, with their options. */
  manager: fields({
    replicas: addresses,
    spares: z.number().int().min(0).default(0),
    protocol: z.string().min(1).optional(),
    options: optionValues.optional(),
  }).optional(),
  /** This many replicas at the end of the list are spares until they are made members. */
  spares: z.number().int().min(0).default(0),
  /** Only runs need these. */
  loads: z.array(address).max(inputLimits.loads).default([]),
  /** A number never means a site of that name, because the journals of existing clusters record their first leader. */
  leader: z
    .preprocess(
      (given) => parseWhole(typedAs(given)) ?? given,
      z.union([z.number().int().min(0), z.string()], "allowed: a replica's site or number"),
    )
    .default(0),
  seed: z.number().int().min(0).default(1),
  batch: z.number().int().min(1).max(65_536).default(1024),
  split: z.preprocess(withoutAuto, z.enum(splits)).optional(),
  durability: z.enum(durabilities).default("fsync"),
  /** The folder for journals, relative to this file. Each node has its own folder in it. */
  data: z.string().min(1).default("data"),
  /** PEM files for mutual TLS, relative to the file. */
  tls: fields({ ca: z.string(), cert: z.string(), key: z.string() }).optional(),
  /** A file, relative to this one. Nodes accept only those who have its content. */
  secret: z.string().min(1).optional(),
  /** The folder with the signing keys of the nodes, relative to the file. */
  keys: z.string().min(1).optional(),
  /** Without TLS, addresses other than loopback are refused unless this is true. */
  insecure: z.boolean().default(false),
});

/** The content of a cluster file, before defaults are applied. */
export type ClusterFile = z.input<typeof shape>;
/** The same after that, with parsed addresses. */
export type Given = z.output<typeof shape>;

/** Reads the file and applies defaults, without loading anything that it names. May throw a `UsageError`. */
export const readClusterFile = (file: string): Given => {
  const given = readShaped(file, shape);
  // The schema cannot say that `replicas` is required unless each partition has its own.
  addressesOf(given, file);
  return given;
};

/**
 * Reads the file, and loads its protocol and certificates. The file must give all addresses, unless the command
 * `discovers` them. May throw a `UsageError`.
 */
export const readCluster = async (file: string, discovers = false): Promise<ClusterConfig> => {
  const text = readTyped(file);
  const [written, former] = [documentOf(file, text), documentOf(file, text, asParsed)];
  const configIn = async (document: Document) => configOf(shaped(document, shape), file, discovers);
  if (isDeepStrictEqual(written.content, former.content)) return configIn(written);
  return (await import("../migrations/former-reading.ts")).readingInUse(file, written, former, configIn);
};

/** Parses `--id`, an index into the replicas or the loads. May throw a `UsageError`. */
export const memberOf = (id: string, members: readonly Address[]): number => {
  const index = parseWhole(id, 0, members.length - 1);
  if (index !== undefined) return index;
  throw new UsageError(`--id ${id}: allowed: a whole number in 0..${members.length - 1}, as the cluster has`);
};

/** Parses `--partition` on a cluster with partitions. May throw a `UsageError`. */
export const partitionOf = (typed: string, { splits }: Partitioning): number => {
  const partition = parseWhole(typed, 0, splits.length);
  if (partition !== undefined) return partition;
  throw new UsageError(`--partition ${typed}: allowed: a whole number in 0..${splits.length}, as the cluster has`);
};

/** Returns the node that the flags of `paxbench replica` name. May throw a `UsageError`. */
export const replicaNodeOf = (
  { cluster, partition, id }: { readonly cluster: string; readonly partition: string | undefined; readonly id: string },
  config: ClusterConfig,
): number => {
  const { partitioning } = config;
  const size = shapeOf(config).replicas;
  const replica = (): number => memberOf(id, config.replicas.slice(0, size));
  if (partitioning?.spread !== true) {
    if (partition === undefined) return replica();
    const reason = partitioning ? `all partitions of ${cluster} share their nodes` : `${cluster} has no partitions`;
    throw new UsageError(`--partition ${partition}: ${reason}; give --id alone`);
  }
  if (partition !== undefined) return partitionOf(partition, partitioning) * size + replica();
  throw new UsageError(
    `--partition is missing: each partition of ${cluster} has nodes of its own; allowed: 0..${partitioning.splits.length}, with --id in 0..${size - 1}`,
  );
};
