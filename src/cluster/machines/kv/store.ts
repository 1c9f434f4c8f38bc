/**
 * A deterministic map from string keys to byte values, with the semantics of each operation. It copies the values that
 * it stores and those that it returns. The latter share buffers; see `BytePool`.
 */
import type { Reader, Writer } from "../../../sdk/core/bytes.ts";
import {
  done,
  type KeyOperation,
  type KeyResult,
  type Operation,
  type OperationResult,
  type ScanResult,
  type TxnResult,
} from "../../../sdk/core/operation.ts";
import { hashText } from "../../../sdk/core/random.ts";
import type { RequestTable } from "../../../sdk/core/request-table.ts";
import { Cells, type Stored } from "./cells.ts";
import { KeyIndex } from "./key-index.ts";

const notSwapped: KeyResult = { ok: false, value: null };
const withoutEffect: TxnResult = { ok: false, results: [] };

export class Store {
  readonly #cells = new Cells();
  /** The first scan builds this index, so a load without scans does not pay for it. */
  #index: KeyIndex | null = null;
  /** The numbers of the keys that the latest scan found, or of the key of each operation in the latest transaction. */
  accessed: readonly number[] = [];
  /** Each scan calls this with the number of its records. */
  onScan: ((records: number) => void) | null = null;

  apply(operation: KeyOperation): KeyResult;
  apply(operation: Operation): OperationResult;
  apply(operation: Operation): OperationResult {
    switch (operation.type) {
      case "scan":
        return this.#scan(operation.key, operation.limit);
      case "txn":
        return this.#transact(operation.operations);
      default:
        return this.applyTo(this.#cells.of(operation.key), operation);
    }
  }

  /** Applies the encoded `put` at the reader's position without allocating, and returns the number of its key. */
  applyPut(reader: Reader): number {
    reader.skip(1);
    const cell = this.#cells.read(reader);
    const length = reader.uint();
    const start = reader.skip(length);
    this.#put(cell, reader.bytes, start, length);
    return cell;
  }

  /** See `Cells.applyTable`. It must not be used if `isOrdered`. */
  applyTable(table: RequestTable): void {
    this.#cells.applyTable(table);
  }

  /** This is true once a scan has built the index. */
  get isOrdered(): boolean {
    return this.#index !== null;
  }

  /** Skips the encoded `get` at the reader's position, and returns the number of its key. */
  skipGet(reader: Reader): number {
    reader.skip(1);
    return this.#cells.read(reader);
  }

  /** Keys are numbered from 0, in the order in which the store first meets them. */
  numberOf(key: string): number {
    return this.#cells.of(key);
  }

  keyOf(cell: number): string {
    return this.#cells.keyOf(cell);
  }

  writeKey(writer: Writer, cell: number): void {
    this.#cells.writeKey(writer, cell);
  }

  /** Returns how often `written` was called for the key. */
  versionOf(cell: number): number {
    return this.#cells.versionOf(cell);
  }

  written(cell: number): void {
    this.#cells.written(cell);
  }

  get(cell: number): KeyResult {
    return { ok: true, value: this.#cells.get(cell) };
  }

  /** Returns whether any of these keys is present or has ever been written. */
  hasWritten(isMeant: (key: string) => boolean): boolean {
    const cells = this.#cells;
    for (let cell = 0; cell < cells.count; cell++)
      if ((cells.has(cell) || cells.versionOf(cell) > 0) && isMeant(cells.keyOf(cell))) return true;
    return false;
  }

  /** Estimates the length of what `write` writes. A version and a length mostly take a byte or two each. */
  snapshotBytes(): number {
    return this.#cells.liveBytes + 2 * this.#cells.count;
  }

  write(writer: Writer, canonical?: boolean, more?: readonly Stored[]): void {
    this.#cells.write(writer, canonical, more);
  }

  /** Replaces the contents by what `write` wrote. Keys keep their numbers. */
  replace(reader: Reader, versions = true): void {
    this.#cells.replace(reader, versions);
    this.#index = null;
  }

  /** Applies an operation whose key has this number. */
  applyTo(cell: number, operation: KeyOperation): KeyResult {
    const cells = this.#cells;
    switch (operation.type) {
      case "get":
        return this.get(cell);
      case "put":
        this.#put(cell, operation.value);
        return done;
      case "delete":
        this.#delete(cell);
        return done;
      case "append":
        this.#put(cell, cells.extended(cell, operation.value));
        return done;
      case "swap": {
        const before = cells.get(cell);
        this.#put(cell, operation.value);
        return { ok: true, value: before };
      }
      case "cas":
        if (!cells.equals(cell, operation.expected)) return notSwapped;
        this.#put(cell, operation.value);
        return done;
    }
  }

  #scan(start: string, limit: number): ScanResult {
    const cells = this.#cells;
    this.#index ??= new KeyIndex(this.#present().map((cell) => cells.keyOf(cell)));
    const keys = this.#index.from(start, limit);
    this.onScan?.(keys.length);
    const found = (this.accessed = keys.map((key) => cells.of(key)));
    return { ok: true, entries: keys.map((key, i) => ({ key, value: cells.get(found[i]!)! })) };
  }

  #transact(operations: readonly KeyOperation[]): TxnResult {
    const cells = (this.accessed = operations.map(({ key }) => this.#cells.of(key)));
    // Only a `cas` can fail.
    const before = operations.some(({ type }) => type === "cas") ? cells.map((cell) => this.#cells.get(cell)) : [];
    const results: KeyResult[] = [];
    for (let i = 0; i < cells.length; i++) {
      const result = this.applyTo(cells[i]!, operations[i]!);
      results.push(result);
      if (result.ok) continue;
      for (let undone = 0; undone < i; undone++) {
        const value = before[undone] as Uint8Array | null;
        if (value === null) this.#delete(cells[undone]!);
        else this.#put(cells[undone]!, value);
      }
      return withoutEffect;
    }
    return { ok: true, results };
  }

  #put(cell: number, source: Uint8Array, start = 0, length = source.length): void {
    if (this.#index !== null && !this.#cells.has(cell)) this.#index.add(this.#cells.keyOf(cell));
    this.#cells.put(cell, source, start, length);
  }

  #delete(cell: number): void {
    if (!this.#cells.has(cell)) return;
    this.#index?.delete(this.#cells.keyOf(cell));
    this.#cells.delete(cell);
  }

  #present(): number[] {
    const cells: number[] = [];
    for (let cell = 0; cell < this.#cells.count; cell++) if (this.#cells.has(cell)) cells.push(cell);
    return cells;
  }

  /** Returns the number of keys and a 64-bit hash of keys and values, which does not depend on the order of writes. */
  digest(excludedKeys: readonly string[] = []): string {
    const sums = new Uint32Array(2);
    let keys = 0;
    for (const cell of this.#present()) {
      const [key, value] = [this.#cells.keyOf(cell), this.#cells.view(cell)];
      if (excludedKeys.includes(key)) continue;
      keys++;
      addHashes(sums, key, value);
    }
    return `${keys} keys, ${hex(sums[1]!)}${hex(sums[0]!)}`;
  }
}

const hex = (word: number): string => word.toString(16).padStart(8, "0");

/**
 * Adds two hashes of an entry to `sums`, which therefore do not depend on the order of iteration. Each multiplication waits
 * for the one before it, so the second hash is almost free in the same loop.
 */
const addHashes = (sums: Uint32Array, key: string, value: Uint8Array): void => {
  const { length } = value;
  let low = hashText(key, 1) | 0;
  let high = hashText(key, 2) | 0;
  for (let i = 0; i < length; i++) {
    const byte = value[i]!;
    low = Math.imul(low ^ byte, 0x01000193);
    high = Math.imul(high ^ byte, 0x01000193);
  }
  sums[0]! += Math.imul(low ^ (low >>> 15), 0x85ebca6b) ^ length;
  sums[1]! += Math.imul(high ^ (high >>> 15), 0x85ebca6b) ^ length;
};
