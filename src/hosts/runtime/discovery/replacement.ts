/** Decides from the registrations whether a spare should replace a member of a group. */
import { hasReplica, membersOf, replicaSetOf, type ReplicaId } from "../../../sdk/core/ids.ts";
import { missingQuorum, type Quorums } from "../../../cluster/faults/quorums.ts";
import type { GroupId, Placement } from "../../../cluster/group/spec.ts";
import type { Members } from "../../../sdk/core/replies.ts";
import type { Entries, Replacement } from "./entries.ts";

/** A group as one of its members sees it. `placement` has its first members, and `current` the present ones. */
export interface GroupView {
  readonly group: GroupId;
  readonly placement: Pick<Placement, "nodes" | "members">;
  readonly current: Members;
  readonly quorums: Quorums;
}

/**
 * Returns the replacement that is due, if any. All registered members must agree on who the members are and on who is
 * dead, so that neither a stale view nor one broken link removes a member. They must all reach the spare.
 */
export const dueReplacement = (view: GroupView, entries: Entries): Omit<Replacement, "client"> | undefined => {
  const { group, placement, current } = view;
  const { nodes } = placement;
  const registrations = nodes.map((node) => entries.registration(node));
  const members = membersOf(current.members);
  const voters = members.flatMap((member) => registrations[member] ?? []);
  if (voters.some(({ groups }) => groups[group]?.changes !== current.changes)) return undefined;
  const allList = (list: "dead" | "linked", replica: ReplicaId): boolean =>
    voters.every((voter) => voter[list].includes(nodes[replica]!));
  const old = members.find((member) => registrations[member] === undefined && allList("dead", member));
  const spares = [...nodes.keys()].filter(
    (each) => !members.includes(each) && registrations[each]?.groups[group] !== undefined && allList("linked", each),
  );
  const spare = spares.find((each) => !hasReplica(placement.members, each)) ?? spares[0];
  if (old === undefined || spare === undefined) return undefined;
  const wanted = [...members.filter((member) => member !== old), spare].sort((a, b) => a - b);
  return hasQuorums(view, entries, wanted) ? { members: wanted, old, new: spare, after: current.changes } : undefined;
};

/** Returns whether the registered nodes are quorums of both the current members and the `wanted` ones. */
export const hasQuorums = (
  { placement, current, quorums }: GroupView,
  entries: Entries,
  wanted: readonly ReplicaId[],
): boolean => {
  const { nodes } = placement;
  const reaches = nodes.map((node) => {
    const linked = entries.registration(node)?.linked;
    return linked === undefined
      ? null
      : replicaSetOf([...nodes.keys()].filter((peer) => linked.includes(nodes[peer]!)));
  });
  return missingQuorum(quorums, current.members, replicaSetOf(wanted), reaches) === null;
};
