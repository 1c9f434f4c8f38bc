/** The messages and journal records that `InstanceSpace` handles for its protocol. */
import {
  ballot,
  bool,
  bytes,
  command,
  list,
  nullable,
  replica,
  replicaSet,
  struct,
  uint,
  union,
  type Infer,
} from "../../core/codec.ts";
import type { Effects } from "../../core/protocol.ts";
import { retentionMessages } from "../retention.ts";
import { snapshotMessages } from "../snapshot-transfer.ts";

/** An instance L.i: `leader` is its command leader L, and `number` is i, which starts at 1. */
const instance = { leader: replica, number: uint };

/**
 * The ordering attributes (§4.3.1). If `deps[q]` is i, the command depends on every interfering command in instances
 * q.1 … q.i; §4.5 keeps only the latest of each replica. 0 means no dependency.
 */
const attributes = { seq: uint, deps: list(uint) };

/** A command and its attributes, with the ballot in which a replica voted for them. */
const vote = struct({ ...instance, ballot, command, ...attributes });
export type Vote = Infer<typeof vote>;

const committed = struct({ ...instance, command, ...attributes });
export type Committed = Infer<typeof committed>;

export const instanceFields = { instance, attributes };

/** The instances first … last of one command leader. */
const span = struct({ leader: replica, first: uint, last: uint });
export type Span = Infer<typeof span>;

/** A protocol spreads these into its own messages. */
export const instanceMessages = {
  /** `command` is null if the receiver has voted for the command, and so has it. */
  commit: { ...instance, command: nullable(command), ...attributes },
  /** Rejects a request whose ballot is too low. The sender has joined `ballot`. */
  overtaken: { ...instance, ballot },
  /** Asks for missing commits, and for the peer's progress. `question` is an id, which the reply repeats. */
  learn: { question: uint, spans: list(span) },
  /**
   * One part of the reply to `learn`. For each replica q, the sender knows instances 1 … `committed[q]` as committed,
   * knows none above `known[q]`, and has compacted away 1 … `forgotten[q]`.
   */
  learned: {
    question: uint,
    commits: list(committed),
    committed: list(uint),
    known: list(uint),
    forgotten: list(uint),
    last: bool,
  },
  /** In the message `executed`, the sender has executed instances 1 … `counts[q]` of each replica q. */
  ...retentionMessages,
  /**
   * Asks for a snapshot, because the receiver has compacted away instances that the sender lacks. The sender has
   * executed no instance of replica q above `executed[q]`, and will not before the snapshot arrives.
   */
  askState: { executed: list(uint) },
  /**
   * A snapshot's metadata is the number of instances that it covers without a gap for each replica, then a random id.
   */
  ...snapshotMessages,
  /**
   * Reports a change of the sender's failure detector; see quorate.ts. The sender knows no instance of replica q above
   * `known[q]`, and every replica has executed 1 … `executedByAll[q]`. With `reply` it asks for the receiver's report.
   */
  reach: { quorate: replicaSet, known: list(uint), executedByAll: list(uint), reply: bool },
};
export type Message = Infer<ReturnType<typeof union<typeof instanceMessages>>>;
export type MessageOf<T extends Message["type"]> = Extract<Message, { type: T }>;

/** A change of an instance's status. `command` is null if it is the same as in the instance's previous record. */
const voted = { ...instance, ballot, command: nullable(command), ...attributes };

export const records = union({
  preAccepted: { ...instance, ballot, command, ...attributes, quorum: replicaSet },
  accepted: voted,
  committed: voted,
  /** The replica has joined a ballot without voting in it. */
  joined: { ...instance, ballot },
  /** Every replica has executed instances 1 … `upTo[q]` of each replica q, so they need not be kept after a restart. */
  executedByAll: { upTo: list(uint) },
  /**
   * `state` is the result of instances 1 … `forgotten[q]` of each replica q, and of those in `executed`, whose
   * `committed` records are in the journal too. `decided`, `beforeAll` and `byKey` are what `LogCompaction`,
   * `InstanceLog` and `Interference` still need to know about the dropped instances.
   */
  snapshot: {
    forgotten: list(uint),
    executed: list(span),
    decided: list(uint),
    beforeAll: list(uint),
    byKey: list(uint),
    state: bytes,
  },
  /** With an `Ordering`, these are the keys of the instances that were executed since the last such record, in their order. */
  executedInOrder: { keys: list(uint) },
});
export type JournalRecord = Infer<typeof records>;
export type RecordOf<T extends JournalRecord["type"]> = Extract<JournalRecord, { type: T }>;

export type Output = Required<Effects<Message, JournalRecord, "sweep">>;
