/** One replica's journal in memory, for the simulator and for walks. Its owner decides when records become durable. */
import { Writer } from "../../sdk/core/bytes.ts";

/**
 * What a power cut takes from a journal, which follows from `--durability`:
 * - `unsynced`: the records that are not durable, because durable means synced;
 * - `life`: all records since the last start or compaction, because only those sync;
 * - `journal`: all records, because nothing ever syncs.
 */
export type LostWithPower = "unsynced" | "life" | "journal";

export class Journal {
  /** All records lie end to end, because an object for each would be most of a long run's memory. It is null after `dropBytes`. */
  #bytes: Writer | null = new Writer();
  #ends: number[] = [];
  #durable = 0;
  /** The records that the last start or compaction has synced, if nothing else syncs. */
  #syncedAtStart = 0;
  /** The durable records minus those that this incarnation has appended. A compaction can make it negative. */
  #offset = 0;
  /** These records replace the first `of` ones as soon as those are durable. */
  #rewrite: { readonly records: Iterable<Uint8Array>; readonly of: number } | null = null;
  readonly #lostWithPower: LostWithPower;
  #damagedAt: number | null = null;

  constructor(lostWithPower: LostWithPower = "unsynced") {
    this.#lostWithPower = lostWithPower;
  }

  /** The durable records, as views of the journal's bytes. */
  get records(): Uint8Array[] {
    return this.#ends.slice(0, this.#durable).map((end, i) => this.#bytes!.bytes.subarray(this.#ends[i - 1] ?? 0, end));
  }

  get durable(): number {
    return this.#durable;
  }

  /** How many of the records that this incarnation has appended are durable, which is what its engine counts. */
  get durableSinceStart(): number {
    return this.#durable - this.#offset;
  }

  /** The records that a crash of the process may lose. */
  get unsynced(): number {
    return this.#ends.length - this.#durable;
  }

  /** The records that a power cut may lose. */
  get atRisk(): number {
    return this.#ends.length - (this.#lostWithPower === "unsynced" ? this.#durable : this.#syncedAtStart);
  }

  get byteLength(): number {
    return this.#ends.at(-1) ?? 0;
  }

  /** The offset of the first record that cannot be read, or null if all can. */
  get damagedAt(): number | null {
    return this.#damagedAt;
  }

  /** Appends a copy of the first `length` bytes as one record. */
  append(bytes: Uint8Array, length = bytes.length): void {
    this.#bytes?.raw(bytes, length);
    this.#ends.push(this.byteLength + length);
  }

  /** From here on the journal keeps only the lengths of its records, so nothing may start on them. */
  dropBytes(): void {
    this.#bytes = null;
  }

  /** Makes up to `records` more records durable. */
  sync(records: number): void {
    this.#durable = Math.min(this.#durable + records, this.#ends.length);
    this.#finishRewrite();
  }

  /** Begins an incarnation on the records that are there. */
  start(): void {
    this.#offset = this.#durable;
    if (this.#lostWithPower === "life") this.#syncedAtStart = this.#durable;
  }

  /** Drops the last `lost` records. All others count as durable afterwards. */
  crash(lost = this.unsynced): void {
    this.#ends.length -= lost;
    this.#durable = this.#ends.length;
    if (this.#bytes !== null) this.#bytes.length = this.byteLength;
    this.#rewrite = null;
  }

  /** Corrupts the byte at that offset, if there is one. The replica must be down. */
  damage(offset: number): void {
    const record = this.#ends.findIndex((end) => offset < end);
    if (record >= 0) this.#damagedAt ??= this.#ends[record - 1] ?? 0;
  }

  /** Replaces all records at once, before an incarnation has appended any. */
  replace(records: Iterable<Uint8Array>): void {
    this.#damagedAt = null;
    this.#refill(records);
    this.#durable = this.#ends.length;
    this.start();
  }

  /** Replaces the records that are there now, as soon as all of them are durable. */
  rewrite(records: Iterable<Uint8Array>): void {
    this.#rewrite = { records, of: this.#ends.length };
    this.#finishRewrite();
  }

  #finishRewrite(): void {
    if (this.#rewrite === null || this.#durable < this.#rewrite.of) return;
    const { records, of } = this.#rewrite;
    this.#rewrite = null;
    const [bytes, ends] = [this.#bytes?.bytes ?? new Uint8Array(), this.#ends];
    this.#refill(records);
    const added = this.#ends.length - of;
    for (let i = of; i < ends.length; i++) {
      const start = ends[i - 1] ?? 0;
      this.append(bytes.subarray(start), ends[i]! - start);
    }
    this.#durable += added;
    this.#offset += added;
    // A live replica syncs the new file before it renames it.
    if (this.#lostWithPower === "life") this.#syncedAtStart = of + added;
  }

  #refill(records: Iterable<Uint8Array>): void {
    this.#bytes &&= new Writer(); // The protocol may still hold views of the old records.
    this.#ends = [];
    for (const record of records) this.append(record);
  }
}
