/** The proposals that a replica has in flight, as a command leader or in a recovery. */
import { byteSizeOf, type Command } from "../../core/command.ts";
import { hasReplica, noReplicas, withReplica, type Micros, type ReplicaSet } from "../../core/ids.ts";
import { mebibyte } from "../../core/option.ts";
import { instanceOfKey, instanceKey } from "./instance.ts";
import type { InstanceLog } from "./log.ts";
import type { JournalRecord, MessageOf, Vote } from "./messages.ts";

/** The limits on the proposals in flight at one replica. Further commands wait. */
export const maxInFlight = 65_536;
const maxBytesInFlight = 16 * mebibyte;

/** The state of an instance that this replica leads or recovers, until it is committed. */
export interface Proposal {
  /** The vote with which the first phase began. */
  readonly vote: Vote;
  /**
   * The protocol defines the phases, except for `decided`: committed on the fast path, and not announced until that is
   * durable.
   */
  phase: string;
  readonly begun: Micros;
  /** When the phase began, or its messages were last resent. */
  since: Micros;
  /** The replicas to which the last request went, and those that have replied in this phase. */
  asked: ReplicaSet;
  replies: ReplicaSet;
  /** The replicas that have voted for the command in any phase. Later messages to them can omit it. */
  voters: ReplicaSet;
  /** The attributes merged from the replies so far. These are what is accepted and committed. */
  seq: number;
  deps: readonly number[];
}

/** Returns the replicas that have not replied to the last request. */
export const owing = ({ asked, replies }: Proposal): ReplicaSet => (asked & ~replies) as ReplicaSet;

/** The proposals in flight, by instance key. */
export class Proposals<P extends Proposal = Proposal> {
  readonly #proposals = new Map<number, P>();
  #bytes = 0;
  /**
   * The leaders whose instances have ever been in the map. This is usually only this replica, which saves a lookup for
   * the commits of all others.
   */
  #leaders = noReplicas;

  get size(): number {
    return this.#proposals.size;
  }

  get areFull(): boolean {
    return this.#proposals.size >= maxInFlight || this.#bytes >= maxBytesInFlight;
  }

  get(key: number): P | undefined {
    return hasReplica(this.#leaders, instanceOfKey(key).leader) ? this.#proposals.get(key) : undefined;
  }

  values(): Iterable<P> {
    return this.#proposals.values();
  }

  /** Replaces an earlier proposal for the same instance, which exists if a recovery starts over. */
  add(proposal: P): void {
    const { leader, number, command } = proposal.vote;
    const key = instanceKey(leader, number);
    const before = this.#proposals.get(key);
    if (before !== undefined) this.#bytes -= byteSizeOf(before.vote.command);
    this.#bytes += byteSizeOf(command);
    this.#leaders = withReplica(this.#leaders, leader);
    this.#proposals.set(key, proposal);
  }

  /** Drops the proposals whose instances a snapshot covers. They were decided elsewhere. */
  forgetTrimmed(log: InstanceLog): void {
    for (const proposal of this.#proposals.values())
      if (log.isTrimmed(proposal.vote.leader, proposal.vote.number)) this.remove(proposal);
  }

  /** Yields the commits that are in the journal but not yet in the log. */
  *decided(): Generator<JournalRecord> {
    for (const proposal of this.#proposals.values())
      if (proposal.phase === "decided") yield { type: "committed", ...decidedOf(proposal) };
  }

  /** The proposal must be in the map. */
  remove({ vote: { leader, number, command } }: P): void {
    this.#proposals.delete(instanceKey(leader, number));
    this.#bytes -= byteSizeOf(command);
  }
}

/** Returns the proposal's outcome: its command with the merged attributes. */
export const decidedOf = ({ vote: { leader, number, ballot, command }, seq, deps }: Proposal): Vote => ({
  leader,
  number,
  ballot,
  command,
  seq,
  deps,
});

export const commitOf = (
  { vote: { leader, number }, seq, deps }: Proposal,
  command: Command | null,
): MessageOf<"commit"> => ({ type: "commit", leader, number, command, seq, deps });
