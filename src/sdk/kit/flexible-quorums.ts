/**
 * Quorum sizes for protocols with a leader, after H. Howard, D. Malkhi, A. Spiegelman, "Flexible Paxos: Quorum
 * Intersection Revisited" (OPODIS 2016). Every quorum that elects a leader (phase 1) must intersect every quorum that
 * decides (phase 2). Neither has to be a majority.
 */
import type { ClosedForm, Distances } from "../core/closed-form.ts";
import { UsageError } from "../core/errors.ts";
import { majorityOf } from "../core/ids.ts";
import { wholeNumber } from "../core/option.ts";

/** Spread these into a protocol's options. */
export const quorumOptions = {
  phase2Quorum: {
    ...wholeNumber(0, 0, 31, "Flexible Paxos: q replicas decide, and n+1-q elect a leader; 0 means majorities"),
    // `fuzz` mostly tries majorities, because they let it leave the most replicas down.
    tries: [0, 0, 0, 0, 1, 2, 3],
  },
};

/** Returns how many of the members must vote for a decision. `option` is the value of `phase2Quorum`. */
export const phase2QuorumOf = (members: number, option: number): number =>
  option === 0 ? majorityOf(members) : Math.min(option, members);

export const phase1QuorumOf = (members: number, option: number): number =>
  option === 0 ? majorityOf(members) : members + 1 - phase2QuorumOf(members, option);

/** Returns the larger of the two quorums, for `Protocol.quorumSize`. */
export const quorumSizeOf = (members: number, { phase2Quorum }: { readonly phase2Quorum: number }): number =>
  Math.max(phase1QuorumOf(members, phase2Quorum), phase2QuorumOf(members, phase2Quorum));

/** Throws a `UsageError` if the option `phase2Quorum` is too large. Call it from `Protocol.validate`. */
export const validateQuorums = (protocol: string, replicas: number, option: number): void => {
  if (option > replicas)
    throw new UsageError(`${protocol}: phase2Quorum=${option}: allowed: at most the ${replicas} replicas`);
};

/**
 * Returns the theoretical latencies of a protocol whose leader decides and then tells the followers, and that uses
 * `Reads`.
 */
export const closedFormWithLeader = (
  distances: Distances,
  { phase2Quorum }: { readonly phase2Quorum: number },
): ClosedForm => {
  const { replicas, self, leader, oneWay, quorumTrip } = distances;
  const lease = oneWay(self, leader) + oneWay(leader, self);
  const log = lease + quorumTrip(leader, phase2QuorumOf(replicas, phase2Quorum));
  return { log, index: log, lease, quorum: quorumTrip(self, phase1QuorumOf(replicas, phase2Quorum)) };
};
