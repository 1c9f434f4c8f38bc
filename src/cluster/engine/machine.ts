/**
 * The interface between the engine and the replicated state. The implementations are in src/cluster/machines. The engine adds
 * what all of them need: sessions, exactly-once execution and the members of the group.
 */
import { DecodeError, Writer, type Reader } from "../../sdk/core/bytes.ts";
import type { Operation, OperationResult } from "../../sdk/core/operation.ts";
import type { RequestTable } from "../../sdk/core/request-table.ts";

/** Snapshots have the first of these formats unless their machine has taken part in transactions, has etcd's keys, or is a user's. */
export const [plainFormat, transactionsFormat, etcdFormat, userFormat] = [3, 4, 5, 6];

/** An entry of a snapshot has about this many bytes of numbers, beside its key and its value. */
export const entryBytes = 16;

/**
 * Returns a writer with room for a snapshot of about this size. One that had to grow would leave its former buffers behind, which
 * are together as large as the snapshot again. The spare room takes no memory unless it is written.
 */
export const snapshotWriter = (bytes: number): Writer => {
  const writer = new Writer();
  writer.reserve(Math.ceil(bytes * 1.125));
  return writer;
};

/** Returns the format, or throws a `DecodeError` if the machine cannot install a snapshot that has it. */
export const requireFormat = (format: number, machine: StateMachine): number => {
  if (format < 1 || format > userFormat)
    throw new DecodeError(`a snapshot of format ${format}: known are 1 to ${userFormat}`);
  if ((format === userFormat) !== (machine.snapshotFormat === userFormat))
    throw new DecodeError(`the snapshot was taken ${format === userFormat ? "with" : "without"} --machine`);
  return format;
};

/** A state machine reports here what an operation accesses. The checkers compare the order of conflicting accesses. */
export interface AccessListener {
  /** `key` is a number for `StateMachine.keyOf`. `further` is true for all keys of an operation but its first. */
  accessed(key: number, readOnly: boolean, further: boolean): void;
  /** The operation has read a range of keys that was not known in advance. */
  scanned(): void;
}

/**
 * The state of one incarnation of one replica. It must be deterministic and do no I/O. The engine applies each request at
 * most once, in the order in which the protocol executes commands.
 */
export interface StateMachine {
  /** Applies the encoded operation at the reader's position, and moves the reader past it. */
  apply(operation: Reader, listener: AccessListener): OperationResult;
  /** Answers a read-only operation that bypasses the log. */
  read(operation: Operation): OperationResult;
  /** Returns `ResponseHeader.versions` for the latest `apply` or `read`. */
  lastVersions(): readonly number[];
  /** From now on, each scan calls `returned` with the number of its records. */
  watchScans?(returned: (records: number) => void): void;

  /** A machine that keeps versions has these two. It answers a read at any time up to `closedTime` as all replicas would. */
  readonly closedTime?: number;
  readAt?(operation: Operation, time: number): OperationResult;

  /** While this is true, the engine may call `applyTable` instead of `apply` and `read`. */
  readonly acceptsTables?: boolean;
  /** Applies all rows in order, and fills the columns that belong to the state machine. */
  applyTable?(table: RequestTable): void;

  /** Keys are numbered from 0 as the machine meets them. A number is valid as long as the machine lives. */
  keyOf(key: number): string;
  /** Writes the same key as `writeText` would. */
  writeKey(writer: Writer, key: number): void;
  /** Replicas that have applied the same requests have the same digest. */
  digest(): string;

  /** The format that `snapshot` needs for the present state (see executor.ts). The default is `plainFormat`. */
  readonly snapshotFormat?: number;
  /** Estimates how many bytes `snapshot` and the extension would write, without copying any. */
  snapshotBytes?(): number;
  /** With `canonical`, replicas that have applied the same requests must write the same bytes. */
  snapshot(writer: Writer, canonical?: boolean): void;
  /** Replaces the state by what `snapshot` wrote in that format (see executor.ts). Throws a `DecodeError`. */
  install(reader: Reader, format: number): void;
  /**
   * Snapshots have a second section for a machine's state, which format 3 added for the service. A machine without this
   * field leaves that section empty, and cannot install a snapshot in which it is not.
   */
  readonly extension?: { snapshot(writer: Writer): void; install(reader: Reader): void };
}
