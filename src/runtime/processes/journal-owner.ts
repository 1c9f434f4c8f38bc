/**
 * Describes the owner of a replica's journal, in a form that later versions of paxbench and of the protocol still
 * accept.
 */
import { readFileSync } from "node:fs";
import { sizeOf, type ReplicaId } from "../../core/ids.ts";
import type { OptionValue } from "../../core/option.ts";
import type { Protocol } from "../../core/protocol.ts";
import type { Layout } from "../../group/layout.ts";
import { replicaOn, type GroupId, type NodeId } from "../../group/spec.ts";
import type { Owner } from "../../storage/header.ts";
import { fingerprintOf, type ClusterConfig } from "./config.ts";

type Values = Readonly<Record<string, OptionValue>>;

export const journalOwner = (config: ClusterConfig, protocol: Protocol, replica: ReplicaId): Owner => {
  const { name, replicas, spares, initialLeader, chosen } = config;
  const options = config.protocolOptions as Values;
  return {
    identity: {
      cluster: name,
      protocol: protocol.name,
      records: protocol.recordsVersion ?? 1,
      replicas: replicas.length,
      ...(spares > 0 && { spares }),
      leader: initialLeader,
      options,
      chosen,
    },
    replica,
    isFormer: (fingerprint) => {
      for (const former of optionsOf0_2_0(protocol.name, options, chosen)) {
        if (Buffer.compare(fingerprint, fingerprintOf("0.2.0", protocol.name, former, config)) === 0) return true;
      }
      return false;
    },
  };
};

/** Returns the owner of a node's journal in a cluster with partitions. */
export const groupJournalOwner = (
  config: ClusterConfig,
  protocol: Protocol,
  layout: Layout,
  group: GroupId,
  node: NodeId,
): Owner => {
  const settings = layout.groups[group]!;
  const { nodes, members, initialLeader } = settings;
  const { options, chosen } =
    group === layout.manager ? config.manager! : { ...config, options: config.protocolOptions };
  return {
    identity: {
      cluster: config.name,
      group,
      nodes: nodes.join(", "),
      protocol: protocol.name,
      records: protocol.recordsVersion ?? 1,
      replicas: nodes.length,
      spares: nodes.length - sizeOf(members),
      leader: initialLeader,
      options: options as Values,
      chosen,
    },
    replica: replicaOn(settings, node),
    isFormer: () => false,
  };
};

/** At most this many options are tried as later additions, because every subset of them is hashed. */
const maxLeftOut = 12;

/**
 * Yields the options that version 0.2.0 may have used with the same cluster file. The defaults of its built-in
 * protocols are known. Any other protocol may have gained options since, so each subset of those that the file does not
 * set is left out in turn.
 */
const optionsOf0_2_0 = function* (protocol: string, options: Values, chosen: readonly string[]): Generator<Values> {
  const released = JSON.parse(
    readFileSync(new URL("../../catalog/released/0.2.0.json", import.meta.url), "utf8"),
  ) as Readonly<Record<string, Values>>;
  const defaults = released[protocol];
  if (defaults !== undefined)
    yield Object.fromEntries(
      Object.entries(defaults).map(([option, value]) => [option, chosen.includes(option) ? options[option]! : value]),
    );
  const byDefault = Object.keys(options)
    .filter((option) => !chosen.includes(option))
    .slice(-maxLeftOut);
  for (let set = 0; set < 2 ** byDefault.length; set++) {
    const leftOut = byDefault.filter((_, bit) => (set >> bit) % 2 === 1);
    yield Object.fromEntries(Object.entries(options).filter(([option]) => !leftOut.includes(option)));
  }
};
