import { proposerOf } from "../../core/ballot.ts";
import { hasReplica, noReplicas, replicaSetOf, type ReplicaId, type ReplicaSet } from "../../core/ids.ts";
import type { Env } from "../../core/protocol.ts";
import type { CatchUp } from "./catch-up.ts";
import type { Leadership } from "./leadership.ts";
import type { LogCompaction } from "./log-compaction.ts";
import type { InstanceLog } from "./log.ts";
import type { MessageOf, Output, Vote } from "./messages.ts";
import type { Peers } from "./peers.ts";
import { owing, type Proposals, type Proposal } from "./proposals.ts";
import type { Proposer } from "./proposer.ts";
import { Quorate } from "./quorate.ts";
import type { RecoveryQueue } from "./recovery-queue.ts";

interface Parts<P extends Proposal> {
  readonly proposer: Proposer<P>;
  readonly log: InstanceLog;
  readonly proposals: Proposals<P>;
  readonly leadership: Leadership<P>;
  readonly peers: Peers;
  readonly catchUp: CatchUp;
  readonly compaction: LogCompaction;
  readonly recoveryQueue: RecoveryQueue;
}

/**
 * Reacts to failures: it decides which instances this replica recovers, and when (README.md, "Failures"). The
 * protocol does the recovery itself, and its ballots keep it safe even if this class decides wrongly.
 */
export class RecoveryScheduler<P extends Proposal> {
  readonly #env: Env;
  readonly #effects: Output;
  readonly #proposer: Proposer<P>;
  readonly #log: InstanceLog;
  readonly #proposals: Proposals<P>;
  readonly #leadership: Leadership<P>;
  readonly #peers: Peers;
  readonly #catchUp: CatchUp;
  readonly #compaction: LogCompaction;
  readonly #recoveryQueue: RecoveryQueue;
  readonly #quorate: Quorate;
  /** The peers that were reachable at the last `review`. */
  #reachable: ReplicaSet;

  constructor(env: Env, effects: Output, parts: Parts<P>, recoveryQuorum: number) {
    this.#env = env;
    this.#effects = effects;
    this.#proposer = parts.proposer;
    this.#log = parts.log;
    this.#proposals = parts.proposals;
    this.#leadership = parts.leadership;
    this.#peers = parts.peers;
    this.#catchUp = parts.catchUp;
    this.#compaction = parts.compaction;
    this.#recoveryQueue = parts.recoveryQueue;
    this.#quorate = new Quorate(env, parts.peers, recoveryQuorum);
    this.#reachable = parts.peers.reachable;
  }

  /** The reachable peers that are quorate. */
  get awaited(): ReplicaSet {
    return (this.#peers.reachable & this.#quorate.all) as ReplicaSet;
  }

  get needsReview(): boolean {
    return this.#peers.reachable !== this.#reachable;
  }

  tick(): void {
    this.#quorate.tick();
  }

  /** Repeats this replica's report while a failure lasts, because reports may be lost. */
  sweep(): void {
    if (this.#quorate.isDegraded) this.#report(this.#env.others, true);
  }

  /** A commit makes room for another recovery, and its dependencies may name instances that are due. */
  onCommitted({ leader, number, deps }: Vote): void {
    const hasRoom = this.#recoveryQueue.committed(leader, number);
    if (this.#recoveryQueue.noteReferenced(deps) || hasRoom) this.recoverDue();
  }

  /** Reacts to changes in the failure detector since the last call. Returns whether it has called `takeOver`. */
  review(): boolean {
    const { all } = this.#quorate;
    const [before, { reachable, silent }] = [this.#reachable, this.#peers];
    this.#reachable = reachable;
    this.#quorate.update();
    // Reports to and from a peer that was unreachable may have been lost.
    const returned = (reachable & ~before) as ReplicaSet;
    this.#report(returned, true);
    if (this.#quorate.takeChange()) this.#report((this.#env.others & ~returned) as ReplicaSet, false);
    if ((before & silent) !== 0) this.#askOthers((before & silent) as ReplicaSet);
    if ((before & all & ~this.awaited) !== 0) this.#proposer.stopWaiting?.();
    if (reachable === before && this.#quorate.all === all) return false;
    this.takeOver();
    return true;
  }

  /** Resends the proposals that wait for a newly suspected peer, so they need not run into their own timeouts. */
  #askOthers(suspected: ReplicaSet): void {
    for (const proposal of this.#proposals.values()) {
      if ((owing(proposal) & suspected) === 0 || proposal.since === this.#env.now) continue;
      if (this.#leadership.has(proposal)) this.#proposer.askAgain(proposal);
    }
  }

  #report(to: ReplicaSet, reply: boolean): void {
    if (to === noReplicas) return;
    const known = this.#env.nearest.map((_, leader) => this.#log.last(leader));
    const { executedByAll } = this.#compaction;
    // The report waits for the journal: after a restart this replica must not reuse an instance that it has named here.
    this.#effects.broadcast(to, { type: "reach", quorate: this.#quorate.report, known, executedByAll, reply });
  }

  onReach(from: ReplicaId, { quorate, known, executedByAll, reply }: MessageOf<"reach">): void {
    this.#log.heard(known);
    this.#quorate.onReport(from, quorate);
    this.#peers.reported(from, quorate);
    if (!this.review() && this.#recoveryQueue.noteReferenced(known)) this.recoverDue();
    if (reply) this.#report(replicaSetOf([from]), false);
    this.#compaction.onExecutedByAll(executedByAll);
  }

  /** Recovers the instances that no other replica will finish, and asks for the commits that will not be sent here. */
  takeOver(): void {
    const { self, everyone, others } = this.#env;
    const { all, leadersToRecover } = this.#quorate;
    const { reachable } = this.#peers;
    this.#recoveryQueue.adopt(this.#catchUp.isInformed ? leadersToRecover : noReplicas);
    if (all === everyone && reachable === others) return;
    if (leadersToRecover !== noReplicas) this.recoverDue();
    if (hasReplica(all, self)) {
      for (const instance of this.#log.between(self, this.#log.committed[self]! + 1))
        if (!instance.isCommitted && this.isOrphaned(instance)) this.#proposer.recover(self, instance.number);
    }
    const unheard = (others & ~reachable) as ReplicaSet;
    const missed = this.#recoveryQueue.heard.map((last, q) =>
      hasReplica(unheard, q) || !hasReplica(all, q) ? last : 0,
    );
    if ((unheard & all) === 0 && missed.every((last, q) => last <= this.#log.committed[q]!)) return;
    this.#catchUp.miss(missed);
    this.#catchUp.ask(reachable);
  }

  /** Returns whether another replica holds the instance's highest ballot and is unable to finish it. */
  isOrphaned({ leader, number }: { leader: ReplicaId; number: number }): boolean {
    const owner = proposerOf(this.#log.ballotOf(leader, number));
    return owner !== this.#env.self && !hasReplica(this.#quorate.all, owner);
  }

  recoverDue(): void {
    for (const { leader, number } of this.#recoveryQueue.takeDue()) this.#proposer.recover(leader, number);
  }
}
