/** A range of bytes in a shared buffer. It is several times cheaper than a `Uint8Array` view, in time and memory. */
export class Slice {
  // The fields use `declare`. A defined field starts as `undefined`, and V8 then checks its type at each use.
  declare readonly bytes: Uint8Array;
  declare readonly start: number;
  declare readonly end: number;

  constructor(bytes: Uint8Array, start: number, end: number) {
    this.bytes = bytes;
    this.start = start;
    this.end = end;
  }

  /** Returns the bytes in hexadecimal. */
  toJSON(): string {
    return Buffer.from(this.bytes.buffer, this.bytes.byteOffset + this.start, this.end - this.start).toString("hex");
  }
}

/** Returns a slice that covers the whole array. */
export const sliceOf = (bytes: Uint8Array): Slice => new Slice(bytes, 0, bytes.length);
