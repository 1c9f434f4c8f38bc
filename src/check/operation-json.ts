/**
 * Parses and formats the values of operations in history files. They follow the operation maps and micro-operations of
 * Jepsen and Elle (K. Kingsbury).
 */
import { reject } from "../sdk/history/parse-error.ts";
import { json, textOf } from "../sdk/history/notation.ts";
import { keyFunctions, type Access, type HistoryOperation, type ScanOperation, type Value } from "./history.ts";

const oneOf = <T extends string>(field: string, value: unknown, allowed: readonly T[]): T =>
  allowed.includes(value as T) ? (value as T) : reject(`${field} is ${json(value)}; allowed: ${allowed.join(", ")}`);

/** Parses the arguments of a single-key operation from the value of its call. */
export const askedOf = (f: Access["f"], value: unknown): Pick<Access, "value" | "expected"> => {
  switch (f) {
    case "read":
    case "delete":
      // Knossos completes histories, so the call of a read may already carry its result.
      if (f === "delete" && value !== null && value !== undefined)
        reject(`invoke of ${f} has value ${json(value)}; allowed: null`);
      return { value: null, expected: null };
    case "cas":
      if (!Array.isArray(value) || value.length !== 2)
        return reject(`cas has value ${json(value)}; allowed: [expected, new]`);
      return { expected: scalar(f, value[0]), value: scalar(f, value[1]) };
    case "append":
      if (typeof value !== "string") return reject(`append has value ${json(value)}; allowed: a string`);
      return { value, expected: null };
    default:
      return { value: scalar(f, value), expected: null };
  }
};

/**
 * Parses the result of a single-key operation. Returns null for those without one, whose response may only repeat the
 * argument.
 */
export const answeredOf = (asked: Access, value: unknown, line: number): Value => {
  const { f } = asked;
  if (f === "read" || f === "swap") return scalar(`ok of ${f}`, value);
  const repeated = argumentOf(asked);
  if (value !== null && value !== undefined && value !== repeated && textOf(value) !== textOf(repeated)) {
    reject(
      `ok of ${f} has value ${json(value)}; it must repeat what it invoked on line ${line}, ${json(repeated)}, or be null`,
    );
  }
  return null;
};

export const limitOf = (value: unknown): number =>
  Number.isSafeInteger(value) && (value as number) >= 0
    ? (value as number)
    : reject(`scan has value ${json(value)}; allowed: a whole number, which limits the keys`);

export const entriesOf = (value: unknown): NonNullable<ScanOperation["result"]> => {
  const allowed = "allowed: a list of [key, value]";
  if (!Array.isArray(value)) return reject(`ok of scan has value ${json(value)}; ${allowed}`);
  return value.map((entry: unknown) => {
    if (!Array.isArray(entry) || entry.length !== 2 || typeof entry[0] !== "string")
      return reject(`ok of scan has ${json(entry)}; ${allowed}`);
    if (entry[1] === null) return reject(`ok of scan has ${json(entry)}; a scan must return only keys that exist`);
    return [entry[0], scalar("ok of scan", entry[1])] as const;
  });
};

/** Parses the value of a transaction's call, a list of micro-operations `[f, key, value]`. */
export const accessesOf = (value: unknown): Access[] => {
  if (!Array.isArray(value)) return reject(`txn has value ${json(value)}; allowed: a list of [f, key, value]`);
  return value.map((micro: unknown) => {
    const [name, key, argument] = microOf("txn", micro);
    const f = oneOf("f in txn", name, keyFunctions);
    if (typeof key !== "string") return reject(`key in txn is ${json(key)}; allowed: a string`);
    return { f, key, ...askedOf(f, argument), result: null };
  });
};

/** Adds the results from a transaction's response to its accesses. */
export const answeredAccesses = (asked: readonly Access[], value: unknown, line: number): Access[] => {
  if (!Array.isArray(value) || value.length !== asked.length) {
    return reject(
      `ok of txn has value ${json(value)}; it must repeat what it invoked on line ${line}, with what its reads saw`,
    );
  }
  return asked.map((access, i) => {
    const [name, key, answer] = microOf("ok of txn", value[i]);
    if (oneOf("f in txn", name, keyFunctions) !== access.f || key !== access.key) {
      return reject(
        `ok of txn has ${json(value[i])}; it must repeat what it invoked on line ${line}: ${json(microJson(access, false))}`,
      );
    }
    return { ...access, result: answeredOf(access, answer, line) };
  });
};

const microOf = (of: string, micro: unknown): readonly unknown[] =>
  Array.isArray(micro) && (micro.length === 2 || micro.length === 3)
    ? micro
    : reject(`${of} has ${json(micro)}; allowed: [f, key, value]`);

const scalar = (of: string, value: unknown): Value => {
  if (value === null || typeof value === "string" || typeof value === "boolean") return value;
  if (typeof value !== "number")
    return reject(`${of} has value ${json(value)}; allowed: a string, a number, true, false or null`);
  // Beyond 2^53, JSON.parse maps different integers to the same number.
  if (!Number.isFinite(value) || (Number.isInteger(value) && !Number.isSafeInteger(value))) {
    return reject(`${of} has value ${value}; allowed: whole numbers up to 2^53 - 1, beyond them strings`);
  }
  return value;
};

type Argument = Value | readonly [Value, Value];

/** Formats an access as a micro-operation of the call or of the response. */
const microJson = (access: Access, answered: boolean): readonly [f: string, key: string, value: Argument] => {
  const { f, key, result } = access;
  const name = f === "read" ? "r" : f === "write" ? "w" : f;
  return [name, key, answered && (f === "read" || f === "swap") ? result : argumentOf(access)];
};

const argumentOf = ({ f, value, expected }: Access): Argument => (f === "cas" ? [expected, value] : value);

/** Formats the value of an operation's call. */
export const callValue = (operation: HistoryOperation): unknown => {
  switch (operation.f) {
    case "scan":
      return operation.value;
    case "txn":
      return operation.value.map((access) => microJson(access, false));
    default:
      return argumentOf(operation);
  }
};

/** Formats the value of an operation's response. */
export const answerValue = (operation: HistoryOperation): unknown => {
  switch (operation.f) {
    case "scan":
      return operation.result;
    case "txn":
      return operation.value.map((access) => microJson(access, true));
    case "read":
    case "swap":
      return operation.result;
    default:
      return argumentOf(operation);
  }
};
