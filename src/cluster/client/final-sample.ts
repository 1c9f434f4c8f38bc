import { lengthOf, lengthOfAnswer, type EarlierWrite, type RecordedHistory } from "../../check/recorded-history.ts";
import type { Micros } from "../../sdk/core/ids.ts";
import { isReadOnly, keysOf, type Operation, type OperationResult } from "../../sdk/core/operation.ts";
import { readOf, uniqueValue } from "../../sdk/core/workload.ts";
import type { LastWrites } from "./last-writes.ts";
import type { Submit } from "./preparing.ts";

/**
 * The search for a linearization is exponential in the clients that share keys. So fewer take part if there are few keys, or
 * if operations join them.
 */
export const maxSampleClients = 100;
const [clientsPerKey, clientsOnFewKeys, clientsOnJoinedKeys] = [2, 16, 8];
/** A third of the clients, up to this many, are observers. */
export const maxObservers = 10;
/** The clients make up to 500 rounds together, within 250 ms. While they have made few, they go on for a second. */
const [maxRounds, fewRounds] = [500, 100];
const [duration, longDuration]: [Micros, Micros] = [250_000, 1_000_000];
/** No further round begins after this many bytes of keys and values. */
const maxBytes = 2 ** 23;
/** A key whose last writes are more than this, or longer than `maxBytes`, is treated like one that was not followed. */
const maxLastWrites = 4096;

export interface SampleClients {
  readonly count: number;
  /** Returns the next operation of the client's workload. */
  draw(index: number): Operation;
  readonly submit: Submit;
}

/**
 * A short history that clients make after the load, so that a run can be checked without the cost of recording all of it. In
 * each round a client reads a key whose last writes are known, makes the next operation of its workload, and reads what
 * another client has written. Every key is read before it is overwritten.
 *
 * A replica that has just answered a write is usually up to date. So some clients only observe: they wait, and read a key at
 * the moment when another client's write of it returns.
 *
 * The history begins with the load's last writes of the keys that are read. If those are unknown, the key begins with the
 * value that its first read finds, which is sound because nothing writes it before that read has returned.
 */
export class FinalSample {
  readonly #clients: SampleClients;
  readonly #lastWrites: LastWrites;
  readonly #history: RecordedHistory | null;
  readonly #clock: { readonly now: Micros };
  readonly #began: Micros;
  readonly #scripts: Generator<Operation, void>[];
  /** These are the keys that were followed, and those with known last writes that no client has set out to read. */
  readonly #followed: readonly string[];
  readonly #unread: string[];
  /** These are the keys that a read has returned, and those whose last writes are in the history. */
  readonly #seen = new Set<string>();
  readonly #introduced = new Set<string>();
  /** These are the keys of the latest write that has returned. */
  #latest: readonly string[] | null = null;
  readonly #idleObservers: number[];
  #hasSeenValue = false;
  #bytes = 0;
  #rounds = 0;

  /** No client may have a request open. `history` is null if only a whole history records the sample. */
  constructor(
    clients: SampleClients,
    lastWrites: LastWrites,
    history: RecordedHistory | null,
    clock: { readonly now: Micros },
  ) {
    this.#clients = clients;
    this.#lastWrites = lastWrites;
    this.#history = history;
    this.#clock = clock;
    this.#began = clock.now;
    this.#followed = lastWrites.keys;
    this.#unread = this.#followed.filter((key) => lastWrites.of(key) !== null);
    // A round moves up to four values, so with long ones fewer clients take part.
    const longest = Math.max(1, ...this.#followed.map((key) => bytesOf(lastWrites.of(key)?.slice(-1) ?? [])));
    const byKeys = lastWrites.spansKeys
      ? clientsOnJoinedKeys
      : Math.max(clientsOnFewKeys, clientsPerKey * this.#followed.length);
    const count = Math.min(clients.count, maxSampleClients, byKeys, Math.ceil(maxBytes / (4 * longest)));
    const writers = count - Math.min(maxObservers, Math.floor(count / 3));
    this.#scripts = Array.from({ length: writers }, (_, index) => this.#script(index));
    this.#idleObservers = Array.from({ length: count - writers }, (_, index) => writers + index);
  }

  begin(): void {
    for (const index of this.#scripts.keys()) this.answered(index);
  }

  /** Submits the client's next operation, unless it is done. */
  answered(index: number): void {
    const next = this.#scripts[index]?.next();
    if (next === undefined) this.#idleObservers.push(index);
    else if (next.done !== true) this.#clients.submit(index, next.value);
  }

  /** Takes the result of an operation, or of its part in the range before `end`. */
  observed(operation: Operation, result: OperationResult, end?: string): void {
    this.#bytes += lengthOf(operation) + lengthOfAnswer(result);
    if (operation.type === "get" && "value" in result) this.#saw(operation.key, result.value);
    if (operation.type === "txn" && "results" in result)
      operation.operations.forEach(({ key }, at) => this.#saw(key, result.results[at]?.value ?? null));
    if (operation.type !== "scan" || operation.limit === 0 || !("entries" in result)) return;
    for (const { key, value } of result.entries) this.#saw(key, value);
    // A scan also shows that the keys between those that it has found are absent.
    const last = result.entries[operation.limit - 1]?.key ?? end;
    for (const key of this.#followed)
      if (key >= operation.key && (last === undefined || key < last)) this.#introduce(key, null);
  }

  *#script(index: number): Generator<Operation, void> {
    for (let round = 0; this.#rounds < maxRounds; round++) {
      const isLate = this.#clock.now - this.#began >= (this.#rounds < fewRounds ? longDuration : duration);
      if (round > 0 && (isLate || this.#bytes >= maxBytes)) return;
      this.#rounds++;
      const left = this.#unread.pop();
      if (left !== undefined) yield { type: "get", key: left };
      const drawn = this.#clients.draw(index);
      // Reads of a store that stays empty would prove nothing.
      if ((isReadOnly(drawn) && this.#followed.length === 0) || (round > 0 && !this.#hasSeenValue)) {
        const key = drawn.type === "txn" ? drawn.operations[0]!.key : drawn.key;
        yield* this.#write({ type: "put", key, value: uniqueValue(index, round, 16) });
        yield { type: "get", key };
      }
      if (isReadOnly(drawn)) yield drawn;
      else yield* this.#write(drawn);
    }
  }

  *#write(operation: Operation): Generator<Operation, void> {
    const keys = keysOf(operation)!;
    if (!keys.every((key) => this.#seen.has(key))) yield readOf(keys);
    yield operation;
    const observer = this.#idleObservers.shift();
    if (observer !== undefined) this.#clients.submit(observer, readOf(keys));
    // A stale replica shows best in the write that has returned just before, which is usually another client's.
    const before = this.#latest ?? keys;
    this.#latest = keys;
    yield readOf(before);
  }

  #saw(key: string, value: Uint8Array | null): void {
    this.#hasSeenValue ||= value !== null;
    if (this.#seen.has(key)) return;
    this.#seen.add(key);
    if (!this.#introduce(key, value) && value !== null) this.#history?.assume(key, value);
  }

  /** Puts the load's last writes of the key into the history when its `value` is first seen. Returns false if they are unknown. */
  #introduce(key: string, value: Uint8Array | null): boolean {
    if (this.#introduced.has(key)) return true;
    const writes = this.#lastWrites.of(key);
    if (writes === null || writes.length > maxLastWrites || bytesOf(writes) > maxBytes) return false;
    this.#introduced.add(key);
    if (this.#lastWrites.spansKeys && writes.length > 1) this.#history?.resolve(key, writes, value);
    else for (const write of writes) this.#history?.precede(write);
    return true;
  }
}

const bytesOf = (writes: readonly EarlierWrite[]): number =>
  writes.reduce((sum, { operation }) => sum + lengthOf(operation), 0);
