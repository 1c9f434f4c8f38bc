/** Builds the operations of a history from the call and response events in one or more files, and validates them. */
import { UsageError } from "../core/errors.ts";
import { Events, parseErrorOf, type RecordedEvent } from "../history/events.ts";
import { ParseError, reject } from "../history/parse-error.ts";
import { json } from "../history/notation.ts";
import { Records } from "../history/records.ts";
import { parseNumber } from "../core/spelling.ts";
import { nanosOfDate } from "./foreign/dates.ts";
import { orderedByTime, Times } from "./foreign/order.ts";
import { eventsOfOperation } from "./foreign/porcupine.ts";
import { callLine, functions, type Access, type HistoryOperation } from "./history.ts";
import { accessesOf, answeredAccesses, answeredOf, askedOf, entriesOf, limitOf, oneOf } from "./operation-json.ts";

const types = ["invoke", "ok", "fail", "info"] as const;

/** A call, or its outcome. */
export interface HistoryEvent {
  readonly process: number;
  readonly type: (typeof types)[number];
  readonly f: HistoryOperation["f"];
  readonly key?: string | number | null;
  readonly value?: unknown;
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
 * Reads a recorded history in any format of docs/histories.md. The simplest has one JSON object per line, in real-time
 * order:
 *
 *     {"process": 3, "type": "invoke", "f": "write", "key": "k", "value": 1, "time": 123456}
 *     {"process": 3, "type": "ok", "f": "write", "key": "k", "value": 1, "time": 234567}
 *
 * It follows the operation maps of Jepsen (K. Kingsbury). A `fail` had no effect and is dropped. An `info`, or a
 * missing completion, leaves the outcome unknown. A process has one operation open at a time, and may continue after an
 * `info`.
 *
 * If no operation has a key, all use one unnamed key. An `ok` repeats f and key, and has the invoked value or null,
 * unless the operation observed something. For `read` and `swap` it has the value found (null if absent), for `scan` a
 * list of `[key, value]`, and for `txn` the transaction's list with what its reads and swaps found.
 */
export class HistoryReader {
  /** The operations that returned or may have taken effect. The list is complete after `end`. */
  operations: HistoryOperation[] = [];
  /** The number of calls, including those that failed. */
  invoked = 0;
  /** The approximate memory that the operations take. */
  bytes = 0;
  readonly #events = new Events();
  readonly #forms = new Set<string>();
  readonly #times = new Times();
  readonly #open = new Map<number, Open>();
  readonly #keys = new Map<string, KeyUse>();
  /** The client numbers of this file's processes, and the numbers that are in use in any file. */
  readonly #clients = new Map<unknown, number>();
  readonly #taken = new Set<number>();
  #nextFree = 0;
  /** Whether operations name keys. The first operation decides. */
  #hasKeys: boolean | undefined;
  #file = "";
  #line = 0;
  /** The position of the last event. It equals the line number until two events share a line. */
  #position = 0;
  /** True if the order of lines has no meaning. */
  #needsTimes = false;
  /** The reason why the events cannot be ordered by time, or null if they can. */
  #untimed: string | null = null;

  /** Every key that some operation names. */
  get keys(): readonly string[] {
    return [...this.#keys.keys()];
  }

  /** Describes the format that was detected. */
  get form(): string {
    return [...this.#forms, ...this.#events.remarks].join("; ");
  }

  /**
   * Reads one file. There may be several, each with its own processes. Calls `shouldContinue` periodically, and returns
   * false if that does. Throws a `UsageError` with the file, the line, what is wrong and what is allowed.
   */
  read(file: string, lines: Iterable<string>, shouldContinue: (line: number) => boolean = () => true): boolean {
    this.#needsTimes ||= this.#file !== "";
    this.#file = file;
    this.#clients.clear();
    const records = new Records(lines);
    let [count, asked] = [0, this.bytes];
    try {
      for (const record of records) {
        this.#line = records.line;
        const events = eventsOfOperation(record, this.#events.remarks);
        this.#needsTimes ||= events !== null;
        if (events === null) this.#take(this.#events.of(record));
        else for (const event of events) this.#take(this.#events.of(event));
        if (++count % 4096 !== 0 && this.bytes - asked < 2 ** 24) continue;
        asked = this.bytes;
        if (!shouldContinue(this.#line)) return false;
      }
      for (const operation of this.#open.values()) this.#record(operation); // their outcome is unknown
      this.#open.clear();
      return true;
    } catch (error) {
      const { line = records.line, message } = parseErrorOf(error);
      throw new UsageError(`${file}:${line}: ${message}`);
    } finally {
      if (count > 0) this.#forms.add(records.form);
    }
  }

  /** Finishes the history. The default `order` is by line, unless logs were concatenated. May throw a `UsageError`. */
  end(order?: "lines" | "time"): void {
    if (this.#forms.size === 0)
      throw new UsageError(`${this.#file}: empty; allowed: a history, one JSON object a line`);
    if (order === "lines" && this.#needsTimes)
      throw new UsageError("--order lines: several files, or records with call and return, have none; allowed: time");
    const { remarks } = this.#events;
    const back = order === undefined && !this.#needsTimes ? this.#times.stepBack : null;
    const isJoined = back?.isSeam === true && this.#untimed === null;
    if (isJoined) remarks.add(`logs put together, the second from line ${back.line} on (or --order lines)`);
    else if (back !== null) remarks.add(`time goes back by ${back.by / 1e6} ms on line ${back.line} (or --order time)`);
    if (order !== "time" && !this.#needsTimes && !isJoined) return void remarks.add("in the order of lines");
    if (this.#untimed !== null) throw new UsageError(`${this.#untimed}; allowed with --order time: rising times`);
    remarks.add("in the order of times");
    this.operations = orderedByTime(this.operations);
  }

  #take(event: RecordedEvent | null): void {
    if (event === null) return;
    const type = oneOf("type", event.type, types);
    const client = this.#clients.get(event.process) ?? this.#newClient(event.process);
    const f = oneOf("f", event.f, functions);
    const time = timeOf(event.time);
    const counts = type === "invoke" || type === "ok";
    // Jepsen may replace the key and the value with the reason for a failure.
    const key = !counts && event.key === null ? (this.#open.get(client)?.key ?? null) : this.#keyOf(f, event.key);
    this.#position = Math.max(this.#line, this.#position + 1);
    if (counts && time === null) this.#untimed ??= `${this.#file}:${this.#line}: has no time`;
    else if (counts) this.#times.add(client, time!, this.#line);
    if (type === "invoke") this.#invoke(client, f, key, event.value, time);
    else this.#complete(client, type, f, key, event.value, time, event.position);
  }

  /** Numbers a process. It keeps its own number, or the one at the end of its name, unless that is taken. */
  #newClient(name: unknown): number {
    if (typeof name !== "string" && typeof name !== "bigint" && !Number.isSafeInteger(name))
      reject(`process is ${json(name)}; allowed: a whole number or a name; "nemesis" is skipped`);
    let client = typeof name === "number" ? name : Number(/\d{1,15}$/.exec(String(name))?.[0] ?? -1);
    while (client < 0 || this.#taken.has(client)) client = this.#nextFree++;
    if (!String(name).endsWith(String(client))) this.#events.remarks.add("processes are numbered anew");
    this.#taken.add(client);
    this.#clients.set(name, client);
    return client;
  }

  /** Returns null for a transaction. */
  #keyOf(f: HistoryOperation["f"], key: string | null): string | null {
    if (f === "txn") return key === null ? null : reject(`key of txn is ${json(key)}; allowed: null`);
    if (f === "scan") return key ?? reject("key of scan is missing; allowed: a string");
    this.#hasKeys ??= key !== null;
    if (this.#hasKeys !== (key !== null))
      reject(
        `key is ${json(key ?? undefined)}, those before are ${this.#hasKeys ? "not" : "missing"}; allowed: a key in all operations, or in none`,
      );
    return key ?? "";
  }

  #invoke(client: number, f: HistoryOperation["f"], key: string | null, value: unknown, time: number | null): void {
    const before = this.#open.get(client);
    if (before !== undefined)
      reject(
        `process ${client} invokes ${f} while its ${before.f} of line ${callLine(before)} is open; allowed: one at a time`,
      );
    this.invoked++;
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
      called: this.#position,
      returned: Infinity,
      calledAt: time,
      returnedAt: null,
      f,
      key: f === "scan" || f === "txn" ? key : this.#useOf(key!).key,
      value: asked.value,
      expected: asked.expected,
      result: null,
    } as Open;
    if (this.#position !== this.#line) operation.lines = [this.#line, Infinity];
    this.#open.set(client, operation);
  }

  #complete(
    client: number,
    type: "ok" | "fail" | "info",
    f: HistoryOperation["f"],
    key: string | null,
    value: unknown,
    time: number | null,
    position: unknown,
  ): void {
    const operation =
      this.#open.get(client) ?? reject(`${type} of process ${client}, which has nothing open; allowed: invoke`);
    if (operation.f !== f || operation.key !== key) {
      reject(
        `${type} of ${f} ${json(key)} for process ${client}; allowed: what it invoked on line ${callLine(operation)}: ${operation.f} ${json(operation.key)}`,
      );
    }
    this.#open.delete(client);
    if (type === "fail") return;
    if (type === "ok") {
      if (operation.f === "scan") operation.result = entriesOf(value);
      else if (operation.f === "txn") operation.value = answeredAccesses(operation.value, value, callLine(operation));
      else operation.result = answeredOf(operation, value, callLine(operation));
      operation.returned = this.#position;
      if (this.#position !== this.#line || "lines" in operation) operation.lines = [callLine(operation), this.#line];
      if (time !== null && time < (operation.calledAt ?? time))
        this.#untimed ??= `${this.#file}:${this.#line}: returns before its call`;
      operation.returnedAt = time;
      if (typeof position === "number") operation.position = position;
    }
    this.#record(operation);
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
 * `HistoryReader` describes. Throws a `UsageError` that names the event by its number, starting at 1.
 */
export const readHistory = (events: Iterable<HistoryEvent | string>): HistoryOperation[] => {
  const reader = new HistoryReader();
  reader.read(
    "history",
    Iterator.from(events).map((event) => (typeof event === "string" ? event : JSON.stringify(event))),
  );
  reader.end();
  return reader.operations;
};

/** Parses a time in ns. */
const timeOf = (time: unknown): number | null => {
  if (time === undefined || time === null) return null;
  const number =
    typeof time === "string"
      ? (parseNumber(time) ?? nanosOfDate(time))
      : typeof time === "bigint"
        ? Number(time)
        : time;
  return Number.isFinite(number)
    ? (number as number)
    : reject(`time is ${json(time)}; allowed: a number of nanoseconds, or a date like 2024-01-31T10:00:00.123456Z`);
};

const sizeOf = (value: unknown): number => (typeof value === "string" ? 2 * value.length : 0);
