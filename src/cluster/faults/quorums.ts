import { capabilitiesOf } from "../../sdk/core/capabilities.ts";
import {
  firstReplicas,
  hasReplica,
  majorityOf,
  membersOf,
  noReplicas,
  replicaSetOf,
  sizeOf,
  type ReplicaId,
  type ReplicaSet,
} from "../../sdk/core/ids.ts";
import type { Protocol } from "../../sdk/core/protocol.ts";

/** Describes what a protocol needs to make progress, as plain data that can cross threads and processes. */
export interface Quorums {
  /** For each number of members, how many of them must be up to elect a leader and to decide. */
  readonly sizes: readonly number[];
  /** See `Protocol.needsAll`. */
  readonly needsAll: boolean;
}

export const quorumsOf = (protocol: Protocol, replicas: number, options: object): Quorums => ({
  sizes: Array.from({ length: replicas + 1 }, (_, size) => capabilitiesOf(protocol).quorumSize(size, options)),
  needsAll: capabilitiesOf(protocol).needsAll(replicas, options),
});

export const majorities: Quorums = { sizes: [], needsAll: false };

export const quorumSizeOf = ({ sizes }: Quorums, members: ReplicaSet): number =>
  sizes[sizeOf(members)] ?? majorityOf(sizeOf(members));

export const hasQuorum = (quorums: Quorums, members: ReplicaSet, down: ReplicaSet): boolean =>
  sizeOf((members & ~down) as ReplicaSet) >= quorumSizeOf(quorums, members);

/**
 * Returns why a change from `before` to `after` has no reachable quorum, or null if it has one. An old member must be
 * linked with a quorum of the old and of the new members to decide the change, and a new member with a quorum of the new
 * ones to lead afterwards. `reaches` has, by replica, the peers that its messages get to, or null if it does not answer.
 */
export const missingQuorum = (
  quorums: Quorums,
  before: ReplicaSet,
  after: ReplicaSet,
  reaches: readonly (ReplicaSet | null)[],
): string | null => {
  const answers = (replica: ReplicaId): boolean => reaches[replica] !== null;
  const hears = (from: ReplicaId, to: ReplicaId): boolean =>
    answers(from) && (from === to || hasReplica(reaches[from]!, to));
  const linked = (leader: ReplicaId, members: ReplicaSet): ReplicaSet =>
    replicaSetOf(membersOf(members).filter((member) => hears(leader, member) && hears(member, leader)));
  // Between equally large groups, links to other replicas, such as spares, tell which side is cut off.
  const reach = (leader: ReplicaId): number => sizeOf(linked(leader, firstReplicas(reaches.length)));
  const lack = (which: string, members: ReplicaSet, leaders: readonly ReplicaId[]): string | null => {
    const best = leaders
      .toSorted((a, b) => reach(b) - reach(a))
      .map((leader) => linked(leader, members))
      .reduce((a, b) => (sizeOf(b) > sizeOf(a) ? b : a), noReplicas);
    const needed = quorumSizeOf(quorums, members);
    if (sizeOf(best) >= needed) return null;
    const absent = membersOf((members & ~best) as ReplicaSet).map(
      (replica) => `replica ${replica} ${answers(replica) ? "is cut off" : "does not answer"}`,
    );
    return `the ${which} members ${membersOf(members).join(",")} have no quorum (${sizeOf(best)} reachable, ${needed} needed): ${absent.join(", ")}`;
  };
  const deciders = membersOf(before).filter((leader) => lack("current", before, [leader]) === null);
  return (
    lack("current", before, membersOf(before)) ?? lack("new", after, membersOf(after)) ?? lack("new", after, deciders)
  );
};
