/**
 * Remembers where the long values of recently used keys lie in memory that never changes: in the command that wrote one, or in the
 * copy that an earlier `get` made. A `get` can then return that instead of another copy.
 */
import type { RequestTable } from "../../core/request-table.ts";

/** The number of keys, a power of two. A key takes the place of another with the same low bits. */
const slots = 1024;
/** All entries are dropped after this many lookups and additions, because each keeps a whole buffer alive. */
const maxAge = 8192;
/** Larger buffers are not kept alive for the sake of one value. */
const maxBuffer = 2 ** 18;

const nothing = new Uint8Array(0);

export class RecentValues {
  /** Each slot has a cell or -1, and the buffer and offset of its value. */
  readonly #cells = new Int32Array(slots).fill(-1);
  readonly #buffers: Uint8Array[] = Array.from({ length: slots }, () => nothing);
  readonly #starts = new Int32Array(slots);
  /** The buffer of the latest entry, which is known to be small enough. */
  #latest: Uint8Array = nothing;
  #age = 0;

  add(cell: number, buffer: Uint8Array, start: number): void {
    this.#tick();
    if (buffer !== this.#latest && buffer.buffer.byteLength > maxBuffer) return;
    this.#latest = buffer;
    const slot = cell & (slots - 1);
    this.#cells[slot] = cell;
    this.#buffers[slot] = buffer;
    this.#starts[slot] = start;
  }

  /** Enters the place of the cell's value into this row of the table. Returns false if it is not known. */
  find(cell: number, { found, valueStarts }: RequestTable, row: number): boolean {
    this.#tick();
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

  #tick(): void {
    if (++this.#age < maxAge) return;
    this.#age = 0;
    this.#cells.fill(-1);
    this.#buffers.fill(nothing);
  }
}
