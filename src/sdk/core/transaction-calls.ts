/**
 * The calls of two-phase commit and of versioned writes, and their replies. A call travels as a `txn` that begins with a swap
 * of a reserved key, and goes on with operations on the keys that the call concerns. So every protocol orders it with all
 * other commands on those keys. Journals contain calls and snapshots contain replies, so these tables may only grow at their ends.
 */
import { decode, encode, list, nullable, struct, text, uint, union, type Codec, type Infer } from "./codec.ts";
import {
  done,
  readResult,
  writeResult,
  type KeyOperation,
  type KeyResult,
  type Operation,
  type OperationResult,
} from "./operation.ts";

/** A client numbers its attempts from 1 on, across all its transactions, and makes one at a time. */
const id = { client: uint, attempt: uint };

const storedTicket = struct({
  ...id,
  /** The range whose log has the decision. */
  coordinator: uint,
  /** When the transaction's first attempt began. The older transaction wins a conflict. */
  began: uint,
});
/** Names an attempt at a transaction, and lets anyone who runs into its locks find out its outcome. */
export interface Ticket extends Infer<typeof storedTicket> {
  /** How often the attempt has prepared again while it waited. This shows others that its client is alive. It is never 0. */
  readonly renewals?: number;
}

/** Renewals are stored above the number of the range, so the tickets of 0.4.0 decode as tickets without any. */
const renewalUnit = 2 ** 16;

const unpacked = (stored: Infer<typeof storedTicket>): Ticket => {
  const { client, attempt, coordinator, began } = stored;
  const renewals = Math.floor(coordinator / renewalUnit);
  return renewals === 0 ? stored : { client, attempt, coordinator: coordinator % renewalUnit, began, renewals };
};

export const ticket: Codec<Ticket> = {
  write: (writer, { client, attempt, coordinator, began, renewals = 0 }) =>
    storedTicket.write(writer, { client, attempt, coordinator: coordinator + renewals * renewalUnit, began }),
  read: (reader) => unpacked(storedTicket.read(reader)),
  sample: (random) => unpacked(storedTicket.sample(random)),
};

export type AttemptId = Pick<Ticket, "client" | "attempt">;

export const isSameAttempt = (a: AttemptId, b: AttemptId): boolean => a.client === b.client && a.attempt === b.attempt;

export const isOlder = (a: Ticket, b: Ticket): boolean => (a.began - b.began || a.client - b.client) < 0;

/** Times are in µs. The time 0 stands for a write without a version. */
export const transactionCall = union({
  /** Journals of 0.4.0 have these two. They must replay as they ran, when a failed condition left the times of its keys alone. */
  writeV1: { time: uint },
  prepareV1: { ticket, time: uint },
  /**
   * Proposes to commit at the time `commit`, or with null to abort. The first proposal in the coordinator's log is the
   * decision, which this call also applies to its keys. The attempts in `forget` have been resolved everywhere.
   */
  decide: { ...id, commit: nullable(uint), forget: list(uint) },
  /** Applies a decision to the call's keys, and unlocks them. */
  resolve: { ...id, commit: nullable(uint) },
  /** All later writes get a time after `time`, and reads before `horizon` are refused. It conflicts with every command. */
  close: { time: uint, horizon: uint },
  /** Applies the operations at once, with a time of at least `time`. */
  write: { time: uint },
  /** Evaluates the operations, and locks their keys until the attempt is resolved. */
  prepare: { ticket, time: uint },
});
export type TransactionCall = Infer<typeof transactionCall>;

const result: Codec<OperationResult> = { write: writeResult, read: readResult, sample: () => done };

const holder = struct({ ticket, keys: list(text) });
/** An attempt that is in the way, and on which keys. */
export type Holder = Infer<typeof holder>;

export const callReply = union({
  /** `time` is that of the write or the prepare. For a read it is that of the latest version which it has seen. */
  done: { time: uint, result },
  /** The operations have had no effect. */
  locked: { holders: list(holder) },
  decided: { commit: nullable(uint) },
  /** The versions that the read needs have been dropped. */
  expired: { horizon: uint },
});
export type CallReply = Infer<typeof callReply>;

const callPrefix = "\0txn/";

/** Decisions about one client's attempts share a key, so that they are ordered. Other calls add no conflict. */
export const encodeCall = (call: TransactionCall, operations: readonly KeyOperation[]): Operation => {
  const key = callPrefix + (call.type === "decide" ? call.client : `/${operations[0]?.key ?? ""}`);
  return { type: "txn", operations: [{ type: "swap", key, value: encode(transactionCall, call) }, ...operations] };
};

export interface DecodedCall {
  readonly call: TransactionCall;
  /** The reserved key. */
  readonly key: string;
  readonly operations: readonly KeyOperation[];
}

/** Returns null for an ordinary operation. Throws a `DecodeError`. */
export const decodeCall = (operation: Operation): DecodedCall | null => {
  if (operation.type !== "txn") return null;
  const [first] = operation.operations;
  if (first?.type !== "swap" || !first.key.startsWith(callPrefix)) return null;
  return { call: decode(transactionCall, first.value), key: first.key, operations: operation.operations.slice(1) };
};

/** No ordinary result both fails and has a value, so a reply can take the place of any of them. */
export const encodeReply = (reply: CallReply): KeyResult => ({ ok: false, value: encode(callReply, reply) });

/** Returns an ordinary result as `done`. */
export const decodeReply = (found: OperationResult): CallReply =>
  !found.ok && "value" in found && found.value !== null
    ? decode(callReply, found.value)
    : { type: "done", time: 0, result: found };
