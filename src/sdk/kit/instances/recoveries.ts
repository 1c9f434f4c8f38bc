/** Phase 1 of Paxos for single instances: takes a higher ballot, and collects the reports of a quorum. */
import { nextBallot, type Ballot } from "../../core/ballot.ts";
import { replicaSetOf, sizeOf, type Micros, type ReplicaId, type ReplicaSet } from "../../core/ids.ts";
import type { Env } from "../../core/protocol.ts";
import { instanceKey } from "./instance.ts";
import type { Proposal } from "./proposals.ts";
import type { InstanceSpace } from "./space.ts";

interface InBallot {
  readonly leader: ReplicaId;
  readonly number: number;
  readonly ballot: Ballot;
}

export interface RecoveryAttempt<R> extends InBallot {
  /** The report of each replica that has replied. It is null if that replica does not know the command. */
  readonly answers: Map<ReplicaId, R | null>;
  /** When the request was last sent to all replicas that have not replied. */
  since: Micros;
}

/** `R` is what a replica reports about an instance. */
export class Recoveries<R> {
  readonly #env: Env;
  readonly #space: InstanceSpace<Proposal>;
  readonly #quorum: number;
  readonly #send: (to: ReplicaSet, attempt: RecoveryAttempt<R>) => void;
  /** Holds the running attempt for each instance key. */
  readonly #attempts = new Map<number, RecoveryAttempt<R>>();

  /** `send` sends the protocol's request. */
  constructor(
    env: Env,
    space: InstanceSpace<Proposal>,
    quorum: number,
    send: (to: ReplicaSet, attempt: RecoveryAttempt<R>) => void,
  ) {
    this.#env = env;
    this.#space = space;
    this.#quorum = quorum;
    this.#send = send;
  }

  /** With fewer reachable replicas than a recovery quorum, an attempt would only preempt others. */
  get isPossible(): boolean {
    return sizeOf(this.#space.reachable) + 1 >= this.#quorum;
  }

  /** Takes an instance over, unless this replica or another is working on it. */
  recover(leader: ReplicaId, number: number): void {
    if (this.#space.isCommitted(leader, number) || this.#space.isProposing(leader, number)) return;
    const isFree =
      this.#attempt(leader, number) === undefined && !this.#space.isBackingOff(instanceKey(leader, number));
    if (isFree && this.isPossible) this.takeOver(leader, number);
  }

  takeOver(leader: ReplicaId, number: number): void {
    const ballot = nextBallot(this.#space.ballotOf(leader, number), this.#env.self);
    const attempt = { leader, number, ballot, since: this.#env.now, answers: new Map() };
    this.#attempts.set(instanceKey(leader, number), attempt);
    this.#space.backOff(instanceKey(leader, number), 1);
    // The ballot is durable before the request leaves, so this replica cannot use it for another value after a restart.
    this.#space.join(leader, number, ballot);
    this.#ask(this.#env.everyone, attempt);
  }

  /** Joins the ballot of a request. Returns false if the request is stale, which has then been replied to. */
  join(from: ReplicaId, { leader, number, ballot }: InBallot): boolean {
    if (this.#space.replyIfStale(from, leader, number, ballot)) return false;
    if (ballot > this.#space.ballotOf(leader, number)) this.#space.backOff(instanceKey(leader, number));
    this.#space.join(leader, number, ballot);
    return true;
  }

  /** Counts a reply. Returns its attempt if that has a quorum of replies. */
  count(from: ReplicaId, { leader, number, ballot }: InBallot, report: R | null): RecoveryAttempt<R> | undefined {
    const attempt = this.#attempt(leader, number);
    if (attempt?.ballot !== ballot) return undefined;
    return attempt.answers.set(from, report).size >= this.#quorum ? attempt : undefined;
  }

  /** Discards the replies of the replicas that did not know the command, and asks them again. */
  askUninformed(attempt: RecoveryAttempt<R>): void {
    for (const [replica, report] of attempt.answers) if (report === null) attempt.answers.delete(replica);
    this.#ask(this.#env.everyone, attempt);
  }

  /** Resends requests in the same ballot, because disks may be slow, and a higher one would waste the syncs in progress. */
  askAgain(peers: ReplicaSet, askedBy: Micros): void {
    for (const attempt of this.#attempts.values()) {
      if (attempt.since > askedBy || this.#attempt(attempt.leader, attempt.number) === undefined) continue;
      if (peers === this.#env.others) attempt.since = this.#env.now;
      this.#ask(peers, attempt);
    }
  }

  cancel(key: number): void {
    this.#attempts.delete(key);
  }

  #ask(replicas: ReplicaSet, attempt: RecoveryAttempt<R>): void {
    this.#send((replicas & ~replicaSetOf([...attempt.answers.keys()])) as ReplicaSet, attempt);
  }

  /** Returns undefined if a higher ballot has preempted the attempt. */
  #attempt(leader: ReplicaId, number: number): RecoveryAttempt<R> | undefined {
    const attempt = this.#attempts.get(instanceKey(leader, number));
    return attempt?.ballot === this.#space.ballotOf(leader, number) ? attempt : undefined;
  }
}
