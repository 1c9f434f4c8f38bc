/**
 * A history of transactions, stored in columns because it may have millions. Transactions, accesses, keys, versions and
 * lists are numbers that index these columns.
 */
import type { TransactionModel } from "./models.ts";

export type Scalar = string | number | bigint | boolean;

/** Stands for a missing transaction, version or list. */
export const none = -1;

export class Transactions {
  readonly model: TransactionModel;

  // These columns have one entry for each transaction, in the order of calls.
  readonly process: (Scalar | null)[] = [];
  readonly outcome: ("ok" | "fail" | "info")[] = [];
  /** Lines are counted through all files. A transaction without a completion has 0 as its `returnLine`. */
  readonly callLine: number[] = [];
  readonly returnLine: number[] = [];
  /** The positions in the order of events, of which a line may have several. */
  readonly callEvent: number[] = [];
  readonly returnEvent: number[] = [];
  /** Times are in ns, or NaN if none was recorded. */
  readonly calledAt: number[] = [];
  readonly returnedAt: number[] = [];
  /** The accesses of transaction `t` are `firstAccess[t]` … `firstAccess[t + 1] - 1`. */
  readonly firstAccess: number[] = [0];

  /** These transactions failed because a `cas` found another value. */
  readonly mismatches: number[] = [];

  // These have one entry for each access.
  readonly isWrite: boolean[] = [];
  readonly accessKey: number[] = [];
  /** The version that was written, or the version or list that was read. It is `none` if a read did not return. */
  readonly operand: number[] = [];

  // These have one entry for each key.
  readonly keyName: string[] = [];
  /** The version of the key before any write. */
  readonly initial: number[] = [];
  readonly emptyList: number[] = [];
  readonly #versions: Map<Scalar, number>[] = [];

  // These have one entry for each version, which is a value of a key that was written, appended or read.
  readonly value: (Scalar | null)[] = [];
  readonly writer: number[] = [];
  /** The newest list that ends with the version. */
  readonly #listEndingWith: number[] = [];

  // These have one entry for each list that was read, and for its prefixes. Lists form a trie, so a read is one number.
  readonly prefix: number[] = [];
  readonly last: number[] = [];
  readonly length: number[] = [];
  readonly #newestExtension: number[] = [];
  readonly #olderWithSameEnd: number[] = [];

  /** Real-time order comes from line numbers or from timestamps. A history with only completions has neither. */
  order: "lines" | "time" | null = "lines";
  /** The files that were read, each with the number of lines before it. */
  readonly files: { readonly name: string; readonly offset: number }[] = [];

  constructor(model: TransactionModel) {
    this.model = model;
  }

  get count(): number {
    return this.outcome.length;
  }

  addKey(name: string): number {
    const initial = this.#addVersion(null);
    this.initial.push(initial);
    this.emptyList.push(this.#addList(none, initial));
    this.#versions.push(new Map());
    return this.keyName.push(name) - 1;
  }

  versionOf(key: number, value: Scalar): number {
    const versions = this.#versions[key]!;
    let version = versions.get(value);
    if (version === undefined) versions.set(value, (version = this.#addVersion(value)));
    return version;
  }

  /** Returns the versions of a key, without the initial one. */
  versionsOf(key: number): Iterable<number> {
    return this.#versions[key]!.values();
  }

  /** Returns the list that has `element` after the elements of `list`. */
  extended(key: number, list: number, element: Scalar): number {
    let found = this.#newestExtension[list]!;
    if (found !== none && this.value[this.last[found]!] === element) return found;
    const version = this.versionOf(key, element);
    found = this.#listEndingWith[version]!;
    while (found !== none && this.prefix[found] !== list) found = this.#olderWithSameEnd[found]!;
    return (this.#newestExtension[list] = found === none ? this.#addList(list, version) : found);
  }

  /** Returns the versions in a list, in order. */
  elementsOf(list: number): number[] {
    const elements: number[] = [];
    for (let at = list; this.prefix[at] !== none; at = this.prefix[at]!) elements.push(this.last[at]!);
    return elements.toReversed();
  }

  /** Returns the accesses of one transaction. This is too slow for loops over the whole history. */
  accessesOf(transaction: number): number[] {
    const first = this.firstAccess[transaction]!;
    return Array.from({ length: this.firstAccess[transaction + 1]! - first }, (_, i) => first + i);
  }

  isReadOnly(transaction: number): boolean {
    for (let at = this.firstAccess[transaction]!; at < this.firstAccess[transaction + 1]!; at++)
      if (this.isWrite[at]) return false;
    return true;
  }

  /** Returns whether a transaction that did not return `ok` has a `cas`, which is the only read whose value is then known. */
  hasCondition(transaction: number): boolean {
    for (let at = this.firstAccess[transaction]!; at < this.firstAccess[transaction + 1]!; at++)
      if (!this.isWrite[at] && this.operand[at] !== none) return true;
    return false;
  }

  #addVersion(value: Scalar | null): number {
    this.writer.push(none);
    this.#listEndingWith.push(none);
    return this.value.push(value) - 1;
  }

  #addList(prefix: number, last: number): number {
    this.prefix.push(prefix);
    this.length.push(prefix === none ? 0 : this.length[prefix]! + 1);
    this.#newestExtension.push(none);
    this.#olderWithSameEnd.push(this.#listEndingWith[last]!);
    return (this.#listEndingWith[last] = this.last.push(last) - 1);
  }
}
