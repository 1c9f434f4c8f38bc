/**
 * Lets the groups of one node share a journal, so that one write and one sync serve them all. In a cluster with
 * partitions each record begins with the number of its group, in one byte. Otherwise records are stored as they are.
 *
 * The file is compacted with a snapshot of every group, so an idle group never keeps old records of the others alive.
 */
import { Writer } from "../../sdk/core/bytes.ts";
import type { Journal, OpenedJournal } from "./journal.ts";

/** Has, for each group of the node, the records that stand for all that it has appended. */
export type GroupRecords = ReadonlyMap<number, Iterable<Uint8Array>>;

export class NodeJournal {
  /** The number of earlier incarnations. */
  readonly incarnation: number;
  readonly #journal: Journal;
  readonly #hasPrefixes: boolean;
  /** The records of earlier incarnations, until their group takes them. */
  readonly #earlier = new Map<number, readonly Uint8Array[]>();
  /** The group of each record that is not durable yet, oldest first. */
  readonly #waiting: number[] = [];
  /** The durable records of this incarnation, in all and by group. */
  #durable = 0;
  readonly #durableIn = new Map<number, number>();
  readonly #record = new Writer();

  constructor({ journal, records, incarnation }: OpenedJournal, hasPrefixes: boolean) {
    this.incarnation = incarnation;
    this.#journal = journal;
    this.#hasPrefixes = hasPrefixes;
    if (!hasPrefixes) this.#earlier.set(0, records);
    else
      for (const [group, own] of Map.groupBy(records, (record) => record[0]!))
        this.#earlier.set(group, own.map(withoutPrefix));
  }

  /** Returns the group's records of earlier incarnations, once, so that their memory is released after the start. */
  takeRecords(group: number): readonly Uint8Array[] {
    const records = this.#earlier.get(group) ?? [];
    this.#earlier.delete(group);
    return records;
  }

  append(group: number, bytes: Uint8Array, length: number): void {
    if (!this.#hasPrefixes) return this.#journal.append(bytes, length);
    const record = this.#record.reset();
    record.byte(group);
    record.raw(bytes, length);
    this.#journal.append(record.bytes, record.length);
    this.#waiting.push(group);
  }

  /**
   * Takes the count of `JournalListener.durable`. Calls `advance` for each group that has more durable records now, with
   * the count of its own.
   */
  distribute(records: number, advance: (group: number, records: number) => void): void {
    if (!this.#hasPrefixes) return advance(0, records);
    const groups = this.#waiting.splice(0, records - this.#durable);
    this.#durable = records;
    for (const group of groups) this.#durableIn.set(group, (this.#durableIn.get(group) ?? 0) + 1);
    for (const group of new Set(groups)) advance(group, this.#durableIn.get(group)!);
  }

  // --- These are like the methods of `Journal`. ---

  flush(): void {
    this.#journal.flush();
  }

  get isLong(): boolean {
    return this.#journal.isLong;
  }

  get isRewriting(): boolean {
    return this.#journal.isRewriting;
  }

  isWorthCompacting(bytes: number): boolean {
    return this.#journal.isWorthCompacting(bytes);
  }

  compact(records: GroupRecords): void {
    this.#journal.compact(this.#joined(records));
  }

  rewrite(records: GroupRecords, rewritten: (isRewritten: boolean) => void): void {
    this.#journal.rewrite(this.#joined(records), rewritten);
  }

  *#joined(byGroup: GroupRecords): Generator<Uint8Array> {
    for (const [group, records] of byGroup)
      for (const record of records) yield this.#hasPrefixes ? Buffer.concat([Uint8Array.of(group), record]) : record;
  }
}

const withoutPrefix = (record: Uint8Array): Uint8Array => record.subarray(1);
