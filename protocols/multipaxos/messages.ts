/** The messages and journal records of MultiPaxos. */
import {
  ballot,
  bool,
  bytes,
  command,
  list,
  leadershipTransferMessages,
  readMessages,
  readRecords,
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

/** Slots count from 0. */
export const slot = uint;

const acceptedSlot = struct({ slot, ballot, command });
export type AcceptedSlot = Infer<typeof acceptedSlot>;

export const messages = union({
  /**
   * Phase 1a (§2.2), for all slots ≥ `from` at once (§3). `succeeds` is true if the leader has asked for this campaign.
   */
  prepare: { ballot, from: slot, succeeds: bool },
  /**
   * Phase 1b. The sender will accept no lower ballot. The slots < `decided` are chosen, and `learn` fetches them.
   * `members` decide the next slot. `accepted` has the sender's later proposals, in slots ≥ the prepare's `from`.
   */
  promise: { ballot, decided: slot, members: replicaSet, accepted: list(acceptedSlot) },
  /** Phase 2a. */
  accept: { ballot, slot, command },
  /** Phase 2b. */
  accepted: { ballot, slot },
  /** Refuses a prepare, an accept or a heartbeat, because the sender has promised the higher `ballot`. */
  preempted: { ballot },
  /** The slots < `upTo` are chosen. A replica that accepted one of them in `ballot` has the chosen command (§2.3). */
  decide: { ballot, upTo: slot },
  /** The leader sends this regularly to show that it is alive. It also acts as a `decide`. */
  heartbeat: { ballot, upTo: slot },
  /** A lagging replica asks for the chosen commands from slot `from` up to but excluding `end`. */
  learn: { from: slot, end: slot },
  /**
   * The chosen commands from slot `from` on, all chosen in ballots ≤ `ballot`. The list is empty if the sender has
   * none.
   */
  learned: { ballot, from: slot, commands: list(command) },
  /** The reply to a heartbeat, which repeats its fields. */
  heard: { ballot, upTo: slot },
  /** Asks whether the receiver would promise if the sender campaigned. */
  requestPreVote: {},
  /** The reply, with the highest ballot that its sender has promised. */
  preVote: { granted: bool, promised: ballot },
  /** The leader of `ballot` asks the receiver to campaign at once. */
  succeed: { ballot },
  ...retentionMessages,
  ...snapshotMessages,
  ...readMessages,
  ...leadershipTransferMessages,
  /**
   * This carries a thrifty leader's proposals for the slots from `from` on, which are chosen already. It replaces their
   * `accept` and `decide`. The receiver replies with `heard` if `acknowledge` is true.
   */
  chosen: { ballot, from: slot, commands: list(command), acknowledge: bool },
});
export type Message = Infer<typeof messages>;
export type MessageOf<T extends Message["type"]> = Extract<Message, { type: T }>;

export const records = union({
  /** This replica uses no lower ballot from now on, neither as acceptor nor as proposer. */
  promised: { ballot },
  /** This replica has accepted the proposal, whose ballot it has promised. */
  accepted: { ballot, slot, command },
  /**
   * The commands accepted here in slots < `upTo` are chosen, so a restarted replica need not learn them again. Every
   * replica has executed the slots < `executedByAll`, so it need not keep them.
   */
  decided: { upTo: slot, executedByAll: slot },
  /** The state after the slots < `upTo`. `members` decide the next slot. The log keeps its slots from `start` on. */
  snapshot: { upTo: slot, state: bytes, start: slot, members: replicaSet },
  ...readRecords,
  ...retentionRecords,
});
export type JournalRecord = Infer<typeof records>;

export type Timer = "heartbeat" | "election" | "reads" | "thrifty";

export type Output = Required<Effects<Message, JournalRecord, Timer>>;
