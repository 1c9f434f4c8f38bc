/** Random requests of etcd's API. They use few keys, values and leases, so that they often meet. */
import type { Random } from "../../src/sdk/core/random.ts";
import { bytes } from "./etcd-client.ts";

// Go's sort keeps the order of ties only in short lists, so there are no more than six keys.
const keys = ["\0", "a", "a\0", "ab", "b\x80", "\xff\xff"];
const values = ["", "1", "2", "10", "\xfe"];
const leases = ["1", "7", "9223372036854775807"];

/**
 * A transaction has only one of these sets of features. etcd 3.4 crashes if a put keeps the value of a key that an endless
 * range has just deleted, and of several errors in a transaction it may report another one than the service does.
 */
const txnFeatures = [{ keeps: true }, { leases: true, endless: true }, { past: true, endless: true }];
const allFeatures = { leases: true, keeps: true, endless: true, past: true, negative: true };

export class Requests {
  /** The store's latest revision, near which the requests choose theirs. */
  revision = 1;
  readonly #random: Random;

  constructor(random: Random) {
    this.#random = random;
  }

  /** Returns the name of a method, and a request for it. */
  next() {
    const id = this.#pick(leases);
    const weighted = [
      [8, () => ["KV/Range", this.#range(allFeatures)]],
      [8, () => ["KV/Put", this.#put(allFeatures)]],
      [1, () => ["KV/DeleteRange", this.#deleteRange(allFeatures)]],
      [10, () => ["KV/Txn", this.#txn(2, this.#pick(txnFeatures))]],
      [1, () => ["KV/Compact", { revision: Math.max(1, this.#revision() - this.#pick([0, 10, 10])) }]],
      [2, () => ["Lease/LeaseGrant", { id, ttl: this.#pick([1000, 9_000_000_000, 9_000_000_001]) }]],
      [1, () => ["Lease/LeaseRevoke", { id }]],
      [1, () => ["Lease/LeaseTimeToLive", { id, withKeys: this.#oneIn(2) }]],
      [1, () => ["Lease/LeaseKeepAlive", { id }]],
      [1, () => ["Lease/LeaseLeases", {}]],
    ];
    return this.#pick(weighted.flatMap(([weight, make]) => Array(weight).fill(make)))();
  }

  /** Returns the request to create a watch that begins in the past. */
  watch() {
    const start = Math.max(1, this.revision - this.#random.below(25));
    return { ...this.#span(), start, previous: this.#oneIn(2), filters: this.#pick([[], [], [0], [1]]) };
  }

  /** Only within a transaction does etcd take a negative revision for a compacted one, which the service does not copy. */
  #range(features) {
    const bound = () => (this.#oneIn(8) ? this.#revision() : 0);
    return {
      ...this.#span(),
      limit: this.#pick([0, 0, 1, 2, 3, -1]),
      revision: features.past && this.#oneIn(4) ? Math.max(features.negative ? -1 : 0, this.#revision()) : 0,
      order: this.#random.below(3),
      target: this.#random.below(5),
      serializable: this.#oneIn(3),
      keysOnly: this.#oneIn(5),
      countOnly: this.#oneIn(8),
      minModified: bound(),
      maxModified: bound(),
      minCreated: bound(),
      maxCreated: bound(),
    };
  }

  #put(features) {
    const [keepsValue, keepsLease] = [features.keeps && this.#oneIn(8), features.keeps && this.#oneIn(8)];
    return {
      key: this.#key(),
      value: bytes(keepsValue && !this.#oneIn(5) ? "" : this.#pick(values)),
      lease: features.leases && this.#oneIn(4) ? this.#pick(leases) : 0,
      previous: this.#oneIn(2),
      keepsValue,
      keepsLease,
    };
  }

  #deleteRange(features) {
    const { key, end } = this.#span();
    return { key, end: features.endless || end[0] !== 0 ? end : bytes(""), previous: this.#oneIn(2) };
  }

  #txn(depth: number, features) {
    const operation = () =>
      this.#pick([
        () => ({ range: this.#range(features) }),
        () => ({ put: this.#put(features) }),
        () => ({ put: this.#put(features) }),
        () => ({ deleteRange: this.#deleteRange(features) }),
        () => (depth > 0 ? { txn: this.#txn(depth - 1, features) } : { range: this.#range(features) }),
      ])();
    const some = (most, make) => Array.from({ length: this.#random.below(most + 1) }, make);
    return { compare: some(2, () => this.#compare()), success: some(3, operation), failure: some(2, operation) };
  }

  #compare() {
    const operands = [
      { version: this.#random.below(4) - 1 },
      { created: this.#revision() },
      { modified: this.#revision() },
      { value: bytes(this.#pick(values)) },
      { lease: this.#pick([0, ...leases]) },
    ];
    const target = this.#random.below(operands.length);
    return { ...this.#span(), result: this.#random.below(4), target, ...operands[target] };
  }

  #span() {
    if (this.#oneIn(5)) return { key: bytes("\0"), end: bytes("\0") };
    return { key: this.#key(), end: bytes(this.#oneIn(2) ? "" : this.#pick(keys)) };
  }

  #key() {
    return bytes(this.#oneIn(80) ? "" : this.#pick(keys));
  }

  #revision(): number {
    return this.#oneIn(8) ? this.#pick([0, -1]) : this.revision + 1 - this.#random.below(this.#pick([4, 20]));
  }

  #oneIn(count: number): boolean {
    return this.#random.below(count) === 0;
  }

  #pick(choices) {
    return choices[this.#random.below(choices.length)];
  }
}
