import {
  hasReplica,
  mebibyte,
  noReplicas,
  weightOf,
  withReplica,
  type Command,
  type Micros,
  type ReplicaSet,
} from "paxbench";
import { cellOf, instanceKey } from "./instance.ts";
import type { InstanceLog } from "./log.ts";
import type { JournalRecord, MessageOf, Vote } from "./messages.ts";

/** Instances that a replica may have under way at once, and about how many bytes; further commands wait. */
const maxInFlight = 4096;
const maxBytesInFlight = 16 * mebibyte;

/** What a command leader keeps of an own instance until it is committed; likewise who recovers another's. */
export interface Proposal {
  /** As phase 1 began, or phase 2 where recovery begins with that. */
  readonly vote: Vote;
  /** `decided`: committed on the fast path, and told to nobody until the journal has it. */
  phase: "preAccept" | "accept" | "decided";
  readonly begun: Micros;
  /** When the phase began, or its messages were last sent again. */
  since: Micros;
  /** Who was asked last, and who answered in this phase. */
  asked: ReplicaSet;
  replies: ReplicaSet;
  /** Who has voted for the command, in any phase, and so need not be told it again. */
  voters: ReplicaSet;
  /** The union of the attributes of phase 1, the leader's own included; what phase 2 and Commit are about. */
  seq: number;
  deps: readonly number[];
  /** The replies of phase 1 were all alike. */
  identical: boolean;
  /** Whose instances the replies covered, and the leader itself when it chose its deps; see `preAcceptOk`. */
  covered: ReplicaSet;
  readonly coveredByLeader: ReplicaSet;
  /** The fast quorum, which the PreAccepts went to. */
  readonly quorum: ReplicaSet;
  /** They went to nobody else: the fast path is open. */
  thrifty: boolean;
}

/** At the start of its first phase. Without a `quorum`: recovery's, which has no fast path. */
export const proposalOf = (vote: Vote, quorum: ReplicaSet, coveredByLeader: ReplicaSet, now: Micros): Proposal => ({
  vote,
  phase: "preAccept",
  begun: now,
  since: now,
  asked: noReplicas,
  replies: noReplicas,
  voters: noReplicas,
  seq: vote.seq,
  deps: vote.deps,
  identical: true,
  covered: noReplicas,
  coveredByLeader,
  quorum,
  thrifty: quorum !== noReplicas,
});

/** Who was asked last and has not answered. */
export const owing = ({ asked, replies }: Proposal): ReplicaSet => (asked & ~replies) as ReplicaSet;

/** Those that are under way at a replica, by instance key. */
export class Proposals {
  readonly #proposals = new Map<number, Proposal>();
  #bytes = 0;
  /** Whose instances were ever among them: mostly this replica's alone, and the commits of others need no look. */
  #leaders = noReplicas;

  get size(): number {
    return this.#proposals.size;
  }

  get areFull(): boolean {
    return this.#proposals.size >= maxInFlight || this.#bytes >= maxBytesInFlight;
  }

  get(key: number): Proposal | undefined {
    return hasReplica(this.#leaders, cellOf(key).leader) ? this.#proposals.get(key) : undefined;
  }

  values(): Iterable<Proposal> {
    return this.#proposals.values();
  }

  /** In place of one that is there, if recovery begins again with the instance. */
  add(proposal: Proposal): void {
    const { leader, number, command } = proposal.vote;
    const key = instanceKey(leader, number);
    const before = this.#proposals.get(key);
    if (before !== undefined) this.#bytes -= weightOf(before.vote.command);
    this.#bytes += weightOf(command);
    this.#leaders = withReplica(this.#leaders, leader);
    this.#proposals.set(key, proposal);
  }

  /** The log has got another beginning: what is before that was decided elsewhere. */
  forgetTrimmed(log: InstanceLog): void {
    for (const proposal of this.#proposals.values())
      if (log.isTrimmed(proposal.vote.leader, proposal.vote.number)) this.remove(proposal);
  }

  /** Commits that are in the journal, and not yet in the log. */
  *decided(): Generator<JournalRecord> {
    for (const proposal of this.#proposals.values())
      if (proposal.phase === "decided") yield { type: "committed", ...decidedOf(proposal) };
  }

  /** It is there. */
  remove({ vote: { leader, number, command } }: Proposal): void {
    this.#proposals.delete(instanceKey(leader, number));
    this.#bytes -= weightOf(command);
  }
}

// Written out, for each command: what is spread into another shape is copied by the runtime, property by property.

/** What comes of it: the command with the attributes of phase 1. */
export const decidedOf = ({ vote: { leader, number, ballot, command }, seq, deps }: Proposal): Vote => ({
  leader,
  number,
  ballot,
  command,
  seq,
  deps,
});

export const preAcceptOf = ({
  vote: { leader, number, ballot, command, seq, deps },
  quorum,
}: Proposal): MessageOf<"preAccept"> => ({ type: "preAccept", leader, number, ballot, command, seq, deps, quorum });

export const acceptOf = (
  { vote: { leader, number, ballot }, seq, deps }: Proposal,
  command: Command | null,
): MessageOf<"accept"> => ({ type: "accept", leader, number, ballot, command, seq, deps });

export const commitOf = (
  { vote: { leader, number }, seq, deps }: Proposal,
  command: Command | null,
): MessageOf<"commit"> => ({ type: "commit", leader, number, command, seq, deps });
