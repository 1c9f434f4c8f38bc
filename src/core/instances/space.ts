/**
 * What protocols share in which each replica leads instances of its own, and commands are ordered by dependencies: the
 * log, execution of its graph, the journal, catching up, forgetting, snapshots, and when to recover. The protocol says
 * how an instance gets its dependencies. Sections that files of this folder cite are those of I. Moraru, D. Andersen,
 * M. Kaminsky, "There Is More Consensus in Egalitarian Parliaments" (SOSP 2013).
 */
import { invariant } from "../assert.ts";
import { noop, type Command } from "../command.ts";
import { hasReplica, millisecond, replicaSetOf, type Micros, type ReplicaId, type ReplicaSet } from "../ids.ts";
import type { Attributes, Env, Outbox, Status } from "../protocol.ts";
import type { RetentionOptions } from "../retention.ts";
import type { SnapshotOptions } from "../snapshot-transfer.ts";
import { CatchUp } from "./catch-up.ts";
import { forget } from "./commands.ts";
import { Execution } from "./execution.ts";
import { Forgetting } from "./forgetting.ts";
import { cellOf, instanceKey, instanceName, isCommitted, sameDeps } from "./instance.ts";
import { Interference } from "./interference.ts";
import { Leadership } from "./leadership.ts";
import { InstanceLog } from "./log.ts";
import type { Committed, JournalRecord, Message, MessageOf, Output, Vote } from "./messages.ts";
import { Overdue } from "./overdue.ts";
import { Peers } from "./peers.ts";
import { Pending } from "./pending.ts";
import { commitOf, decidedOf, owing, Proposals, type Proposal } from "./proposals.ts";
import { Rests } from "./rests.ts";
import { Snapshots } from "./snapshots.ts";
import { State } from "./state.ts";

/** What the space asks of the protocol. */
export interface Proposer<P> {
  /** Begins the instance `InstanceSpace.next`. `after`: what comes before it in any case. */
  propose(command: Command, after?: Attributes): void;
  /** A replica that was asked has not answered in time, or its link broke. */
  askAgain(proposal: P): void;
  /** The link to a replica that was asked stands again: the question may be lost. */
  askLinked(peer: ReplicaId, proposal: P): void;
  /** An instance has been open for long, and it is this replica's turn to finish it. Called again while it is open. */
  recover(leader: ReplicaId, number: number): void;
  /** An instance for which a rest was begun needs no recovery any more. */
  recovered?(key: number): void;
}

export class InstanceSpace<P extends Proposal> {
  readonly log: InstanceLog;
  readonly interference: Interference;
  readonly state: State;
  readonly proposals = new Proposals<P>();
  readonly leadership: Leadership<P>;
  readonly peers: Peers;
  readonly rests: Rests;
  readonly #env: Env;
  readonly #effects: Output;
  readonly #proposer: Proposer<P>;
  readonly #retry: Micros;
  readonly #execution: Execution;
  readonly #pending: Pending;
  readonly #forgetting: Forgetting;
  readonly #catchUp: CatchUp;
  readonly #overdue: Overdue;
  readonly #snapshots: Snapshots;
  /** The last own instance of earlier lives. */
  #inherited = 0;

  /** `retry`: ms between two sweeps, which have the timer "sweep". */
  constructor(
    env: Env,
    effects: Output,
    options: RetentionOptions & Partial<SnapshotOptions> & { readonly retry: number },
    proposer: Proposer<P>,
  ) {
    this.#env = env;
    this.#effects = effects;
    this.#proposer = proposer;
    this.#retry = options.retry * millisecond;
    this.peers = new Peers(env);
    this.rests = new Rests(env, this.#retry);
    this.log = new InstanceLog(env.replicas);
    this.interference = new Interference(this.log);
    this.#pending = new Pending(env.self, this.interference);
    this.#execution = new Execution(this.log, this.interference, (instance) => {
      this.state.execute(instance);
      this.#pending.executed(instance, env.now);
    });
    this.#forgetting = new Forgetting(env, effects, this.log, options, (deps) => {
      if (!this.peers.majorityInReach) return 0;
      proposer.propose(forget, { seq: 1, deps });
      return this.next - 1;
    });
    this.state = new State(env.self, effects, this.log, this.interference, this.#execution, this.#forgetting);
    this.leadership = new Leadership(effects, this.log, this.proposals);
    this.#catchUp = new CatchUp(env, effects, this.log, this.#retry);
    this.#overdue = new Overdue(env, this.log, this.#execution, this.#catchUp);
    this.#snapshots = new Snapshots(env, effects, this.log, this.#execution, this.state, this.#catchUp, options, {
      learn: (commits) => this.#learn(commits),
      beginAgain: () => this.#beginAgain(),
    });
  }

  /** The number of the next own instance. */
  get next(): number {
    return this.log.lastAnywhere(this.#env.self) + 1;
  }

  restore(journal: Iterable<JournalRecord>): void {
    this.state.restore(journal);
    for (const instance of this.log.all())
      if (instance.leader === this.#env.self && instance.isCommitted) instance.executeBy = 0; // it has waited for a life
  }

  *compacted(): Generator<JournalRecord> {
    yield* this.state.compacted();
    yield* this.proposals.decided();
  }

  start(): void {
    const { self } = this.#env;
    this.#inherited = this.next - 1;
    this.#forgetting.drop();
    this.#overdue.sweep(); // so that the first sweep recovers what an earlier life left open
    // What was committed while this replica was down. A new cluster's replicas have nothing to tell.
    this.#catchUp.ask(this.#env.others);
    for (let number = this.log.committed[self]! + 1; number <= this.#inherited; number++)
      this.#proposer.recover(self, number);
    this.#effects.setTimer("sweep", this.#retry);
  }

  onRequest(command: Command): void {
    // Without a majority in reach an instance would only stand in the way of those who have one.
    if (!this.peers.majorityInReach || !this.#forgetting.retention.makeRoom()) this.#effects.reject(command);
    else if (!this.#pending.mustWait(command, this.#env.now, this.proposals)) this.#proposer.propose(command);
    else if (!this.#pending.add(command, this.#env.now)) this.#effects.reject(command);
  }

  /** What has waited for its turn, or has lost its instance. */
  #proposeOld(command: Command): void {
    if (this.peers.majorityInReach) this.#proposer.propose(command);
    else this.#effects.reject(command);
  }

  /** After each message: commands that waited may have their turn. */
  afterStep(): void {
    if (this.#pending.size > 0) this.#proposePending();
  }

  #proposePending(): void {
    for (const command of this.#pending.take(this.proposals)) this.#proposeOld(command);
  }

  onMessage(from: ReplicaId, message: Exclude<Message, { type: "commit" }>): void {
    switch (message.type) {
      case "overtaken":
        return this.#onOvertaken(message);
      case "learn":
        return this.#catchUp.onLearn(from, message);
      case "learned":
        this.#learn(message.commits);
        this.peers.hasCommitted(from, message.committed);
        return this.#catchUp.answered(from, message);
      case "executed":
        this.log.heard(message.counts);
        return this.#forgetting.retention.onMessage(from, message);
      case "askExecuted":
        // A replica that keeps much has what this one may never have heard of.
        if (from !== this.#env.self) this.#catchUp.ask(replicaSetOf([from]));
        // Execution may have gone on since the last commit, and no commit follows while requests are rejected.
        this.#forgetting.reportExecuted();
        return this.#forgetting.retention.onMessage(from, message);
      case "askState":
      case "snapshotPart":
      case "snapshotReceived":
        return this.#snapshots.onMessage(from, message);
    }
  }

  onTimer(): void {
    this.peers.sweep();
    this.#overdue.sweep();
    this.#recoverOverdue();
    for (const proposal of this.proposals.values()) {
      if (this.#env.now - proposal.since < this.#retry || !this.leadership.has(proposal)) continue;
      this.peers.keptSilent(owing(proposal));
      this.#proposer.askAgain(proposal);
    }
    // The Commit may be lost, and others have it. And whoever is there answers, and so is in reach.
    this.#catchUp.sweep(this.peers.ask(this.#overdue.any), this.#overdue.heardBefore);
    if (!this.peers.majorityInReach) for (const command of this.#pending.takeAll()) this.#effects.reject(command);
    this.#forgetting.sweep();
    this.#snapshots.sweep();
    this.#effects.setTimer("sweep", this.#retry);
  }

  onLink(peer: ReplicaId, up: boolean): void {
    this.peers.link(peer, up, this.log.committed);
    this.#catchUp.link(peer, up);
    this.#snapshots.onLink(peer, up);
    for (const proposal of this.proposals.values()) {
      // What was on its way is lost.
      if (!hasReplica(owing(proposal), peer) || !this.leadership.has(proposal)) continue;
      if (up) this.#proposer.askLinked(peer, proposal);
      else this.#proposer.askAgain(proposal);
    }
  }

  #recoverOverdue(): void {
    for (const { leader, number } of this.#overdue.mine()) this.#proposer.recover(leader, number);
  }

  #onOvertaken({ leader, number, ballot }: MessageOf<"overtaken">): void {
    if (this.log.isCommitted(leader, number) || ballot <= this.log.ballotOf(leader, number)) return;
    this.state.join(leader, number, ballot);
    this.rests.begin(instanceKey(leader, number));
  }

  // --- Commit. ---

  /**
   * The own Commit comes back by message, once it is durable: after a restart this replica knows whether it has committed
   * the instance on the fast path, and recovery may rely on that.
   */
  decideDurably(proposal: P): void {
    proposal.phase = "decided";
    this.state.persistCommit(decidedOf(proposal));
    this.#tell(this.#effects, this.#env.everyone, proposal);
    this.#effects.note("fast", proposal.vote.command.id);
  }

  /** At once, by the command leader or the replica that recovers. */
  decide(proposal: P, path: "fast" | "slow"): void {
    const vote = decidedOf(proposal);
    if (vote.leader === this.#env.self && vote.command.id !== noop.id) this.#effects.note(path, vote.command.id);
    // Ahead of the journal: what is told is decided by votes that are durable.
    this.#tell(this.#effects.ahead, this.#env.others, proposal);
    this.state.persistCommit(vote);
    this.#commit(vote, proposal);
  }

  /** The command goes to those alone who have not voted for it. */
  #tell(outbox: Outbox<Message>, to: ReplicaSet, proposal: P): void {
    const { voters, vote } = proposal;
    outbox.broadcast((to & voters) as ReplicaSet, commitOf(proposal, null));
    outbox.broadcast((to & ~voters) as ReplicaSet, commitOf(proposal, vote.command));
  }

  /** Any replica, on Commit. */
  onCommit({ leader, number, command: told, seq, deps }: MessageOf<"commit"> | Committed): void {
    if (this.log.isTrimmed(leader, number)) return; // late: everybody has executed it
    const instance = this.log.at(leader, number);
    const command = told ?? instance?.command;
    if (command === undefined) return; // its vote is lost with the journal: learned later, like a commit that was lost
    if (isCommitted(instance)) {
      // Stability (§4.2) and Proposition 2 (§4.3.3): an instance is committed with one command and one set of
      // attributes.
      const same = instance.command.id === command.id && instance.seq === seq && sameDeps(instance.deps, deps);
      return invariant(same, `instance ${instanceName(instance.key)} is committed once`);
    }
    const vote = { leader, number, ballot: this.log.ballotOf(leader, number), command, seq, deps };
    const proposal = this.proposals.get(instanceKey(leader, number));
    if (proposal === undefined || proposal.phase !== "decided") this.state.persistCommit(vote);
    this.#commit(vote, proposal);
  }

  #commit(vote: Vote, proposal: P | undefined): void {
    const { leader, number, command } = vote;
    if (proposal !== undefined) this.proposals.remove(proposal);
    this.#endRecovery(instanceKey(leader, number));
    const instance = this.state.commit(vote);
    if (this.#overdue.committed(leader, number)) this.#recoverOverdue();
    if (leader === this.#env.self) {
      const { now } = this.#env;
      if (instance.status === "committed")
        instance.executeBy = now + Math.min(now - (proposal?.begun ?? now), this.#retry);
      const displaced = this.state.takeDisplaced(number);
      // A no-op, for nobody who was asked had heard of the instance: the command needs another one. In an earlier life
      // it may have got that.
      if (displaced !== undefined && displaced.id !== command.id && number > this.#inherited)
        this.#proposeOld(displaced);
    }
  }

  #endRecovery(key: number): void {
    if (this.rests.delete(key)) this.#proposer.recovered?.(key);
  }

  #learn(commits: readonly Committed[]): void {
    for (const commit of commits) this.onCommit(commit);
  }

  /** Instances that were open here are trimmed, because another replica's state is behind them. */
  #beginAgain(): void {
    this.proposals.forgetTrimmed(this.log);
    for (const key of this.rests.keys()) {
      const { leader, number } = cellOf(key);
      if (this.log.isTrimmed(leader, number)) this.#endRecovery(key);
    }
    this.#pending.release();
    this.#execution.resume();
    this.#forgetting.reportExecuted();
  }

  status(): Status {
    return {
      own: this.next - 1,
      inFlight: this.proposals.size,
      pending: this.#pending.size,
      known: this.log.known.join(","),
      committed: this.log.committed.join(","),
      trimmed: this.log.trimmed.join(","),
      waitsFor: this.#execution.blockers
        .toSorted((a, b) => a - b)
        .slice(0, 5)
        .map(instanceName)
        .join(","),
    };
  }
}
