/** The key-value store as a state machine: it applies operations to a `Store` and reports the keys that they access. */
import type { Reader, Writer } from "../../core/bytes.ts";
import {
  done,
  isGetNext,
  isPutNext,
  isReadOnly,
  keysSeen,
  readOperation,
  type Operation,
  type OperationResult,
} from "../../core/operation.ts";
import type { Puts } from "../../core/request.ts";
import type { AccessListener, StateMachine } from "../../engine/machine.ts";
import { Store } from "./store.ts";

export const createKvMachine = (): StateMachine => new KvMachine();

export class KvMachine implements StateMachine {
  readonly #store = new Store();
  /** The number of the latest operation's key, or -1 if its keys are in `#lastKeys`. */
  #lastKey = -1;
  #lastKeys: readonly string[] = [];

  /** Gets and puts, which most operations are, are applied without being decoded into objects. */
  apply(operation: Reader, listener: AccessListener): OperationResult {
    const isGet = isGetNext(operation);
    if (!isGet && !isPutNext(operation)) return this.applyDecoded(readOperation(operation), listener);
    const key = (this.#lastKey = isGet ? this.#store.skipGet(operation) : this.#store.applyPut(operation));
    this.#report(listener, key, isGet, false);
    return isGet ? this.#store.get(key) : done;
  }

  applyDecoded(operation: Operation, listener: AccessListener): OperationResult {
    const result = this.#run(operation);
    if (operation.type === "scan") listener.scanned();
    else if (operation.type !== "txn") this.#report(listener, this.#lastKey, isReadOnly(operation), false);
    else
      for (const [i, key] of this.#lastKeys.entries()) {
        const readOnly = operation.operations.every((each) => each.key !== key || isReadOnly(each));
        this.#report(listener, this.#store.numberOf(key), readOnly, i > 0);
      }
    return result;
  }

  read(operation: Operation): OperationResult {
    if (operation.type !== "get") return this.#run(operation);
    return this.#store.get((this.#lastKey = this.#store.numberOf(operation.key)));
  }

  lastVersions(): readonly number[] {
    const store = this.#store;
    if (this.#lastKey >= 0) return [store.versionOf(this.#lastKey)];
    return this.#lastKeys.map((key) => store.versionOf(store.numberOf(key)));
  }

  /** The fast path does not maintain the index that scans need. */
  get acceptsPuts(): boolean {
    return !this.#store.isOrdered;
  }

  applyPuts(puts: Puts): void {
    this.#store.putAll(puts);
  }

  keyOf(key: number): string {
    return this.#store.keyOf(key);
  }

  writeKey(writer: Writer, key: number): void {
    this.#store.writeKey(writer, key);
  }

  digest(excludedKey?: string): string {
    return this.#store.digest(excludedKey);
  }

  snapshot(writer: Writer, canonical?: boolean): void {
    this.#store.write(writer, canonical);
  }

  /** Snapshots of format 1 do not have the versions of keys. */
  install(reader: Reader, format: number): void {
    this.#store.replace(reader, format > 1);
  }

  #run(operation: Operation): OperationResult {
    const result = this.#store.apply(operation);
    if (operation.type === "scan" || operation.type === "txn") {
      this.#lastKey = -1;
      this.#lastKeys = keysSeen(operation, result);
    } else this.#lastKey = this.#store.numberOf(operation.key);
    return result;
  }

  #report(listener: AccessListener, key: number, readOnly: boolean, further: boolean): void {
    if (!readOnly) this.#store.written(key);
    listener.accessed(key, readOnly, further);
  }
}
