import { majorityOf, sizeOf, type ReplicaSet } from "../core/ids.ts";
import type { Protocol } from "../core/protocol.ts";

/** What a protocol needs to make progress, as plain data that can cross threads and processes. */
export interface Quorums {
  /** By the number of members: how many of them must be up to elect a leader and to decide. */
  readonly sizes: readonly number[];
  /** See `Protocol.needsAll`. */
  readonly needsAll: boolean;
}

export const quorumsOf = (
  protocol: Protocol & { quorumSize?(members: number, options: object): number },
  replicas: number,
  options: object,
): Quorums => ({
  sizes: Array.from({ length: replicas + 1 }, (_, size) => protocol.quorumSize?.(size, options) ?? majorityOf(size)),
  needsAll: protocol.needsAll?.(options, replicas) ?? false,
});

export const majorities: Quorums = { sizes: [], needsAll: false };

export const quorumSizeOf = ({ sizes }: Quorums, members: ReplicaSet): number =>
  sizes[sizeOf(members)] ?? majorityOf(sizeOf(members));

export const hasQuorum = (quorums: Quorums, members: ReplicaSet, down: ReplicaSet): boolean =>
  sizeOf((members & ~down) as ReplicaSet) >= quorumSizeOf(quorums, members);
