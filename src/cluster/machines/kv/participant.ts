/**
 * Implements a range's part in transactions: it runs the calls of sdk/core/transaction-calls.ts on its store, and
 * answers reads at a past time. It never waits. An operation that meets a lock is refused, and its client tries again
 * (client/transactions).
 */
import type { Reader, Writer } from "../../../sdk/core/bytes.ts";
import { checksumOf } from "../../../sdk/core/checksum.ts";
import { encode, struct, type Infer } from "../../../sdk/core/codec.ts";
import {
  done,
  isReadOnly,
  type Entry,
  type KeyOperation,
  type Operation,
  type OperationResult,
  type ScanResult,
} from "../../../sdk/core/operation.ts";
import type { AttemptId, CallReply, Holder, Ticket, TransactionCall } from "../../../sdk/core/transaction-calls.ts";
import { Decisions, storedDecisions } from "./decisions.ts";
import { Locks, storedLocks, type Accesses } from "./locks.ts";
import type { Store } from "./store.ts";
import { storedVersions, Versions } from "./versions.ts";

const stored = struct({ locks: storedLocks, decisions: storedDecisions, versions: storedVersions });

type Scan = Operation & { readonly type: "scan" };

const acknowledged: CallReply = { type: "done", time: 0, result: done };

export class Participant {
  readonly locks: Locks;
  readonly versions: Versions;
  readonly #decisions: Decisions;
  readonly #store: Store;

  /** `reader` has what `write` wrote. Throws a `DecodeError`. */
  constructor(store: Store, reader?: Reader) {
    const state = reader && stored.read(reader);
    this.#store = store;
    this.locks = new Locks(state?.locks);
    this.#decisions = new Decisions(state?.decisions);
    this.versions = new Versions(state?.versions, (key) => this.#get(key) === null);
  }

  run(call: TransactionCall, operations: readonly KeyOperation[]): CallReply {
    switch (call.type) {
      case "write":
        return this.#afterCondition(this.#write(call.time, operations), operations);
      case "prepare":
        return this.#afterCondition(this.#prepare(call.ticket, call.time, operations), operations);
      case "writeV1":
        return this.#write(call.time, operations);
      case "prepareV1":
        return this.#prepare(call.ticket, call.time, operations);
      case "decide": {
        const commit = this.#decisions.decide(call);
        this.#resolve(call, commit, operations);
        return { type: "decided", commit };
      }
      case "resolve":
        this.#resolve(call, call.commit, operations);
        return acknowledged;
      case "close":
        this.versions.close(call.time, call.horizon);
        return acknowledged;
    }
  }

  /** Returns the attempts that keep an ordinary operation from running. */
  blocking(operation: Operation): Holder[] {
    if (operation.type !== "scan") return this.locks.blocking(accessesOf(operationsIn(operation)));
    return this.locks.blocking(this.#lockedIn(operation, (this.#store.apply(operation) as ScanResult).entries));
  }

  /** Reads the state at a time that is closed. Only a transaction that was prepared by then can still change that state. */
  readAt(operation: Operation, time: number): CallReply {
    const { horizon } = this.versions;
    if (time < horizon) return { type: "expired", horizon };
    let latest = 0;
    const valueAt = (key: string): Uint8Array | null => {
      const { since, value = this.#get(key) } = this.versions.at(key, time);
      latest = Math.max(latest, since);
      return value;
    };
    let [result, accesses]: [OperationResult, Accesses] = [done, new Map()];
    if (operation.type === "scan") {
      const entries = this.#scanWith(operation, valueAt);
      [result, accesses] = [{ ok: true, entries }, this.#lockedIn(operation, entries)];
    } else {
      const results = operationsIn(operation).map(({ key }) => ({ ok: true, value: valueAt(key) }));
      result = operation.type === "txn" ? { ok: true, results } : results[0]!;
      accesses = accessesOf(operationsIn(operation));
    }
    const holders = this.locks.blocking(accesses, time);
    return holders.length > 0 ? { type: "locked", holders } : { type: "done", time: latest, result };
  }

  /** Replicas that have applied the same calls write the same bytes. */
  write(writer: Writer): void {
    stored.write(writer, this.#state);
  }

  digest(): string {
    const state = this.#state;
    return `${state.locks.length} locked, transactions ${checksumOf(encode(stored, state)).toString(16)}`;
  }

  // --- The calls. ---

  #write(proposed: number, operations: readonly KeyOperation[]): CallReply {
    const accesses = accessesOf(operations);
    const holders = this.locks.blocking(accesses);
    if (holders.length > 0) return { type: "locked", holders };
    const time = this.versions.timeFor(accesses.keys(), proposed);
    const { result, values } = this.#evaluate(operations, accesses);
    if (result.ok) for (const [key, writes] of accesses) this.#commit(key, writes, values.get(key) ?? null, time);
    return { type: "done", time, result };
  }

  /** A failed condition is a vote to abort, and leaves no lock. */
  #prepare(ticket: Ticket, proposed: number, operations: readonly KeyOperation[]): CallReply {
    const accesses = accessesOf(operations);
    for (const key of accesses.keys()) this.locks.remove(key, ticket);
    const holders = this.locks.blockingPrepare(accesses, ticket);
    if (holders.length > 0) {
      for (const [key, writes] of accesses)
        this.locks.add(key, { ticket, writes, prepared: false, time: 0, value: null });
      return { type: "locked", holders };
    }
    const time = proposed === 0 ? 0 : this.versions.timeFor(accesses.keys(), proposed);
    const { result, values } = this.#evaluate(operations, accesses);
    if (result.ok)
      for (const [key, writes] of accesses)
        this.locks.add(key, { ticket, writes, prepared: true, time, value: values.get(key) ?? null });
    return { type: "done", time, result };
  }

  /** Several clients may resolve one attempt, so a key without its lock is left alone. */
  #resolve(attempt: AttemptId, commit: number | null, operations: readonly KeyOperation[]): void {
    for (const { key } of operations) {
      const lock = this.locks.remove(key, attempt);
      if (lock !== undefined && commit !== null) this.#commit(key, lock.writes, lock.value, commit);
    }
  }

  // --- Helpers. ---

  get #state(): Infer<typeof stored> {
    return { locks: this.locks.stored, decisions: this.#decisions.stored, versions: this.versions.stored };
  }

  /** Returns the result of the operations and the values that they write, and leaves the store as it was. */
  #evaluate(operations: readonly KeyOperation[], accesses: Accesses) {
    const before = [...accesses].flatMap(([key, writes]) => (writes ? { key, value: this.#get(key) } : []));
    const result = this.#store.apply({ type: "txn", operations });
    const values = new Map(before.map(({ key }) => [key, this.#get(key)]));
    for (const { key, value } of before) this.#set(key, value);
    return { result, values };
  }

  /** A read also advances the key's time, so that a later write is ordered after the reader. */
  #commit(key: string, writes: boolean, value: Uint8Array | null, time: number): void {
    if (time > 0 && writes) this.versions.written(key, time, this.#get(key), value === null);
    else if (time > 0) this.versions.accessed(key, time);
    if (writes) this.#set(key, value);
  }

  /** A failed condition has read its keys. A delayed write must not make it hold at an earlier time. */
  #afterCondition(reply: CallReply, operations: readonly KeyOperation[]): CallReply {
    if (reply.type === "done" && !reply.result.ok)
      for (const { key } of operations) this.#commit(key, false, null, reply.time);
    return reply;
  }

  /** Some present keys may have been absent then, so it reads further until it has enough. */
  #scanWith({ key: first, limit }: Scan, valueAt: (key: string) => Uint8Array | null): Entry[] {
    for (let count = limit; ; count *= 2) {
      const present = (this.#store.apply({ type: "scan", key: first, limit: count }) as ScanResult).entries;
      const last = present.length < count ? undefined : present.at(-1)?.key;
      const deleted = [...this.versions.deleted].filter((key) => key >= first && (last === undefined || key <= last));
      const entries = [...new Set([...present.map(({ key }) => key), ...deleted])].sort().flatMap((key) => {
        const value = valueAt(key);
        return value === null ? [] : { key, value };
      });
      if (entries.length >= limit || last === undefined) return entries.slice(0, limit);
    }
  }

  #lockedIn({ key, limit }: Scan, found: readonly Entry[]): Accesses {
    return this.locks.within(key, found.length < limit ? undefined : (found.at(-1)?.key ?? key));
  }

  /** Locks and versions keep the value, so it must not share a buffer with others. */
  #get(key: string): Uint8Array | null {
    return this.#store.apply({ type: "get", key }).value?.slice() ?? null;
  }

  #set(key: string, value: Uint8Array | null): void {
    this.#store.apply(value === null ? { type: "delete", key } : { type: "put", key, value });
  }
}

const operationsIn = (operation: Exclude<Operation, Scan>): readonly KeyOperation[] =>
  operation.type === "txn" ? operation.operations : [operation];

const accessesOf = (operations: readonly KeyOperation[]): Accesses => {
  const accesses = new Map<string, boolean>();
  for (const each of operations) accesses.set(each.key, accesses.get(each.key) === true || !isReadOnly(each));
  return accesses;
};
