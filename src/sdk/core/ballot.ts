/** Ballot numbers, as in Paxos: totally ordered, and each owned by one proposer. */
import type { ReplicaId } from "./ids.ts";

declare const ballot: unique symbol;
/**
 * A (round, proposer) pair encoded as `round × 32 + proposer`, so `<` compares ballots and no two proposers share one.
 * Start rounds at 1 if a ballot must differ from `noBallot`.
 */
export type Ballot = number & { readonly [ballot]: true };

/** This is lower than every ballot of round 1 and later. */
export const noBallot = 0 as Ballot;

export const ballotOf = (round: number, proposer: ReplicaId): Ballot => (round * 32 + proposer) as Ballot;
export const roundOf = (ballot: Ballot): number => Math.floor(ballot / 32);
export const proposerOf = (ballot: Ballot): ReplicaId => ballot % 32;

/** Returns the ballot of `proposer` in the round after that of `ballot`. */
export const nextBallot = (ballot: Ballot, proposer: ReplicaId): Ballot => ballotOf(roundOf(ballot) + 1, proposer);
