/**
 * The leader's side of Sequence Paxos (Figure 3). sequence-paxos.ts creates a `Leader` for each round that it leads.
 */
import {
  hasReplica,
  invariant,
  mebibyte,
  membersOf,
  noReplicas,
  byteSizeOf,
  sizeOf,
  ThriftyQuorum,
  withoutReplica,
  withReplica,
  type Ballot,
  type Command,
  type Env,
  type ReplicaId,
  type ReplicaSet,
} from "paxbench";
import type { Configuration, Quorums } from "./configuration.ts";
import type { Log } from "./log.ts";
import type { LogFetch } from "./log-fetch.ts";
import type { Message, MessageOf, Output } from "./messages.ts";

/** A leader has at most this many undecided slots, of about this many bytes. Further commands wait. */
const maxInFlight = 65_536;
const maxBytesInFlight = 16 * mebibyte;
/**
 * A follower with this many bytes in flight is left out until it has accepted them. It is more than
 * `#synchronize` sends.
 */
const maxBytesToFollower = 2 * maxBytesInFlight;
/**
 * A follower that lacks more decided bytes than the minimum fetches them before it gets an AcceptSync. After that it
 * lacks only the load of the last round trips, and the maximum applies.
 */
const minBytesToSync = mebibyte / 4;
const maxBytesToSync = 8 * mebibyte;
/** An AcceptSync is sent before the link's speed is known. This much takes a quarter of a second at 0.25 Mbit/s. */
const maxSuffixBytes = 8192;
/** The leader checks for slow followers whenever it has proposed this many bytes. */
const checkEveryBytes = mebibyte;

type Promises = Map<ReplicaId, MessageOf<"promise">>;

interface Preparing {
  readonly phase: "prepare";
  /** The promises so far, including the leader's own. */
  readonly promises: Promises;
}

interface Accepting {
  readonly phase: "accept";
  /** maxProm is the promise whose log was adopted. */
  readonly adopted: MessageOf<"promise">;
  /** This is the log's length when this leader entered the round. */
  readonly enteredAt: number;
  /** The servers that have promised and were sent an AcceptSync, so that later accepts fit their logs. */
  followers: ReplicaSet;
  /** How much of the log each server has accepted in this round. */
  readonly accepted: number[];
  /** How much of the log is known to have arrived at each server. */
  readonly arrived: number[];
  /** The log's length when each server was left out. It is prepared again once it has accepted that much. */
  readonly leftOutAt: number[];
  /** This says where each server's last AcceptSync ends. */
  readonly syncEnd: number[];
  /** This holds the decided index that each server has been told to fetch since then, or 0. */
  readonly offered: number[];
  /** The last promise of these followers got no reply, because an AcceptSync was in flight. */
  unanswered: ReplicaSet;
  /** The size of the undecided slots. */
  bytesInFlight: number;
  /** The bytes proposed since the last check for slow followers. */
  bytesProposed: number;
}

/** The leader of one round. It adopts a log in the prepare phase, and appends to it in the accept phase. */
export class Leader {
  readonly #env: Env;
  readonly #effects: Output;
  readonly #log: Log;
  readonly #fetch: LogFetch;
  readonly #configuration: Configuration;
  readonly #quorums: Quorums;
  /** This is the figure's currentRnd. */
  readonly #ballot: Ballot;
  /** Called when there may be room for waiting commands. */
  readonly #ready: () => void;
  #state: Preparing | Accepting;
  /** This is null unless `thrifty` is set. */
  readonly thrifty: ThriftyQuorum | null;

  constructor(
    env: Env,
    effects: Output,
    log: Log,
    fetch: LogFetch,
    configuration: Configuration,
    ballot: Ballot,
    quorums: Quorums,
    isThrifty: boolean,
    ready: () => void,
  ) {
    this.#env = env;
    this.#effects = effects;
    this.#log = log;
    this.#fetch = fetch;
    this.#ballot = ballot;
    this.#ready = ready;
    this.#configuration = configuration;
    this.#quorums = quorums;
    this.#state = { phase: "prepare", promises: new Map() };
    this.thrifty = isThrifty ? this.#thriftyQuorum() : null;
  }

  #thriftyQuorum(): ThriftyQuorum {
    const ballot = this.#ballot;
    // These messages need not wait for the journal: see `propose` and `#decide`.
    const send = (to: ReplicaSet, message: Message): void =>
      this.#effects.ahead.broadcast((to & this.followers) as ReplicaSet, message);
    return new ThriftyQuorum(this.#env, this.#effects, {
      members: () => this.#configuration.members,
      canDecide: (replicas) => sizeOf(replicas) >= this.#quorums.accept,
      sendProposal: (to, slot, command) => send(to, { type: "accept", ballot, slot, command }),
      sendDecided: (to, from, commands, acknowledge) =>
        send(to, { type: "chosen", ballot, from, commands, acknowledge }),
    });
  }

  get phase(): "prepare" | "accept" {
    return this.#state.phase;
  }

  /** Whether all of the adopted log is decided. */
  get isCurrent(): boolean {
    return this.#state.phase === "accept" && this.#log.decided >= this.#state.adopted.length;
  }

  /** The followers that get accepts. */
  get followers(): ReplicaSet {
    return this.#state.phase === "accept" ? this.#state.followers : noReplicas;
  }

  /** Whether `propose` will take another command. */
  get hasRoom(): boolean {
    const state = this.#state;
    if (state.phase !== "accept" || this.#log.isStopped(this.#configuration.start)) return false;
    return this.#log.length - this.#log.decided < maxInFlight && state.bytesInFlight < maxBytesInFlight;
  }

  get isFull(): boolean {
    return this.#state.phase === "accept" && !this.#log.isStopped(this.#configuration.start) && !this.hasRoom;
  }

  // --- Prepare phase. ---

  /** Returns the Prepare for the other servers. `SequencePaxos` makes the leader's own promise. */
  prepare(): MessageOf<"prepare"> {
    const { acceptedRound, length, decided } = this.#log;
    return { type: "prepare", ballot: this.#ballot, acceptedRound, length, decided };
  }

  /** ⟨Promise⟩ from a follower, or from this server. */
  onPromise(from: ReplicaId, promise: MessageOf<"promise">): void {
    const state = this.#state;
    if (promise.ballot !== this.#ballot) return;
    if (state.phase === "accept") {
      // This promise is late. Its sender's decided slots were chosen before this round, so the adopted log has them.
      if (promise.decided > this.#log.decided) this.#decide(state, promise.decided);
      return this.#synchronize(state, from, promise);
    }
    state.promises.set(from, promise);
    this.#synchronizeOwn(state.promises);
  }

  /**
   * Once a quorum has promised, the leader adopts the longest log of the highest accepted round among the promises. It
   * may have to fetch that log first.
   */
  #synchronizeOwn(promises: Promises): void {
    if (promises.size < this.#quorums.prepare) return;
    // A promise carries only what this log lacks, so it carries nothing of a log that is not higher than this one.
    invariant(
      promises.has(this.#env.self),
      "a new leader counts its own promise, so that it adopts no log below its own",
    );
    const highest = [...promises.values()].reduce((a, b) => (isHigher(b, a) ? b : a));
    this.#log.decidesUpTo(this.#ballot);
    const end = highest.length - highest.suffix.length;
    const fetched = this.#fetch.upTo(end, highest.acceptedRound, promises);
    if (fetched === null) return this.#env.probe?.("new leader fetches the log");
    const { agreed } = this.#fetch;
    this.#log.enter(this.#ballot, agreed, [...fetched, ...highest.suffix.slice(Math.max(0, agreed - end))]);
    this.#lead(promises, highest);
  }

  /** Starts the accept phase, after the log of the `highest` promise was adopted. */
  #lead(promises: Promises, highest: MessageOf<"promise">): void {
    const { self, replicas } = this.#env;
    const zeros = (): number[] => Array.from({ length: replicas }, () => 0);
    this.#effects.send(self, { type: "accepted", ballot: this.#ballot, length: this.#log.length });
    // A promise may report more decided slots than this server knew of. The adopted log has all of them.
    for (const { decided } of promises.values()) if (decided > this.#log.decided) this.#log.executeUpTo(decided);
    const bytesInFlight = this.#log.bytesBetween(this.#log.decided, this.#log.length);
    const state: Accepting = {
      phase: "accept",
      adopted: highest,
      enteredAt: this.#log.length,
      followers: noReplicas,
      accepted: zeros(),
      arrived: zeros(),
      leftOutAt: zeros(),
      syncEnd: zeros(),
      offered: zeros(),
      unanswered: noReplicas,
      bytesInFlight,
      bytesProposed: 0,
    };
    this.#state = state;
    this.#effects.note("leader", this.#ballot);
    for (const [replica, promise] of promises) if (replica !== self) this.#synchronize(state, replica, promise);
    this.#ready();
  }

  /** Makes a follower's log equal to the leader's. */
  #synchronize(state: Accepting, follower: ReplicaId, promise: MessageOf<"promise">): void {
    const { start: trimmed, decided } = this.#log;
    const from = commonLength(promise, state.adopted);
    // A returning follower may be prepared several times. One AcceptSync answers all promises that it makes before that arrives.
    if (hasReplica(state.followers, follower) && from < state.syncEnd[follower]!) {
      state.unanswered = withReplica(state.unanswered, follower);
      return;
    }
    const offered = state.offered[follower]!;
    const limit = offered > 0 && from >= offered ? maxBytesToSync : minBytesToSync;
    if (from < trimmed || this.#log.bytesBetween(from, decided) > limit) {
      state.followers = withoutReplica(state.followers, follower);
      state.offered[follower] = decided;
      // Like a promise, this waits for the journal, because the offered slots must survive a restart.
      return this.#effects.send(follower, { type: "behind", ballot: this.#ballot, decided, trimmed });
    }
    invariant(from <= this.#log.length, "the common prefix is within the leader's log");
    // The AcceptSync carries the withheld entries too, so they must not follow it.
    this.thrifty?.askAll();
    state.followers = withReplica(state.followers, follower);
    state.arrived[follower] = from;
    state.leftOutAt[follower] = state.offered[follower] = 0;
    this.#sendLog(state, follower, from);
  }

  /** The AcceptSync carries a short part, and accepts carry the rest, because a follower hears nothing during a long message. */
  #sendLog(state: Accepting, follower: ReplicaId, from: number): void {
    const ballot = this.#ballot;
    const { length, decided } = this.#log;
    const bytes = Math.min(this.#fetch.transfer.partBytes, maxSuffixBytes);
    const partEnd = from + this.#log.part(from, length, bytes).length;
    // A log of this round that lacked adopted slots could win a later prepare phase, and hide chosen commands.
    const end = Math.max(partEnd, state.enteredAt);
    state.syncEnd[follower] = end;
    const suffix = this.#log.part(from, end, Infinity);
    // These messages need not wait for the journal: see `propose`.
    const { ahead } = this.#effects;
    ahead.send(follower, { type: "acceptSync", ballot, from, suffix, decided: Math.min(decided, end) });
    for (let slot = end; slot < length; slot++) {
      ahead.send(follower, { type: "accept", ballot, slot, command: this.#log.at(slot)! });
      if (slot + 1 === decided) ahead.send(follower, { type: "decide", ballot, upTo: decided });
    }
  }

  /** ⟨PrepareReq⟩ from a follower. It gets no accepts until its AcceptSync, because it would drop them. */
  onPrepareRequest(from: ReplicaId): void {
    if (this.#state.phase === "accept") this.#state.followers = withoutReplica(this.#state.followers, from);
    this.#effects.send(from, this.prepare());
  }

  /** Called when more of the log to adopt has arrived. */
  resume(): void {
    if (this.#state.phase === "prepare") this.#synchronizeOwn(this.#state.promises);
  }

  /** Called regularly. A donor that has timed out must promise again, and so must a follower that may have dropped its AcceptSync. */
  tick(): void {
    const state = this.#state;
    if (state.phase === "prepare") {
      return this.#fetch.tick((donor) => {
        this.withdraw(donor);
        this.onPrepareRequest(donor);
      });
    }
    for (const follower of membersOf(state.unanswered))
      if (state.accepted[follower]! < state.syncEnd[follower]!) this.onPrepareRequest(follower);
    state.unanswered = noReplicas;
  }

  /**
   * Drops the promise of an unreachable follower. Its log may be the one to adopt, and the other logs may lack chosen
   * commands. The remaining promises still count if they are a quorum.
   */
  withdraw(follower: ReplicaId): void {
    if (this.#state.phase === "accept") return;
    this.#state.promises.delete(follower);
    this.resume();
  }

  // --- Accept phase. ---

  /** ⟨Proposal⟩ from a client. Returns false if the command must wait. */
  propose(command: Command): boolean {
    const state = this.#state;
    if (state.phase !== "accept" || !this.hasRoom) return false;
    const ballot = this.#ballot;
    const slot = this.#log.length;
    this.#log.append(command);
    const bytes = byteSizeOf(command);
    state.bytesInFlight += bytes;
    state.bytesProposed += bytes;
    const passive = this.thrifty?.propose(slot, command) ?? noReplicas;
    // An accept is not a vote, so it need not wait for the journal. A restarted leader never leads this round again, so
    // no other command is proposed for this slot in it. The leader's own vote is the message to itself, which waits
    // until the entry is durable.
    this.#effects.ahead.broadcast((state.followers & ~passive) as ReplicaSet, {
      type: "accept",
      ballot,
      slot,
      command,
    });
    this.#effects.send(this.#env.self, { type: "accepted", ballot, length: slot + 1 });
    if (state.bytesProposed >= checkEveryBytes) this.#leaveOutSlow(state);
    return true;
  }

  /** Stops sending to slow followers. While a majority continues without them, their messages would pile up here. */
  #leaveOutSlow(state: Accepting): void {
    state.bytesProposed = 0;
    const { length, start } = this.#log;
    for (const [follower, arrived] of state.arrived.entries()) {
      if (!hasReplica(state.followers, follower)) continue;
      if (this.#log.bytesBetween(Math.max(start, arrived), length) < maxBytesToFollower) continue;
      // The follower returns once it has accepted the whole log, so it must have been sent all of it.
      this.thrifty?.askAll();
      state.followers = withoutReplica(state.followers, follower);
      state.leftOutAt[follower] = length;
    }
  }

  /** ⟨Accepted⟩ from a follower, or from this server. */
  onAccepted(from: ReplicaId, { ballot, length }: MessageOf<"accepted">): void {
    const state = this.#state;
    if (ballot !== this.#ballot || state.phase !== "accept") return;
    const { accepted } = state;
    // A later message has overtaken this one, and accepted slots stay accepted within a round.
    if (length <= accepted[from]!) return;
    accepted[from] = state.arrived[from] = length;
    // A follower that was left out has caught up. Its next promise will say what it lacks.
    if (length === state.leftOutAt[from]) this.onPrepareRequest(from);
    if (length <= this.#log.decided) return;
    this.thrifty?.voted(from, length - 1);
    const chosen = this.#chosen(accepted);
    if (chosen > this.#log.decided) this.#decide(state, chosen);
  }

  #decide(state: Accepting, upTo: number): void {
    state.bytesInFlight -= this.#log.bytesBetween(this.#log.decided, upTo);
    this.#log.decide(upTo);
    const informed = this.thrifty?.decided(upTo) ?? noReplicas;
    // The slots are durable on a majority, so this need not wait for the leader's journal.
    this.#effects.ahead.broadcast((state.followers & ~informed) as ReplicaSet, {
      type: "decide",
      ballot: this.#ballot,
      upTo,
    });
    this.#ready();
  }

  /** Returns the length of the longest prefix that a quorum has accepted in this round. */
  #chosen(accepted: readonly number[]): number {
    let chosen = this.#log.decided;
    for (const length of accepted) {
      if (length <= chosen) continue;
      let replicas = 0;
      for (const other of accepted) if (other >= length) replicas++;
      if (replicas >= this.#quorums.accept) chosen = length;
    }
    return chosen;
  }
}

/** Figure 3 orders promises by accepted round, and then by length. */
const isHigher = (a: MessageOf<"promise">, b: MessageOf<"promise">): boolean =>
  a.acceptedRound > b.acceptedRound || (a.acceptedRound === b.acceptedRound && a.length > b.length);

/**
 * Returns syncIdx: how much of a follower's log is known to agree with the leader's, which extends the `adopted` one.
 */
const commonLength = (promise: MessageOf<"promise">, adopted: MessageOf<"promise">): number => {
  // The follower was already in this round, and has asked to be prepared again.
  if (promise.acceptedRound === promise.ballot) return promise.length;
  if (promise.acceptedRound === adopted.acceptedRound) {
    return Math.max(promise.decided, Math.min(promise.length, adopted.length));
  }
  return promise.decided;
};
