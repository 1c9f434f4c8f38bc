/** Converts between the messages of api.proto and the requests and responses of the store, and refuses what etcd refuses. */
import {
  compareResults,
  compareTargets,
  noLease,
  sortOrders,
  sortTargets,
} from "../../../cluster/machines/etcd/calls.ts";
import type {
  Compare,
  KeyValue,
  Operation,
  OperationResponse,
  Range,
  Span,
} from "../../../cluster/machines/etcd/calls.ts";
import { invalid, type RpcError } from "./errors.ts";

/** A decoded 64-bit number. */
export type Int64 = { toString(): string } | number;

/** A decoded message has all fields of its type. An absent one is zero, empty or null. */
// oxlint-disable-next-line typescript/no-explicit-any -- api.proto has the types of the fields
export type Message = Readonly<Record<string, any>>;

/** This is the default of etcd's --max-txn-ops. */
export const maxTxnOperations = 128;
/** Nesting multiplies that limit, so this one counts the operations and comparisons of all levels together. */
const maxTxnParts = 10_000;

export const tooManyOperations = (): RpcError => invalid("too many operations in txn request");

export const keyOf = (bytes: Uint8Array): string =>
  bytes.length === 0 ? "" : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString("latin1");

export const bytesOf = (key: string): Buffer => Buffer.from(key, "latin1");

/** No revision or count is negative or near 2^53, so all numbers beyond either end mean the same. */
export const countOf = (number: Int64): number =>
  Math.min(Math.max(Number(number.toString()), 0), Number.MAX_SAFE_INTEGER);

/** An absent field of bytes is decoded as an empty array. */
export const valueOf = (bytes: Uint8Array): Uint8Array => (bytes.length === 0 ? nothing : bytes);

const nothing = new Uint8Array(0);

const spanOf = ({ key, end = nothing }: Message): Span => {
  if (key.length === 0) throw invalid("key is not provided");
  return { key: keyOf(key), end: keyOf(end) };
};

export const rangeOf = (message: Message): Range => {
  const { order, target, keysOnly, countOnly } = message;
  const span = spanOf(message);
  if (!(order in sortOrders && target in sortTargets)) throw invalid("invalid sort option");
  // No key has revision 1, so that bound excludes all keys, as a negative one does.
  const maxOf = (bound: Int64): number => (bound.toString().startsWith("-") ? 1 : countOf(bound));
  return {
    type: "range",
    ...span,
    limit: countOf(message["limit"]),
    revision: countOf(message["revision"]),
    order,
    target,
    keysOnly,
    countOnly,
    minModified: countOf(message["minModified"]),
    maxModified: maxOf(message["maxModified"]),
    minCreated: countOf(message["minCreated"]),
    maxCreated: maxOf(message["maxCreated"]),
  };
};

export const putOf = (message: Message): Operation => {
  const { value, previous, keepsValue, keepsLease } = message;
  const { key } = spanOf(message);
  const lease = String(message["lease"]);
  if (keepsValue && value.length > 0) throw invalid("value is provided");
  if (keepsLease && lease !== noLease) throw invalid("lease is provided");
  return { type: "put", key, value: valueOf(value), lease, previous, keepsValue, keepsLease };
};

export const deleteRangeOf = (message: Message): Operation => ({
  type: "deleteRange",
  ...spanOf(message),
  previous: message["previous"],
});

export const txnOf = (message: Message): Operation => {
  if (partsIn(message) > maxTxnParts) throw tooManyOperations();
  const txn = nestedTxnOf(message, maxTxnOperations);
  writesOf([txn]);
  return txn;
};

/** Counts the operations and comparisons of a transaction, at all levels. */
export const partsIn = ({ compare, success, failure }: Message): number =>
  [...success, ...failure].reduce(
    (sum: number, { txn }: Message) => sum + 1 + (txn === null ? 0 : partsIn(txn)),
    compare.length,
  );

/** A nested transaction may have as many operations as its parent leaves unused. */
const nestedTxnOf = ({ compare, success, failure }: Message, room: number): Operation => {
  const left = room - Math.max(compare.length, success.length, failure.length);
  if (left < 0) throw tooManyOperations();
  const operationOf = ({ range, put, deleteRange, txn }: Message): Operation => {
    if (range !== null) return rangeOf(range);
    if (put !== null) return putOf(put);
    if (deleteRange !== null) return deleteRangeOf(deleteRange);
    if (txn !== null) return nestedTxnOf(txn, left);
    throw invalid("key not found");
  };
  return {
    type: "txn",
    compare: compare.map(compareOf),
    success: success.map(operationOf),
    failure: failure.map(operationOf),
  };
};

const compareOf = (message: Message): Compare => {
  const { result, target, value } = message;
  const span = spanOf(message);
  if (!(result in compareResults && target in compareTargets)) throw invalid("invalid comparison");
  const field = compareTargets[target]!;
  return { ...span, result, target, number: field === "value" ? "0" : String(message[field]), value: valueOf(value) };
};

interface Writes {
  readonly puts: ReadonlySet<string>;
  readonly deletes: readonly Span[];
}

/** Throws if two of the operations write one key, unless both delete it. The two branches of a transaction exclude each other. */
const writesOf = (operations: readonly Operation[]): Writes => {
  const puts = new Set<string>();
  let deletes: Span[] = operations.filter((each) => each.type === "deleteRange");
  const add = (keys: Iterable<string>): void => {
    for (const key of keys) {
      if (
        puts.has(key) ||
        deletes.some((span) => (span.end === "" ? key === span.key : key >= span.key && key < span.end))
      )
        throw invalid("duplicate key given in txn request");
      puts.add(key);
    }
  };
  for (const each of operations) {
    if (each.type !== "txn") continue;
    const [success, failure] = [writesOf(each.success), writesOf(each.failure)];
    add(new Set([...success.puts, ...failure.puts]));
    deletes = deletes.concat(success.deletes, failure.deletes);
  }
  add(operations.flatMap((each) => (each.type === "put" ? each.key : [])));
  return { puts, deletes };
};

/** Returns whether a transaction only reads, and all its reads allow an old state. */
export const isSerializable = ({ success, failure }: Message): boolean =>
  [...success, ...failure].every(({ range }: Message) => range?.serializable === true);

export const keyValueMessage = (found: KeyValue): Message => ({
  ...found,
  key: bytesOf(found.key),
  lease: found.lease === noLease ? 0 : found.lease,
});

/** The responses within a transaction have only the revision in their headers, and a nested transaction has not even that. */
export const responseMessage = (response: OperationResponse, header: Message): Message => {
  switch (response.type) {
    case "range":
      return { ...response, header, found: response.found.map(keyValueMessage) };
    case "put":
      return { header, previous: response.previous && keyValueMessage(response.previous) };
    case "deleteRange":
      return { ...response, header, previous: response.previous.map(keyValueMessage) };
    case "txn": {
      const responses = response.responses.map((each) => ({
        [each.type]: responseMessage(each, each.type === "txn" ? {} : { revision: each.revision }),
      }));
      return { header, succeeded: response.succeeded, responses };
    }
  }
};
