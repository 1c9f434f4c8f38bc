/** Builds the operations of a history from the call and response events in one or more files, and validates them. */
import { UsageError } from "../core/errors.ts";
import { Events, isLocking, parseErrorOf, wordOf, type RecordedEvent } from "../history/events.ts";
import { ParseError, reject } from "../history/parse-error.ts";
import { json } from "../history/notation.ts";
import { Records, type Fields } from "../history/records.ts";
import { excerpt } from "../core/spelling.ts";
import { parseTime, timeOf } from "./foreign/dates.ts";
import { Flags } from "./foreign/flags.ts";
import { Gaps } from "./foreign/gaps.ts";
import { UnusualEvents } from "./foreign/jepsen.ts";
import { Names, Scope, type FieldMap } from "./foreign/names.ts";
import { orderedByTime, Times } from "./foreign/order.ts";
import type { Facts } from "./foreign/payloads.ts";
import { Porcupine } from "./foreign/porcupine.ts";
import { Versions } from "./foreign/versions.ts";
import { callLine, functions, hasCondition, type Access, type FaultEvent, type HistoryOperation } from "./history.ts";
import { accessesOf, answeredAccesses, answeredOf, askedOf, entriesOf, limitOf } from "./operation-json.ts";

const types = ["invoke", "ok", "fail", "info"] as const;
type Type = (typeof types)[number];

const isFunction = (f: unknown): f is HistoryOperation["f"] => functions.includes(f as HistoryOperation["f"]);

/** A call, or its outcome. */
export interface HistoryEvent {
  readonly process: number;
  readonly type: (typeof types)[number];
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
  /** The lines of the process that injects faults. */
  faults: FaultEvent[] = [];
  readonly #events = new Events();
  readonly #names: Names;
  readonly #gaps: Gaps;
  readonly #unusual: UnusualEvents;
  readonly #porcupine: Porcupine;
  readonly #versions: Versions;
  readonly #flags: Flags;
  readonly #forms = new Set<string>();
  readonly #times = new Times();
  /** The open operations, by client or by the Id of Porcupine's events. */
  readonly #open = new Map<number | string, Open>();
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

  /** The position of the first call or response without a time. */
  #timeless: string | null = null;

  constructor(names = new Names()) {
    this.#names = names;
    this.#gaps = new Gaps(names);
    this.#unusual = new UnusualEvents(names, this.#gaps);
    this.#porcupine = new Porcupine(names, this.#gaps, this.#events.remarks);
    this.#versions = new Versions(this.#gaps, names);
    this.#flags = new Flags(this.#gaps, names);
  }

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
    this.#file = this.#gaps.file = file;
    this.#clients.clear();
    this.#porcupine.begin();
    const records = new Records(lines);
    let [count, asked] = [0, this.bytes];
    let last: Fields | undefined;
    try {
      for (const record of records) {
        last = record;
        this.#line = this.#gaps.line = records.line;
        if (this.#names.isEmpty && this.#unusual.isUsual(record)) this.#take(this.#eventOf(record));
        else this.#takeOther(new Scope(record, this.#names));
        if (++count % 4096 !== 0 && this.bytes - asked < 2 ** 24) continue;
        asked = this.bytes;
        if (!shouldContinue(this.#line)) return false;
      }
      for (const operation of this.#open.values()) this.#record(operation); // their outcome is unknown
      this.#open.clear();
      return true;
    } catch (error) {
      const { line = records.line, message } = parseErrorOf(error);
      throw new UsageError(`${file}:${line}: ${message}${line === this.#line ? modelHint(last) : ""}`);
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
    this.#settle();
    const back = order === undefined && !this.#needsTimes ? this.#times.stepBack : null;
    const isSeam = back?.isSeam === true || (order === undefined && this.#unusual.hasSeam);
    if (this.#timeless !== null && (isSeam || order === "time" || this.#needsTimes)) {
      this.#gaps.settle("time");
      if (isSeam)
        throw new UsageError(
          `${this.#timeless}: has no time, and logs were concatenated; allowed: a time in every event, or --order lines`,
        );
    }
    const isJoined = back?.isSeam === true && this.#untimed === null;
    if (isJoined) remarks.add(`logs put together, the second from line ${back.line} on (or --order lines)`);
    else if (back !== null) remarks.add(`time goes back by ${back.by / 1e6} ms on line ${back.line} (or --order time)`);
    if (order !== "time" && !this.#needsTimes && !isJoined) return void remarks.add("in the order of lines");
    if (this.#untimed !== null) throw new UsageError(`${this.#untimed}; allowed with --order time: rising times`);
    remarks.add("in the order of times");
    this.operations = orderedByTime(this.operations);
    this.faults = this.faults.map((fault) => ({ ...fault, position: null }));
  }

  /** Throws a `UsageError` if an unused field may name the processes, on which sequential consistency depends. */
  requireProcesses(): void {
    this.#gaps.settle("process");
  }

  /** Decides what omitted fields mean, now that all records are known. */
  #settle(): void {
    const { remarks } = this.#events;
    this.#gaps.settle(
      "return",
      "output",
      "value",
      "new",
      "error",
      "success",
      "found",
      "unknown",
      "read",
      "result",
      "condition",
    );
    if (this.#hasKeys === false) this.#gaps.settleKey(this.invoked);
    for (const remark of this.#versions.end(this.operations)) remarks.add(remark);
    this.operations = this.#flags.end(this.operations, remarks);
    this.#porcupine.payloads.end();
    const unused = this.#gaps.remark;
    if (unused !== null) remarks.add(unused);
  }

  #takeOther(record: Scope): void {
    const translated = this.#isNemesis(record.fields) ? null : this.#porcupine.eventsOf(record);
    if (translated !== null) {
      this.#needsTimes ||= translated.length !== 1;
      for (const event of translated) this.#take(this.#eventOf(event), event.facts);
      return;
    }
    const { fields } = record;
    const [f, type] = [this.#names.operation(fields["f"]), this.#names.outcome(fields["type"])];
    const event = this.#eventOf(
      (f ?? type) === undefined ? fields : { ...fields, f: f ?? fields["f"], type: type ?? fields["type"] },
    );
    if (event !== null) this.#take(event, this.#unusual.examine(record, event));
  }

  /** Returns null for a line of the nemesis, which it adds to `faults`. */
  #eventOf(fields: Fields): RecordedEvent | null {
    if (!this.#isNemesis(fields)) return this.#events.of(fields);
    const { process: name, f, value, time } = fields;
    if (wordOf(name) !== "nemesis") this.#events.remarks.add(`process ${excerpt(String(name))} injects faults`);
    this.faults.push({
      f: typeof f === "string" ? f.replace(/^:/, "") : json(f),
      value,
      line: this.#line,
      position: Math.max(this.#line, this.#position + 0.5),
      time: parseTime(time) ?? null,
    });
    this.bytes += accessBytes;
    return null;
  }

  /** Tools whose processes must be numbers call the nemesis -1. That is a client only if it acts like one. */
  #isNemesis({ process: name, type, f }: Fields): boolean {
    if (name === -1 || name === "-1") {
      const isForeign =
        typeof f === "string" && !isFunction(this.#names.operation(f) ?? wordOf(f)) && !isLocking(wordOf(f));
      if (!this.#clients.has(name) && (wordOf(type) === "info" || isForeign)) return true;
    }
    return wordOf(name) === "nemesis" || this.#names.isInjector(name);
  }

  #take(event: RecordedEvent | null, facts?: Facts): void {
    if (event === null) return;
    const type = types.includes(event.type as Type) ? (event.type as Type) : this.#refuseWord("type", event, types);
    const client = this.#clients.get(event.process) ?? this.#newClient(event.process);
    const slot = facts?.id ?? client;
    const counts = type === "invoke" || type === "ok";
    // Without `f`, only the list marks a transaction, and a failure may have a reason in its place.
    const given = event.f ?? (!counts && this.#open.get(slot)?.f === "txn" ? "txn" : event.f);
    const f = isFunction(given) ? given : this.#refuseWord("f", event, functions);
    const time = timeOf(event.time);
    // Jepsen may replace the key and the value with the reason for a failure.
    const key = !counts && event.key === null ? (this.#open.get(slot)?.key ?? null) : this.#keyOf(f, event.key);
    this.#position = Math.max(this.#line, this.#position + 1);
    const pending = facts?.mismatch === true ? this.#open.get(slot) : undefined;
    if (pending !== undefined && hasCondition(pending)) pending.mismatch = true;
    const isTimed = counts || pending?.mismatch === true;
    if (isTimed && time === null) this.#untimed ??= `${(this.#timeless ??= this.#gaps.where)}: has no time`;
    else if (isTimed) this.#times.add(client, time!, this.#line);
    const open = type === "invoke" ? undefined : (this.#open.get(slot) ?? this.#refuseUnopened(event, client));
    if (open === undefined) this.#invoke(slot, client, f, key, event.value, time);
    else this.#complete(slot, open, type, f, key, event.value, time, event.position);
    if (facts === undefined) return;
    const operation = open ?? this.#open.get(slot)!;
    if (operation.f === "scan" && open === undefined) operation.end = facts.before;
    this.#versions.add(operation, facts, open === undefined);
    if (facts.flag !== undefined) this.#flags.add(operation, facts.flag);
  }

  #refuseWord(field: "type" | "f", event: RecordedEvent, allowed: readonly string[]): never {
    const given = event[field];
    const word = typeof given === "string" ? excerpt(given) : json(given);
    const isFault = event.type === "info" && !this.#open.has(this.#clients.get(event.process) ?? -1);
    const mapping = `; if it means one of them, ${this.#names.spell("NAME", word)}`;
    const hint = given === undefined ? "" : isFault ? this.#nemesisHint(event) : mapping;
    return reject(`${field} is ${json(given)}; allowed: ${allowed.join(", ")}${hint}`);
  }

  #refuseUnopened(event: RecordedEvent, client: number): never {
    const hint = event.type === "info" ? this.#nemesisHint(event) : "";
    return reject(`${String(event.type)} of process ${client}, which has nothing open; allowed: invoke${hint}`);
  }

  #nemesisHint({ process: name }: RecordedEvent): string {
    return `; if this process injects faults, ${this.#names.spell("nemesis", excerpt(String(name)))}`;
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
    if (this.#hasKeys !== (key !== null)) {
      this.#gaps.settle("key", "repeatedKey");
      reject(
        `key is ${json(key ?? undefined)}, those before are ${this.#hasKeys ? "not" : "missing"}; allowed: a key in all operations, or in none`,
      );
    }
    return key ?? "";
  }

  #invoke(
    slot: number | string,
    client: number,
    f: HistoryOperation["f"],
    key: string | null,
    value: unknown,
    time: number | null,
  ): void {
    const before = this.#open.get(slot);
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
    this.#open.set(slot, operation);
  }

  #complete(
    slot: number | string,
    operation: Open,
    type: Type,
    f: HistoryOperation["f"],
    key: string | null,
    value: unknown,
    time: number | null,
    position: unknown,
  ): void {
    if (operation.f !== f || operation.key !== key) {
      reject(
        `${type} of ${f} ${json(key)} for process ${operation.client}; allowed: what it invoked on line ${callLine(operation)}: ${operation.f} ${json(operation.key)}`,
      );
    }
    this.#open.delete(slot);
    if (type === "fail" && !operation.mismatch) return;
    if (type === "ok") {
      if (operation.f === "scan") operation.result = entriesOf(value);
      else if (operation.f === "txn") operation.value = answeredAccesses(operation.value, value, callLine(operation));
      else operation.result = answeredOf(operation, value, callLine(operation));
    }
    if (type !== "info") {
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
 * `HistoryReader` describes, and `fields` maps other names as `check --fields` does. Throws a `UsageError` that names the
 * event by its number, starting at 1.
 */
export const readHistory = (
  events: Iterable<HistoryEvent | object | string>,
  { fields }: { readonly fields?: FieldMap } = {},
): HistoryOperation[] => {
  const reader = new HistoryReader(
    new Names(fields, (ours, theirs) => `fields: { ${ours}: ${JSON.stringify(theirs)} }`),
  );
  reader.read(
    "history",
    Iterator.from(events).map((event) => (typeof event === "string" ? event : JSON.stringify(event))),
  );
  reader.end();
  return reader.operations;
};

/** The reader of transactions takes more of Elle's histories, such as lists of strings or events without a process. */
const modelHint = (record: Fields | undefined): string => {
  const value = record?.["value"];
  if (!Array.isArray(value) || value.length === 0 || !value.every(Array.isArray)) return "";
  const names = value.map(([f]) => wordOf(f));
  if (!names.every((f) => f === "read" || f === "write" || f === "append")) return "";
  const hasLists = names.includes("append") || value.some(([, , seen]) => Array.isArray(seen));
  return `; for Elle's transactions, try --model ${hasLists ? "list-append" : "rw-register"}`;
};

const sizeOf = (value: unknown): number => (typeof value === "string" ? 2 * value.length : 0);
