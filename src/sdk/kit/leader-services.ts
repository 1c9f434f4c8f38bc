/**
 * The parts that every protocol with a leader and one log needs, and that its paper leaves out: routing and queueing of
 * clients' commands, reads beside the log, log compaction, snapshot transfer and leadership transfer. `LeaderServices`
 * owns them all, so that a replica hands each input on with one call.
 */
import type { Command } from "../core/command.ts";
import { hasReplica, withoutReplica, withReplica, type Micros, type ReplicaId, type ReplicaSet } from "../core/ids.ts";
import type { Effects, Env } from "../core/protocol.ts";
import type { ReadPath } from "../core/read-kind.ts";
import {
  LeadershipTransfer,
  leadershipTransferProbes,
  type LeadershipTransferMessage,
  type LeadershipTransferOptions,
} from "./leadership-transfer.ts";
import { Merger } from "./merger.ts";
import type { ReadRecord } from "./lease.ts";
import { readProbes, Reads, type ReadMessage } from "./reads.ts";
import type { ReplicatedLog } from "./replicated-log.ts";
import {
  Retention,
  retentionProbes,
  type CompactableLog,
  type RetentionMessage,
  type RetentionOptions,
  type RetentionRecord,
} from "./retention.ts";
import {
  snapshotProbes,
  SnapshotTransfer,
  type Snapshot,
  type SnapshotMessage,
  type SnapshotOptions,
} from "./snapshot-transfer.ts";
import { WaitingQueue } from "./waiting.ts";

type ServiceMessage = RetentionMessage | SnapshotMessage | ReadMessage | LeadershipTransferMessage;
type ServiceRecord = ReadRecord | RetentionRecord;
type Output = Required<Effects<ServiceMessage, ServiceRecord, "reads">> & Partial<LayeredEffects>;

export interface LeaderServiceOptions extends RetentionOptions, SnapshotOptions, LeadershipTransferOptions {
  readonly drift: number;
}

/** The rare states that `LeaderServices` reports. Spread them into a protocol's `probes`. */
export const leaderServiceProbes = [
  ...retentionProbes,
  ...snapshotProbes,
  ...readProbes,
  ...leadershipTransferProbes,
  "transfer waits for its successor",
] as const;

/** The protocol's log, as compaction and snapshot transfer see it. */
export interface SnapshotLog extends CompactableLog {
  /** Gives the log the two parts that it calls itself. The constructor of `LeaderServices` calls this once. */
  attach(retention: Retention, snapshots: SnapshotTransfer): void;
  /** Returns the current state for a replica that needs compacted entries. */
  takeSnapshot(to: ReplicaId): Snapshot;
  /** Installs a complete snapshot, unless it is older than the state of this replica. */
  installSnapshot(snapshot: Snapshot): void;
}

export interface Proposer {
  readonly hasRoom: boolean;
  /** This is true if it has no room because of its bound on commands in flight. Commands that wait are then noted as `limit`. */
  readonly isFull?: boolean;
  propose(command: Command): void;
}

/** A protocol that has a layer gets this with its effects, so it needs no code for layers. */
export interface LayeredEffects {
  /** Returns the function that `LeaderServices` calls in place of `ServedReplica.proposer`. */
  layeredProposer(services: LeaderServices, replica: ServedReplica): () => Proposer | null;
}

/** A replica implements this so that `LeaderServices` can read its state and call it back. */
export interface ServedReplica extends ReplicatedLog {
  /** The shortest silence after which a replica campaigns. */
  readonly electionTimeout: Micros;
  /** After this time in the queue, a command's clients are assumed to have turned to another replica. */
  readonly maxWait: Micros;
  /**
   * Set this to have the commands that reach the leader in one turn proposed as one, so that they share a round of
   * messages. The protocol must then not rely on a command's origin or payload: see `Turn.merge`.
   */
  readonly mergesCommands?: boolean;
  /** Set this to have the undecided commands of this replica's clients sent again to each new leader, under new ids. */
  readonly retriesCommands?: boolean;
  /** Returns false if this replica is no member, and must reject commands. */
  isMember(): boolean;
  /** Returns the leader's part of this replica, or null if it does not lead. */
  proposer(): Proposer | null;
  /** Returns the leader to forward commands to, or null if none is known or reachable. Only followers are asked. */
  reachableLeader(): ReplicaId | null;
  /** Asks `successor` to take over from this leader. Returns false if it is too early: see `LeadershipTransfer`. */
  transferTo(successor: ReplicaId): boolean;
  /** Called before waiting commands are proposed or forwarded. */
  beforeServing?(): void;
  /** Called when a part of a snapshot arrives. It returns false to decline the snapshot. */
  beforeSnapshotPart?(metadata: readonly number[]): boolean;
  /** Called after each message of a snapshot transfer. `isComplete` is true if it brought the last part. */
  afterSnapshotMessage?(from: ReplicaId, isComplete: boolean): void;
}

export class LeaderServices {
  readonly #effects: Output;
  readonly #log: SnapshotLog;
  readonly #replica: ServedReplica;
  readonly #proposer: () => Proposer | null;
  readonly #retention: Retention;
  readonly #snapshots: SnapshotTransfer;
  readonly #reads: Reads;
  readonly #transfer: LeadershipTransfer;
  /** Commands that wait for a leader, or for room at this one. */
  readonly #waiting: WaitingQueue;
  readonly #merger: Merger | null;
  #linked: ReplicaSet;
  #forwardedTo: ReplicaId | null = null;

  constructor(env: Env, effects: Output, options: LeaderServiceOptions, log: SnapshotLog, replica: ServedReplica) {
    this.#effects = effects;
    this.#log = log;
    this.#replica = replica;
    this.#proposer = effects.layeredProposer?.(this, replica) ?? replica.proposer.bind(replica);
    this.#linked = env.others;
    this.#retention = new Retention(env, effects, log, options);
    const [take, install] = [log.takeSnapshot.bind(log), log.installSnapshot.bind(log)];
    this.#snapshots = new SnapshotTransfer(env, effects, take, install, options);
    this.#waiting = new WaitingQueue(env, effects, replica.maxWait);
    const turn = replica.mergesCommands === true ? env.turn : undefined;
    this.#merger = turn === undefined ? null : new Merger(env, turn, this.#waiting, () => this.serveWaiting());
    this.#reads = new Reads(env, effects, replica, replica.electionTimeout, options.drift);
    this.#transfer = new LeadershipTransfer(env, effects.ahead, options, replica.electionTimeout, {
      ballot: () => replica.ballot(),
      leader: () => replica.leader(),
      voters: () => replica.voters(),
      configuration: () => replica.configuration(),
      ask: (successor) => replica.transferTo(successor),
      reads: this.#reads,
    });
    log.attach(this.#retention, this.#snapshots);
  }

  // --- The journal. ---

  restore(record: ServiceRecord): void {
    if (record.type === "grantsLeases") this.#reads.restore(record);
    else this.#retention.restoreLeftBehind(record);
  }

  /** Returns the compacted journal. `records` are the protocol's own, which a generator yields after the log is trimmed. */
  *compacted<R>(records: Generator<R>): Generator<R | ServiceRecord> {
    yield* this.#reads.records();
    this.#log.trim();
    yield* records;
    yield* this.#retention.records();
  }

  /** Trims what the journal has brought back. That must wait until `restore` has executed all of it. */
  start(): void {
    this.#log.trim();
  }

  // --- Clients. ---

  /** Proposes the command, forwards it to the leader, queues it, or rejects it. */
  onRequest(command: Command): void {
    this.#transfer.count(command);
    const isHeld = this.#merger !== null && this.#proposer()?.hasRoom === true && this.#merger.hold(command);
    if (!isHeld) this.#serve(command);
  }

  #serve(command: Command): void {
    const replica = this.#replica;
    const proposer = this.#proposer();
    if (!replica.isMember() || (proposer !== null && !this.#retention.makeRoom())) this.#effects.reject(command);
    else if (!this.#canServe) this.#queue(command, proposer);
    else if (proposer !== null) proposer.propose(this.#merger?.withWaiting(command) ?? command);
    else this.#effects.forward((this.#forwardedTo = replica.reachableLeader()!), command);
  }

  #queue(command: Command, proposer: Proposer | null): void {
    if (proposer?.isFull === true) this.#effects.note("limit");
    this.#waiting.add(command);
  }

  onRead(command: Command, path: ReadPath): void {
    if (path !== "quorum") this.#transfer.count(command);
    this.#reads.onRead(command, path);
  }

  /** Proposes or forwards as many waiting commands as possible. Call it when there is a new leader, or room at this one. */
  serveWaiting(): void {
    this.#replica.beforeServing?.();
    if (this.#merger?.isHolding === true) return;
    if (this.#replica.retriesCommands === true && this.#canServe) this.#waiting.retryIn(this.#replica.ballot());
    while (this.#waiting.length > 0 && this.#canServe) this.#serve(this.#waiting.take());
  }

  /** Rejects the commands that were queued before that time, by default those that have waited for `maxWait`. */
  rejectOld(before?: Micros): void {
    this.#waiting.rejectOld(before);
  }

  /** Rejects all waiting commands. Call it when this replica is removed. */
  rejectAll(): void {
    this.#waiting.rejectOld(Infinity);
  }

  /** The number of waiting commands. */
  get waiting(): number {
    return this.#waiting.length;
  }

  get #canServe(): boolean {
    const proposer = this.#proposer();
    if (proposer === null) return this.#replica.reachableLeader() !== null;
    return proposer.hasRoom && !this.#transfer.isInProgress;
  }

  // --- Peers. ---

  /** Handles the messages that are not the protocol's own. */
  onMessage(from: ReplicaId, message: ServiceMessage): void {
    switch (message.type) {
      case "executed":
      case "askExecuted":
        return this.#retention.onMessage(from, message);
      case "snapshotPart":
      case "snapshotReceived":
        return this.#onSnapshotMessage(from, message);
      case "handled":
        return this.#transfer.onHandled(from, message);
      default:
        return this.#reads.onMessage(from, message);
    }
  }

  #onSnapshotMessage(from: ReplicaId, message: SnapshotMessage): void {
    if (message.type === "snapshotPart" && this.#replica.beforeSnapshotPart?.(message.place) === false)
      return this.#snapshots.decline(from, message);
    const isComplete = this.#snapshots.onMessage(from, message);
    this.#replica.afterSnapshotMessage?.(from, isComplete);
  }

  /** Call it after every message, the protocol's own too: a read may be ready now, or a successor may have caught up. */
  afterMessage(): void {
    if (this.#waiting.hasCopiesDue) this.serveWaiting();
    this.#reads.afterStep();
    this.#transfer.afterStep();
  }

  onLink(peer: ReplicaId, up: boolean): void {
    this.#linked = up ? withReplica(this.#linked, peer) : withoutReplica(this.#linked, peer);
    if (!up && peer === this.#forwardedTo) this.#waiting.leaderUnlinked();
    this.#snapshots.onLink(peer, up);
  }

  /** The peers whose link is up. */
  get linked(): ReplicaSet {
    return this.#linked;
  }

  isLinked(peer: ReplicaId): boolean {
    return hasReplica(this.#linked, peer);
  }

  // --- Leadership. ---

  /** Call it before each vote or promise. If it returns true, a lease forbids the vote, and `vote` is called later. */
  withholdsVote(candidate: ReplicaId, ballot: number, vote: () => void): boolean {
    return this.#reads.withholdsVote(candidate, ballot, vote);
  }

  onTransfer(successor: ReplicaId): void {
    this.#transfer.transferTo(successor);
  }

  // --- Time. ---

  /** Does the periodic work, on the timer that sends heartbeats. `heartbeat` is the protocol's own part of it. */
  tick(heartbeat: () => void): void {
    this.#retention.record();
    this.#retention.tick();
    this.#snapshots.tick();
    heartbeat();
    // No timer fires when a leadership transfer fails, so the commands that it held up are served here.
    if (this.#transfer.wasTried) this.serveWaiting();
  }

  /** A follower without a periodic timer calls this instead of `tick`, whenever the leader's heartbeat arrives. */
  onHeartbeat(): void {
    this.#retention.record();
    this.#snapshots.tick();
  }

  /** The same follower calls this when heartbeats stop, so that its snapshot transfers still time out. */
  onElectionTimeout(): void {
    this.#snapshots.tick();
  }

  /** Handles the timer `reads`. */
  onReadsTimer(): void {
    this.#reads.onTimer();
  }
}
