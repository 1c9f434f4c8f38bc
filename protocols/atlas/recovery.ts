/** Algorithm 2: a new coordinator finishes a command. README.md argues the cases of `outcomeOf`. */
import {
  hasReplica,
  instanceKey,
  nextBallot,
  noop,
  noReplicas,
  replicaSetOf,
  sizeOf,
  type Ballot,
  type Command,
  type Env,
  type Instance,
  type InstanceSpace,
  type Micros,
  type ReplicaId,
  type ReplicaSet,
  type Vote,
} from "paxbench";
import type { MessageOf, Output, Report } from "./messages.ts";
import { unionOf, type Proposal } from "./proposal.ts";

interface Attempt {
  readonly leader: ReplicaId;
  readonly number: number;
  readonly ballot: Ballot;
  /** When MRec was last sent to all replicas that have not replied. */
  since: Micros;
  readonly answers: Map<ReplicaId, Report | null>;
  command: Command | null;
}

type Outcome = Pick<Vote, "command" | "seq" | "deps">;

/**
 * Returns the value to propose, given n-f replies. Returns null if some replicas must first be sent the command, and
 * report its conflicts.
 */
const outcomeOf = ({ leader, answers }: Attempt, nothing: Outcome): Outcome | null => {
  const reports = [...answers.values()].filter((report) => report !== null);
  const accepted = reports.filter((report) => report.accepted !== null);
  if (accepted.length > 0) return accepted.reduce((a, b) => (b.accepted! > a.accepted! ? b : a));
  const collected = reports.find(({ quorum }) => quorum !== noReplicas);
  if (collected === undefined) return nothing;
  const counted = [...answers].filter(([from]) => answers.has(leader) || hasReplica(collected.quorum, from));
  if (counted.some(([, report]) => report === null)) return null;
  return { ...collected, deps: unionOf(counted.map(([, report]) => report!.deps)) };
};

/** The rare states of recovery, one for each case of `outcomeOf`. */
export const recoveryProbes = {
  accepted: "recovery finds an accepted vote",
  nothing: "recovery proposes a no-op",
  withCoordinator: "recovery with the coordinator",
  withoutCoordinator: "recovery of a possible fast commit",
  askAgain: "recovery asks again for conflicts",
} as const;

const probeOf = ({ leader, answers }: Attempt, outcome: Outcome | null): string => {
  if (outcome === null) return recoveryProbes.askAgain;
  if ([...answers.values()].some((report) => report !== null && report.accepted !== null))
    return recoveryProbes.accepted;
  if (outcome.command.id === noop.id) return recoveryProbes.nothing;
  return answers.has(leader) ? recoveryProbes.withCoordinator : recoveryProbes.withoutCoordinator;
};

const reportOf = ({ command, seq, deps, quorum, status, votedBallot }: Instance): Report => ({
  command,
  seq,
  deps,
  quorum,
  accepted: status === "accepted" ? votedBallot : null,
});

export class Recovery {
  readonly #env: Env;
  readonly #effects: Output;
  readonly #space: InstanceSpace<Proposal>;
  readonly #quorum: number;
  readonly #runConsensus: (vote: Vote) => void;
  /** Holds the running attempt for each instance key. */
  readonly #attempts = new Map<number, Attempt>();

  constructor(
    env: Env,
    effects: Output,
    space: InstanceSpace<Proposal>,
    quorum: number,
    runConsensus: (vote: Vote) => void,
  ) {
    this.#env = env;
    this.#effects = effects;
    this.#space = space;
    this.#quorum = quorum;
    this.#runConsensus = runConsensus;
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

  /** The paper's recover(id). */
  takeOver(leader: ReplicaId, number: number): void {
    const ballot = nextBallot(this.#space.ballotOf(leader, number), this.#env.self);
    const known = this.#space.instanceAt(leader, number)?.command ?? noop;
    const command = known.id === noop.id ? null : known;
    const attempt = { leader, number, ballot, since: this.#env.now, answers: new Map(), command };
    this.#attempts.set(instanceKey(leader, number), attempt);
    this.#space.backOff(instanceKey(leader, number), 1);
    // The ballot is durable before MRec leaves, so this replica cannot use it for another value after a restart.
    this.#space.join(leader, number, ballot);
    this.#ask(this.#env.everyone, attempt);
  }

  onRecover(from: ReplicaId, { leader, number, ballot, command }: MessageOf<"recover">): void {
    if (this.#space.replyIfStale(from, leader, number, ballot)) return;
    if (ballot > this.#space.ballotOf(leader, number)) this.#space.backOff(instanceKey(leader, number));
    this.#space.join(leader, number, ballot);
    let instance = this.#space.instanceAt(leader, number);
    if (instance === undefined && command !== null)
      instance = this.#space.preAccept(
        { leader, number, ballot, command, ...this.#space.attributesOf(command) },
        noReplicas,
      );
    const report = instance === undefined ? null : reportOf(instance);
    this.#effects.send(from, { type: "recoverAck", leader, number, ballot, report });
  }

  onRecoverAck(from: ReplicaId, { leader, number, ballot, report }: MessageOf<"recoverAck">): void {
    const attempt = this.#attempt(leader, number);
    if (attempt?.ballot !== ballot) return;
    const { answers } = attempt;
    answers.set(from, report);
    if (report?.accepted === null) attempt.command = report.command;
    if (answers.size < this.#quorum) return;
    const outcome = outcomeOf(attempt, { command: noop, seq: 0, deps: this.#env.nearest.map(() => 0) });
    this.#env.probe?.(probeOf(attempt, outcome));
    if (outcome === null) {
      for (const [replica, answer] of answers) if (answer === null) answers.delete(replica);
      return this.#ask(this.#env.everyone, attempt);
    }
    this.cancel(instanceKey(leader, number));
    this.#runConsensus({ leader, number, ballot, command: outcome.command, seq: outcome.seq, deps: outcome.deps });
  }

  /** Resends MRec in the same ballot, because disks may be slow, and a higher one would waste the syncs in progress. */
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

  #ask(replicas: ReplicaSet, { leader, number, ballot, command, answers }: Attempt): void {
    const silent = (replicas & ~replicaSetOf([...answers.keys()])) as ReplicaSet;
    this.#effects.broadcast(silent, { type: "recover", leader, number, ballot, command });
  }

  /** Returns undefined if a higher ballot has preempted the attempt. */
  #attempt(leader: ReplicaId, number: number): Attempt | undefined {
    const attempt = this.#attempts.get(instanceKey(leader, number));
    return attempt?.ballot === this.#space.ballotOf(leader, number) ? attempt : undefined;
  }
}
