/** Validates the arguments of `paxbench partitions`. */
import { capabilitiesOf } from "../../../sdk/core/capabilities.ts";
import { UsageError } from "../../../sdk/core/errors.ts";
import { parseWhole } from "../../../sdk/core/spelling.ts";
import { quorumsOf, type Quorums } from "../../../cluster/faults/quorums.ts";
import { loadProtocol } from "../../../hosts/plugins/modules.ts";
import { shapeOf, type ClusterConfig } from "../../../hosts/runtime/processes/config.ts";

export interface WantedMove {
  readonly range: number;
  readonly to: number;
  /** The quorums of a partition. */
  readonly quorums: Quorums;
}

/** Returns null for `list`. The cluster must have partitions. May throw a `UsageError`. */
export const wantedMoveOf = async (words: readonly string[], config: ClusterConfig): Promise<WantedMove | null> => {
  const typed = `partitions ${words.join(" ")}`;
  const [action = "list", ...numbers] = words;
  if (action === "list" && numbers.length === 0) return null;
  if (action !== "move" || numbers.length !== 2)
    throw new UsageError(`${typed}: allowed: list, or move RANGE PARTITION`);
  const last = config.partitioning!.splits.length;
  const [range, to] = (["range", "partition"] as const).map((what, index) => {
    const number = parseWhole(numbers[index]!, 0, last);
    if (number !== undefined) return number;
    throw new UsageError(`${typed}: there is no ${what} ${numbers[index]}; allowed: 0..${last}`);
  });
  const protocol = await loadProtocol(config.protocol);
  for (const each of [protocol, await loadProtocol(config.manager!.protocol)])
    if (!capabilitiesOf(each).orders)
      throw new UsageError(`${typed}: ${each.name} does not order commands; allowed with a protocol that does`);
  return { range: range!, to: to!, quorums: quorumsOf(protocol, shapeOf(config).replicas, config.protocolOptions) };
};
