/**
 * Derives what may have happened to an instance from a majority's replies to Prepare (Figure 3, §4.4). README.md argues
 * each case.
 */
import { membersOf, replicaSetOf, sameDeps, type Ballot, type Command, type ReplicaId } from "paxbench";
import type { PriorVote } from "./messages.ts";

/** Maps each replica to its vote from before it joined the ballot, or to null if it had not voted. */
export type Answers = ReadonlyMap<ReplicaId, PriorVote | null>;

export type RecoveryCase =
  /** A replica has accepted this vote. A majority may have, so no other value is safe. */
  | { readonly type: "accepted"; readonly vote: PriorVote }
  /** No replica of the majority knows the instance, so its command cannot have been committed. */
  | { readonly type: "unknown" }
  /** The command was not committed on either path. Phase 1 is repeated, without the fast path. */
  | { readonly type: "open"; readonly command: Command }
  /** The command may have been committed on the fast path with these attributes. */
  | { readonly type: "maybeFast"; readonly vote: PriorVote }
  /**
   * The command may have been committed on the fast path, but only silent members of the fast quorum know its
   * attributes.
   */
  | { readonly type: "hidden" };

/** `initial` is the command leader's ballot, the only one that has a fast path. */
export const recoveryCaseOf = (answers: Answers, leader: ReplicaId, initial: Ballot): RecoveryCase => {
  const votes = [...answers.values()].filter((vote) => vote !== null);
  const accepted = votes.filter((vote) => vote.accepted);
  if (accepted.length > 0) {
    return { type: "accepted", vote: accepted.reduce((a, b) => (b.votedBallot > a.votedBallot ? b : a)) };
  }
  const [known] = votes;
  if (known === undefined) return { type: "unknown" };
  const open: RecoveryCase = { type: "open", command: known.command };
  // The command leader has not committed the instance, and counts no more replies now that it has joined this ballot.
  // The same holds if it has lost the instance, because a leader's own vote is durable before it commits.
  const own = answers.get(leader);
  if (own === null || own?.forgetful === false) return open;
  // On the fast path, the whole fast quorum sent equal replies and no other replica was asked. A different vote was
  // therefore requested later, or by a recovery that had found the instance open.
  if (votes.some(({ votedBallot }) => votedBallot !== initial)) return open;
  if (membersOf(known.quorum).some((member) => answers.get(member) === null)) return open;
  // The leader's own vote is only a subset of the replies. In a cluster of one it is the only vote.
  const replies = known.quorum === replicaSetOf([leader]) ? votes : votes.filter((vote) => vote !== own);
  const [reply] = replies;
  if (reply === undefined) return { type: "hidden" };
  const isSame = replies.every(({ seq, deps }) => seq === reply.seq && sameDeps(deps, reply.deps));
  return isSame ? { type: "maybeFast", vote: reply } : open;
};
