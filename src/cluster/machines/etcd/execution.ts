/**
 * Executes one operation of etcd's KV service (https://etcd.io/docs/v3.5/learning/api/). All its changes get one revision, and stay
 * pending until the caller commits them or rolls them back.
 */
import {
  compareResults,
  compareTargets,
  maxRepeatedKeys,
  maxResponseBytes,
  maxVisits,
  noLease,
  sortOrders,
  sortTargets,
} from "./calls.ts";
import type { Compare, ErrorName, KeyValue, Operation, OperationResponse, Range } from "./calls.ts";
import type { Revisions } from "./revisions.ts";

export class Failure extends Error {
  readonly reason: ErrorName;

  constructor(reason: ErrorName) {
    super(reason);
    this.reason = reason;
  }
}

const nothing = new Uint8Array(0);

export const deletionOf = (key: string, modified: number): KeyValue => ({
  key,
  value: nothing,
  created: 0,
  modified,
  version: 0,
  lease: noLease,
});

export class Execution {
  /** The size of the keys and values that have been returned so far. */
  responseBytes = 0;
  readonly #store: Revisions;
  readonly #leases: { has(id: string): boolean };
  /** The revision before the operation. */
  readonly #before: number;
  #visitsLeft: number;
  #keysLeft: number;

  constructor(store: Revisions, leases: { has(id: string): boolean }, isLimited = true) {
    this.#store = store;
    this.#leases = leases;
    this.#before = store.revision;
    this.#visitsLeft = isLimited ? maxVisits : Infinity;
    this.#keysLeft = isLimited ? store.keyCount + maxRepeatedKeys : Infinity;
  }

  /** Throws a `Failure`. */
  run(operation: Operation): OperationResponse {
    // Reaching the limit by scanning would occupy each replica for seconds.
    if (operation.type === "txn" && this.#store.visitsOf(operation) > this.#visitsLeft)
      throw new Failure("tooManyVisits");
    return this.#run(operation);
  }

  #run(operation: Operation): OperationResponse {
    switch (operation.type) {
      case "range":
        return this.#range(operation);
      case "put":
        return this.#put(operation);
      case "deleteRange": {
        const found = [...this.#store.within(operation, this.#latest, this.#visit)];
        for (const { key } of found) this.#store.add(deletionOf(key, this.#before + 1));
        const previous = operation.previous ? this.#returned(found) : [];
        return { type: "deleteRange", revision: this.#latest, deleted: found.length, previous };
      }
      case "txn": {
        const succeeded = operation.compare.every((each) => this.#holds(each));
        const responses = (succeeded ? operation.success : operation.failure).map((each) => this.#run(each));
        return { type: "txn", revision: this.#latest, succeeded, responses };
      }
    }
  }

  /** Operations see the earlier writes of their transaction. */
  get #latest(): number {
    return this.#before + Math.sign(this.#store.pending.length);
  }

  #range(range: Range): OperationResponse {
    const { limit, revision, minModified, maxModified, minCreated, maxCreated } = range;
    if (revision > this.#before) throw new Failure("future");
    if (revision > 0 && revision < this.#store.compacted) throw new Failure("compacted");
    const [order, target] = [sortOrders[range.order]!, sortTargets[range.target]!];
    // Without an explicit order etcd reads only one key more than the limit, and then sorts those.
    const readsAll = limit === 0 || order !== "none" || minModified + maxModified + minCreated + maxCreated > 0;
    const wanted = range.countOnly ? 0 : readsAll ? Infinity : limit + 1;
    const read: KeyValue[] = [];
    let count = 0;
    for (const each of this.#store.within(range, revision || this.#latest, this.#visit))
      if (count++ < wanted) read.push(each);
    const passed = read.filter(
      ({ modified, created }) =>
        isBetween(modified, minModified, maxModified) && isBetween(created, minCreated, maxCreated),
    );
    if (target === "value") this.#visitValues(passed, Infinity);
    if (target !== "key") passed.sort((a, b) => (order === "descend" ? -1 : 1) * orderOf(a[target], b[target]));
    else if (order === "descend") passed.reverse();
    const found = passed
      .slice(0, limit || Infinity)
      .map((each) => (range.keysOnly ? { ...each, value: nothing } : each));
    return {
      type: "range",
      revision: this.#latest,
      found: this.#returned(found),
      more: found.length < passed.length,
      count,
    };
  }

  #put({ key, value, lease, previous, keepsValue, keepsLease }: Operation & { type: "put" }): OperationResponse {
    const before = this.#store.at(key, this.#latest);
    if (lease !== noLease && !this.#leases.has(lease)) throw new Failure("leaseNotFound");
    if ((keepsValue || keepsLease) && before === undefined) throw new Failure("keyNotFound");
    const modified = this.#before + 1;
    this.#store.add({
      key: before?.key ?? key, // The versions of a key share its string.
      value: keepsValue ? before!.value : new Uint8Array(value),
      created: before?.created ?? modified,
      modified,
      version: (before?.version ?? 0) + 1,
      lease: keepsLease ? before!.lease : lease,
    });
    return { type: "put", revision: modified, previous: previous && before ? this.#returned([before])[0]! : null };
  }

  /** Comparisons see the state before the request, also those of nested transactions. An absent key has no value. */
  #holds(compare: Compare): boolean {
    const [target, result] = [compareTargets[compare.target]!, compareResults[compare.result]!];
    const found = [...this.#store.within(compare, this.#before, this.#visit)];
    if (target === "value") this.#visitValues(found, compare.value.length);
    if (found.length === 0 && target === "value") return false;
    return (found.length === 0 ? [deletionOf("", 0)] : found).every((each) => {
      const order =
        target === "value" ? orderOf(each.value, compare.value) : Number(BigInt(each[target]) - BigInt(compare.number));
      return { equal: order === 0, notEqual: order !== 0, greater: order > 0, less: order < 0 }[result];
    });
  }

  readonly #visit = (keyBytes: number): void => this.#spend(1 + Math.floor(keyBytes / 1024));

  /** Counts values of which up to `longest` bytes are compared. */
  #visitValues(versions: readonly KeyValue[], longest: number): void {
    for (const { value } of versions) this.#spend(Math.floor(Math.min(value.length, longest) / 1024));
  }

  #spend(visits: number): void {
    this.#visitsLeft -= visits;
    if (this.#visitsLeft < 0) throw new Failure("tooManyVisits");
  }

  #returned(versions: KeyValue[]): KeyValue[] {
    for (const { key, value } of versions) this.responseBytes += bytesAroundKey + key.length + value.length;
    this.#keysLeft -= versions.length;
    if (this.responseBytes > maxResponseBytes || this.#keysLeft < 0) throw new Failure("responseTooLarge");
    return versions;
  }
}

const bytesAroundKey = 32;

const isBetween = (value: number, min: number, max: number): boolean => value >= min && (max === 0 || value <= max);

const orderOf = <T extends number | Uint8Array>(a: T, b: T): number =>
  typeof a === "number" ? a - (b as number) : Buffer.compare(a, b as Uint8Array);
