/**
 * Raft's messages, journal records and options. The RPCs of Figure 2 keep the paper's field names, and each request and
 * each reply is a message. `leaderId` and `candidateId` are the sender. The paper's reply `success: false` is
 * `mismatch` or `staleTerm`.
 */
import {
  bool,
  command,
  list,
  nullable,
  replica,
  leadershipTransferMessages,
  readMessages,
  readRecords,
  replicaSet,
  retentionMessages,
  retentionRecords,
  snapshotMessages,
  bytes,
  struct,
  uint,
  union,
  type Effects,
  type Infer,
  type LeaderServiceOptions,
} from "paxbench";

/** Terms count from 1 (§5.1). */
const term = uint;
/** Log indexes count from 1 (Figure 2). Index 0 is before the first entry. */
const index = uint;

const entry = struct({ term, command });
export type Entry = Infer<typeof entry>;

const appendEntries = { term, prevLogIndex: index, prevLogTerm: term, entries: list(entry), leaderCommit: index };

export const messages = union({
  /** RequestVote (§5.2, §5.4.1). `transfer` is true if the leader has asked for this election (thesis §4.2.3). */
  requestVote: { term, lastLogIndex: index, lastLogTerm: term, transfer: bool },
  vote: { term, voteGranted: bool },
  /** AppendEntries (§5.3). Without entries it is a heartbeat (§5.2). */
  appendEntries,
  /** The sender's log equals the leader's up to `matchIndex`, and that part is durable. */
  appended: { term, matchIndex: index },
  /**
   * The consistency check failed (§5.3). The entry at `prevLogIndex` is of `conflictTerm`, which starts at
   * `conflictIndex`. If there is no such entry, `conflictTerm` is 0 and the log ends before `conflictIndex`.
   */
  mismatch: { term, prevLogIndex: index, conflictTerm: term, conflictIndex: index },
  /** The AppendEntries came from the leader of an earlier term (§5.1). */
  staleTerm: { term },
  /** Carries `leaderCommit` as soon as it advances, so that followers need not wait for the next AppendEntries. */
  commit: { term, commitIndex: index },
  /** A pre-vote request (thesis §9.6). `term` is the term in which the sender would campaign. */
  requestPreVote: { term, lastLogIndex: index, lastLogTerm: term },
  /** `term` is that of the request if the pre-vote is granted, and otherwise the sender's own. */
  preVote: { term, voteGranted: bool },
  ...retentionMessages,
  /** InstallSnapshot (§7), in parts. The metadata is the last included index and the sender's term. */
  ...snapshotMessages,
  /**
   * A heartbeat has arrived (CheckQuorum). This says nothing about the log, so it need not wait for the sender's disk.
   */
  heard: { term },
  /** The leader asks the receiver to start an election at once (thesis §3.10). */
  timeoutNow: { term },
  /** Tells a candidate that it is no member as of the committed entry at `index`, whose term is `entryTerm`. */
  removed: { index, entryTerm: term, senderTerm: term },
  /** The sender lacks the entry that `removed` has named. */
  askSnapshot: {},
  ...readMessages,
  ...leadershipTransferMessages,
  /** This is an AppendEntries of a thrifty leader, whose entries are committed already. It gets a reply only if it fails. */
  appendCommitted: appendEntries,
});
export type Message = Infer<typeof messages>;
export type MessageOf<T extends Message["type"]> = Extract<Message, { type: T }>;

/**
 * Returns whether the sender is in a later term than `currentTerm`. The term of a pre-vote request, and of a granted
 * pre-vote, does not count, because no server is in it yet (thesis §9.6).
 */
export const hasHigherTerm = (message: Message, currentTerm: number): message is Message & { term: number } => {
  if (((message as { term?: number }).term ?? 0) <= currentTerm) return false;
  return message.type !== "requestPreVote" && !(message.type === "preVote" && message.voteGranted);
};

/** The persistent state of Figure 2. */
export const records = union({
  term: { currentTerm: term, votedFor: nullable(replica) },
  /** The entries at `index`, `index`+1 and so on. They replace all that the log held from `index` on. */
  entries: { index, entries: list(entry) },
  /**
   * The entries up to `commitIndex` are committed, so a restarted server can execute them without a leader. Every
   * server has executed those up to `executedByAll`, so it need not keep them.
   */
  commit: { commitIndex: index, executedByAll: index },
  /**
   * The state after the entries up to `commitIndex` (§7). The log continues after `base`, whose entry had `baseTerm`,
   * and whose configuration is `members`. If the log has that entry, the entries after it stay.
   */
  snapshot: { commitIndex: index, state: bytes, base: index, baseTerm: term, members: replicaSet },
  ...readRecords,
  ...retentionRecords,
  /**
   * A snapshot from another server, as it was sent. Under a joint configuration `base` is the index before that
   * configuration's entry, and `entries` reach from there to `commitIndex`, because ending the change needs that entry.
   */
  installed: {
    commitIndex: index,
    state: bytes,
    base: index,
    baseTerm: term,
    members: replicaSet,
    entries: list(entry),
  },
});
export type JournalRecord = Infer<typeof records>;
export type RecordOf<T extends JournalRecord["type"]> = Extract<JournalRecord, { type: T }>;

export type Timer = "heartbeat" | "election" | "reads" | "thrifty";

export type Output = Required<Effects<Message, JournalRecord, Timer>>;

export interface Options extends LeaderServiceOptions {
  readonly heartbeat: number;
  readonly electionTimeout: number;
  readonly electionSpread: number;
  readonly preVote: boolean;
  readonly checkQuorum: boolean;
  readonly change: "single" | "joint";
  readonly phase2Quorum: number;
  readonly thrifty: boolean;
}
