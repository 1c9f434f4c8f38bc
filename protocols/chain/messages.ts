import {
  ballot,
  bool,
  bytes,
  command,
  list,
  nullable,
  replica,
  replicaSet,
  snapshotMessages,
  struct,
  uint,
  union,
  type Effects,
  type Infer,
} from "paxbench";

/** Configurations count from 0. */
const epoch = uint;
/** Updates count from 0, in the order in which heads have taken them. */
const position = uint;

/** `order`: head first. `newcomers` stand in it, and may still lack what their predecessors have. */
const configuration = struct({ epoch, order: list(replica), newcomers: replicaSet });
export type Configuration = Infer<typeof configuration>;

const vote = struct({ ballot, configuration });
export type Vote = Infer<typeof vote>;

export const messages = union({
  // The chain (§3).
  /** To the successor: the sender's history from `from` to its end. */
  update: { epoch, from: position, commands: list(command) },
  /** To the predecessor: the tail has all below `upTo`. */
  ack: { epoch, upTo: position },
  /** From the tail to itself: all below `upTo` is durable. */
  stored: { epoch, upTo: position },

  // Replicas that lack updates.
  /** The sender's history ends before `from`. */
  lack: { epoch, from: position },
  /** Acknowledged updates. `more`: the sender has further ones. */
  copy: { epoch, from: position, commands: list(command), more: bool },
  ...snapshotMessages,

  /**
   * `quorate`: those of `hears` that are linked to a majority. `isReady`: a newcomer has all, or a replica outside the
   * chain has nearly all.
   */
  heartbeat: { epoch, hears: replicaSet, quorate: replicaSet, executed: position, length: position, isReady: bool },

  // The master: Paxos on the configuration that follows `epoch`.
  prepare: { epoch, ballot },
  promise: { epoch, ballot, accepted: nullable(vote) },
  accept: { epoch, ballot, configuration },
  accepted: { epoch, ballot },
  preempted: { epoch, ballot },
  /** It is chosen. */
  configured: { configuration },

  // Queries.
  /** Is the sender still in the chain? `life`, `round` and `at`, its clock, come back in the answer. */
  confirm: { epoch, life: uint, round: uint, at: uint },
  /** It is, and the sender votes for no chain without it for a lease's length. */
  confirmed: { life: uint, round: uint, at: uint },
  /** CRAQ's version query (§2.3). `leased`: the tail may answer by its lease. */
  askVersion: { read: uint, leased: bool },
  /** All that was acknowledged when the question came is below `upTo`. */
  version: { read: uint, epoch, upTo: position, leased: bool },
});
export type Message = Infer<typeof messages>;
export type MessageOf<T extends Message["type"]> = Extract<Message, { type: T }>;

export const records = union({
  /** The next updates of the history. */
  appended: { commands: list(command) },
  executed: { upTo: position },
  /** The state that updates below `upTo` made. The history goes on behind it. */
  snapshot: { upTo: position, state: bytes },
  /** Unless it keeps this server, the history ends with what is executed. */
  configured: { configuration },
  /** This newcomer has all. */
  joined: {},
  promised: { ballot },
  accepted: { vote },
});
export type JournalRecord = Infer<typeof records>;

export type Timer = "heartbeat";

export type Output = Required<Effects<Message, JournalRecord, Timer>>;
