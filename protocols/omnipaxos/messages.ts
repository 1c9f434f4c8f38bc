/** The messages, journal records and options of Omni-Paxos. */
import {
  ballot,
  bool,
  bytes,
  command,
  list,
  nullable,
  leadershipTransferMessages,
  readMessages,
  readRecords,
  replicaSet,
  retentionMessages,
  retentionRecords,
  snapshotMessages,
  uint,
  union,
  type Effects,
  type Infer,
  type LeaderServiceOptions,
} from "paxbench";

/** Slots count from 0, so the end of a prefix is also its length. */
export const slot = uint;

export const messages = union({
  // Ballot Leader Election (Figure 4).

  /** HBRequest starts the sender's `round`. The sender is in that configuration, and tells its qc, as in a reply. */
  heartbeat: { round: uint, configuration: uint, quorumConnected: bool },
  /**
   * HBReply has the sender's ballot, and whether it heard from a majority in its own last round. `lostLeader` is the
   * ballot of a leader that the sender has lost and cannot replace, or 0.
   */
  heartbeatReply: { round: uint, ballot, quorumConnected: bool, lostLeader: ballot },

  // Sequence Paxos (Figure 3). `ballot` is the round of the leader that sends the message or gets the reply.

  /** Describes the leader's log by its accepted round, its length and its decided index. */
  prepare: { ballot, acceptedRound: ballot, length: slot, decided: slot },
  /**
   * The sender will accept no round below `ballot`. It describes its log, which still has the slots from `trimmed` on.
   * `suffix` is the part that the leader may lack, or empty if that part is long.
   */
  promise: { ballot, acceptedRound: ballot, length: slot, decided: slot, trimmed: slot, suffix: list(command) },
  /**
   * `suffix` replaces the follower's log from `from` on, which makes it a prefix of the leader's. The slots <
   * `decided` are decided.
   */
  acceptSync: { ballot, from: slot, suffix: list(command), decided: slot },
  accept: { ballot, slot, command },
  /** The sender's log equals the leader's up to `length`, and that part is durable. */
  accepted: { ballot, length: slot },
  /** The slots < `upTo` are decided. */
  decide: { ballot, upTo: slot },
  /** PrepareReq says that the sender may have missed messages. If the receiver leads, it prepares the sender again. */
  prepareRequest: {},
  ...retentionMessages,
  ...snapshotMessages,

  // Log synchronization of a server that is far behind.

  /**
   * Replaces an AcceptSync: the follower must first fetch the slots < `decided`. The leader still has those ≥
   * `trimmed`.
   */
  behind: { ballot, decided: slot, trimmed: slot },
  /** Requests the slots from `from` up to but excluding `end` of the log that was promised. */
  fetch: { ballot, from: slot, end: slot },
  /** Carries all of these slots, or the first of them. The slots < `decided` were chosen in rounds up to `decidedRound`. */
  part: { ballot, from: slot, commands: list(command), decided: slot, decidedRound: ballot },

  // Reconfiguration (§6).

  /**
   * The sender is in configuration `number`, and offers the slots < `decided`, of which it still has those ≥ `trimmed`.
   * The next slot holds `stopSign`, which ended the previous configuration. It is null once it is decided.
   */
  configured: { number: uint, decided: slot, trimmed: slot, stopSign: nullable(command) },
  /**
   * The leader is about to propose a configuration with these `learners`, and asks the receiver to offer them the log.
   */
  invite: { learners: replicaSet, followers: replicaSet },
  /**
   * One of the `members` of configuration `number` offers a learner the slots < `decided`, of which it still has those
   * ≥ `trimmed`. `followers` offer them too.
   */
  offer: { number: uint, members: replicaSet, decided: slot, trimmed: slot, followers: replicaSet },
  /** A learner reports that it has the slots < `decided`. */
  learned: { decided: slot },
  ...readMessages,
  ...leadershipTransferMessages,
  /** The leader of `ballot` asks the receiver to take over. */
  succeed: { ballot },
  /** The sender has raised its ballot within a round, because it takes over from its leader. */
  succeeding: { ballot },
  /**
   * This carries a thrifty leader's entries from slot `from` on, which are decided already. It replaces their Accept
   * and Decide. The receiver replies with Accepted if `acknowledge` is true.
   */
  chosen: { ballot, from: slot, commands: list(command), acknowledge: bool },
});
export type Message = Infer<typeof messages>;
export type MessageOf<T extends Message["type"]> = Extract<Message, { type: T }>;

export const records = union({
  /** This is l of Figure 4. */
  elected: { ballot },
  /** This is promisedRnd of Figure 3. */
  promised: { ballot },
  /**
   * This server has entered round `ballot`, and `suffix` replaces its log from `from` on. It is one record, so that no
   * crash leaves the new acceptedRnd with only a part of its log. A promise would then report the higher round, and
   * hide entries of the older round that may be chosen.
   */
  synchronized: { ballot, from: slot, suffix: list(command) },
  /** The log's next entry, accepted in the round that was entered last. */
  appended: { command },
  /**
   * The slots < `upTo` are decided, so a restarted server need not learn them again. Every server has executed the
   * slots < `executedByAll`, so it need not keep them.
   */
  decided: { upTo: slot, executedByAll: slot },
  /**
   * The slots from `from` on are decided with these commands. No round is entered, and later slots stay as they were
   * accepted.
   */
  learned: { from: slot, commands: list(command) },
  /**
   * The state after the slots < `upTo`, with the configuration that follows them. The log keeps its slots from `start`
   * on.
   */
  snapshot: { upTo: slot, state: bytes, start: slot, configuration: uint, members: replicaSet },
  /**
   * The slots < `from` are decided. `stopSign` follows them and has ended their configuration, so the next has started.
   */
  stopped: { from: slot, stopSign: command },
  ...readRecords,
  ...retentionRecords,
  /** No slot that is decided here was chosen in a later round than `ballot`. */
  decidedRound: { ballot },
});
export type JournalRecord = Infer<typeof records>;
export type RecordOf<T extends JournalRecord["type"]> = Extract<JournalRecord, { type: T }>;

/** The timer `round` ends a round of heartbeats. */
export type Timer = "round" | "reads" | "thrifty";

export type Output = Required<Effects<Message, JournalRecord, Timer>>;

export interface Options extends LeaderServiceOptions {
  readonly electionTimeout: number;
  readonly promise: number;
  readonly donors: string;
  readonly phase2Quorum: number;
  readonly thrifty: boolean;
}
