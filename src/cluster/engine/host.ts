/**
 * The two interfaces that a host implements for an engine: `EngineHost` for its I/O, and `Observer` for measurements
 * and checkers.
 */
import type { Writer } from "../../sdk/core/bytes.ts";
import type { Command, CommandId } from "../../sdk/core/command.ts";
import type { Micros, ReplicaId, ReplicaSet } from "../../sdk/core/ids.ts";
import type { OperationResult } from "../../sdk/core/operation.ts";
import type { Attributes, RoutingHint, Note } from "../../sdk/core/protocol.ts";
import type { Tenure } from "../../sdk/core/ranges.ts";
import type { ReadKind, ResponseHeader } from "../../sdk/core/read-kind.ts";
import type { RequestTable } from "../../sdk/core/request-table.ts";
import type { Executed } from "../../sdk/core/sequence-sets.ts";
import type { Slice } from "../../sdk/core/slice.ts";
import type { StateMachine } from "./machine.ts";
import type { LatestRequest } from "./sessions.ts";

export interface EngineHost {
  /** This is false if no record will ever be read. The engine then encodes none, and treats each as durable at once. */
  readonly journals: boolean;
  /** Returns the writer for the next frame. The host decides how long its bytes stay valid. */
  frame(): Writer;
  /** Sends `bytes` from `start` to `end` to each replica in `to`, which never includes this one. */
  transmit(to: ReplicaSet, bytes: Uint8Array, start: number, end: number): void;
  /**
   * Appends a record to the journal, and returns whether it is already durable. If it is not, the host calls
   * `Engine.durable` later. `bytes` is valid only during the call.
   */
  append(bytes: Uint8Array, length: number): boolean;
  /** A message will wait for the disk. The engine calls the result before it goes on, so that the host knows its cause. */
  holdCause?(): (() => void) | undefined;
  /** Timers are numbered as in `Protocol.timers`. */
  setTimer(timer: number, delay: Micros): void;
  clearTimer(timer: number): void;
  /** A null `result` rejects the request: this attempt has not taken effect and never will. */
  respond(client: number, sequence: number, result: OperationResult | null, header?: ResponseHeader): void;
  /**
   * Replies to all rows of a table that has been applied, faster than `respond` would; see `writeReplies`. If it returns false,
   * the engine calls `respond` instead.
   */
  respondAll?(table: RequestTable, position: number | null): boolean;
  /** Sends the hint to all clients. A host whose clients ignore hints leaves this out. */
  hintRoute?(direction: RoutingHint): void;
}

/** The checks whose violations an engine detects by itself. */
export type Breach = "exactlyOnce" | "ledger";

/** The rare states that an engine reports for the fuzzer's coverage. */
export type EngineState =
  | "batch of several requests"
  | "batch kept whole despite conflicts"
  | "table of requests taken in"
  | "table of requests executed"
  | "table of reads answered"
  | "retry answered from its session"
  | "snapshot installed"
  | "request for a range that has moved"
  | "frozen range restored from a snapshot"
  | "partly copied range restored from a snapshot"
  | "journal compacted"
  | "restart";

/** Watches one shard. Clients are numbered without their range. */
export interface ShardObserver {
  /**
   * A request has accessed the key that `StateMachine.keyOf` knows by this number. `further` is true for all keys of a
   * request but its first.
   */
  applied(key: number, readOnly: boolean, client: number, sequence: number, further: boolean): void;
  /** Replaces one call of `applied` for each row, in an observer that has a faster way. */
  appliedAll?(table: RequestTable): void;
  /** A request has scanned the store, which counts as a read of every key. */
  scanned(client: number, sequence: number): void;
  /** A snapshot that covers these requests was installed. It comes from another replica or an earlier incarnation. */
  installed(executed: Executed): void;
  /** This request was a renewal (generations.ts), and has left these sessions of gateways. */
  renewed?(client: number, sequence: number, generation: number, kept: readonly LatestRequest[]): void;
  /** Only the fuzzer's hosts implement this. */
  reached?(state: EngineState): void;
}

/** Watches a shard that may move. Both ends of a move report the checksum of the encoded range. */
export interface RangeObserver extends ShardObserver {
  /** The range has arrived, with the sessions that say which requests it has executed. */
  received(executed: Executed, checksum: number): void;
  /** The group has stopped serving the range. */
  released(checksum: number): void;
}

export interface Observer extends Pick<ShardObserver, "reached"> {
  /** The protocol has called `commit`, for any command or no-op. */
  decided(position: number, command: CommandId, attributes: Attributes | null, payload: Slice): void;
  /** These two report requests that arrived at this replica, and were committed or executed `latency` µs later. */
  committed(latency: Micros, requests: number): void;
  executed(latency: Micros, requests: number): void;
  /** Reports the same for reads that asked to bypass the log. `path` is the one that they actually took. */
  read(latency: Micros, requests: number, path: ReadKind): void;
  /**
   * A command from this replica had `together` requests, of which `requests` conflicted with other replicas' commands.
   */
  interfered(requests: number, together: number): void;
  /** The replica has created a shard, whose accesses go to the result. `tenure` is null if the group is no partition. */
  opened(machine: StateMachine, tenure: Tenure | null): RangeObserver;
  /** The members have changed. `change` counts the cluster's changes, including this one. */
  membersChanged(members: ReplicaSet, change: number): void;
  /** The protocol broke its contract. */
  violated(detail: string, check: Breach | "invariants"): void;
  /**
   * For `leader`, `value` is the ballot or term. For `fast` and `slow` it is the number of requests in the command. It
   * is undefined if the protocol does not say.
   */
  noted(note: Note, value: number | undefined): void;
  /** A request has been executed on the speculative state, which costs as much as on the real one. */
  speculated?(): void;
  /** A scan has returned this many records, whether in the log, beside it, in a transaction or speculatively. */
  returned?(records: number): void;
  /** Only the fuzzer's hosts implement this. It gets each batch before the protocol does. */
  proposed?(command: Command): void;
  /** The replica has taken requests of clients, which end in `read` if they are reads beside the log, and else in `executed`. */
  asked?(areReads: boolean): void;
  /** A request to all replicas has got an id here. Messages may name it by that id, without its payload. */
  adopted?(command: Command): void;
  /** A replica of a Byzantine protocol has dropped a message, because it did not decode or its handler threw. */
  dropped?(from: ReplicaId, reason: string): void;
}

const ignore = (): void => {};
const unwatched: RangeObserver = {
  applied: ignore,
  scanned: ignore,
  installed: ignore,
  received: ignore,
  released: ignore,
};

/** This is the observer of state that no checker may watch: a speculative copy, or a traitor's twin. */
export const unobserved: Observer = {
  opened: () => unwatched,
  decided: ignore,
  committed: ignore,
  executed: ignore,
  read: ignore,
  interfered: ignore,
  membersChanged: ignore,
  violated: ignore,
  noted: ignore,
};
