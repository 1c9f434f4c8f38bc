/** All versions of etcd's keys since the last compaction, by key for reads and by revision for watches. */
import { list, struct, uint, type Infer } from "../../../sdk/core/codec.ts";
import { entryBytes } from "../../engine/machine.ts";
import { KeyIndex } from "../kv/key-index.ts";
import { isWithin, keyValue, type KeyValue, type Operation, type Span } from "./calls.ts";

/** `base` has the versions from before `compacted` that are still readable, and `log` the changes of each later revision. */
export const storedRevisions = struct({ compacted: uint, base: list(keyValue), log: list(list(keyValue)) });
type Stored = Infer<typeof storedRevisions>;

/** An empty store has revision 1. */
const firstChange = 2;

/** The index is read in pages of this many keys. */
const pageSize = 256;

/** Returns about how much memory a version takes. */
export const sizeOf = ({ key, value }: KeyValue): number => 300 + key.length + value.length;

export class Revisions {
  /** The revisions before this one cannot be read. */
  compacted = 0;
  size = 0;
  /** The part of `size` that no read sees. These changes of the revision `compacted` stay for watches until the next compaction. */
  unreadableSize = 0;
  /** The changes of the next revision. Reads of that revision see them, although it may yet be rolled back. */
  pending: KeyValue[] = [];
  /** The versions of each key, in the order of their revisions. */
  readonly #byKey = new Map<string, KeyValue[]>();
  readonly #index = new KeyIndex([]);
  #log: (readonly KeyValue[])[] = [];

  /** Values are copied, so that a snapshot can be freed. */
  constructor({ compacted, base, log }: Stored = { compacted: 0, base: [], log: [] }) {
    this.compacted = compacted;
    for (const each of base) this.add({ ...each, value: new Uint8Array(each.value) });
    this.pending = [];
    for (const changes of log) {
      for (const each of changes) this.add({ ...each, value: new Uint8Array(each.value) });
      this.#log.push(this.pending.splice(0));
    }
    this.#measureUnreadable();
  }

  get revision(): number {
    return this.#firstLogged + this.#log.length - 1;
  }

  /** This includes the deleted keys that have not been compacted. */
  get keyCount(): number {
    return this.#byKey.size;
  }

  /** Estimates the length of `stored` when it is encoded. A version has two revisions, which are long after a restore. */
  storedBytes(): number {
    let bytes = 0;
    for (const versions of this.#byKey.values())
      for (const { key, value, lease } of versions)
        bytes += 2 * entryBytes + Buffer.byteLength(key) + value.length + lease.length;
    return bytes;
  }

  get stored(): Stored {
    const firsts = this.#index.from("", Infinity).map((key) => this.#byKey.get(key)![0]!);
    return {
      compacted: this.compacted,
      base: firsts.filter(({ modified }) => modified < this.compacted),
      log: this.#log,
    };
  }

  /** Returns undefined if the key was absent at that revision. */
  at(key: string, revision: number): KeyValue | undefined {
    const versions = this.#byKey.get(key) ?? [];
    const found = versions[countUpTo(versions, revision) - 1];
    return found?.version === 0 ? undefined : found;
  }

  /** Yields the keys that were present at that revision, in ascending order. `visit` also sees the absent keys on the way. */
  *within(span: Span, revision: number, visit?: (bytes: number) => void): Generator<KeyValue> {
    const pageFrom = (first: string): string[] => (span.end === "" ? [first] : this.#index.from(first, pageSize));
    for (let page = pageFrom(span.key); ; page = pageFrom(`${page.at(-1)}\0`)) {
      for (const key of page) {
        if (!isWithin(span, key)) return;
        const found = this.at(key, revision);
        visit?.(key.length);
        if (found !== undefined) yield found;
      }
      if (page.length < pageSize) return;
    }
  }

  /** Returns how many of the stored keys the operation visits if it takes its longer branches, without visiting them. */
  visitsOf(operation: Operation): number {
    const inSpan = ({ key, end }: Span): number => (end === "" ? 1 : this.#index.count(key, end === "\0" ? null : end));
    if (operation.type !== "txn") return operation.type === "put" ? 0 : inSpan(operation);
    const inBranch = (branch: readonly Operation[]): number =>
      branch.reduce((sum, each) => sum + this.visitsOf(each), 0);
    const { compare, success, failure } = operation;
    return compare.reduce((sum, each) => sum + inSpan(each), Math.max(inBranch(success), inBranch(failure)));
  }

  /** The revision must exist, and must not be compacted. */
  changesOf(revision: number): readonly KeyValue[] {
    return this.#log[revision - this.#firstLogged] ?? [];
  }

  /** Adds a version to the pending revision. Its value must own its buffer. */
  add(version: KeyValue): void {
    const versions = this.#byKey.get(version.key);
    if (versions === undefined) {
      this.#byKey.set(version.key, [version]);
      this.#index.add(version.key);
    } else versions.push(version);
    this.pending.push(version);
    this.size += sizeOf(version);
  }

  /** A request that has changed nothing makes no revision. */
  commit(): void {
    if (this.pending.length === 0) return;
    this.#log.push([...this.pending]); // A copy has no spare capacity.
    this.pending = [];
  }

  rollBack(): void {
    for (const { key } of this.pending.splice(0)) this.#remove(key, this.#byKey.get(key)!.length - 1, 1);
  }

  /** Keeps what a read of this revision sees, and all its changes, so that a watch can still begin there. */
  compact(revision: number): void {
    const dropped = Math.max(0, revision - this.#firstLogged);
    const keys = new Set(this.#log.slice(0, dropped + 1).flatMap((changes) => changes.map(({ key }) => key)));
    for (const key of keys) {
      const versions = this.#byKey.get(key)!;
      const earlier = countUpTo(versions, revision - 1);
      const isStillRead = earlier > 0 && this.at(key, revision) === versions[earlier - 1];
      this.#remove(key, 0, earlier - Number(isStillRead));
    }
    this.#log = this.#log.slice(dropped);
    this.compacted = revision;
    this.#measureUnreadable();
  }

  /** Goes on to a later revision that changes nothing, and compacts all before it. */
  skipTo(revision: number): void {
    this.#log.push([]);
    this.compact(this.revision);
    this.compacted = revision;
  }

  #measureUnreadable(): void {
    const unreadable = this.changesOf(this.compacted).filter((each) => this.at(each.key, this.compacted) !== each);
    this.unreadableSize = unreadable.reduce((sum, each) => sum + sizeOf(each), 0);
  }

  get #firstLogged(): number {
    return Math.max(this.compacted, firstChange);
  }

  #remove(key: string, first: number, count: number): void {
    const versions = this.#byKey.get(key)!;
    for (const removed of versions.splice(first, count)) this.size -= sizeOf(removed);
    if (versions.length > 0) return;
    this.#byKey.delete(key);
    this.#index.delete(key);
  }
}

/** Returns how many of the versions were made at that revision or before. */
const countUpTo = (versions: readonly KeyValue[], revision: number): number => {
  let low = 0;
  for (let high = versions.length; low < high;) {
    const middle = (low + high) >>> 1;
    if (versions[middle]!.modified <= revision) low = middle + 1;
    else high = middle;
  }
  return low;
};
