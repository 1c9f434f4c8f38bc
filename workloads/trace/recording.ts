/**
 * Parses a trace, whose operations have the form of a history's calls (docs/histories.md): `f`, `key`, `value` and
 * `process`. A history is therefore a valid trace, and its responses are ignored. A plain trace may omit `process`, and
 * the value of a write, which then gets a unique one.
 */
import {
  inputLimits,
  keysOf,
  readEvents,
  UsageError,
  type KeyOperation,
  type Operation,
  type RecordedEvent,
} from "paxbench";

export interface RecordedOperation {
  /** This is null if the trace does not name it. */
  readonly process: string | null;
  readonly operation: Operation;
  /** True for a write whose value was not recorded. */
  readonly lacksValue: boolean;
  /** True if another process uses the key too, as far as the trace shows. */
  readonly shared: boolean;
}

export interface Recording {
  readonly operations: readonly RecordedOperation[];
  /** The processes in the order of their first appearance. */
  readonly processes: readonly string[];
}

/** Throws a `UsageError` that names the line. */
export const readRecording = (text: string): Recording => {
  const operations: (Omit<RecordedOperation, "shared"> & { shared: boolean })[] = [];
  const users = new Map<string, string | null>();
  readEvents(text, (event) => {
    if (isAnswer(event)) return;
    const process = event.process === undefined ? null : textOf(event.process);
    const operation = operationOf(event);
    for (const key of keysOf(operation) ?? [])
      users.set(key, users.has(key) && (process === null || users.get(key) !== process) ? several : process);
    const lacksValue =
      event.value === undefined &&
      (operation.type === "put" || operation.type === "append" || operation.type === "swap");
    operations.push({ process, operation, lacksValue, shared: true });
  });
  if (operations.length === 0)
    throw new UsageError('has no operation; allowed: a line for each, such as {"f": "read", "key": "k"}');
  for (const each of operations)
    each.shared = keysOf(each.operation)?.some((key) => users.get(key) === several) ?? true;
  return {
    operations,
    processes: [...new Set(operations.flatMap(({ process }) => (process === null ? [] : [process])))],
  };
};

/** Marks a key that several processes use. No process has this name, because JSON escapes line breaks. */
const several = "\n";

const reject = (what: string): never => {
  throw new UsageError(what);
};

const isAnswer = ({ type }: RecordedEvent): boolean => {
  if (type === "ok" || type === "fail" || type === "info") return true;
  return type === undefined || type === "invoke"
    ? false
    : reject(`type is ${describe(type)}; allowed: invoke, ok, fail, info, or none`);
};

const names: Readonly<Record<string, KeyOperation["type"]>> = {
  read: "get",
  write: "put",
  append: "append",
  swap: "swap",
  cas: "cas",
  delete: "delete",
};

const operationOf = ({ f, key, value }: RecordedEvent): Operation => {
  const { length } = typeof value === "string" ? value : textOf(value ?? null);
  if (length > inputLimits.value) reject(`a value of ${length} characters; allowed: ${inputLimits.value}`);
  if (f === "scan") {
    const limit =
      Number.isSafeInteger(value) && (value as number) >= 0
        ? (value as number)
        : reject(`scan has value ${describe(value)}; allowed: how many keys at most`);
    return { type: "scan", key: keyOf(key), limit };
  }
  if (f !== "txn") return keyOperationOf(f, key, value);
  if (!Array.isArray(value) || value.length === 0)
    return reject(`txn has value ${describe(value)}; allowed: a list of [f, key, value]`);
  return {
    type: "txn",
    operations: value.map((micro: unknown) =>
      Array.isArray(micro)
        ? keyOperationOf(micro[0], micro[1], micro[2])
        : reject(`txn has ${describe(micro)}; allowed: [f, key, value]`),
    ),
  };
};

const keyOperationOf = (f: unknown, givenKey: unknown, value: unknown): KeyOperation => {
  const type =
    typeof f === "string" && Object.hasOwn(names, f)
      ? names[f]!
      : reject(`f is ${describe(f)}; allowed: ${Object.keys(names).join(", ")}, scan, txn`);
  const key = keyOf(givenKey);
  switch (type) {
    case "get":
    case "delete":
      return { type, key };
    case "cas": {
      if (!Array.isArray(value) || value.length !== 2)
        return reject(`cas has value ${describe(value)}; allowed: [expected, new]`);
      return {
        type,
        key,
        expected: bytesOf(value[0]),
        value: bytesOf(value[1]) ?? reject("cas has the new value null; allowed: a value"),
      };
    }
    default: {
      const bytes = value === undefined ? new Uint8Array(0) : bytesOf(value);
      if (bytes !== null) return { type, key, value: bytes };
      return type === "put" ? { type: "delete", key } : reject(`${type} has value null; allowed: a value`);
    }
  }
};

/** Histories of a single register have no keys. */
const keyOf = (key: unknown): string => {
  const text = typeof key === "string" ? key : "";
  return text.length <= inputLimits.key
    ? text
    : reject(`a key of ${text.length} characters; allowed: ${inputLimits.key}`);
};

const textOf = (value: unknown): string =>
  typeof value !== "object" && typeof value !== "bigint"
    ? JSON.stringify(value)
    : JSON.stringify(value, (_, inner: unknown) => (typeof inner === "bigint" ? String(inner) : inner));

const encoder = new TextEncoder();
/** Values share buffers, because a separate buffer would take several times the memory of a short value. */
let [slab, used] = [new Uint8Array(0), 0];

/** Returns null for an absent value. Our histories have one character per byte. */
const bytesOf = (value: unknown): Uint8Array | null => {
  if (value === null) return null;
  const text = typeof value === "string" ? value : textOf(value);
  if (/[^\0-\xff]/.test(text)) return encoder.encode(text);
  if (used + text.length > slab.length) [slab, used] = [new Uint8Array(Math.max(text.length, 2 ** 16)), 0];
  const bytes = slab.subarray(used, (used += text.length));
  for (let i = 0; i < text.length; i++) bytes[i] = text.charCodeAt(i);
  return bytes;
};

const describe = (value: unknown): string => (value === undefined ? "missing" : excerpt(textOf(value)));

const excerpt = (text: string): string => (text.length <= 40 ? text : `${text.slice(0, 40)}…`);
