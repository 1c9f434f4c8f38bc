/**
 * The requests of etcd's API as replicas execute them, and their responses. A call is a batch of requests. It travels as a
 * `swap` of one reserved key, so every protocol orders all calls. Journals contain calls and snapshots contain responses, so
 * these tables may only grow at their ends.
 *
 * A key is a string with one character for each byte, so that `<` compares bytes. A lease is named by its ID in decimal
 * digits, because no number holds 64 bits.
 */
import { DecodeError } from "../../../sdk/core/bytes.ts";
import { bool, bytes, decode, encode, list, nullable, struct, text, uint, union } from "../../../sdk/core/codec.ts";
import type { Codec, Infer } from "../../../sdk/core/codec.ts";
import { mebibyte } from "../../../sdk/core/option.ts";

export const etcdKey = "\0etcd";

export const noLease = "0";

/** One response has at most this many bytes of keys and values. The limit affects the outcome of calls, so journals depend on it. */
export const maxResponseBytes = 64 * mebibyte;

/**
 * From version 2 of calls on, a request may visit this many keys, where each KiB of a key or a compared value counts as one more. That covers
 * the largest store, but keeps a transaction of many scans from occupying all replicas for hours, and again at each replay.
 */
export const maxVisits = 4_000_000;
/** Its response may have this many keys more than the store has, because short keys take far more memory than their bytes. */
export const maxRepeatedKeys = 200_000;

/** One version of a key. A deletion has the `version` 0. */
export const keyValue = struct({ key: text, value: bytes, created: uint, modified: uint, version: uint, lease: text });
export type KeyValue = Infer<typeof keyValue>;

/** An empty `end` selects one key, and a single zero byte all keys from `key` on. Any other is the first key left out. */
const span = { key: text, end: text };
export interface Span {
  readonly key: string;
  readonly end: string;
}

export const everything: Span = { key: "", end: "\0" };

export const isWithin = ({ key: first, end }: Span, key: string): boolean =>
  end === "" ? key === first : key >= first && (end === "\0" || key < end);

/** These have the order of etcd's enums. */
export const sortOrders = ["none", "ascend", "descend"] as const;
export const sortTargets = ["key", "version", "created", "modified", "value"] as const;
export const compareResults = ["equal", "greater", "less", "notEqual"] as const;
export const compareTargets = ["version", "created", "modified", "value", "lease"] as const;

/** A target other than the value is compared with `number`, in decimal digits. */
const compare = struct({ ...span, result: uint, target: uint, number: text, value: bytes });
export type Compare = Infer<typeof compare>;

/** For `limit`, `revision` and the bounds, 0 means none. */
const keyOperations = {
  range: {
    ...span,
    limit: uint,
    revision: uint,
    order: uint,
    target: uint,
    keysOnly: bool,
    countOnly: bool,
    minModified: uint,
    maxModified: uint,
    minCreated: uint,
    maxCreated: uint,
  },
  put: { key: text, value: bytes, lease: text, previous: bool, keepsValue: bool, keepsLease: bool },
  deleteRange: { ...span, previous: bool },
};
const keyOperation = union(keyOperations);

export interface Txn {
  readonly type: "txn";
  readonly compare: readonly Compare[];
  readonly success: readonly Operation[];
  readonly failure: readonly Operation[];
}
export type Operation = Infer<typeof keyOperation> | Txn;
export type Range = Operation & { readonly type: "range" };

/** Lets a table contain itself. Samples come from `flat`, so that they end. */
const nested = <T>(codec: () => Codec<T>, flat: Pick<Codec<T>, "sample">): Codec<T> => ({
  write: (writer, value) => codec().write(writer, value),
  read: (reader) => codec().read(reader),
  sample: (random) => flat.sample(random),
});

const branch = list(nested<Operation>(() => operation, keyOperation));
const operations = { ...keyOperations, txn: { compare: list(compare), success: branch, failure: branch } };
const operation: Codec<Operation> = union(operations);

const request = union({
  ...operations,
  compact: { revision: uint },
  /** `ttl` is in seconds. */
  grant: { id: text, ttl: uint },
  revoke: { id: text },
  keepAlive: { id: text },
  /** Revokes the lease unless it has been renewed since it got this stamp. */
  expire: { id: text, stamp: uint },
  /** The operation has no effect if its response would have more than `room` bytes of keys and values. */
  bounded: { room: uint, operation },
  /** Ends the alarm of a full store. */
  disarm: {},
});
export type Request = Infer<typeof request>;

/** The store refuses to grow beyond `quota` bytes. The quota travels with the call, so that all replicas use the same one. */
const unversionedCall = struct({ quota: uint, requests: list(request) });

/** In version 1, the quota also counted the deletions that a compaction keeps for watches. */
export const callVersion = 2;

/** A call ends with its version, unless that is 1. It is executed by the rules of that version, so journals replay as they ran. */
export const call: Codec<Infer<typeof unversionedCall> & { readonly version?: number }> = {
  write(writer, value) {
    unversionedCall.write(writer, value);
    if (value.version !== undefined) writer.uint(value.version);
  },
  read(reader) {
    const body = unversionedCall.read(reader);
    if (reader.done) return body;
    const version = reader.uint();
    if (version > callVersion)
      throw new DecodeError(`an etcd call of version ${version}: known are 1 to ${callVersion}`);
    return { ...body, version };
  },
  sample: (random) => ({ ...unversionedCall.sample(random), version: callVersion }),
};

/** These are the texts of etcd's errors, without their common prefix. */
export const errors = {
  compacted: "mvcc: required revision has been compacted",
  future: "mvcc: required revision is a future revision",
  noSpace: "mvcc: database space exceeded",
  keyNotFound: "key not found",
  leaseNotFound: "requested lease not found",
  leaseExists: "lease already exists",
  responseTooLarge: "response is too large",
  tooManyVisits: "request scans too many keys",
} as const;
export type ErrorName = keyof typeof errors;

/** `revision` is that of the response's header. */
const keyResponses = {
  range: { revision: uint, found: list(keyValue), more: bool, count: uint },
  put: { revision: uint, previous: nullable(keyValue) },
  deleteRange: { revision: uint, deleted: uint, previous: list(keyValue) },
};
const keyResponse = union(keyResponses);

export interface TxnResponse {
  readonly type: "txn";
  readonly revision: number;
  readonly succeeded: boolean;
  readonly responses: readonly OperationResponse[];
}
export type OperationResponse = Infer<typeof keyResponse> | TxnResponse;

const inner = list(nested<OperationResponse>(() => operationResponse, keyResponse));
const operationResponses = { ...keyResponses, txn: { revision: uint, succeeded: bool, responses: inner } };
const operationResponse: Codec<OperationResponse> = union(operationResponses);

const response = union({
  ...operationResponses,
  /** `ttl` is that of a lease which was granted or renewed, and otherwise 0. */
  done: { revision: uint, ttl: uint },
  /** The request has had no effect. `name` is an `ErrorName`. */
  error: { name: text },
  /** A bounded request has had no effect, because its response has this many bytes. */
  needsRoom: { bytes: uint },
});
export type Response = Infer<typeof response>;

/** `position` counts the calls that the store has executed, `size` its bytes, and `isFull` says that it has refused to grow. */
const status = struct({ position: uint, revision: uint, compacted: uint, size: uint, isFull: bool });
export type Status = Infer<typeof status>;

export const reply = struct({ position: uint, responses: list(response) });

export const emptyStatus: Status = { position: 0, revision: 1, compacted: 0, size: 0, isFull: false };

/** The reserved key holds the status after the latest call, so a gateway can learn it with an ordinary `get`. */
export const encodeStatus = (latest: Status): Uint8Array => encode(status, latest);
export const decodeStatus = (value: Uint8Array | null): Status =>
  value === null ? emptyStatus : decode(status, value);
