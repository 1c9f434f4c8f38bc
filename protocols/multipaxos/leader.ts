/**
 * The proposer in phase 2 (§2.2), which is also the distinguished learner (§2.3), and the leader's side of membership
 * changes.
 */
import {
  hasReplica,
  invariant,
  mebibyte,
  membersOf,
  millisecond,
  noop,
  noReplicas,
  ThriftyQuorum,
  wantedMembers,
  byteSizeOf,
  withoutReplica,
  withReplica,
  type Ballot,
  type Command,
  type Env,
  type Micros,
  type ReplicaId,
  type ReplicaSet,
} from "paxbench";
import type { Campaign } from "./campaign.ts";
import { MembershipChange } from "./membership-change.ts";
import type { Configuration } from "./configuration.ts";
import { ProgressTracker } from "./progress.ts";
import type { Log } from "./log.ts";
import type { AcceptedSlot, Message, Output } from "./messages.ts";
import type { Options } from "./options.ts";

/** A leader has at most this many undecided slots, of about this many bytes. Further commands wait. */
const maxInFlight = 65_536;
const maxBytesInFlight = 16 * mebibyte;
/** Accepts are sent again after at most this many election timeouts. */
const maxBackoff = 8;

interface LeaderEvents {
  /** Called when there may be room for waiting commands. */
  readonly ready: () => void;
  /** Called when the next slot belongs to members that have not promised this ballot. */
  readonly needsPhase1: () => void;
  /** Called when this replica is no longer a member. `successor` is the member that has accepted the most. */
  readonly removed: (successor: ReplicaId) => void;
}

/** The leader of one ballot. Phase 2 is pipelined: a slot does not wait for the one before it (§3). */
export class Leader {
  readonly #env: Env;
  readonly #effects: Output;
  readonly #log: Log;
  readonly #ballot: Ballot;
  readonly #electionTimeout: Micros;
  readonly #events: LeaderEvents;
  readonly #progress: ProgressTracker;
  /** The configuration of the slots that it proposes for. A quorum of these members has promised the ballot. */
  #configuration: Configuration;
  /** The slots below this one are chosen, although this replica may still have to learn some of them. */
  #chosen: number;
  #nextSlot: number;
  /** The proposals that phase 1 found. All slots up to `#foundEnd` are proposed again before any client's command. */
  readonly #found: Map<number, AcceptedSlot>;
  readonly #foundEnd: number;
  /** The acceptors that have voted for each undecided slot. */
  readonly #votes = new Map<number, ReplicaSet>();
  /** The size of the commands in these slots. */
  #bytesInFlight = 0;
  /** The last time that a slot was decided, the first undecided slot was proposed, or all were sent again. */
  #lastProgress: Micros;
  /** The election timeouts from then until accepts are sent again. It doubles while no slot is decided. */
  #backoff = 1;
  /** The membership change that the operator has requested, until its first slot is decided. */
  #change: MembershipChange | null = null;
  /** This is true once a change is the last command for these members, so that no client's command may follow it. */
  #isClosed = false;
  /** This is true if phase 1 found a change in the slot before `#foundEnd`, and ignored what was accepted after it. */
  #hasFoundChange = false;
  /** This is null unless `thrifty` is set. */
  readonly thrifty: ThriftyQuorum | null;

  constructor(
    env: Env,
    effects: Output,
    log: Log,
    ballot: Ballot,
    options: Options,
    { decided, configuration, accepted }: Campaign,
    events: LeaderEvents,
  ) {
    this.#env = env;
    this.#effects = effects;
    this.#log = log;
    this.#ballot = ballot;
    this.#electionTimeout = options.electionTimeout * millisecond;
    this.#events = events;
    this.#configuration = configuration;
    this.#chosen = this.#nextSlot = decided;
    this.#lastProgress = env.now;
    let end = decided;
    for (const slot of accepted.keys()) end = Math.max(end, slot + 1);
    const { change } = configuration;
    if (change !== null) {
      // Every proposer of this slot knew that the change precedes it, so it can hold no other command.
      accepted.set(decided, { slot: decided, ballot, command: change });
      end = Math.max(end, decided + 1);
    }
    const first = change === null ? decided : decided + 1;
    for (const { slot, command } of accepted.values()) {
      if (slot < first || slot >= end || wantedMembers(command) === null) continue;
      end = slot + 1;
      this.#isClosed = this.#hasFoundChange = true;
      env.probe?.("change found in phase 1");
    }
    if (log.decided < decided) env.probe?.("leader learns while it leads");
    this.#found = accepted;
    this.#foundEnd = end;
    this.#progress = new ProgressTracker(env, log, decided);
    this.thrifty = options.thrifty ? this.#thriftyQuorum() : null;
    this.#updateRecipients();
  }

  #thriftyQuorum(): ThriftyQuorum {
    const ballot = this.#ballot;
    // These messages need not wait for the journal: see `#proposeNext` and `#decideInOrder`.
    const send = (to: ReplicaSet, message: Message): void =>
      this.#effects.ahead.broadcast((to & this.#progress.keepingUp(this.#nextSlot)) as ReplicaSet, message);
    return new ThriftyQuorum(this.#env, this.#effects, {
      members: () => this.#configuration.members,
      canDecide: (replicas) => this.#configuration.isPhase2Quorum(replicas),
      sendProposal: (to, slot, command) => send(to, { type: "accept", ballot, slot, command }),
      sendDecided: (to, from, commands, acknowledge) =>
        send(to, { type: "chosen", ballot, from, commands, acknowledge }),
    });
  }

  get chosen(): number {
    return this.#chosen;
  }

  get nextSlot(): number {
    return this.#nextSlot;
  }

  /** The successor must have been sent all proposals, so that its own promise carries them into the next ballot. */
  transferTo(successor: ReplicaId): boolean {
    this.thrifty?.askAll();
    const canElect = this.#configuration.isPhase1Quorum(this.#progress.reachable(this.#electionTimeout));
    const isReady =
      this.#change === null && canElect && hasReplica(this.#progress.keepingUp(this.#nextSlot), successor);
    if (isReady) this.#effects.send(successor, { type: "succeed", ballot: this.#ballot });
    return isReady;
  }

  /**
   * Whether this replica has executed all that it decided or found in phase 1, and the current members have promised.
   */
  get isCurrent(): boolean {
    const { decided, configuration } = this.#log;
    return decided >= Math.max(this.#chosen, this.#foundEnd) && configuration === this.#configuration;
  }

  /** Whether a client's command may be proposed now. */
  get hasRoom(): boolean {
    return !this.#isClosed && this.#windowHasRoom;
  }

  get isFull(): boolean {
    return !this.#windowHasRoom;
  }

  get #windowHasRoom(): boolean {
    return this.#votes.size < maxInFlight && this.#bytesInFlight < maxBytesInFlight;
  }

  /** Proposes what phase 1 found, as far as the window allows. Clients' commands get room only after that. */
  fillWindow(): void {
    while (this.#nextSlot < this.#foundEnd && this.#windowHasRoom) {
      // P2c (§2.2): propose the command of the highest-numbered accepted proposal. If there is none, a no-op will do.
      this.#env.probe?.(
        this.#found.has(this.#nextSlot) ? "accepted command proposed again" : "gap filled with a no-op",
      );
      this.#proposeNext(this.#found.get(this.#nextSlot)?.command ?? noop);
    }
    // This frees the buffers of the promises that brought these commands.
    if (this.#found.size > 0 && this.#nextSlot >= this.#foundEnd) this.#found.clear();
    if (this.#isClosed) this.#proposeChange();
    else this.#events.ready();
  }

  /** Proposes a client's command, or starts the membership change that it asks for. */
  propose(command: Command): void {
    const members = wantedMembers(command);
    if (members === null) this.#proposeNext(command);
    else this.#startChange(command, members);
  }

  /** Phase 2a for the next free slot. */
  #proposeNext(command: Command): void {
    const slot = this.#nextSlot++;
    if (this.#votes.size === 0) this.#lastProgress = this.#env.now;
    this.#votes.set(slot, noReplicas);
    const bytes = byteSizeOf(command);
    this.#bytesInFlight += bytes;
    const passive = this.thrifty?.propose(slot, command) ?? noReplicas;
    // An accept is not a vote, so it need not wait for the journal. A restarted leader uses a higher ballot, so no
    // other command is ever proposed for this slot in this ballot. The leader's own acceptor persists its vote.
    const recipients = (this.#progress.keepingUp(slot, bytes) & ~passive) as ReplicaSet;
    this.#effects.ahead.broadcast(recipients, { type: "accept", ballot: this.#ballot, slot, command });
  }

  onAccepted(from: ReplicaId, slot: number): void {
    this.#progress.accepted(from, slot);
    this.thrifty?.voted(from, slot);
    const votes = this.#votes.get(slot);
    if (votes === undefined) return; // The slot is already decided.
    this.#votes.set(slot, withReplica(votes, from));
    if (slot === this.#chosen && this.#decideInOrder()) this.#advance();
  }

  /** Executes and announces the slots that have a quorum, in log order. Returns false if there were none. */
  #decideInOrder(): boolean {
    const before = this.#chosen;
    for (;;) {
      const votes = this.#votes.get(this.#chosen);
      const undecided = votes === undefined || !this.#configuration.isPhase2Quorum(votes);
      // A slot that this replica has learned from another needs no votes, and may never get any.
      if (undecided && this.#chosen >= this.#log.decided) break;
      // The log has the command, because the leader's own acceptor is the first to get each proposal.
      if (votes !== undefined) this.#bytesInFlight -= byteSizeOf(this.#log.at(this.#chosen)!.command);
      this.#votes.delete(this.#chosen++);
    }
    if (this.#chosen === before) return false;
    if (this.#nextSlot < this.#chosen) this.#nextSlot = this.#chosen;
    this.#log.executeAccepted(this.#chosen, this.#ballot);
    this.#lastProgress = this.#env.now;
    this.#backoff = 1;
    const informed = this.thrifty?.decided(this.#chosen) ?? noReplicas;
    const recipients = (this.#progress.keepingUp(this.#nextSlot) & this.#env.others & ~informed) as ReplicaSet;
    // The slots are durable on a quorum, so this need not wait for the leader's journal.
    this.#effects.ahead.broadcast(recipients, { type: "decide", ballot: this.#ballot, upTo: this.#chosen });
    return true;
  }

  #advance(): void {
    const { configuration, decided } = this.#log;
    if (configuration !== this.#configuration && decided >= this.#chosen) this.#reconfigure(configuration);
    else this.fillWindow();
  }

  /** Called when the log has learned slots from another replica. */
  learned(): void {
    this.#log.executeAccepted(this.#chosen, this.#ballot);
    this.#decideInOrder();
    this.#advance();
  }

  /** Called when a snapshot decides all slots below `upTo`. This leader's proposals for them need no more votes. */
  skipTo(upTo: number): void {
    this.thrifty?.askAll();
    for (const slot of this.#votes.keys()) {
      if (slot >= upTo) continue;
      this.#bytesInFlight -= byteSizeOf(this.#log.at(slot)!.command);
      this.#votes.delete(slot);
    }
    this.#chosen = Math.max(this.#chosen, upTo);
    this.#nextSlot = Math.max(this.#nextSlot, upTo);
  }

  // --- Followers. ---

  heartbeat(): void {
    // This need not wait for the journal: the ballot was durable before phase 1, and decided slots are durable on a
    // quorum.
    const recipients = withoutReplica(this.#progress.recipients, this.#env.self);
    this.#effects.ahead.broadcast(recipients, { type: "heartbeat", ballot: this.#ballot, upTo: this.#chosen });
    this.#progress.refresh(this.#nextSlot);
    if (this.#votes.size > 0 && this.#env.now - this.#lastProgress >= this.#backoff * this.#electionTimeout) {
      this.#backoff = Math.min(2 * this.#backoff, maxBackoff);
      this.#lastProgress = this.#env.now;
      // A vote that waits in a queue is not lost, and a repeated accept would make the queue longer.
      this.#acceptAgain((this.#progress.recipients & ~this.#progress.queueing(this.#electionTimeout)) as ReplicaSet);
    }
    if (this.#change?.isStalled === true) this.#abandonChange();
    this.#prepareChange();
  }

  /**
   * Whether a phase-2 quorum responds. Fewer replicas (two of four) may be enough to deny every rival a phase-1 quorum,
   * and a leader with only those would neither decide nor let another replica lead.
   */
  get canDecide(): boolean {
    const alive = this.#progress.responding(this.#electionTimeout) | this.#progress.queueing(this.#electionTimeout);
    return this.#configuration.isPhase2Quorum(alive as ReplicaSet);
  }

  onHeard(from: ReplicaId, upTo: number): void {
    this.#progress.heard(from, upTo);
  }

  /** A follower's replies may queue behind the commands that it forwards, which it does only while it hears the leader. */
  onForwarded(from: ReplicaId): void {
    this.#progress.forwarded(from);
  }

  onLink(peer: ReplicaId, up: boolean): void {
    this.thrifty?.askAll();
    if (!up) return this.#progress.unlinked(peer);
    this.#progress.linked(peer, this.#nextSlot);
    this.#acceptAgain(withReplica(noReplicas, peer));
  }

  /**
   * Sends the undecided slots again to the replicas that have not voted for them, because messages may be lost (§3).
   */
  #acceptAgain(replicas: ReplicaSet): void {
    const recipients = membersOf((replicas & this.#progress.recipients) as ReplicaSet);
    for (const [slot, votes] of this.#votes) {
      const { command } = this.#log.at(slot)!;
      for (const replica of recipients) {
        if (hasReplica(votes, replica)) continue;
        // This need not wait for the journal: see `#proposeNext`.
        this.#effects.ahead.send(replica, { type: "accept", ballot: this.#ballot, slot, command });
      }
    }
  }

  /** Learners get all messages from the moment a change is requested, and removed members until it is complete. */
  #updateRecipients(): void {
    const { voters } = this.#configuration;
    const all = (voters | (this.#change?.configuration.members ?? noReplicas)) as ReplicaSet;
    this.#log.retention.keepFor(all);
    this.#progress.setRecipients(all, this.#nextSlot);
  }

  // --- Membership changes. ---

  /** Only one change runs at a time, and further ones are rejected. */
  #startChange(command: Command, wanted: ReplicaSet): void {
    // The log shows whether another change is open, but only once it has caught up with this leader's configuration.
    const isSettled = this.#configuration === this.#log.configuration && this.#configuration.change === null;
    if (!isSettled || this.#change !== null) return this.#effects.reject(command);
    const configuration = this.#configuration.of(wanted);
    const { members } = this.#configuration;
    this.#change = new MembershipChange(
      this.#env,
      command,
      configuration,
      members,
      this.#electionTimeout,
      this.#chosen,
    );
    this.#updateRecipients();
    this.#prepareChange();
  }

  /** Runs phase 1 with the new members, while the old ones keep serving clients. */
  #prepareChange(): void {
    if (this.#change === null || this.#isClosed) return;
    const { missing } = this.#change;
    this.#effects.broadcast(missing, { type: "prepare", ballot: this.#ballot, from: this.#nextSlot, succeeds: false });
  }

  /** Handles a promise for a membership change. Its sender has all slots below `decided`. */
  onPromise(from: ReplicaId, decided: number): void {
    if (this.#change === null || this.#isClosed) return;
    if (!this.#change.onPromise(from, decided, this.#chosen)) return;
    this.#isClosed = true;
    this.#proposeChange();
  }

  /**
   * Proposes the change only when all earlier slots are decided. So a later phase 1 that finds it cannot also find an
   * older, superseded change, which would bring back members that have left.
   */
  #proposeChange(): void {
    if (this.#change === null || this.#votes.size > 0 || this.#nextSlot < this.#foundEnd) return;
    this.#change.proposed = true;
    this.#proposeNext(this.#change.command);
  }

  /** Called when the log has decided the first or the second slot of a change. */
  #reconfigure(configuration: Configuration): void {
    const { change, members } = configuration;
    // A lower ballot may have continued after a change that phase 1 found, even if the members are the same again.
    if (this.#hasFoundChange && this.#log.decided >= this.#foundEnd) return this.#events.needsPhase1();
    const arePromised =
      change === null ? members === this.#configuration.members : change.id === this.#change?.command.id;
    if (!arePromised) return this.#events.needsPhase1();
    this.#configuration = configuration;
    if (change !== null) {
      this.#change = null;
      this.#isClosed = false;
    }
    this.#updateRecipients();
    if (change !== null) this.#proposeNext(change);
    else if (!hasReplica(members, this.#env.self)) {
      this.#env.probe?.("leader removed");
      return this.#events.removed(this.#progress.mostAdvanced(members));
    }
    this.fillWindow();
  }

  #abandonChange(): void {
    const change = this.#change;
    if (change === null || change.proposed) return;
    this.#env.probe?.("change abandoned");
    this.#change = null;
    this.#isClosed = false;
    this.#effects.reject(change.command);
    this.#updateRecipients();
  }

  /** Called when this replica steps down. */
  end(): void {
    this.#abandonChange();
    this.#log.retention.keepFor(this.#log.configuration.voters);
  }

  assertInvariants(): void {
    invariant(this.#votes.size > 0 || this.#bytesInFlight === 0, "bytesInFlight is 0 when no slot is in flight");
  }
}
