/** The operations that clients run on the key-value store, their results, and the encodings of both. */
import { DecodeError, sameBytes, type Reader, type Writer } from "./bytes.ts";
import type { Key } from "./command.ts";
import { readText, skipText, writeText } from "./text.ts";

/**
 * An operation on one key. Keys are strings, values are bytes, and every key is absent at first. `put` writes a value.
 * `cas` writes `value` if the key holds `expected`, where null means absent. `append` adds `value` to the end of the
 * current one. `swap` writes and returns the previous value. `delete` makes the key absent.
 */
export type KeyOperation =
  | { readonly type: "get" | "delete"; readonly key: string }
  | { readonly type: "put" | "append" | "swap"; readonly key: string; readonly value: Uint8Array }
  | { readonly type: "cas"; readonly key: string; readonly expected: Uint8Array | null; readonly value: Uint8Array };

/**
 * `scan` reads the first `limit` present keys from `key` on, ordered by UTF-16 code units as `<` orders them. `txn`
 * applies its operations atomically and in order. If a `cas` among them fails, none of them has an effect.
 */
export type Operation =
  | KeyOperation
  | { readonly type: "scan"; readonly key: string; readonly limit: number }
  | {
      readonly type: "txn";
      readonly operations: readonly KeyOperation[];
      /** This is a command of a user's state machine, whose keys `operations` name. Workloads do not set it. */
      readonly call?: Uint8Array;
    };

/**
 * `ok` is false only for a `cas` that failed. `value` is what a `get` or `swap` found, or null if the key was absent.
 */
export interface KeyResult {
  readonly ok: boolean;
  readonly value: Uint8Array | null;
}

export interface Entry {
  readonly key: string;
  readonly value: Uint8Array;
}

/** The entries are in ascending order of their keys. */
export interface ScanResult {
  readonly ok: true;
  readonly entries: readonly Entry[];
}

/** There is one result for each operation. If a `cas` failed, `ok` is false and there are none. */
export interface TxnResult {
  readonly ok: boolean;
  readonly results: readonly KeyResult[];
}

export type OperationResult = KeyResult | ScanResult | TxnResult;

/** The result of every operation that only writes. */
export const done: KeyResult = { ok: true, value: null };

/** A partition's reply if it does not serve the request's range. This attempt has taken no effect. */
export const moved: KeyResult & { readonly moved: true } = { ok: false, value: null, moved: true };

export const sameResult = (a: OperationResult, b: OperationResult): boolean => {
  if (a === b) return true;
  if (a.ok !== b.ok || a === moved || b === moved) return false;
  if ("value" in a) return "value" in b && sameBytes(a.value, b.value);
  if ("results" in a) return "results" in b && sameLists(a.results, b.results, sameResult);
  return "entries" in b && sameLists(a.entries, b.entries, (x, y) => x.key === y.key && sameBytes(x.value, y.value));
};

const sameLists = <T>(a: readonly T[], b: readonly T[], same: (x: T, y: T) => boolean): boolean =>
  a.length === b.length && a.every((each, i) => same(each, b[i]!));

export const isReadOnly = (operation: Operation): boolean => {
  switch (operation.type) {
    case "get":
    case "scan":
      return true;
    case "txn":
      return operation.operations.every(isReadOnly);
    default:
      return false;
  }
};

/** Returns the distinct keys that an operation accesses, or null for a scan, which may access any key. */
export const keysOf = (operation: Operation): readonly string[] | null => {
  switch (operation.type) {
    case "scan":
      return null;
    case "txn":
      return distinct(operation.operations.map(({ key }) => key));
    default:
      return [operation.key];
  }
};

/** Up to this many values are compared with each other, which is faster than building a set. */
const fewValues = 8;

/** Returns the values without later duplicates. */
export const distinct = <T>(values: readonly T[]): T[] =>
  values.length > fewValues ? [...new Set(values)] : values.filter((value, i) => values.indexOf(value) === i);

/** Is like `keysOf`, but for a scan it returns the keys that were found. */
export const keysSeen = (operation: Operation, result: OperationResult): readonly string[] =>
  keysOf(operation) ?? ("entries" in result ? result.entries.map(({ key }) => key) : []);

const types = ["get", "delete", "put", "append", "swap", "cas", "scan", "txn", "call"] as const;

/** Returns -1 for an unknown type. */
const tagOf = (type: Operation["type"]): number => {
  if (type === "put") return putTag;
  for (let tag = 0; tag < callTag; tag++) if (types[tag] === type) return tag;
  return -1;
};

/**
 * Validates what a workload returns, because plug-ins are not type-checked. An empty transaction is refused, because no
 * checker could tell whether it took effect.
 */
export const isOperation = (value: unknown): value is Operation => {
  const type = (value as Operation | undefined)?.type;
  return type === "txn" ? (value as Operation & { type: "txn" }).operations.length > 0 : tagOf(type!) >= 0;
};

/** Each field is read once, because operations have more shapes than V8 caches at one place. */
export const writeOperation = (writer: Writer, operation: Operation): void => {
  const { type } = operation;
  if (type === "txn") return writeTxn(writer, operation);
  writer.byte(tagOf(type));
  writeText(writer, operation.key);
  if (type === "get" || type === "delete") return;
  if (type === "scan") return writer.uint(operation.limit);
  if (type === "cas") writeNullable(writer, operation.expected);
  const { value } = operation as Operation & { value: Uint8Array };
  writer.uint(value.length);
  writer.raw(value);
};

const writeTxn = (writer: Writer, { operations, call }: Operation & { readonly type: "txn" }): void => {
  writer.byte(call === undefined ? tagOf("txn") : callTag);
  writer.uint(operations.length);
  for (const each of operations) writeOperation(writer, each);
  if (call === undefined) return;
  writer.uint(call.length);
  writer.raw(call);
};

export const putTag = types.indexOf("put");
export const getTag = types.indexOf("get");
const swapTag = types.indexOf("swap");
const callTag = types.indexOf("call");

export const isCallNext = ({ bytes, position }: Reader): boolean => bytes[position] === callTag;

export const isGetNext = ({ bytes, position }: Reader): boolean => bytes[position] === getTag;

export const isSwapNext = ({ bytes, position }: Reader): boolean => bytes[position] === swapTag;

export const isPutNext = ({ bytes, position }: Reader): boolean => bytes[position] === putTag;

/** Values in the result are views of the reader's buffer. Throws a `DecodeError`. */
export const readOperation = (reader: Reader): Operation => {
  const type = types[reader.byte()];
  switch (type) {
    case "scan":
      return { type, key: readText(reader), limit: reader.uint() };
    case "txn":
      return { type, operations: readKeyOperations(reader) };
    case "call":
      // The call is copied, because a read that waits outlives the buffer. No other read has a value.
      return { type: "txn", operations: readKeyOperations(reader), call: new Uint8Array(reader.raw(reader.uint())) };
    default:
      return readKeyOperation(type, reader);
  }
};

const readKeyOperations = (reader: Reader): KeyOperation[] =>
  readList(reader, (from) => readKeyOperation(types[from.byte()], from));

/** Receives the keys that an operation accesses. */
export interface Touched {
  touch(key: Key, readOnly: boolean): void;
  touchEveryKey(readOnly: boolean): void;
}

/** Skips an encoded operation and reports its keys, without allocating. Throws a `DecodeError`. */
export const skipOperation = (reader: Reader, footprint: Touched): void => {
  const type = types[reader.byte()];
  switch (type) {
    case "scan":
      skipText(reader);
      reader.uint();
      return footprint.touchEveryKey(true);
    case "txn":
    case "call":
      for (let left = reader.uint(); left > 0; left--) skipKeyOperation(types[reader.byte()], reader, footprint);
      if (type === "call") reader.skip(reader.uint());
      return;
    default:
      return skipKeyOperation(type, reader, footprint);
  }
};

const skipKeyOperation = (type: (typeof types)[number] | undefined, reader: Reader, footprint: Touched): void => {
  footprint.touch(skipText(reader) >>> 1, type === "get");
  switch (type) {
    case "get":
    case "delete":
      return;
    case "put":
    case "append":
    case "swap":
      reader.skip(reader.uint());
      return;
    case "cas":
      skipNullable(reader);
      reader.skip(reader.uint());
      return;
    default:
      throw new DecodeError("unknown operation");
  }
};

const readKeyOperation = (type: (typeof types)[number] | undefined, reader: Reader): KeyOperation => {
  const key = readText(reader);
  switch (type) {
    case "get":
    case "delete":
      return { type, key };
    case "put":
    case "append":
    case "swap":
      return { type, key, value: reader.raw(reader.uint()) };
    case "cas": {
      const expected = readNullable(reader);
      return { type, key, expected, value: reader.raw(reader.uint()) };
    }
    default:
      throw new DecodeError("unknown operation");
  }
};

/** A result begins with one of these tags, or with its `ok` (0 or 1) if it is a `KeyResult`. */
const scanTag = 2;
const txnTag = 3;
const movedTag = 4;

export const writeResult = (writer: Writer, result: OperationResult): void => {
  if ("entries" in result) {
    writer.byte(scanTag);
    writer.uint(result.entries.length);
    for (const { key, value } of result.entries) {
      writeText(writer, key);
      writer.uint(value.length);
      writer.raw(value);
    }
  } else if ("results" in result) {
    writer.byte(txnTag);
    writer.byte(result.ok ? 1 : 0);
    writer.uint(result.results.length);
    for (const each of result.results) writeResult(writer, each);
  } else if (result === moved) writer.byte(movedTag);
  else {
    writer.byte(result.ok ? 1 : 0);
    writeNullable(writer, result.value);
  }
};

export const readResult = (reader: Reader): OperationResult => {
  const tag = reader.byte();
  switch (tag) {
    case scanTag:
      return { ok: true, entries: readList(reader, (from) => ({ key: readText(from), value: from.raw(from.uint()) })) };
    case txnTag:
      return { ok: reader.byte() === 1, results: readList(reader, (from) => readKeyResult(from.byte(), from)) };
    case movedTag:
      return moved;
    default:
      return readKeyResult(tag, reader);
  }
};

const readKeyResult = (ok: number, reader: Reader): KeyResult => {
  const value = readNullable(reader);
  return ok === 1 && value === null ? done : { ok: ok === 1, value };
};

/** Every element takes at least one byte, so a corrupt length fails with "cut off" before much is allocated. */
const readList = <T>(reader: Reader, read: (reader: Reader) => T): T[] => {
  const values: T[] = [];
  for (let left = reader.uint(); left > 0; left--) values.push(read(reader));
  return values;
};

/** Encodes null as 0, and bytes with their length plus 1 in front. */
const writeNullable = (writer: Writer, value: Uint8Array | null): void => {
  writer.uint(value === null ? 0 : value.length + 1);
  if (value !== null) writer.raw(value);
};

const skipNullable = (reader: Reader): void => {
  const length = reader.uint();
  if (length > 0) reader.skip(length - 1);
};

const readNullable = (reader: Reader): Uint8Array | null => {
  const length = reader.uint();
  return length === 0 ? null : reader.raw(length - 1);
};
