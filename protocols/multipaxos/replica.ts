/**
 * A MultiPaxos replica, following L. Lamport, "Paxos Made Simple" (2001). Section numbers are that paper's. Every replica
 * is an acceptor and a learner, and becomes a proposer when it campaigns. README.md lists what the paper leaves open.
 */
import { hasReplica, invariant, millisecond, nextBallot, noBallot, proposerOf } from "paxbench";
import { originOf, wantedMembers, withoutReplica } from "paxbench";
import type { Ballot, Command, Env, LeaderServices, Micros, ReadPath, Replica, ReplicaId, Status } from "paxbench";
import { Campaign } from "./campaign.ts";
import { CatchUp } from "./catch-up.ts";
import { Election } from "./election.ts";
import { Leader } from "./leader.ts";
import { Log } from "./log.ts";
import type { JournalRecord, Message, MessageOf, Output, Timer } from "./messages.ts";
import type { Options } from "./options.ts";
import { servicesOf } from "./services.ts";
import { Tally } from "./tally.ts";

export class MultiPaxosReplica implements Replica<Message, JournalRecord, Timer> {
  // The acceptor's persistent state (§2.5):
  #promised: Ballot = noBallot;
  readonly #log: Log;
  // The proposer's state in phase 1 and in phase 2. At most one is set, and then `#promised` is its ballot.
  #campaign: Campaign | null = null;
  #leader: Leader | null = null;

  // --- Phase 1 (§2.2), for all slots at once (§3). ---

  /** Phase 1a. The new ballot is above `known`. `succeeds` is true if the leader has asked for this campaign. */
  #startCampaign({ known = this.#promised, succeeds = false } = {}): void {
    const ballot = nextBallot(known > this.#promised ? known : this.#promised, this.#env.self);
    // The ballot is durable before the prepare leaves, so a restarted replica cannot use it again.
    this.#promise(ballot);
    this.#election.setTimer();
    this.#campaign = new Campaign(this.#env.self, this.#log);
    const { voters } = this.#log.configuration;
    this.#effects.broadcast(voters, { type: "prepare", ballot, from: this.#log.decided, succeeds });
  }

  /** Phase 1b. The acceptor promises to accept no lower ballot, and reports what it has accepted. */
  #onPrepare(from: ReplicaId, message: MessageOf<"prepare">): void {
    const { ballot, from: fromSlot } = message;
    if (ballot < this.#promised) return this.#effects.send(from, { type: "preempted", ballot: this.#promised });
    if (this.#holdsBack(from, message)) return;
    if (ballot > this.#promised) {
      this.#promise(ballot);
      this.#election.yieldToCandidate();
    }
    const { settled: decided, configuration } = this.#log;
    const accepted = [...this.#log.acceptedFrom(Math.max(fromSlot, decided))];
    this.#effects.send(from, { type: "promise", ballot, decided, members: configuration.before, accepted });
  }

  /** The proposer collects promises until a phase-1 quorum has replied. */
  #onPromise(from: ReplicaId, message: MessageOf<"promise">): void {
    const campaign = this.#campaign;
    if (message.ballot !== this.#promised) return;
    if (campaign === null) return this.#leader?.onPromise(from, message.decided);
    const { configuration } = campaign;
    campaign.onPromise(from, message);
    if (!hasReplica(campaign.configuration.voters, this.#env.self)) this.#onRemoved(campaign);
    else if (campaign.isWon) this.#lead(campaign);
    else if (campaign.configuration !== configuration) this.#prepareNewMembers(campaign);
  }

  // --- Phase 2 (§2.2). ---

  /** Phase 2a. The leader proposes again what may have been chosen, and fills gaps with no-ops (§3): see leader.ts. */
  #lead(campaign: Campaign): void {
    this.#campaign = null;
    this.#leader = new Leader(this.#env, this.#effects, this.#log, this.#promised, this.#options, campaign, {
      ready: () => this.#services.serveWaiting(),
      needsPhase1: () => (this.#isVoter(this.#env.self) ? this.#startCampaign() : this.#stepDown()),
      removed: (successor) => this.#leave(successor),
    });
    this.#effects.note("leader", this.#promised);
    this.#election.won();
    this.#catchUp.reset();
    if (this.#log.decided < campaign.decided) this.#catchUp.request(campaign.source, campaign.decided);
    this.#leader.fillWindow();
    this.#onHeartbeatTimer();
  }

  /** Phase 2b. The acceptor accepts the proposal unless it has promised a higher ballot. */
  #onAccept(from: ReplicaId, { ballot, slot, command }: MessageOf<"accept">): void {
    if (ballot < this.#promised) return this.#effects.send(from, { type: "preempted", ballot: this.#promised });
    this.#follow(ballot);
    // A trimmed slot is chosen, so by P2b this is the same command. Promises report `decided`, so no vote is stored.
    if (slot < this.#log.start) return this.#effects.send(from, { type: "accepted", ballot, slot });
    this.#accept(slot, ballot, command);
    if (wantedMembers(command) !== null) return this.#voteForChange(slot);
    this.#effects.send(from, { type: "accepted", ballot, slot });
    if (this.#tally === null) return;
    this.#effects.broadcast(withoutReplica(this.#log.configuration.voters, from), { type: "accepted", ballot, slot });
  }

  #accept(slot: number, ballot: Ballot, command: Command): void {
    const known = this.#log.at(slot);
    if (slot < this.#log.decided) {
      invariant(known!.command.id === command.id, `slot ${slot} is decided: no other command is proposed for it`);
    }
    if (known === undefined || known.ballot < ballot) this.#log.accept(slot, ballot, command);
  }

  /** A proposer abandons its ballot when an acceptor has promised a higher one (end of §2.2). */
  #onPreempted({ ballot }: MessageOf<"preempted">): void {
    if (ballot > this.#promised) this.#promise(ballot);
  }

  /**
   * This is the only way to a higher ballot, and it always journals. A ballot that first came with another message may
   * come with a prepare next, and a promise that a restart forgets would let an older ballot through.
   */
  #promise(ballot: Ballot): void {
    this.#stepDown();
    this.#promised = ballot;
    this.#effects.persist({ type: "promised", ballot });
  }

  // --- Learning a chosen value (§2.3). ---

  /** The leader is the distinguished learner. With `tellAll`, followers count the votes too. */
  #onAccepted(from: ReplicaId, { ballot, slot }: MessageOf<"accepted">): void {
    if (ballot === this.#promised) this.#leader?.onAccepted(from, slot);
    if (this.#leader === null) this.#tally?.count(from, ballot, slot);
  }

  #onDecide(from: ReplicaId, { ballot, upTo }: MessageOf<"decide">): void {
    if (ballot < this.#promised) {
      // Decisions hold in every ballot, and a removed candidate can only learn of its removal from a lower one.
      if (this.#campaign !== null && this.#log.decided < upTo) this.#catchUp.request(from, upTo);
      return;
    }
    this.#follow(ballot);
    this.#log.executeAccepted(upTo, ballot);
    if (this.#log.decided < upTo) this.#catchUp.request(from, upTo, ballot);
    if (this.#deferredVote === this.#log.decided) this.#voteForChange(this.#deferredVote);
  }

  /** A follower outside a thrifty leader's quorum accepts and learns in one step, without a vote. */
  #onChosen(from: ReplicaId, { ballot, from: first, commands, acknowledge }: MessageOf<"chosen">): void {
    if (ballot < this.#promised) return; // The next heartbeat gets the refusal.
    this.#follow(ballot);
    const upTo = first + commands.length;
    for (let slot = Math.max(first, this.#log.start); slot < upTo; slot++)
      this.#accept(slot, ballot, commands[slot - first]!);
    this.#onDecide(from, { type: "decide", ballot, upTo });
    if (acknowledge) this.#effects.send(from, { type: "heard", ballot, upTo });
  }

  #onLearned(from: ReplicaId, message: MessageOf<"learned">): void {
    const { ballot } = message;
    if (ballot > this.#promised) this.#promise(ballot);
    this.#catchUp.onLearned(from, message);
    this.#afterLearning(from);
  }

  /** A leader of a lower ballot must step down, or its heartbeats would announce its own lost proposals as chosen. */
  #beforeSnapshot(upTo: number, ballot: Ballot): void {
    if (this.#leader !== null)
      this.#env.probe?.(ballot > this.#promised ? "snapshot deposed a leader" : "snapshot arrived at a leader");
    if (ballot > this.#promised) this.#promise(ballot);
    this.#leader?.skipTo(upTo);
  }

  #afterLearning(source: ReplicaId): void {
    // On a narrow link, the leader's heartbeats queue behind the parts that it sends.
    if (source === this.#election.leader) this.#follow(this.#promised);
    if (this.#deferredVote === this.#log.decided) this.#voteForChange(this.#deferredVote);
    this.#leader?.learned();
  }

  // --- The distinguished proposer (§2.4). ---

  #onElectionTimer(): void {
    this.#rejectAged();
    this.#services.onElectionTimeout();
    this.#catchUp.tick();
    if (!this.#isVoter(this.#env.self)) this.#election.setTimer();
    else if (this.#options.preVote) this.#election.requestPreVotes(this.#log.configuration);
    else this.#startCampaign();
  }

  #onPreVote(from: ReplicaId, message: MessageOf<"preVote">): void {
    const known = this.#election.onPreVote(from, message, this.#log.configuration);
    if (known !== null) this.#startCampaign({ known });
  }

  /** Returns true if a prepare must not be answered now, because it would disrupt a working leader or break a lease. */
  #holdsBack(from: ReplicaId, message: MessageOf<"prepare">): boolean {
    const { ballot, succeeds } = message;
    const disrupts = ballot > this.#promised && !succeeds && (this.#options.checkQuorum || !this.#isVoter(from));
    if (!disrupts || !this.#election.hearsLeaderOtherThan(from))
      return this.#services.withholdsVote(from, ballot, () => this.#onPrepare(from, message));
    this.#notifyIfRemoved(from);
    return true;
  }

  #onHeartbeatTimer(): void {
    const leader = this.#leader!;
    if (this.#options.checkQuorum && !leader.canDecide) return this.#stepDown();
    // The replica that knew the chosen commands may have crashed. A new phase 1 finds them again.
    this.#catchUp.tick(() => this.#startCampaign());
    if (this.#leader === null) return;
    this.#services.tick(() => leader.heartbeat());
    this.#effects.setTimer("heartbeat", this.#options.heartbeat * millisecond);
  }

  #onHeartbeat(from: ReplicaId, { ballot, upTo }: MessageOf<"heartbeat">): void {
    if (ballot < this.#promised) return this.#effects.send(from, { type: "preempted", ballot: this.#promised });
    this.#onDecide(from, { type: "decide", ballot, upTo });
    this.#services.onHeartbeat();
    this.#catchUp.tick();
    // The reply only says that the heartbeat arrived, so it need not wait for the journal.
    this.#effects.ahead.send(from, { type: "heard", ballot, upTo });
  }

  /** Handles any message from the leader of `ballot`, which is not below the promised one. */
  #follow(ballot: Ballot): void {
    if (proposerOf(ballot) === this.#env.self) return;
    if (ballot > this.#promised) this.#promise(ballot);
    if (this.#election.heard(ballot)) this.#services.serveWaiting();
  }

  #stepDown(): void {
    const leader = this.#leader;
    this.#campaign = null;
    this.#leader = null;
    if (leader !== null) {
      leader.end();
      this.#effects.clearTimer("heartbeat");
      this.#election.setTimer();
    }
    this.#election.forgetLeader();
  }

  /** Rejects commands that have waited for a leader through an election timeout, because another replica may reach one. */
  #rejectAged(): void {
    if (this.#env.now - this.#rejectedAt < this.#electionTimeout) return;
    this.#services.rejectOld(this.#rejectedAt);
    this.#rejectedAt = this.#env.now;
  }

  // --- Membership changes (README.md, "Members"). ---

  /** A replica that is being removed stays a voter until the change is complete. */
  #isVoter(replica: ReplicaId): boolean {
    return hasReplica(this.#log.configuration.voters, replica);
  }

  /**
   * A vote for a change says that the voter has all earlier slots, and will have them after a restart. That is needed
   * because the old members may be gone once a quorum of the new ones has voted.
   */
  #voteForChange(slot: number): void {
    if (slot > this.#log.decided) {
      this.#deferredVote = slot;
      return;
    }
    this.#deferredVote = -1;
    this.#log.retention.record();
    const ballot = this.#promised;
    if (this.#log.at(slot)?.ballot === ballot)
      this.#effects.send(proposerOf(ballot), { type: "accepted", ballot, slot });
  }

  /** A promise has shown that the members changed, and the new ones may not have got the prepare. */
  #prepareNewMembers({ missing, decided }: Campaign): void {
    this.#effects.broadcast(missing, { type: "prepare", ballot: this.#promised, from: decided, succeeds: false });
  }

  /** A promise has shown that this candidate was removed, so it learns the slots that say so. */
  #onRemoved({ source, decided }: Campaign): void {
    this.#stepDown();
    this.#catchUp.request(source, decided);
  }

  /**
   * A replica that missed its removal would campaign for ever. Only a replica that hears a leader tells it, because
   * otherwise the candidate may be a new member that this replica does not know yet.
   */
  #notifyIfRemoved(candidate: ReplicaId): void {
    if (this.#isVoter(candidate) || !this.#election.hearsLeaderOtherThan(candidate)) return;
    this.#effects.send(candidate, { type: "decide", ballot: this.#promised, upTo: this.#log.decided });
  }

  /** A leader that was removed names a successor, so that the cluster need not wait for an election timeout. */
  #leave(successor: ReplicaId): void {
    this.#effects.send(successor, { type: "succeed", ballot: this.#promised });
    this.#stepDown();
  }

  // --- The rest connects the replica to its host. ---

  readonly #env: Env;
  readonly #effects: Output;
  readonly #options: Options;
  readonly #electionTimeout: Micros;
  readonly #election: Election;
  readonly #catchUp: CatchUp;
  readonly #services: LeaderServices;
  /** This is null unless `tellAll` is set. */
  readonly #tally: Tally | null;
  /** The slot of an accepted change that this replica will vote for once it has all earlier slots, or -1. */
  #deferredVote = -1;
  /** When `#rejectAged` last rejected commands. */
  #rejectedAt: Micros = 0;

  constructor(env: Env, effects: Output, options: Options) {
    this.#env = env;
    this.#effects = effects;
    this.#options = options;
    this.#electionTimeout = options.electionTimeout * millisecond;
    this.#log = new Log(env, effects, options.phase2Quorum, {
      promised: () => this.#promised,
      beforeSnapshot: (upTo, ballot) => this.#beforeSnapshot(upTo, ballot),
      reconfigured: () => {
        if (!this.#isVoter(env.self)) this.#services.rejectAll();
      },
    });
    this.#tally = options.tellAll ? new Tally(this.#log) : null;
    this.#election = new Election(env, effects, options.heartbeat * millisecond, this.#electionTimeout);
    this.#catchUp = new CatchUp(env, effects, this.#log, this.#electionTimeout, () => this.#promised);
    this.#services = servicesOf(env, effects, options, this.#log, this.#election, {
      ballot: () => this.#promised,
      proposer: () => this.#leader,
      afterSnapshotMessage: (from, isComplete) => {
        this.#catchUp.onSnapshotPart(from, isComplete);
        this.#afterLearning(from);
      },
    });
  }

  restore(journal: Iterable<JournalRecord>): void {
    for (const record of journal) {
      if (record.type === "promised") this.#promised = record.ballot;
      else if (record.type === "grantsLeases" || record.type === "leftBehind") this.#services.restore(record);
      else this.#log.restore(record);
    }
    this.#log.restored();
  }

  compacted(): Iterable<JournalRecord> {
    return this.#services.compacted(this.#records());
  }

  *#records(): Generator<JournalRecord> {
    yield { type: "promised", ballot: this.#promised };
    yield* this.#log.records();
  }

  start(): void {
    this.#services.start();
    const { self, initialLeader } = this.#env;
    const isNewCluster = this.#promised === noBallot;
    if (isNewCluster && self === initialLeader && this.#isVoter(self)) this.#startCampaign();
    else this.#election.setTimer();
  }

  onRequest(command: Command): void {
    this.#leader?.onForwarded(originOf(command.id));
    this.#services.onRequest(command);
  }

  onRead(command: Command, path: ReadPath): void {
    this.#services.onRead(command, path);
  }

  onMessage(from: ReplicaId, message: Message): void {
    this.#dispatch(from, message);
    if (this.#tally !== null && this.#election.leader !== null && this.#leader === null)
      this.#tally.execute(this.#promised);
    this.#services.afterMessage();
  }

  #dispatch(from: ReplicaId, message: Message): void {
    switch (message.type) {
      case "prepare":
        return this.#onPrepare(from, message);
      case "promise":
        return this.#onPromise(from, message);
      case "accept":
        return this.#onAccept(from, message);
      case "accepted":
        return this.#onAccepted(from, message);
      case "preempted":
        return this.#onPreempted(message);
      case "decide":
        return this.#onDecide(from, message);
      case "chosen":
        return this.#onChosen(from, message);
      case "heartbeat":
        return this.#onHeartbeat(from, message);
      case "heard":
        if (message.ballot === this.#promised) this.#leader?.onHeard(from, message.upTo);
        return;
      case "learn":
        return this.#catchUp.onLearn(from, message);
      case "learned":
        return this.#onLearned(from, message);
      case "requestPreVote":
        this.#notifyIfRemoved(from);
        return this.#election.onRequestPreVote(from, this.#promised);
      case "preVote":
        return this.#onPreVote(from, message);
      case "succeed":
        if (message.ballot === this.#promised && this.#leader === null) this.#startCampaign({ succeeds: true });
        return;
      default:
        return this.#services.onMessage(from, message);
    }
  }

  onTimer(timer: Timer): void {
    if (timer === "election") this.#onElectionTimer();
    else if (timer === "heartbeat") this.#onHeartbeatTimer();
    else if (timer === "thrifty") this.#leader?.thrifty?.onTimer();
    else this.#services.onReadsTimer();
  }

  onLink(peer: ReplicaId, up: boolean): void {
    this.#services.onLink(peer, up);
    if (up) this.#catchUp.onLinked(peer);
    else this.#election.linkBroke(peer);
    this.#leader?.onLink(peer, up);
  }

  onPeerDown(peer: ReplicaId): void {
    this.#election.peerDown(peer);
  }

  onTransfer(successor: ReplicaId): void {
    this.#services.onTransfer(successor);
  }

  assertInvariants(): void {
    invariant(this.#campaign === null || this.#leader === null, "a candidate does not lead");
    invariant(this.#log.decided <= this.#log.length, "decided slots are in the log");
    invariant(this.#log.start <= this.#log.decided, "trimmed slots are decided");
    if (this.#campaign !== null || this.#leader !== null) {
      invariant(proposerOf(this.#promised) === this.#env.self, "a proposer's ballot is its own, and promised");
    }
    this.#leader?.assertInvariants();
  }

  status(): Status {
    const { decided, length: log, start: trimmed, configuration } = this.#log;
    const members = configuration.status(this.#env.members ?? this.#env.everyone);
    return { role: this.#role, ballot: this.#promised, decided, log, trimmed, ...members };
  }

  get #role(): string {
    if (this.#leader !== null) return "leader";
    if (this.#campaign !== null) return "candidate";
    return this.#election.isPreCandidate ? "preCandidate" : "follower";
  }
}
