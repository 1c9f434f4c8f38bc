/**
 * The converted form of a trace, which does not depend on the number of clients. It has three scratch files:
 *
 * - `operations` has each operation's count, size and encoding.
 * - `index` has four 32-bit words for each operation and for the end: its offset in `operations` (two words), its
 *   process, and the next operation of that process.
 * - `summary` has four words of counts, and each process's first operation.
 */
import { Reader, readOperation, type Operation, type Scratch, type ScratchFile } from "paxbench";

/** An operation as a file has it. */
export interface Entry {
  /** This is null if the trace names no process. */
  readonly process: string | null;
  readonly operation: Operation;
  /** The size of the value to generate for a write, or `recorded` if the operation is complete as it is. */
  readonly size: number | "unknown" | "recorded";
  /** The operation is sent this many times in a row. */
  readonly count: number;
}

export type RecordedOperation = Omit<Entry, "process">;

/** Stands for no process, or for no next operation. */
export const none = 2 ** 32 - 1;
export const indexWords = 4;
export const word = { offsetLow: 0, offsetHigh: 1, process: 2, following: 3 } as const;
/** A size is stored as its position here, or as a number of bytes after these. */
export const sizeNames = ["recorded", "unknown"] as const;

export const bytesOf = ({ buffer, byteOffset, byteLength }: Uint32Array): Uint8Array =>
  new Uint8Array(buffer, byteOffset, byteLength);

export class Recording {
  /** The number of operations. */
  readonly length: number;
  /** The first operation of each process, in ascending order. */
  readonly firsts: Uint32Array;
  /** All operations without a process lie in this range. */
  readonly unowned: { readonly start: number; readonly end: number };
  readonly #index: Pages;
  readonly #operations: Pages;
  readonly #reader = new Reader(new Uint8Array(0));

  constructor(scratch: Scratch) {
    const [summary, counts] = [scratch("summary"), new Uint32Array(4)];
    summary.read(bytesOf(counts), 0);
    const [length = 0, processes = 0, start = 0, end = 0] = counts;
    this.length = length;
    this.unowned = { start, end };
    this.firsts = new Uint32Array(processes);
    summary.read(bytesOf(this.firsts), counts.byteLength);
    this.#index = new Pages(scratch("index"), 4 * indexWords * (length + 1));
    this.#operations = new Pages(scratch("operations"), this.#offset(length));
  }

  hasProcess(index: number): boolean {
    return this.#word(index, word.process) !== none;
  }

  /** Returns the next operation of the same process, or `none`. */
  following(index: number): number {
    return this.#word(index, word.following);
  }

  at(index: number): RecordedOperation {
    const reader = this.#reader;
    this.#operations.select(reader, this.#offset(index), this.#offset(index + 1));
    const count = reader.uint();
    const stored = reader.uint();
    const size = sizeNames[stored] ?? stored - sizeNames.length;
    const start = reader.position;
    const operation = readOperation(reader);
    if (size !== "recorded" || operation.type === "get") return { operation, size, count };
    // Values are views of the bytes that they are read from, and pages are reused.
    return { operation: readOperation(new Reader(reader.bytes.slice(start, reader.end))), size, count };
  }

  #offset(index: number): number {
    return this.#word(index, word.offsetLow) + 2 ** 32 * this.#word(index, word.offsetHigh);
  }

  #word(index: number, which: number): number {
    return this.#index.word(4 * (indexWords * index + which));
  }
}

const pageBytes = 4096;
/** Each of the two large files has a cache of at most this size. */
export const cacheBytes = 2 ** 23;

/** A direct-mapped cache of a file's pages. Pages are small, so that a miss takes only a few microseconds. */
class Pages {
  readonly #file: ScratchFile;
  readonly #bytes: Uint8Array;
  readonly #words: Uint32Array;
  /** The number of the page in each slot. */
  readonly #pages: Float64Array;

  /** Loads the start of the file, so that a small trace needs no reads during the run. */
  constructor(file: ScratchFile, size: number) {
    const slots = Math.ceil(Math.min(size, cacheBytes) / pageBytes);
    this.#file = file;
    this.#bytes = new Uint8Array(slots * pageBytes);
    this.#words = new Uint32Array(this.#bytes.buffer);
    this.#pages = Float64Array.from({ length: slots }, (_, slot) => slot);
    file.read(this.#bytes, 0);
  }

  word(position: number): number {
    return this.#words[this.#load(position) >> 2]!;
  }

  /** Points `reader` at these bytes of the file. They are valid until the next call. */
  select(reader: Reader, start: number, end: number): void {
    const isInOnePage = (start % pageBytes) + end - start <= pageBytes;
    reader.bytes = isInOnePage ? this.#bytes : new Uint8Array(end - start);
    reader.position = isInOnePage ? this.#load(start) : 0;
    reader.end = reader.position + end - start;
    if (!isInOnePage) this.#file.read(reader.bytes, start);
  }

  /** Returns where the byte at `position` is in the cache. */
  #load(position: number): number {
    const page = Math.floor(position / pageBytes);
    const slot = page % this.#pages.length;
    if (this.#pages[slot] !== page) {
      this.#file.read(this.#bytes.subarray(slot * pageBytes, (slot + 1) * pageBytes), page * pageBytes);
      this.#pages[slot] = page;
    }
    return slot * pageBytes + position - page * pageBytes;
  }
}
