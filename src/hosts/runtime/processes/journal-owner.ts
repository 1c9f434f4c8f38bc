/**
 * Describes the owner of a node's journal, in a form that later versions of paxbench and of the protocol still
 * accept.
 */
import { hash } from "node:crypto";
import { capabilitiesOf } from "../../../sdk/core/capabilities.ts";
import type { OptionValue } from "../../../sdk/core/option.ts";
import type { Protocol } from "../../../sdk/core/protocol.ts";
import { Layout } from "../../../cluster/group/layout.ts";
import type { NodeId } from "../../../cluster/group/spec.ts";
import { firstDefaultsOf } from "../../plugins/first-defaults.ts";
import type { Owner } from "../../storage/header.ts";
import { fingerprintOf, shapeOf, type ClusterConfig } from "./config.ts";

type Values = Readonly<Record<string, OptionValue>>;

/** `protocol` is that of the partitions, also on the manager's nodes. */
export const journalOwner = (
  config: ClusterConfig,
  protocol: Protocol,
  node: NodeId,
  managerProtocol = protocol,
): Owner => {
  const { name, spares, initialLeader, chosen, partitioning, manager, formerOptions } = config;
  const options = config.protocolOptions as Values;
  const shape = shapeOf(config);
  const layout = new Layout(shape);
  const partitions = partitioning && {
    splits: partitioning.splits,
    spread: partitioning.spread,
    manager: {
      ...recordsOf(managerProtocol),
      replicas: partitioning.managers,
      spares: partitioning.managerSpares ?? 0,
      options: manager!.options as Values,
      chosen: manager!.chosen,
    },
  };
  const isSigned = [protocol, managerProtocol].some((each) => capabilitiesOf(each).byzantine);
  return {
    identity: {
      cluster: name,
      ...recordsOf(protocol),
      replicas: shape.replicas,
      ...(spares > 0 && { spares }),
      leader: initialLeader,
      ...(isSigned && { keys: hash("sha256", config.keys!.publicKeys.join("")) }),
      ...(config.machine && { machine: config.machine.name }),
      options,
      chosen,
      ...(partitions && { partitions }),
    },
    formerOptions,
    replica: layout.peersOf(node).indexOf(node),
    ...(partitions && { node: layout.nameOf(node) }),
    isFormer: (fingerprint) => {
      // The file may set an option with a former value although the journal lacks it.
      const required = chosen.filter((option) => formerOptions?.[0][option] === undefined);
      for (const former of optionsOf0_2_0(protocol.name, options, required)) {
        if (Buffer.compare(fingerprint, fingerprintOf("0.2.0", protocol.name, former, config)) === 0) return true;
      }
      return false;
    },
  };
};

const recordsOf = ({ name, recordsVersion = 1 }: Protocol) => ({ protocol: name, records: recordsVersion });

/** At most this many options are tried as later additions, because every subset of them is hashed. */
const maxLeftOut = 12;

/**
 * Yields the options that version 0.2.0 may have used with the same cluster file. The defaults of its built-in
 * protocols are known. Any other protocol may have gained options since, so each subset of those that the file does not
 * set is left out in turn.
 */
const optionsOf0_2_0 = function* (protocol: string, options: Values, chosen: readonly string[]): Generator<Values> {
  const defaults = firstDefaultsOf(protocol);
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
