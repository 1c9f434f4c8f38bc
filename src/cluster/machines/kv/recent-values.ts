/**
 * Remembers where the long values of recently used keys lie in memory that never changes: in the command that wrote one, or in the
 * copy that an earlier `get` made. A `get` can then return that instead of another copy.
 */
import type { RequestTable } from "../../../sdk/core/request-table.ts";

/** The number of keys, a power of two. A key takes the place of another with the same low bits. */
const slots = 1024;
/** An entry keeps its whole buffer alive. So all are dropped once their buffers have this many bytes, and larger buffers get none. */
const [maxKept, maxBuffer] = [2 ** 23, 2 ** 18];

const nothing = new Uint8Array(0);
const noBuffers = (): Uint8Array[] => Array.from({ length: slots }, () => nothing);

export class RecentValues {
  /** Each slot has a cell or -1, and the buffer and offset of its value. */
  readonly #cells = new Int32Array(slots).fill(-1);
  #buffers = noBuffers();
  readonly #starts = new Int32Array(slots);
  readonly #kept = new Set<ArrayBufferLike>();
  #keptBytes = 0;
  /** The array of the latest entry, whose buffer is in `#kept`. */
  #latest: Uint8Array = nothing;

  add(cell: number, bytes: Uint8Array, start: number): void {
    if (bytes !== this.#latest && !this.#keep(bytes)) return;
    const slot = cell & (slots - 1);
    this.#cells[slot] = cell;
    this.#buffers[slot] = bytes;
    this.#starts[slot] = start;
  }

  /** Enters the place of the cell's value into this row of the table. Returns false if it is not known. */
  find(cell: number, { found, valueStarts }: RequestTable, row: number): boolean {
    const slot = cell & (slots - 1);
    if (this.#cells[slot] !== cell) return false;
    found[row] = this.#buffers[slot]!;
    valueStarts[row] = this.#starts[slot]!;
    return true;
  }

  /** Call this whenever the cell gets another value. */
  forget(cell: number): void {
    if (this.#cells[cell & (slots - 1)] === cell) this.#cells[cell & (slots - 1)] = -1;
  }

  /** Returns false if the array's buffer is too large. */
  #keep(bytes: Uint8Array): boolean {
    const { buffer } = bytes;
    if (buffer.byteLength > maxBuffer) return false;
    if (this.#keptBytes >= maxKept) this.#clear();
    if (!this.#kept.has(buffer)) this.#keptBytes += buffer.byteLength;
    this.#kept.add(buffer);
    this.#latest = bytes;
    return true;
  }

  #clear(): void {
    this.#kept.clear();
    this.#keptBytes = 0;
    this.#cells.fill(-1);
    this.#buffers = noBuffers();
  }
}
