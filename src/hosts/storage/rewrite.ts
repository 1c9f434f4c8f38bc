/**
 * Writes the file that replaces a journal while its replica keeps appending. It first gets the records that stand for
 * the journal's present content. Then it copies, in rounds, what the journal has gained meanwhile.
 */
import { close, fdatasync, ftruncateSync, open, read, readSync, rmSync, write, writeSync } from "node:fs";
import { setImmediate as turn } from "node:timers/promises";
import { promisify } from "node:util";
import { journalMode, RecordBatch } from "./format.ts";
import { newHeader, seedOf, type Owner } from "./header.ts";
import type { Start } from "./starts.ts";

/** Reads and writes have this size, so that the replica can serve between them. */
const partBytes = 2 ** 18;

export class JournalRewrite {
  /** The next records of the new file. The journal takes this batch over with the file. */
  readonly batch: RecordBatch;
  #descriptor = -1;
  #synced = 0;
  #isComplete = false;
  #isAbandoned = false;
  readonly #file: string;
  readonly #header: Buffer;
  readonly #journal: number;
  readonly #old: RecordBatch;
  /** The new file covers the journal up to this byte. */
  #copied: number;
  #part = partBytes;

  /** `journal` is the old file's descriptor, and `old` is its current batch. */
  constructor(file: string, owner: Owner, journal: number, old: RecordBatch) {
    this.#file = file;
    this.#header = newHeader(owner);
    this.batch = new RecordBatch(seedOf(this.#header), this.#header.length);
    this.#journal = journal;
    this.#old = old;
    this.#copied = old.start + old.length;
  }

  get descriptor(): number {
    return this.#descriptor;
  }

  /** The number of bytes of the new file that are synced. */
  get synced(): number {
    return this.#synced;
  }

  /** This is true once the file lacks only what the journal has gained since the last round. */
  get isComplete(): boolean {
    return this.#isComplete;
  }

  /** Resolves when `isComplete` is true. If the file cannot be written, it is removed and the promise rejects. */
  async write(records: Iterable<Uint8Array>, incarnation: number, starts: readonly Start[]): Promise<void> {
    try {
      this.#descriptor = await promisify(open)(this.#file, "w+", journalMode);
      await this.#write(this.#header, 0);
      this.batch.addOpened(incarnation, starts);
      for (const record of records) {
        if (record.length >= partBytes) await turn(); // Encoding it took long, and so will its checksum.
        this.batch.add(record);
        if (this.batch.length >= partBytes) await this.#writeBatch();
      }
      // The rounds get shorter, until one copies only what the journal gains during a sync.
      let before: number;
      let copied = Infinity;
      do {
        before = copied;
        copied = await this.#copyRound();
      } while (2 * copied < before);
      this.#isComplete = true;
    } catch (error) {
      this.remove();
      throw error;
    }
  }

  /**
   * Frees the file's disk space for the journal, and makes `write` reject. Returns false if it was abandoned before.
   */
  abandon(): boolean {
    if (this.#isAbandoned) return false;
    this.#isAbandoned = true;
    if (this.#descriptor >= 0) ftruncateSync(this.#descriptor);
    return true;
  }

  remove(): void {
    if (this.#descriptor < 0) return;
    rmSync(this.#file, { force: true });
    close(this.#descriptor, () => {}); // Closing a deleted file may take long.
  }

  /** Copies the rest of the journal, including its unwritten batch. Call this once `isComplete` is true. */
  finish(): void {
    const rest = Buffer.alloc(Math.max(0, this.#old.start - this.#copied));
    readSync(this.#journal, rest, 0, rest.length, this.#copied);
    this.#copied += this.batch.addFrom(rest, this.#old.seed);
    this.takeUnwritten();
    const { bytes, start } = this.batch;
    for (let at = 0; at < bytes.length;) at += writeSync(this.#descriptor, bytes, at, bytes.length - at, start + at);
    this.batch.next();
  }

  /** Takes over the records that the journal has not written yet. */
  takeUnwritten(): void {
    const { start, bytes } = this.#old;
    this.#copied += this.batch.addFrom(bytes.subarray(this.#copied - start), this.#old.seed);
  }

  async sync(): Promise<void> {
    const { start } = this.batch;
    await promisify(fdatasync)(this.#descriptor);
    this.#synced = start;
  }

  /** Copies what the journal has written since the last round, and returns the number of bytes. */
  async #copyRound(): Promise<number> {
    const from = this.#copied;
    for (const end = this.#old.start; this.#copied < end;) {
      const part = Buffer.allocUnsafe(Math.min(this.#part, end - this.#copied));
      const { bytesRead } = await promisify(read)(this.#journal, part, 0, part.length, this.#copied);
      const copied = this.batch.addFrom(part.subarray(0, bytesRead), this.#old.seed);
      if (copied === 0) this.#part *= 2; // A record is longer than the part.
      this.#copied += copied;
      await this.#writeBatch();
    }
    await this.#writeBatch();
    await this.sync();
    this.#throwIfAbandoned();
    return this.#copied - from;
  }

  async #writeBatch(): Promise<void> {
    await this.#write(this.batch.bytes, this.batch.start);
    this.batch.next();
  }

  async #write(bytes: Buffer, start: number): Promise<void> {
    for (let at = 0; at < bytes.length;) {
      this.#throwIfAbandoned();
      const { bytesWritten } = await promisify(write)(this.#descriptor, bytes, at, bytes.length - at, start + at);
      at += bytesWritten;
    }
  }

  #throwIfAbandoned(): void {
    if (this.#isAbandoned) throw new Error(`${this.#file} was abandoned`);
  }
}
