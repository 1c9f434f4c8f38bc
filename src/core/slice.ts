/**
 * Bytes of a buffer that holds others, too. A view of them would take a multiple of the time to make, and of the
 * memory.
 */
export class Slice {
  // Declared: a field that is defined holds `undefined` first, and V8 then checks its type at each use.
  declare readonly bytes: Uint8Array;
  declare readonly start: number;
  declare readonly end: number;

  constructor(bytes: Uint8Array, start: number, end: number) {
    this.bytes = bytes;
    this.start = start;
    this.end = end;
  }

  /** In hexadecimal digits. */
  toJSON(): string {
    return Buffer.from(this.bytes.buffer, this.bytes.byteOffset + this.start, this.end - this.start).toString("hex");
  }
}

/** All of them. */
export const sliceOf = (bytes: Uint8Array): Slice => new Slice(bytes, 0, bytes.length);
