/**
 * Sequence Paxos: Figure 3 of Ng, Haridi, Carbone, "Omni-Paxos" (2023). It replicates the log of one configuration
 * under the leader that BLE names. Each handler names the figure's event in ⟨brackets⟩. README.md lists where they
 * differ from it.
 */
import {
  hasReplica,
  invariant,
  noReplicas,
  withReplica,
  proposerOf,
  withoutReplica,
  type Ballot,
  type Command,
  type Env,
  type ReplicaId,
  type ReplicaSet,
  type Status,
} from "paxbench";
import { lowestBallotOf, quorumsOf, type Configuration, type Quorums } from "./configuration.ts";
import { Leader } from "./leader.ts";
import type { Log } from "./log.ts";
import { LogFetch, type Offer } from "./log-fetch.ts";
import type { MessageOf, Options, Output } from "./messages.ts";

/**
 * A follower waits for an AcceptSync in "prepare", and follows the leader in "accept". In "recover" it waits for a
 * Prepare, because messages may have been lost. A leader has phases of its own, and does not recover.
 */
type Phase = "prepare" | "accept" | "recover";

export class SequencePaxos {
  readonly #env: Env;
  readonly #effects: Output;
  readonly #configuration: Configuration;
  readonly #quorums: Quorums;
  readonly #isThrifty: boolean;
  readonly #others: ReplicaSet;
  /** The size limit of the log suffix in a promise, and of one part. */
  readonly #promiseBytes: number;
  /** Called when waiting commands may have a leader, or room at this one. */
  readonly #ready: () => void;

  // Persistent state of Figure 3:
  readonly #log: Log;
  /** This is promisedRnd, and at a leader also currentRnd. */
  #promised: Ballot;

  // Volatile state:
  /** This is set while this server leads. `#phase` is then ignored. */
  #leader: Leader | null = null;
  /** The peers whose link is down. They stay followers, although the messages to them are lost. */
  #unlinked = noReplicas;
  #phase: Phase;
  readonly #fetch: LogFetch;
  /** The leader's log, while this follower is far behind and fetches it. */
  #offer: Offer | null = null;
  /** The leader's log length and decided index, as far as messages that overtook the AcceptSync have shown them. */
  readonly #announced = { length: 0, decided: 0 };

  /** `promised` is the round that was promised before a restart, or the configuration's lowest ballot. */
  constructor(
    env: Env,
    effects: Output,
    options: Options,
    log: Log,
    configuration: Configuration,
    promised: Ballot,
    ready: () => void,
  ) {
    this.#env = env;
    this.#effects = effects;
    this.#configuration = configuration;
    this.#quorums = quorumsOf(configuration, options.phase2Quorum);
    this.#isThrifty = options.thrifty;
    this.#others = withoutReplica(configuration.members, env.self);
    this.#promiseBytes = options.promise * 1024;
    this.#ready = ready;
    this.#log = log;
    this.#promised = promised;
    this.#phase = promised === lowestBallotOf(configuration.number) ? "prepare" : "recover";
    this.#fetch = new LogFetch(env, effects, log, options);
  }

  get promised(): Ballot {
    return this.#promised;
  }

  get leads(): boolean {
    return this.#leader !== null;
  }

  /** This is null unless this server leads. */
  get leader(): Pick<Leader, "phase" | "isCurrent" | "thrifty"> | null {
    return this.#leader;
  }

  /** Returns whether this follower is in the accept phase of that round. */
  follows(ballot: Ballot): boolean {
    return ballot === this.#promised && this.#phase === "accept";
  }

  /** The followers that keep up with this server, if it leads. */
  get followers(): ReplicaSet {
    return this.#leader?.followers ?? noReplicas;
  }

  /** Called once per heartbeat round. */
  tick(): void {
    if (this.#leader !== null) return this.#leader.tick();
    if (this.#offer === null) return;
    // The leader sends no second snapshot right after the first, so it must be asked again.
    this.#fetch.tick((leader) => {
      this.#offer = null;
      this.#recover(leader);
    });
  }

  /** Whether `propose` will take another command. */
  get hasRoom(): boolean {
    return this.#leader?.hasRoom ?? false;
  }

  get isFull(): boolean {
    return this.#leader?.isFull ?? false;
  }

  /**
   * Upon recovery. The first start does the same, because it looks like a restart after a crash with an empty journal.
   */
  start(): void {
    this.#effects.broadcast(this.#others, { type: "prepareRequest" });
  }

  // --- Leader. ---

  /** ⟨Leader⟩ from BLE, when it has elected this server. */
  onElected(ballot: Ballot): void {
    invariant(ballot > this.#promised, "an elected ballot is above every promised round");
    this.#fetch.enter(ballot);
    this.#leader = new Leader(
      this.#env,
      this.#effects,
      this.#log,
      this.#fetch,
      this.#configuration,
      ballot,
      this.#quorums,
      this.#isThrifty,
      this.#ready,
    );
    this.#promised = ballot;
    // The round is durable before the Prepare leaves, so no later incarnation of this server leads it.
    this.#effects.persist({ type: "promised", ballot });
    this.#effects.broadcast(this.#others, this.#leader.prepare());
    this.#effects.send(this.#env.self, this.#promise([]));
  }

  /** ⟨Proposal⟩ from a client. Returns false if the command must wait or be forwarded. */
  propose(command: Command): boolean {
    return this.#leader?.propose(command) ?? false;
  }

  /** The successor must have been sent the whole log, so that the next round starts with all of it. */
  transferTo(successor: ReplicaId): boolean {
    this.#leader?.thrifty?.askAll();
    const hasAll = hasReplica(this.followers, successor) && !hasReplica(this.#unlinked, successor);
    if (hasAll) this.#effects.send(successor, { type: "succeed", ballot: this.#promised });
    return hasAll;
  }

  /** ⟨Promise⟩ from a follower. */
  onPromise(from: ReplicaId, message: MessageOf<"promise">): void {
    this.#leader?.onPromise(from, message);
  }

  /** ⟨Accepted⟩ from a follower. */
  onAccepted(from: ReplicaId, message: MessageOf<"accepted">): void {
    this.#leader?.onAccepted(from, message);
  }

  /** ⟨PrepareReq⟩ from a follower. */
  onPrepareRequest(from: ReplicaId): void {
    this.#leader?.onPrepareRequest(from);
  }

  // --- Follower. ---

  /** ⟨Prepare⟩ from a leader. It comes again in the same round if this server has asked for it. */
  onPrepare(from: ReplicaId, { ballot, acceptedRound, length, decided }: MessageOf<"prepare">): void {
    if (ballot < this.#promised) return;
    this.#leader = null;
    this.#phase = "prepare";
    this.#announced.length = this.#announced.decided = 0;
    if (ballot > this.#promised) {
      this.#promised = ballot;
      this.#effects.persist({ type: "promised", ballot });
    }
    this.#fetch.enter(ballot);
    this.#offer = null;
    this.#effects.send(from, this.#promise(this.#suffixFor(acceptedRound, length, decided)));
    this.#ready();
  }

  /**
   * Returns the slots that a leader with such a log lacks if this log wins. If they are many, it returns none: they are
   * fetched.
   */
  #suffixFor(acceptedRound: Ballot, length: number, decided: number): readonly Command[] {
    if (this.#log.acceptedRound > acceptedRound) return this.#log.shortSuffix(decided, this.#promiseBytes);
    if (this.#log.acceptedRound === acceptedRound) return this.#log.shortSuffix(length, this.#promiseBytes);
    return [];
  }

  #promise(suffix: readonly Command[]): MessageOf<"promise"> {
    const { acceptedRound, length, decided, start: trimmed } = this.#log;
    return { type: "promise", ballot: this.#promised, acceptedRound, length, decided, trimmed, suffix };
  }

  /** ⟨AcceptSync⟩ from the leader. */
  onAcceptSync(from: ReplicaId, { ballot, from: start, suffix, decided }: MessageOf<"acceptSync">): void {
    // The accept phase takes it too, because a late or duplicate AcceptSync may have come after the Prepare that this
    // one follows.
    if (ballot !== this.#promised || this.#phase === "recover") return;
    this.#phase = "accept";
    // This may answer an earlier promise, after another AcceptSync has brought this server into the round. Logs of one
    // round are prefixes of each other, so the accepted slots stay. Decided slots stay in any round, because they may
    // have been learned since.
    const kept = this.#log.acceptedRound === ballot ? this.#log.length : this.#log.decided;
    const known = Math.max(0, kept - start);
    this.#log.enter(ballot, start + known, suffix.slice(known));
    this.#effects.send(from, { type: "accepted", ballot, length: this.#log.length });
    this.#log.decide(Math.max(decided, Math.min(this.#announced.decided, this.#log.length)));
    if (this.#announced.length > this.#log.length) this.#recover(from);
  }

  /** ⟨Accept⟩ from the leader. */
  onAccept(from: ReplicaId, { ballot, slot, command }: MessageOf<"accept">): void {
    if (!this.#isFollowing(ballot, slot + 1, 0)) return;
    if (slot < this.#log.length) return; // This is a duplicate.
    if (slot > this.#log.length) return this.#recover(from);
    this.#log.append(command);
    this.#effects.send(from, { type: "accepted", ballot, length: slot + 1 });
  }

  /** ⟨Decide⟩ from the leader. */
  onDecide(from: ReplicaId, { ballot, upTo }: MessageOf<"decide">): void {
    if (!this.#isFollowing(ballot, upTo, upTo)) return;
    if (upTo > this.#log.length) return this.#recover(from);
    this.#log.decide(upTo);
  }

  /** Handles ⟨Accept⟩ and ⟨Decide⟩ in one step, at a follower outside a thrifty leader's quorum. */
  onChosen(from: ReplicaId, { ballot, from: first, commands, acknowledge }: MessageOf<"chosen">): void {
    const end = first + commands.length;
    if (!this.#isFollowing(ballot, end, end)) return;
    if (first > this.#log.length) return this.#recover(from);
    while (this.#log.length < end) this.#log.append(commands[this.#log.length - first]!);
    if (acknowledge) this.#effects.send(from, { type: "accepted", ballot, length: end });
    this.#log.decide(end);
  }

  /**
   * Returns whether an AcceptSync has made this log the leader's. If that is still to come, it notes that the leader's
   * log has at least that `length`, and is `decided` that far.
   */
  #isFollowing(ballot: Ballot, length: number, decided: number): boolean {
    if (ballot !== this.#promised || this.#leader !== null) return false;
    if (this.#phase === "prepare") {
      this.#announced.length = Math.max(this.#announced.length, length);
      this.#announced.decided = Math.max(this.#announced.decided, decided);
    }
    return this.#phase === "accept";
  }

  onLink(peer: ReplicaId, up: boolean): void {
    this.#unlinked = (up ? withoutReplica : withReplica)(this.#unlinked, peer);
    this.#leader?.thrifty?.askAll();
    if (up) return this.#onReconnected(peer);
    this.#fetch.transfer.drop(peer);
    this.#leader?.withdraw(peer);
  }

  /**
   * ⟨Reconnected⟩ to a peer. The leader's messages may have been lost, or the peer may have become the leader
   * unnoticed.
   */
  #onReconnected(peer: ReplicaId): void {
    if (this.#leader === null && proposerOf(this.#promised) === peer) this.#recover(peer);
    else this.#effects.send(peer, { type: "prepareRequest" });
  }

  #recover(leader: ReplicaId): void {
    this.#phase = "recover";
    this.#effects.send(leader, { type: "prepareRequest" });
  }

  /** The leader sends this instead of an AcceptSync if this log lacks many decided slots. */
  onBehind({ ballot, decided, trimmed }: MessageOf<"behind">): void {
    if (ballot !== this.#promised || this.#phase === "recover") return;
    this.#env.probe?.("follower fetches the log");
    this.#log.decidesUpTo(ballot);
    this.#offer = { acceptedRound: ballot, length: decided, decided, trimmed };
    this.#resume();
  }

  // --- Log synchronization of a server that is far behind. ---

  onFetch(from: ReplicaId, message: MessageOf<"fetch">): void {
    // Decided slots are the same in all rounds and configurations.
    if (message.ballot === this.#promised || message.end <= this.#log.decided)
      this.#log.donate(from, message, this.#promiseBytes);
  }

  onPart(from: ReplicaId, message: MessageOf<"part">): void {
    if (message.ballot !== this.#promised || message.decidedRound > this.#promised) return;
    // While the link is the limit, a follower also fetches what has been decided since, so that the link is never idle.
    const { decided } = message;
    if (this.#offer !== null && decided > this.#offer.decided && this.#fetch.transfer.isBusy(from))
      this.#offer = { ...this.#offer, length: decided, decided };
    this.#fetch.onPart(from, message);
    this.#resume();
  }

  /** Called for each part of a snapshot, which replaces trimmed slots. `isComplete` is true for the last one. */
  onSnapshotPart(from: ReplicaId, isComplete: boolean): void {
    this.#fetch.transfer.onSnapshotPart(from, isComplete);
    if (isComplete) this.#resume();
  }

  /** Once the missing slots have arrived, a leader adopts the log, and a follower promises again. */
  #resume(): void {
    if (this.#leader !== null) return this.#leader.resume();
    if (this.#offer === null) return;
    const leader = proposerOf(this.#promised);
    if (this.#fetch.upTo(this.#offer.length, this.#promised, new Map([[leader, this.#offer]])) === null) return;
    this.#offer = null;
    this.#effects.send(leader, this.#promise([]));
  }

  // --- Leader and follower. ---

  assertInvariants(): void {
    const { acceptedRound } = this.#log;
    this.#log.assertInvariants();
    invariant(acceptedRound <= this.#promised, "no round is accepted that was not promised");
    if ((this.#leader?.phase ?? this.#phase) === "accept") {
      invariant(acceptedRound === this.#promised, "in the accept phase the log is of the promised round");
    }
    const owner = proposerOf(this.#promised);
    invariant(!this.leads || owner === this.#env.self, "a leader's round is its own, and promised");
  }

  status(): Status {
    const { length: log, start: trimmed, acceptedRound, decided } = this.#log;
    const [role, phase] = this.#leader === null ? ["follower", this.#phase] : ["leader", this.#leader.phase];
    return { role, phase, promised: this.#promised, acceptedRound, decided, log, trimmed };
  }
}
