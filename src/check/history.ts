/**
 * The types of a history: the operations that clients saw on a key-value store. Black-box checkers take it as input.
 */

/** Null means absent. A key that holds null is the same as a key that does not exist. */
export type Value = string | number | boolean | null;

export const keyFunctions = ["read", "write", "cas", "append", "swap", "delete"] as const;
export const functions = [...keyFunctions, "scan", "txn"] as const;

/**
 * The client and the times of an operation. Only `called` and `returned` define the order; the times are for display.
 */
interface Call {
  readonly client: number;
  /** The position of the call in the order of events. In a file, this is its line. */
  readonly called: number;
  /**
   * The position of the response. `Infinity` means that the operation may take effect any time after its call, or
   * never.
   */
  readonly returned: number;
  /** Nanoseconds on the recorder's clock, or null if it recorded no time. */
  readonly calledAt: number | null;
  readonly returnedAt: number | null;
  /** The lines of the call and the response in a file, if they differ from `called` and `returned`. */
  readonly lines?: readonly [call: number, answer: number];
  /**
   * The operation's position in the store's own order. The search tries that order first, but no verdict depends on it.
   */
  readonly position?: number;
  /**
   * Marks a `cas`, or a transaction with some, that had no effect because a key did not hold the expected value. It has
   * observed that much, and nothing else.
   */
  readonly mismatch?: true;
}

/** An operation on one key. */
export interface Access {
  readonly f: (typeof keyFunctions)[number];
  readonly key: string;
  /** The value that `write`, `swap` and `cas` store, or that `append` adds. It is null for `read` and `delete`. */
  readonly value: Value;
  /** The value that a `cas` expects. It is null for all others. */
  readonly expected: Value;
  /** The value that a `read` or a `swap` found, if it returned. It is null for all others. */
  readonly result: Value;
  /** The access as the file has it, if `--initial` has replaced a value. */
  readonly recorded?: Access;
}

/** The errors of a versioned put. After `ErrMaybe` it has taken effect if its version matched. */
export type Reply = "ErrVersion" | "ErrNoKey" | "ErrMaybe";

export interface KeyOperation extends Call, Access {
  /**
   * The version that a `write` requires, or that a `read` saw (null if it was not recorded). Either all operations on a
   * key have this field, or none. An absent key has version 0, and each successful write adds 1.
   */
  readonly version?: number | null | undefined;
  /** The error that a versioned write returned, if any. */
  readonly reply?: Reply | undefined;
}

/** A line of the process that injects faults, which Jepsen calls the nemesis. */
export interface FaultEvent {
  readonly f: string;
  readonly value: unknown;
  readonly line: number;
  /** Its place among `called` and `returned`, or null if the operations were ordered by time. */
  readonly position: number | null;
  readonly time: number | null;
}

/** The last line of a history that reached its size limit. What precedes it is a valid history up to that moment. */
export const cutEvent = { process: "nemesis", type: "info", f: "cut", value: "no room for more" } as const;

/** Reads the first `value` existing keys from `key` on, in the order of `<`, with their values. */
export interface ScanOperation extends Call {
  readonly f: "scan";
  readonly key: string;
  readonly value: number;
  /** If this is set, the scan reads only keys before it. A scan of several partitions is one such scan for each. */
  readonly end?: string | undefined;
  readonly expected: null;
  /** This is null if the scan did not return. */
  readonly result: readonly (readonly [key: string, value: Value])[] | null;
  /** See `Access.recorded`. */
  readonly recorded?: ScanOperation;
}

/** Several accesses that take effect atomically and in order. If any `cas` among them fails, none has an effect. */
export interface TxnOperation extends Call {
  readonly f: "txn";
  readonly key: null;
  readonly value: readonly Access[];
  readonly expected: null;
  readonly result: null;
}

/** One operation, from its call to its response. Histories omit those that failed, except for a `mismatch`. */
export type HistoryOperation = KeyOperation | ScanOperation | TxnOperation;

/** Returns an operation with the values of its file, which is how users must see it. */
export const asRecorded = <T extends HistoryOperation | Access>(operation: T): T => {
  if (operation.f === "txn") return { ...operation, value: operation.value.map(asRecorded) };
  if (operation.recorded === undefined) return operation;
  const { value, expected, result } = operation.recorded;
  return { ...operation, value, expected, result };
};

export const hasCondition = ({ f, value }: HistoryOperation): boolean =>
  f === "txn" ? value.some((access) => access.f === "cas") : f === "cas";

/** Holds a value for each kind of operation that occurs. */
export type ByKind<T> = { [kind in HistoryOperation["f"]]?: T };

type Placed = Pick<Call, "called" | "returned" | "lines">;

export const callLine = ({ called, lines }: Placed): number => lines?.[0] ?? called;
export const answerLine = ({ returned, lines }: Placed): number =>
  returned < Infinity ? (lines?.[1] ?? returned) : Infinity;

/** Formats an operation's lines as `3–7`, or as `3–?` if it did not return. */
export const lineSpan = (operation: Placed): string =>
  `${callLine(operation)}–${operation.returned === Infinity ? "?" : answerLine(operation)}`;

/** Describes the last moment before an operation returned. */
export const beforeAnswer = ({ returned, lines }: Placed): string =>
  lines === undefined ? `line ${returned - 1}` : `the moment before the answer of line ${lines[1]}`;
