/**
 * Records the calls and responses of a run's clients as a history, for the checkers and for history files. They are only logged
 * while the load runs, and become objects when someone asks for them.
 */
import type { Micros } from "../sdk/core/ids.ts";
import {
  done,
  moved,
  type KeyOperation,
  type KeyResult,
  type Operation,
  type OperationResult,
} from "../sdk/core/operation.ts";
import { cutEvent, hasCondition, type Access, type ByKind, type HistoryOperation, type Value } from "./history.ts";
import { EventLog, type LoggedEvent } from "./event-log.ts";
import { answerValue, callValue } from "./operation-json.ts";

interface Recorded {
  readonly asked: Operation;
  /** The operation in the form of a history, with its result once it has one. */
  readonly recorded: HistoryOperation;
  /**
   * This is set if the operation ended without a result to check. `fail` means that it had no effect, because it was
   * refused. `info` means that its client gave up, so it may take effect later or never.
   */
  ended: { readonly type: "fail" | "info"; readonly at: number; readonly time: number } | null;
}

/** Represents a write from before the recording began. Only the order of `called` and `returned` among such writes matters. */
export interface EarlierWrite {
  readonly client: number;
  readonly operation: Operation;
  readonly result?: OperationResult;
  readonly called: number;
  readonly calledAt: Micros;
  readonly returned: number;
  readonly returnedAt: Micros;
}

/** This process stands for the values that keys had when a sample began. Its operations were never sent. */
export const initialProcess = 999_999_999;
/** An earlier write that overlaps another of its client, as the parts of a transaction do, gets a number this much higher. */
export const processStep = 2 ** 21;

/** A command of a user's state machine is recorded as a swap of this key, with its call and its reply. */
export const machineKey = "\0machine";

const names = { get: "read", put: "write", delete: "delete", cas: "cas", append: "append", swap: "swap" } as const;
const decoder = new TextDecoder("latin1");

/** The default size limit, chosen so that the history fits in memory and in one string. */
const maxCharacters = 200_000_000;
/** Retries of writes are recorded as processes with numbers from here on. */
const firstAttempt = 10 ** 9;
/** The length of a line without its key and values. */
const lineLength = 90;

/** The length of the punctuation around an entry of a scan. */
const entryLength = 6;
/** This is the length of the name and the punctuation around each access of a transaction. */
const accessLength = 16;

const cutLine = `${JSON.stringify(cutEvent)}\n`;

/** Returns whether a history reached its size limit. A positive verdict then says nothing about the rest of the run. */
export const isCut = (jsonLines: string): boolean => jsonLines.endsWith(cutLine);

/** Returns the last line of a history that is a sample from `of` operations. */
export const sampleLine = (of: number): string =>
  `${JSON.stringify({ process: "nemesis", type: "info", f: "sample", value: of })}\n`;

/** Returns the number of operations from which a history was sampled, or null if it is not a sample. */
export const sampledFrom = (jsonLines: string): number | null => {
  const last = jsonLines.slice(jsonLines.lastIndexOf("\n", jsonLines.length - 2) + 1);
  const { f, value } = JSON.parse(last || "{}") as { readonly f?: string; readonly value?: number };
  return f === "sample" ? value! : null;
};

/** Values are recorded as strings, with one character per byte. */
export class RecordedHistory {
  /** The number of characters that still fit. */
  #room: number;
  readonly #log = new EventLog();
  /** For each client, the length of a line with its pending operation, or 0 if it has none. */
  readonly #pending: number[] = [];
  /** These fields hold the number and the sum of those lengths, and a moving average of the lengths of results. */
  #pendingCount = 0;
  #pendingLength = 0;
  #usualAnswer = 0;
  #invoked = 0;
  readonly #earlier: EarlierWrite[] = [];
  /** No earlier write was called before this. */
  #earliest = 0;

  /** The operations of the events that were taken from the log. */
  readonly #all: Recorded[] = [];
  /** Each client's pending operation among them. */
  readonly #open = new Map<number, Recorded>();
  /** The process number of each client that has given up an operation. The old process never acts again. */
  readonly #processes = new Map<number, number>();
  /** The line that the next event will be on. */
  #line = 1;

  constructor(room = maxCharacters) {
    this.#room = room;
  }

  // --- Recording. It ends at the size limit, and operations that were open then stay open. ---

  /** Records a call. A client has one operation open at a time. A scan reads only keys before `end`. */
  called(client: number, operation: Operation, now: Micros, end?: string): void {
    if (this.#room < 0) return;
    this.#log.called(client, now, operation, end);
    this.#invoked++;
    const length = (this.#pending[client] = lineLength + lengthOf(operation));
    this.#room -= length;
    this.#pendingCount++;
    this.#pendingLength += length;
  }

  returned(client: number, result: OperationResult, now: Micros, position?: number): void {
    if (isRefusal(result)) return this.failed(client, now);
    if (this.#room < 0) return;
    this.#log.returned(client, now, result, position);
    const answer = lengthOfAnswer(result);
    this.#room -= this.#pending[client]! + answer;
    this.#usualAnswer += (answer - this.#usualAnswer) / 16;
    this.#endPending(client);
  }

  /** Records that the client's pending operation had no effect, and never will. */
  failed(client: number, now: Micros): void {
    if (this.#room >= 0) this.#log.add("failed", client, now);
    this.#endPending(client);
  }

  /** Records that the client gave up its pending operation. It continues as a new process, `clients` numbers higher. */
  abandoned(client: number, clients: number, now: Micros): void {
    if (this.#room >= 0) this.#log.add("abandoned", client, now, clients);
    this.#endPending(client);
  }

  /** Records a retry of a write that no session will deduplicate. Each attempt may take effect, at any later time. */
  repeated(client: number, now: Micros): void {
    const length = this.#pending[client] ?? 0;
    if (this.#room < 0 || length === 0) return;
    this.#log.add("repeated", client, now);
    this.#invoked++;
    this.#room -= length;
  }

  /** Puts a write before all that is recorded. This must not be called once the history has been read. */
  precede(write: EarlierWrite): void {
    this.#earlier.push(write);
    this.#invoked++;
  }

  /** Lets the key begin with this value, like `precede`. */
  assume(key: string, value: Uint8Array): void {
    this.#prepend({ type: "put", key, value: value.slice() }, done);
  }

  /**
   * Puts concurrent writes of a key before all others, followed by a read of the value that they have left. The search then
   * orders them at once, instead of combining their orders with those of all other keys.
   */
  resolve(key: string, writes: readonly EarlierWrite[], value: Uint8Array | null): void {
    this.#prepend({ type: "get", key }, { ok: true, value: value?.slice() ?? null });
    const events = writes.flatMap(({ called, returned }) => [called, returned]).sort((a, b) => b - a);
    const moves = new Map(events.map((event) => [event, --this.#earliest]));
    for (const { called, returned, ...write } of writes)
      this.precede({
        ...write,
        called: moves.get(called)!,
        calledAt: 0,
        returned: moves.get(returned)!,
        returnedAt: 0,
      });
  }

  #endPending(client: number): void {
    this.#pendingCount--;
    this.#pendingLength -= this.#pending[client] ?? 0;
    this.#pending[client] = 0;
  }

  #prepend(operation: Operation, result: OperationResult): void {
    const called = (this.#earliest -= 2);
    this.precede({
      client: initialProcess,
      operation,
      result,
      called,
      calledAt: 0,
      returned: called + 1,
      returnedAt: 0,
    });
  }

  // --- Reading. ---

  /** The number of characters that still fit. It is negative if the history is cut. */
  get room(): number {
    return this.#room;
  }

  /** Estimates how much of that room the replies to the open operations will take. */
  get reserved(): number {
    return this.#pendingLength + this.#pendingCount * this.#usualAnswer;
  }

  /** Returns the operations that succeeded, whose condition failed, or whose outcome is unknown. */
  get operations(): readonly HistoryOperation[] {
    return this.#recorded.filter(({ ended }) => ended?.type !== "fail").map(({ recorded }) => recorded);
  }

  /** Counts the operations that `operations` leaves out. */
  get failures(): ByKind<number> {
    const failures: ByKind<number> = {};
    for (const { recorded, ended } of this.#recorded)
      if (ended?.type === "fail") failures[recorded.f] = (failures[recorded.f] ?? 0) + 1;
    return failures;
  }

  /** The number of calls, including those that failed. */
  get invoked(): number {
    return this.#invoked;
  }

  /** Returns the history as JSON Lines for `paxbench check`, with one event per line in the order of occurrence. */
  toJsonLines(): string {
    const lines: string[] = [];
    for (const { recorded, ended } of this.#recorded) {
      const { client, f, key, called, returned, calledAt, returnedAt } = recorded;
      const end = f === "scan" ? recorded.end : undefined;
      const line = (at: number, type: string, value: unknown, time: number | null, position?: number): void => {
        lines[at - 1] = JSON.stringify({
          index: at - 1,
          process: client,
          type,
          f,
          key,
          before: end,
          value,
          time,
          position,
          mismatch: type === "fail" ? recorded.mismatch : undefined,
        });
      };
      line(called, "invoke", callValue(recorded), calledAt);
      if (ended !== null) line(ended.at, ended.type, callValue(recorded), ended.time);
      else if (recorded.mismatch) line(returned, "fail", callValue(recorded), returnedAt, recorded.position);
      else if (returned < Infinity) line(returned, "ok", answerValue(recorded), returnedAt, recorded.position);
    }
    lines.push(this.#room < 0 ? cutLine : "");
    return lines.join("\n");
  }

  get #recorded(): readonly Recorded[] {
    this.#replayEarlier();
    for (const event of this.#log.take()) this.#replay(event);
    return this.#all;
  }

  #replayEarlier(): void {
    const events = this.#earlier
      .splice(0)
      .flatMap((write) => [write.called, write.returned].map((at) => ({ at, write })));
    const processes = new Map<EarlierWrite, number>();
    for (const { at, write } of events.sort((a, b) => a.at - b.at)) {
      let client = processes.get(write) ?? write.client;
      if (at === write.called) {
        while (this.#open.has(client)) client += processStep;
        processes.set(write, client);
        this.#replay({ type: "called", client, now: write.calledAt, operation: write.operation, end: undefined });
      } else
        this.#replay({
          type: "returned",
          client,
          now: write.returnedAt,
          result: write.result ?? done,
          position: undefined,
        });
    }
  }

  #replay(event: LoggedEvent): void {
    const { client } = event;
    const time = event.now * 1000;
    if (event.type === "called")
      return void this.#open.set(
        client,
        this.#call(this.#processes.get(client) ?? client, event.operation, time, event.end),
      );
    const entry = this.#open.get(client)!;
    if (event.type === "repeated") {
      const attempt = this.#call(firstAttempt + this.#all.length, entry.asked, time);
      attempt.ended = { type: "info", at: this.#line++, time };
      return;
    }
    this.#open.delete(client);
    if (event.type === "returned" && (event.result.ok || hasCondition(entry.recorded))) {
      const { result, position } = event;
      if (!result.ok) Object.assign(entry.recorded, { mismatch: true });
      else if (result !== done) Object.assign(entry.recorded, contentOf(entry.asked, result));
      Object.assign(
        entry.recorded,
        { returned: this.#line++, returnedAt: time },
        position !== undefined && { position },
      );
      return;
    }
    if (event.type === "abandoned") this.#processes.set(client, entry.recorded.client + event.number);
    entry.ended = { type: event.type === "abandoned" ? "info" : "fail", at: this.#line++, time };
  }

  #call(client: number, asked: Operation, calledAt: number, end?: string): Recorded {
    const call = { client, called: this.#line++, returned: Infinity, calledAt, returnedAt: null };
    const entry = { asked, recorded: Object.assign(call, contentOf(asked), end !== undefined && { end }), ended: null };
    this.#all.push(entry);
    return entry;
  }
}

/** A range that has moved has compared nothing. Neither has one that replies with the locks that are in the way. */
const isRefusal = (result: OperationResult): boolean =>
  !result.ok && (result === moved || ("value" in result && result.value !== null));

type Without<T, K extends PropertyKey> = T extends unknown ? Omit<T, K> : never;
type Content = Without<HistoryOperation, "client" | "called" | "returned" | "calledAt" | "returnedAt">;

/** Converts an operation's arguments and, if it has one, its result. */
const contentOf = (operation: Operation, answer?: OperationResult): Content => {
  switch (operation.type) {
    case "scan": {
      const result =
        answer && "entries" in answer
          ? answer.entries.map(({ key, value }) => [key, decoder.decode(value)] as const)
          : null;
      return { f: "scan", key: operation.key, value: operation.limit, expected: null, result };
    }
    case "txn": {
      if (operation.call !== undefined)
        return contentOf({ type: "swap", key: machineKey, value: operation.call }, answer);
      const results = answer && "results" in answer ? answer.results : [];
      return {
        f: "txn",
        key: null,
        value: operation.operations.map((each, i) => accessOf(each, results[i])),
        expected: null,
        result: null,
      };
    }
    default:
      return accessOf(operation, answer && "value" in answer ? answer : undefined);
  }
};

const accessOf = (operation: KeyOperation, answer: KeyResult | undefined): Access => ({
  f: names[operation.type],
  key: operation.key,
  value: "value" in operation ? decoder.decode(operation.value) : null,
  expected: operation.type === "cas" ? textOf(operation.expected) : null,
  result: operation.type === "get" || operation.type === "swap" ? textOf(answer?.value ?? null) : null,
});

const textOf = (value: Uint8Array | null): Value => (value === null ? null : decoder.decode(value));

export const lengthOf = (operation: Operation): number =>
  operation.type === "txn"
    ? operation.operations.reduce((sum, each) => sum + accessLength + lengthOfKeyed(each), operation.call?.length ?? 0)
    : operation.type === "scan"
      ? operation.key.length
      : lengthOfKeyed(operation);

const lengthOfKeyed = (operation: KeyOperation): number =>
  operation.key.length + ("value" in operation ? operation.value.length : 0);

export const lengthOfAnswer = (answer: OperationResult): number => {
  if ("entries" in answer)
    return answer.entries.reduce((sum, { key, value }) => sum + key.length + value.length + entryLength, 0);
  return "results" in answer
    ? answer.results.reduce((sum, each) => sum + lengthOfAnswer(each), 0)
    : (answer.value?.length ?? 0);
};
