/** Builds the operations of a key-value store from the events of a history. */
import { wordOf } from "../sdk/history/events.ts";
import { ParseError, reject } from "../sdk/history/parse-error.ts";
import { json } from "../sdk/history/notation.ts";
import type { Fields } from "../sdk/history/records.ts";
import { asLines, EventReader, namesOf, type EventType, type ValidEvent } from "./event-reader.ts";
import { Flags } from "./foreign/flags.ts";
import { Names, type FieldMap } from "./foreign/names.ts";
import { orderedByTime } from "./foreign/order.ts";
import { Versions } from "./foreign/versions.ts";
import { callLine, hasCondition, type Access, type ByKind, type HistoryOperation } from "./history.ts";
import { accessesOf, answeredAccesses, answeredOf, askedOf, entriesOf, limitOf } from "./operation-json.ts";

/** A call, or its outcome. */
export interface HistoryEvent {
  readonly process: number;
  readonly type: EventType;
  readonly f: HistoryOperation["f"];
  readonly key?: string | number | null;
  readonly value?: unknown;
  /** On a `fail`, this says that a `cas` found another value than it expected. */
  readonly mismatch?: boolean;
}

type Mutable<T> = { -readonly [K in keyof T]: T[K] };

/** An operation that is still waiting for its result. */
type Open = HistoryOperation extends infer Each ? Mutable<Each> : never;

/** The lines of a key's first append and of its first value that is not a string. Each is 0 if there is none. */
interface KeyUse {
  /** All operations on the key share this copy of the string. */
  readonly key: string;
  append: number;
  other: number;
}

/** The approximate size of an access in V8's heap, without its values. */
const accessBytes = 160;

/**
 * A `fail` is dropped, unless it is a mismatch.
 *
 * If no operation has a key, all use one unnamed key. An `ok` repeats f and key, and has the invoked value or null,
 * unless the operation observed something. For `read` and `swap` it has the value found (null if absent), for `scan` a
 * list of `[key, value]`, and for `txn` the transaction's list with what its reads and swaps found.
 */
export class HistoryReader extends EventReader<number, Open> {
  /** The operations that returned or may have taken effect. The list is complete after `end`. */
  operations: HistoryOperation[] = [];
  /** Counts the operations that were dropped. */
  readonly failures: ByKind<number> = {};
  readonly #versions: Versions;
  readonly #flags: Flags;
  readonly #keys = new Map<string, KeyUse>();
  /** These client numbers are in use in any file. */
  readonly #taken = new Set<number>();
  #nextFree = 0;

  constructor(names = new Names()) {
    super(names, false);
    this.#versions = new Versions(this.gaps, names);
    this.#flags = new Flags(this.gaps, names);
  }

  /** Every key that some operation names. */
  get keys(): readonly string[] {
    return [...this.#keys.keys()];
  }

  /** See `EventReader.finish`. */
  end(order?: "lines" | "time"): void {
    if (this.finish(order) === "time") this.operations = orderedByTime(this.operations);
  }

  /** Throws a `UsageError` if an unused field may name the processes, on which sequential consistency depends. */
  requireProcesses(): void {
    this.gaps.settle("process");
  }

  /** Numbers a process. It keeps its own number, or the one at the end of its name, unless that is taken. */
  protected override clientOf(name: unknown): number {
    if (typeof name !== "string" && typeof name !== "bigint" && !Number.isSafeInteger(name))
      reject(`process is ${json(name)}; allowed: a whole number or a name; "nemesis" is skipped`);
    let client = typeof name === "number" ? name : Number(/\d{1,15}$/.exec(String(name))?.[0] ?? -1);
    while (client < 0 || this.#taken.has(client)) client = this.#nextFree++;
    if (!String(name).endsWith(String(client))) this.remarks.add("processes are numbered anew");
    this.#taken.add(client);
    return client;
  }

  protected override begin({ client, f, key, value, time, line, place, facts }: ValidEvent<number>): Open {
    const asked =
      f === "scan"
        ? { value: limitOf(value), expected: null }
        : f === "txn"
          ? {
              value: accessesOf(value).map((access) => ({ ...access, key: this.#useOf(access.key).key })),
              expected: null,
            }
          : askedOf(f, value);
    // The fields are spelled out, because an object spread would take most of the reading time.
    const operation = {
      client,
      called: place,
      returned: Infinity,
      calledAt: time,
      returnedAt: null,
      f,
      key: f === "scan" || f === "txn" ? key : this.#useOf(key!).key,
      value: asked.value,
      expected: asked.expected,
      result: null,
    } as Open;
    if (place !== line) operation.lines = [line, Infinity];
    if (facts === undefined) return operation;
    if (operation.f === "scan") operation.end = facts.before;
    this.#versions.add(operation, facts, true);
    return operation;
  }

  protected override complete(
    operation: Open,
    { type, value, time, position, line, place, facts }: ValidEvent<number>,
  ): void {
    if (facts !== undefined) this.#versions.add(operation, facts, false);
    if (facts?.flag !== undefined) this.#flags.add(operation, facts.flag);
    if (facts?.mismatch === true && hasCondition(operation)) operation.mismatch = true;
    if (type === "fail" && !operation.mismatch)
      return void (this.failures[operation.f] = (this.failures[operation.f] ?? 0) + 1);
    if (type === "ok") {
      if (operation.f === "scan") operation.result = entriesOf(value);
      else if (operation.f === "txn") operation.value = answeredAccesses(operation.value, value, callLine(operation));
      else operation.result = answeredOf(operation, value, callLine(operation));
    }
    if (type !== "info") {
      operation.returned = place;
      if (place !== line || "lines" in operation) operation.lines = [callLine(operation), line];
      operation.returnedAt = time;
      if (typeof position === "number") operation.position = position;
    }
    this.#record(operation);
  }

  protected override leaveOpen(operation: Open): void {
    this.#record(operation);
  }

  protected override settle(): void {
    for (const remark of this.#versions.end(this.operations)) this.remarks.add(remark);
    this.operations = this.#flags.end(this.operations, this.remarks);
  }

  /** The models of transactions take more of Elle's histories, such as lists of strings or events without a process. */
  protected override hintFor(record: Fields | undefined, refusal: string): string {
    // Every model refuses a doubtful outcome.
    if (refusal.startsWith("type is")) return "";
    const value = record?.["value"];
    if (!Array.isArray(value) || value.length === 0 || !value.every(Array.isArray)) return "";
    const names = value.map(([f]) => wordOf(f));
    if (!names.every((f) => f === "read" || f === "write" || f === "append")) return "";
    const hasLists = names.includes("append") || value.some(([, , seen]) => Array.isArray(seen));
    return `; for Elle's transactions, try --model ${hasLists ? "list-append" : "rw-register"}`;
  }

  /** Adds an operation that had an effect, or may have had one. */
  #record(operation: HistoryOperation): void {
    if (operation.f === "scan") {
      for (const [key, value] of operation.result ?? []) this.bytes += accessBytes + sizeOf(key) + sizeOf(value);
      this.bytes += accessBytes;
    } else if (operation.f === "txn") {
      for (const access of operation.value) this.#use(access, callLine(operation));
      this.bytes += accessBytes;
    } else this.#use(operation, callLine(operation));
    this.operations.push(operation);
  }

  #use({ f, key, value, expected, result }: Access, line: number): void {
    const first = this.#useOf(key);
    if (f === "append") first.append ||= line;
    else if (value !== null && typeof value !== "string") first.other ||= line;
    if (first.append !== 0 && first.other !== 0) {
      throw new ParseError(
        `append to key ${json(key)}, where line ${first.other} puts a value that is not a string; such a key takes only strings`,
        first.append,
      );
    }
    this.bytes += accessBytes + sizeOf(value) + sizeOf(expected) + sizeOf(result);
  }

  #useOf(key: string): KeyUse {
    let use = this.#keys.get(key);
    if (use === undefined) this.#keys.set(key, (use = { key, append: 0, other: 0 }));
    return use;
  }
}

/**
 * Returns the operations of a history, for the model `kv`. Each event is an object or a line of a file, as
 * `EventReader` describes, and `fields` maps other names as `check --fields` does. Throws a `UsageError` that names the
 * event by its number, starting at 1.
 */
export const readHistory = (
  events: Iterable<HistoryEvent | object | string>,
  { fields }: { readonly fields?: FieldMap } = {},
): HistoryOperation[] => {
  const reader = new HistoryReader(namesOf(fields));
  reader.read("history", asLines(events));
  reader.end();
  return reader.operations;
};

const sizeOf = (value: unknown): number => (typeof value === "string" ? 2 * value.length : 0);
