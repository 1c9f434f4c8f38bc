/** The key-value store as a state machine: it applies operations to a `Store` and reports the keys that they access. */
import type { Reader, Writer } from "../../../sdk/core/bytes.ts";
import {
  distinct,
  done,
  isGetNext,
  isPutNext,
  isReadOnly,
  keysOf,
  readOperation,
  type KeyOperation,
  type KeyResult,
  type Operation,
  type OperationResult,
} from "../../../sdk/core/operation.ts";
import type { RequestTable } from "../../../sdk/core/request-table.ts";
import { decodeCall, encodeReply, type DecodedCall } from "../../../sdk/core/transaction-calls.ts";
import { plainFormat, transactionsFormat, type AccessListener, type StateMachine } from "../../engine/machine.ts";
import type { Stored } from "./cells.ts";
import { Participant } from "./participant.ts";
import { Store } from "./store.ts";

export const createKvMachine = (): StateMachine => new KvMachine();

export class KvMachine implements StateMachine {
  readonly #store = new Store();
  /** The first call of a transaction creates this, so a load without them does not pay for it. */
  #participant: Participant | null = null;
  /** This is true while some key is locked. */
  #hasLocks = false;
  /** The number of the latest operation's key, or -1 if the numbers of its keys are in `#lastKeys`. */
  #lastKey = -1;
  #lastKeys: readonly number[] = [];

  /** Gets and puts, which most operations are, are applied without being decoded into objects. */
  apply(operation: Reader, listener: AccessListener): OperationResult {
    const isGet = isGetNext(operation);
    if (this.#hasLocks || (!isGet && !isPutNext(operation)))
      return this.applyDecoded(readOperation(operation), listener);
    const key = (this.#lastKey = isGet ? this.#store.skipGet(operation) : this.#store.applyPut(operation));
    this.#report(listener, key, isGet, false);
    return isGet ? this.#store.get(key) : done;
  }

  applyDecoded(operation: Operation, listener: AccessListener): OperationResult {
    const call = decodeCall(operation);
    if (call !== null) return this.#applyCall(call, listener);
    const { type } = operation;
    const refusal = this.#refusalOf(operation);
    const result = refusal ?? this.#run(operation);
    if (type === "scan") listener.scanned();
    else if (refusal !== null) this.#reportAll(listener, keysOf(operation)!, isReadOnly(operation));
    else if (type === "txn") this.#reportTransaction(listener, operation.operations);
    else this.#report(listener, this.#lastKey, type === "get", false);
    return result;
  }

  read(operation: Operation): OperationResult {
    const refusal = this.#refusalOf(operation);
    return refusal ?? this.#run(operation);
  }

  get closedTime(): number {
    return this.#participant?.versions.closed ?? 0;
  }

  readAt(operation: Operation, time: number): OperationResult {
    return encodeReply((this.#participant ?? new Participant(this.#store)).readAt(operation, time));
  }

  lastVersions(): readonly number[] {
    const store = this.#store;
    if (this.#lastKey >= 0) return [store.versionOf(this.#lastKey)];
    return this.#lastKeys.map((key) => store.versionOf(key));
  }

  watchScans(returned: (records: number) => void): void {
    this.#store.onScan = returned;
  }

  /** Tables ignore locks, and do not maintain the index that scans need. */
  get acceptsTables(): boolean {
    return !this.#hasLocks && !this.#store.isOrdered;
  }

  applyTable(table: RequestTable): void {
    this.#store.applyTable(table);
  }

  keyOf(key: number): string {
    return this.#store.keyOf(key);
  }

  writeKey(writer: Writer, key: number): void {
    this.#store.writeKey(writer, key);
  }

  digest(excludedKeys?: readonly string[]): string {
    const digest = this.#store.digest(excludedKeys);
    return this.#participant === null ? digest : `${digest}, ${this.#participant.digest()}`;
  }

  /** This is true until a key is written. Reserved keys, which begin with NUL, do not count. */
  get isEmpty(): boolean {
    return !this.#store.hasWritten((key) => !key.startsWith("\0"));
  }

  /** Accesses a key on behalf of the machine that wraps this one. No client has asked for that, so nothing is reported. */
  applyOwn(operation: KeyOperation): KeyResult {
    return this.#store.apply(operation);
  }

  get snapshotFormat(): number {
    return this.#participant === null ? plainFormat : transactionsFormat;
  }

  snapshotBytes(): number {
    return this.#store.snapshotBytes();
  }

  /** The snapshot also gets the keys of `more`, which a machine that wraps this one keeps outside the store. */
  snapshot(writer: Writer, canonical?: boolean, more?: readonly Stored[]): void {
    this.#store.write(writer, canonical, more);
    this.#participant?.write(writer);
  }

  /** Snapshots of format 1 do not have the versions of keys. */
  install(reader: Reader, format: number): void {
    this.#store.replace(reader, format > 1);
    this.#participant = format < transactionsFormat ? null : new Participant(this.#store, reader);
    this.#hasLocks = this.#participant?.locks.isEmpty === false;
  }

  /** From now on, snapshots have the format of transactions. */
  joinTransactions(): Participant {
    return (this.#participant ??= new Participant(this.#store));
  }

  /** To the checkers a call writes all its keys, because it changes their locks or their times. */
  #applyCall({ call, key, operations }: DecodedCall, listener: AccessListener): OperationResult {
    const participant = this.joinTransactions();
    const reply = participant.run(call, operations);
    const keys = new Set(operations.map((each) => each.key));
    this.#hasLocks = !participant.locks.isEmpty;
    this.#forgetKeys();
    if (call.type === "close") listener.scanned();
    else this.#reportAll(listener, [...(call.type === "decide" ? keys.add(key) : keys)], false);
    return encodeReply(reply);
  }

  /** Returns null unless a lock is in the operation's way. */
  #refusalOf(operation: Operation): OperationResult | null {
    if (!this.#hasLocks) return null;
    const holders = this.#participant!.blocking(operation);
    if (holders.length === 0) return null;
    this.#forgetKeys();
    return encodeReply({ type: "locked", holders });
  }

  /** The reply shows no value, so it reports no versions. */
  #forgetKeys(): void {
    this.#lastKey = -1;
    this.#lastKeys = [];
  }

  #reportAll(listener: AccessListener, keys: readonly string[], readOnly: boolean): void {
    for (const [i, key] of keys.entries()) this.#report(listener, this.#store.numberOf(key), readOnly, i > 0);
  }

  /** A key counts as written if any operation of the transaction may write it. */
  #reportTransaction(listener: AccessListener, operations: readonly KeyOperation[]): void {
    const keys = this.#lastKeys;
    const { accessed } = this.#store;
    for (let i = 0; i < keys.length; i++) {
      const readOnly = operations.every(({ type }, at) => accessed[at] !== keys[i] || type === "get");
      this.#report(listener, keys[i]!, readOnly, i > 0);
    }
  }

  #run(operation: Operation): OperationResult {
    const store = this.#store;
    const { type } = operation;
    if (type !== "scan" && type !== "txn")
      return store.applyTo((this.#lastKey = store.numberOf(operation.key)), operation);
    const result = store.apply(operation);
    this.#lastKey = -1;
    this.#lastKeys = type === "scan" ? store.accessed : distinct(store.accessed);
    return result;
  }

  #report(listener: AccessListener, key: number, readOnly: boolean, further: boolean): void {
    if (!readOnly) this.#store.written(key);
    listener.accessed(key, readOnly, further);
  }
}
