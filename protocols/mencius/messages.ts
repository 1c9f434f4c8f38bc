/** The messages, journal records and timers of Mencius. */
import {
  ballot,
  bool,
  bytes,
  command,
  list,
  quorumReadMessages,
  replica,
  replicaSet,
  retentionMessages,
  retentionRecords,
  snapshotMessages,
  struct,
  uint,
  union,
  type Effects,
  type Infer,
} from "paxbench";

/** A range of one owner's slots: `from`, `from` + n, … up to but excluding `to`, which also belongs to that owner. */
const span = { from: uint, to: uint };
export type Span = Readonly<Record<keyof typeof span, number>>;

/** A value for each slot of a span. It is a no-op, except in the slots of `commands`, which are in ascending order. */
const values = { ...span, commands: list(struct({ slot: uint, command })) };
const valuesCodec = struct(values);
export type Values = Infer<typeof valuesCodec>;

/** A promise to vote in no lower ballot in the slots of `owner` below `upTo`. */
const promised = { owner: replica, ballot, upTo: uint };

export const messages = union({
  /** The owner's phase 2, in its default ballot. It has skipped its slots from `from` up to this one. */
  suggest: { slot: uint, command, from: uint },
  /** The span has the slots that the sender has skipped. */
  accept: { slot: uint, ...span },
  /** The owner's suggestion is chosen. */
  learn: { slot: uint },
  skip: span,

  prepare: { ballot, ...span },
  /** The votes in a part of the span, as runs (runs.ts). Slots before that part are known as chosen. */
  promise: { ballot, ...span, votes: list(struct({ ...span, ballot, command, isChosen: bool })) },
  propose: { ballot, ...values },
  proposed: { owner: replica, ballot },
  chosen: values,
  /** The `chosen` of a revoker that the receiver does not hear. */
  relayedChosen: values,
  /** Rejects a ballot that is too low. */
  revoked: promised,

  /**
   * See log.ts for `known` and `horizon`, and detector.ts for the three sets. `promised` has the `upTo` of each owner.
   */
  heartbeat: {
    known: list(uint),
    horizon: uint,
    promised: list(uint),
    hears: replicaSet,
    reaches: replicaSet,
    vouches: replicaSet,
  },
  /** The reply has about `bytes` of commands for each owner, and echoes `askedAt`. */
  fetch: { known: list(uint), bytes: uint, askedAt: uint },
  fetched: { chosen: list(valuesCodec), more: bool, askedAt: uint },
  ...retentionMessages,
  /** A snapshot's metadata is the number of slots executed without a gap, then the slots executed out of order. */
  ...snapshotMessages,
  ...quorumReadMessages,
});
export type Message = Infer<typeof messages>;
export type MessageOf<T extends Message["type"]> = Extract<Message, { type: T }>;

/** Each of the first five records the change made by the message of the same name. */
export const records = union({
  suggest: { slot: uint, command },
  learn: { slot: uint },
  promise: promised,
  propose: { ballot, ...values },
  chosen: values,
  executedByAll: { count: uint },
  /** The log continues at slot `start`. */
  snapshot: { metadata: list(uint), state: bytes, start: uint },
  ...retentionRecords,
});
export type JournalRecord = Infer<typeof records>;
export type RecordOf<T extends JournalRecord["type"]> = Extract<JournalRecord, { type: T }>;

export const timers = ["heartbeat", "skips"] as const;
export type Timer = (typeof timers)[number];

export type Output = Required<Effects<Message, JournalRecord, Timer>>;
