/** Reads the calls and responses in the files of a history, pairs them and validates them, for every model. */
import { UsageError } from "../sdk/core/errors.ts";
import { excerpt } from "../sdk/core/spelling.ts";
import { Events, isLocking, parseErrorOf, wordOf, type RecordedEvent } from "../sdk/history/events.ts";
import { json } from "../sdk/history/notation.ts";
import { reject } from "../sdk/history/parse-error.ts";
import { Records, type Fields } from "../sdk/history/records.ts";
import { parseTime, timeOf } from "./foreign/dates.ts";
import { Gaps } from "./foreign/gaps.ts";
import { UnusualEvents } from "./foreign/jepsen.ts";
import { Names, Scope, type FieldMap } from "./foreign/names.ts";
import { Times } from "./foreign/order.ts";
import type { Facts } from "./foreign/payloads.ts";
import { Porcupine } from "./foreign/porcupine.ts";
import { cutEvent, functions, type FaultEvent, type HistoryOperation } from "./history.ts";

const types = ["invoke", "ok", "fail", "info"] as const;
export type EventType = (typeof types)[number];

const isFunction = (f: unknown): f is HistoryOperation["f"] => functions.includes(f as HistoryOperation["f"]);

/** Represents an event in which everything but the value has been validated. */
export interface ValidEvent<Client> extends Pick<RecordedEvent, "value" | "position" | "givenKey"> {
  readonly type: EventType;
  readonly client: Client;
  readonly f: HistoryOperation["f"];
  /** This is null for a transaction, and "" in a history without keys. */
  readonly key: string | null;
  readonly time: number | null;
  readonly line: number;
  /** This is its place in the order of events. It equals the line number until two events share a line. */
  readonly place: number;
  readonly facts: Facts | undefined;
}

/** This is the approximate size of a fault in V8's heap. */
const faultBytes = 160;

/**
 * Reads a recorded history in any format of docs/histories.md. The simplest has one JSON object per line, in real-time
 * order:
 *
 *     {"process": 3, "type": "invoke", "f": "write", "key": "k", "value": 1, "time": 123456}
 *     {"process": 3, "type": "ok", "f": "write", "key": "k", "value": 1, "time": 234567}
 *
 * It follows the operation maps of Jepsen (K. Kingsbury). A `fail` had no effect. An `info`, or a missing completion,
 * leaves the outcome unknown. A process has one operation open at a time, and may continue after an `info`.
 *
 * A subclass parses the values, and stores the operations in the form that its checker takes.
 */
export abstract class EventReader<Client, Operation> {
  /** The number of calls, including those that failed. */
  invoked = 0;
  /** This is the approximate memory of the history. A subclass may add that of its operations. */
  bytes = 0;
  /** The lines of the process that injects faults. */
  faults: FaultEvent[] = [];
  /** This is true once a file was EDN or one of Jepsen's logs. */
  isOfJepsen = false;
  /** This is true once a record had one of Porcupine's formats. */
  isOfPorcupine = false;
  protected readonly gaps: Gaps;
  /** Notes for the user about how the input was interpreted. */
  protected readonly remarks: Set<string>;
  readonly #isTransactional: boolean;
  readonly #events: Events;
  readonly #names: Names;
  readonly #unusual: UnusualEvents;
  readonly #porcupine: Porcupine;
  readonly #forms = new Set<string>();
  readonly #times = new Times();
  /** The open operations, by client or by the Id of Porcupine's events. */
  readonly #open = new Map<unknown, { readonly call: ValidEvent<Client>; readonly operation: Operation }>();
  /** These are the clients of this file's processes. */
  readonly #clients = new Map<unknown, Client>();
  /** This says whether operations name keys, and whether they have invocations. The first operation decides. */
  #hasKeys: boolean | undefined;
  #hasCalls: boolean | undefined;
  #place = 0;
  /** True if the order of lines has no meaning. */
  #needsTimes = false;
  /** The reason why the events cannot be ordered by time, or null if they can. */
  #untimed: string | null = null;

  /** The position of the first call or response without a time. */
  #timeless: string | null = null;

  /** The models of transactions take values as they are written. Like Elle, they need neither processes nor invocations. */
  constructor(names: Names, isTransactional: boolean) {
    this.#names = names;
    this.#isTransactional = isTransactional;
    this.#events = new Events(isTransactional);
    this.remarks = this.#events.remarks;
    this.gaps = new Gaps(names);
    this.#unusual = new UnusualEvents(names, this.gaps, !isTransactional);
    this.#porcupine = new Porcupine(names, this.gaps, this.remarks);
  }

  /** Returns the client of a process that is new to this file. */
  protected abstract clientOf(process: unknown): Client;
  protected abstract begin(call: ValidEvent<Client>): Operation;
  protected abstract complete(operation: Operation, completion: ValidEvent<Client>): void;
  /** Takes an operation that is still open at the end of its file. */
  protected abstract leaveOpen(operation: Operation): void;
  /** Decides what depends on all records. */
  protected settle?(): void;
  /** Returns advice to append to the refusal of a record. */
  protected hintFor?(record: Fields | undefined, refusal: string): string;

  /** Describes the format that was detected. */
  get form(): string {
    return [...this.#forms, ...this.remarks].join("; ");
  }

  /**
   * Reads one file. There may be several, each with its own processes. Calls `shouldContinue` periodically, and returns
   * false if that does. Throws a `UsageError` with the file, the line, what is wrong and what is allowed.
   */
  read(file: string, lines: Iterable<string>, shouldContinue: (line: number) => boolean = () => true): boolean {
    this.#needsTimes ||= this.gaps.file !== "";
    this.gaps.file = file;
    this.#clients.clear();
    this.#porcupine.begin();
    const records = new Records(lines);
    let [count, asked] = [0, this.bytes];
    let last: Fields | undefined;
    try {
      for (const record of records) {
        last = record;
        this.gaps.line = records.line;
        if (this.#names.isEmpty && this.#unusual.isUsual(record)) this.#take(this.#eventOf(record));
        else this.#takeOther(new Scope(record, this.#names));
        if (++count % 4096 !== 0 && this.bytes - asked < 2 ** 24) continue;
        asked = this.bytes;
        if (!shouldContinue(this.gaps.line)) return false;
      }
      for (const { operation } of this.#open.values()) this.leaveOpen(operation);
      this.#open.clear();
      return true;
    } catch (error) {
      const { line = records.line, message } = parseErrorOf(error);
      throw new UsageError(
        `${file}:${line}: ${records.explained(message)}${line === this.gaps.line ? (this.hintFor?.(last, message) ?? "") : ""}`,
      );
    } finally {
      if (count > 0) this.#forms.add(records.form);
      this.isOfJepsen ||= records.isOfJepsen;
    }
  }

  /**
   * Finishes the history, and returns what shows real time in it, or null if it has no invocations. The default `order`
   * is by line, unless logs were concatenated. May throw a `UsageError`.
   */
  protected finish(order?: "lines" | "time"): "lines" | "time" | null {
    if (this.#forms.size === 0)
      throw new UsageError(`${this.gaps.file}: empty; allowed: a history, one JSON object a line`);
    this.#settle();
    const found = this.#hasCalls === false ? null : this.#orderOf(order);
    this.remarks.add(
      found === null ? "without invocations" : `in the order of ${found === "time" ? "times" : "lines"}`,
    );
    if (found === "time") this.faults = this.faults.map((fault) => ({ ...fault, position: null }));
    return found;
  }

  #orderOf(order: "lines" | "time" | undefined): "lines" | "time" {
    const { remarks } = this;
    if (order === "lines" && this.#needsTimes)
      throw new UsageError("--order lines: several files, or records with call and return, have none; allowed: time");
    const back = order === undefined && !this.#needsTimes ? this.#times.stepBack : null;
    const isSeam = back?.isSeam === true || (order === undefined && this.#unusual.hasSeam);
    if (this.#timeless !== null && (isSeam || order === "time" || this.#needsTimes)) {
      this.gaps.settle("time");
      if (isSeam)
        throw new UsageError(
          `${this.#timeless}: has no time, and logs were concatenated; give every event a time, or use --order lines`,
        );
    }
    const isJoined = back?.isSeam === true && this.#untimed === null;
    if (isJoined) remarks.add(`logs put together, the second from line ${back.line} on (or --order lines)`);
    else if (back !== null) remarks.add(`time goes back by ${back.by / 1e6} ms on line ${back.line} (or --order time)`);
    if (order !== "time" && !this.#needsTimes && !isJoined) return "lines";
    if (this.#untimed !== null) throw new UsageError(`${this.#untimed}; allowed with --order time: rising times`);
    return "time";
  }

  /** Decides what omitted fields mean, now that all records are known. */
  #settle(): void {
    this.gaps.settle(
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
    if (this.#hasKeys === false) this.gaps.settleKey(this.invoked);
    this.settle?.();
    this.#porcupine.payloads.end();
    const unused = this.gaps.remark;
    if (unused !== null) this.remarks.add(unused);
  }

  #takeOther(record: Scope): void {
    const translated = this.#isNemesis(record.fields) ? null : this.#porcupine.eventsOf(record);
    if (translated !== null) {
      this.isOfPorcupine = true;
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

  /** This is true if the history ends with the line that marks the size limit of a `RecordedHistory`. */
  get isCut(): boolean {
    const last = this.faults.at(-1);
    return last?.f === cutEvent.f && last.value === cutEvent.value;
  }

  get hasLists(): boolean {
    return this.#events.hasLists;
  }

  /** Returns null for a line of the nemesis, which it adds to `faults`. */
  #eventOf(fields: Fields): RecordedEvent | null {
    if (!this.#isNemesis(fields)) return this.#events.of(fields);
    const { process: name, f, value, time } = fields;
    if (wordOf(name) !== "nemesis") this.remarks.add(`process ${excerpt(String(name))} injects faults`);
    this.faults.push({
      f: typeof f === "string" ? f.replace(/^:/, "") : json(f),
      value,
      line: this.gaps.line,
      position: Math.max(this.gaps.line, this.#place + 0.5),
      time: parseTime(time) ?? null,
    });
    this.bytes += faultBytes;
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

  #take(recorded: RecordedEvent | null, facts?: Facts): void {
    if (recorded === null) return;
    const event = this.#validated(recorded, facts);
    const { type, client, f, key, time, line } = event;
    const slot = facts?.id ?? client;
    const open = this.#open.get(slot);
    // Other failures and unknown outcomes order nothing.
    if (type === "invoke" || type === "ok" || facts?.mismatch === true) {
      if (time === null) this.#untimed ??= `${(this.#timeless ??= this.gaps.where)}: has no time`;
      else {
        this.#times.add(client, time, line);
        if (time < (open?.call.time ?? time)) this.#untimed ??= `${this.gaps.where}: returns before its call`;
      }
    }
    this.#hasCalls ??= type === "invoke" || !this.#isTransactional;
    if (!this.#hasCalls) {
      if (type === "invoke") reject("invoke after a completion that had none; put each invoke before its completion");
      this.invoked++;
      this.complete(this.begin(event), event);
    } else if (type === "invoke") {
      if (open !== undefined)
        reject(
          `process ${json(client)} invokes ${f} while its ${open.call.f} of line ${open.call.line} is open; a process must finish one operation before it invokes the next`,
        );
      this.invoked++;
      this.#open.set(slot, { call: event, operation: this.begin(event) });
    } else {
      const { call, operation } = open ?? this.#refuseUnopened(recorded, client);
      if (call.f !== f || call.key !== key)
        reject(
          `${type} of ${f} ${json(key)} for process ${json(client)}; it must repeat what it invoked on line ${call.line}: "f": ${json(call.f)}, "key": ${json(call.key)}`,
        );
      this.#open.delete(slot);
      this.complete(operation, event);
    }
  }

  #validated(event: RecordedEvent, facts: Facts | undefined): ValidEvent<Client> {
    const { process: name, value, position, givenKey } = event;
    const type = types.includes(event.type as EventType)
      ? (event.type as EventType)
      : this.#refuseWord("type", event, types);
    let client = this.#clients.get(name);
    if (client === undefined) this.#clients.set(name, (client = this.clientOf(name)));
    // Jepsen may replace the key and the value with the reason for a failure, and only that value may mark a transaction.
    const hasEnded = type === "fail" || type === "info";
    const call = hasEnded ? this.#open.get(facts?.id ?? client)?.call : undefined;
    const endsTxn = call?.f === "txn" && (this.#isTransactional || (event.f ?? null) === null);
    const f = endsTxn ? "txn" : isFunction(event.f) ? event.f : this.#refuseWord("f", event, functions);
    const time = timeOf(event.time);
    const key = endsTxn || (hasEnded && event.key === null) ? (call?.key ?? null) : this.#keyOf(f, event.key);
    const { line } = this.gaps;
    this.#place = Math.max(line, this.#place + 1);
    return { type, client, f, key, givenKey, value, time, position, line, place: this.#place, facts };
  }

  #refuseWord(field: "type" | "f", event: RecordedEvent, allowed: readonly string[]): never {
    const given = event[field];
    const word = typeof given === "string" ? excerpt(given) : json(given);
    const isFault = event.type === "info" && !this.#open.has(this.#clients.get(event.process));
    const mapping = `; if it means one of them, ${this.#names.spell("NAME", word)}`;
    const hint = given === undefined ? "" : isFault ? this.#nemesisHint(event) : mapping;
    return reject(`${field} is ${json(given)}; allowed: ${allowed.join(", ")}${hint}`);
  }

  #refuseUnopened(event: RecordedEvent, client: Client): never {
    const hint = event.type === "info" ? this.#nemesisHint(event) : "";
    return reject(`${String(event.type)} of process ${json(client)}, which has nothing open; allowed: invoke${hint}`);
  }

  #nemesisHint({ process: name }: RecordedEvent): string {
    return `; if this process injects faults, ${this.#names.spell("nemesis", excerpt(String(name)))}`;
  }

  /** Returns null for a transaction. */
  #keyOf(f: HistoryOperation["f"], key: string | null): string | null {
    if (f === "txn") return key === null ? null : reject(`key of txn is ${json(key)}; allowed: null`);
    if (f === "scan") return key ?? reject("key of scan is missing; allowed: a string");
    if (key === null && this.#isTransactional) {
      this.gaps.settle("key", "repeatedKey");
      reject(`${json(f)} has no key; allowed: a txn, or an operation with a key`);
    }
    this.#hasKeys ??= key !== null;
    if (this.#hasKeys !== (key !== null)) {
      this.gaps.settle("key", "repeatedKey");
      reject(
        `key is ${json(key ?? undefined)}, those before are ${this.#hasKeys ? "not" : "missing"}; give a key in all calls and completions, as in "key": "x", or in none`,
      );
    }
    return key ?? "";
  }
}

/** Returns the names for the option `fields` of `readHistory` and `readTransactions`. */
export const namesOf = (fields: FieldMap | undefined): Names =>
  new Names(fields, (ours, theirs) => `fields: { ${ours}: ${JSON.stringify(theirs)} }`);

export const asLines = (events: Iterable<object | string>): Iterable<string> =>
  Iterator.from(events).map((event) => (typeof event === "string" ? event : JSON.stringify(event)));
