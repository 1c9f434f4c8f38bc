/** Validates the fields of a record or a row, and makes an operation of them. */
import { inputLimits, UsageError, wholeNumber, type KeyOperation, type Operation, type RecordedEvent } from "paxbench";
import { excerpt } from "./fields.ts";
import type { Entry } from "./recording.ts";

type Call = Pick<RecordedEvent, "f" | "key" | "value">;

/** `size` and `count` are undefined if the record has none. May throw a `UsageError`. */
export const entryOf = (call: Call, owner: string | null, size: unknown, count: unknown): Entry => {
  const operation = operationOf(call);
  const isComplete = call.value !== undefined || !("value" in operation);
  return {
    process: owner,
    operation,
    size: isComplete ? "recorded" : size === undefined ? "unknown" : wholeOf("size", size),
    count: count === undefined ? 1 : wholeOf("count", count),
  };
};

const whole = wholeNumber(0, 0, 1e15 - 1, "");

/** A column of integers may have been saved as `120.0` or `1.20E+02`. Plain digits take a shortcut, because a trace has millions. */
const wholeOf = (role: string, given: unknown): number =>
  /^\d{1,15}$/.test(String(given))
    ? Number(given)
    : (whole.parse(String(given)) ?? reject(`${role} is ${describe(given)}; allowed: a whole number, 0 or more`));

const reject = (what: string): never => {
  throw new UsageError(what);
};

const names: Readonly<Record<string, KeyOperation["type"]>> = {
  read: "get",
  write: "put",
  append: "append",
  swap: "swap",
  cas: "cas",
  delete: "delete",
  insert: "put",
  update: "put",
  readmodifywrite: "swap",
};

const operationOf = ({ f, key, value }: Call): Operation => {
  const { length } = typeof value === "string" ? value : value === undefined ? "" : textOf(value);
  if (length > inputLimits.value) reject(`a value of ${length} characters; allowed: ${inputLimits.value}`);
  if (f === "scan") {
    // The cells of a table are text.
    const limit = typeof value === "string" ? whole.parse(value) : value;
    return Number.isSafeInteger(limit) && (limit as number) >= 0
      ? { type: "scan", key: keyOf(key), limit: limit as number }
      : reject(
          `scan has value ${describe(value)}; allowed: how many keys at most, in a field named value or chosen with --set fields=value=NAME`,
        );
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
      const bytes = value === undefined ? noValue : bytesOf(value);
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

export const textOf = (value: unknown): string =>
  typeof value !== "object" && typeof value !== "bigint"
    ? JSON.stringify(value)
    : JSON.stringify(value, (_, inner: unknown) => (typeof inner === "bigint" ? String(inner) : inner));

const encoder = new TextEncoder();
const noValue = new Uint8Array(0);

/** Returns null for an absent value. Our histories have one character per byte. */
const bytesOf = (value: unknown): Uint8Array | null => {
  if (value === null) return null;
  const text = typeof value === "string" ? value : textOf(value);
  if (/[^\0-\xff]/.test(text)) return encoder.encode(text);
  const bytes = new Uint8Array(text.length);
  for (let i = 0; i < text.length; i++) bytes[i] = text.charCodeAt(i);
  return bytes;
};

export const describe = (value: unknown): string => (value === undefined ? "missing" : excerpt(textOf(value)));
