import type { Ballot } from "../../core/ballot.ts";
import type { ReplicaId } from "../../core/ids.ts";
import type { Outbox } from "../../core/protocol.ts";
import { instanceKey, isCommitted } from "./instance.ts";
import type { InstanceLog } from "./log.ts";
import type { Message } from "./messages.ts";
import type { Proposal, Proposals } from "./proposals.ts";

/** Checks ballots: whether this replica still leads a proposal, and whether a peer's request is stale. */
export class Leadership<P extends Proposal> {
  readonly #effects: Outbox<Message>;
  readonly #log: InstanceLog;
  readonly #proposals: Proposals<P>;

  constructor(effects: Outbox<Message>, log: InstanceLog, proposals: Proposals<P>) {
    this.#effects = effects;
    this.#log = log;
    this.#proposals = proposals;
  }

  /**
   * Returns whether the proposal is current. A replica that has joined a higher ballot no longer leads the instance.
   */
  has({ vote }: P): boolean {
    return vote.ballot === this.#log.ballotOf(vote.leader, vote.number);
  }

  /** Returns whether this replica has a proposal in the instance's highest ballot. */
  isProposing(leader: ReplicaId, number: number): boolean {
    const proposal = this.#proposals.get(instanceKey(leader, number));
    return proposal !== undefined && this.has(proposal);
  }

  /** Returns the proposal to which a reply belongs, or undefined if its phase or ballot is over. */
  proposal(leader: ReplicaId, number: number, ballot: Ballot, phase: P["phase"]): P | undefined {
    const proposal = this.#proposals.get(instanceKey(leader, number));
    if (proposal === undefined || proposal.phase !== phase || proposal.vote.ballot !== ballot) return undefined;
    return this.has(proposal) ? proposal : undefined;
  }

  /** If the instance is committed or has a higher ballot, sends the commit or that ballot and returns true. */
  answerTooLate(to: ReplicaId, leader: ReplicaId, number: number, ballot: Ballot): boolean {
    if (this.answerCommitted(to, leader, number)) return true;
    const joined = this.#log.ballotOf(leader, number);
    if (ballot >= joined) return false;
    this.#effects.send(to, { type: "overtaken", leader, number, ballot: joined });
    return true;
  }

  /**
   * If the instance is committed, sends its Commit and returns true. Nothing is sent for a trimmed instance, because
   * the replica that asked has executed it since.
   */
  answerCommitted(to: ReplicaId, leader: ReplicaId, number: number): boolean {
    if (this.#log.isTrimmed(leader, number)) return true;
    const instance = this.#log.at(leader, number);
    if (instance === undefined) return false;
    const proposal = this.#proposals.get(instanceKey(leader, number));
    const isDecided = proposal !== undefined && proposal.phase === "decided";
    if (!isCommitted(instance) && !isDecided) return false;
    const { seq, deps } = isCommitted(instance) ? instance : proposal!;
    this.#effects.send(to, { type: "commit", leader, number, command: instance.command, seq, deps });
    return true;
  }
}
