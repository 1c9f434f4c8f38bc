/**
 * A ring buffer in shared memory, which carries the frames between two threads.
 *
 * It beats a MessagePort because a thread that blocks on its doorbell wakes sooner than an event loop, and because a
 * batch needs no allocation, transfer or queue apart from the reader's copy. For round trips of 64-byte messages on two
 * cores, it has 1.5 times the rate of packed and transferred buffers one at a time, 1.3 times in batches of 16, and 1.1
 * times in batches of 128 (test/benchmarks/transport.ts).
 */

/** Each word of the header has its own cache line, so that writer and reader do not slow each other down. */
const written = 0;
const read = 16;
const blocked = 32;
const headerBytes = 192;

/** The capacity is a power of two. It is far above what a turn sends, so a ring is full only when its reader lags. */
const defaultCapacity = 2 ** 18;

export const createRing = (capacity = defaultCapacity): SharedArrayBuffer =>
  new SharedArrayBuffer(headerBytes + capacity);

/** A stream of bytes from one writing thread to one reading thread. It never blocks. */
export class Ring {
  readonly #words: Int32Array;
  readonly #bytes: Uint8Array;
  readonly #capacity: number;

  constructor(memory: SharedArrayBuffer) {
    this.#words = new Int32Array(memory, 0, headerBytes / 4);
    this.#bytes = new Uint8Array(memory, headerBytes);
    this.#capacity = this.#bytes.length;
  }

  /**
   * Writes as much of `source` from `from` to `to` as fits, and returns where it stopped. If that is short of `to`, the
   * reader's next `unblock` returns true.
   */
  write(source: Uint8Array, from: number, to: number): number {
    const at = this.#put(source, from, to);
    if (at === to) return at;
    Atomics.store(this.#words, blocked, 1);
    // The reader may have made room before it could see the flag, and would then never wake the writer.
    return this.#put(source, at, to);
  }

  /** Returns all unread bytes, or null if there are none. They are copied, because messages keep views of them. */
  read(): Uint8Array | null {
    const position = this.#words[read]!;
    const length = (Atomics.load(this.#words, written) - position) | 0;
    if (length === 0) return null;
    const chunk = new Uint8Array(length);
    const start = position & (this.#capacity - 1);
    const first = Math.min(length, this.#capacity - start);
    chunk.set(this.#bytes.subarray(start, start + first));
    if (first < length) chunk.set(this.#bytes.subarray(0, length - first), first);
    Atomics.store(this.#words, read, position + length);
    return chunk;
  }

  /** Returns true once after the writer found the ring full. The caller must then wake the writer. */
  unblock(): boolean {
    return Atomics.load(this.#words, blocked) === 1 && Atomics.exchange(this.#words, blocked, 0) === 1;
  }

  #put(source: Uint8Array, from: number, to: number): number {
    // Positions wrap at 2^32. The capacity divides that, so their differences stay correct.
    const position = this.#words[written]!;
    const room = this.#capacity - ((position - Atomics.load(this.#words, read)) | 0);
    const length = Math.min(room, to - from);
    if (length === 0) return from;
    const start = position & (this.#capacity - 1);
    const first = Math.min(length, this.#capacity - start);
    this.#bytes.set(source.subarray(from, from + first), start);
    if (first < length) this.#bytes.set(source.subarray(from + first, from + length), 0);
    Atomics.store(this.#words, written, position + length);
    return from + length;
  }
}
