/** Parses the arguments of `paxbench members` into the requested membership change. */
import { capabilitiesOf } from "../../../sdk/core/capabilities.ts";
import { UsageError } from "../../../sdk/core/errors.ts";
import type { ReplicaId } from "../../../sdk/core/ids.ts";
import type { GroupId } from "../../../cluster/group/spec.ts";
import { loadProtocol } from "../../../hosts/plugins/modules.ts";
import { groupIn, type ClusterConfig } from "../../../hosts/runtime/processes/config.ts";
import { partitionOf } from "./cluster-file.ts";

/** Computes the new members from the current ones. May throw a `UsageError`. */
export type WantedMembers = (members: readonly ReplicaId[]) => readonly ReplicaId[];

const forms = "list, add 3, remove 2, replace 2 3, or all members, such as 0,1,3";

interface GroupFlags {
  readonly cluster: string;
  readonly partition: string | undefined;
  readonly manager: boolean | undefined;
}

/** Returns the group that `--partition` or `--manager` names. May throw a `UsageError`. */
export const wantedGroupOf = ({ cluster, partition, manager = false }: GroupFlags, config: ClusterConfig): GroupId => {
  const { partitioning } = config;
  if (partitioning === undefined) {
    if (partition === undefined && !manager) return 0;
    const flag = manager ? "--manager" : `--partition ${partition}`;
    throw new UsageError(`${flag}: ${cluster} has no partitions; omit that flag`);
  }
  const last = partitioning.splits.length;
  if (manager === (partition !== undefined))
    throw new UsageError(
      `members: each group of ${cluster} has members of its own; give either --partition in 0..${last}, or --manager`,
    );
  return manager ? last + 1 : partitionOf(partition!, partitioning);
};

/** Returns null if the members should only be listed. May throw a `UsageError`. */
export const wantedMembersOf = async (
  words: readonly string[],
  config: ClusterConfig,
  group: GroupId,
): Promise<WantedMembers | null> => {
  const { protocol, nodes: replicas } = groupIn(config, group);
  const refusal = (reason: string): UsageError => new UsageError(`members ${words.join(" ")}: ${reason}`);
  const verb = /^[a-z]/i.test(words[0] ?? "") ? words[0]!.toLowerCase() : null;
  if (words.length === 0 || (verb === "list" && words.length === 1)) return null;
  const typed = words
    .slice(verb === null ? 0 : 1)
    .join(" ")
    .split(/[\s,]+/);
  const isKnown = verb === null || verb === "add" || verb === "remove" || (verb === "replace" && typed.length === 2);
  if (!isKnown) throw refusal(`allowed: ${forms}`);
  const module = await loadProtocol(protocol);
  const { changesMembers, fixedMembersReason } = capabilitiesOf(module);
  if (!changesMembers) {
    const reason = fixedMembersReason === null ? "" : `, because ${fixedMembersReason}`;
    throw refusal(`those of ${module.name} do not change${reason}; allowed: list`);
  }
  const named = typed.map((id) => (/^\d+$/.test(id) ? Number(id) : Infinity));
  if (!named.every((id, index) => id < replicas.length && named.indexOf(id) === index))
    throw refusal(`allowed: replicas in 0..${replicas.length - 1}, each once`);
  if (verb === null) return () => named;

  const leaving = named.slice(0, { add: 0, remove: named.length, replace: 1 }[verb]);
  const joining = named.slice(leaving.length);
  return (members) => {
    const nonMember = leaving.find((id) => !members.includes(id));
    if (nonMember !== undefined) throw refusal(`replica ${nonMember} is not a member; allowed: ${members.join(", ")}`);
    const member = joining.find((id) => members.includes(id));
    if (member !== undefined) throw refusal(`replica ${member} is a member already; name a spare replica`);
    const wanted = [...members.filter((id) => !leaving.includes(id)), ...joining];
    if (wanted.length === 0) throw refusal("no member would be left; keep at least one member");
    return wanted;
  };
};
