/** Memory for short-lived values. A buffer of its own for each would cost more than filling it. */

/** Returns memory whose contents are arbitrary. The caller must write each byte before it is read. */
export const uncleared = (length: number): Uint8Array<ArrayBuffer> =>
  new Uint8Array(Buffer.allocUnsafeSlow(length).buffer);

const bufferBytes = 2 ** 15;

/**
 * Hands out parts of shared buffers, which it never reuses. A part keeps its whole buffer alive, so a value that is stored
 * for long must be copied.
 */
export class BytePool {
  /** The buffer of the latest part. */
  bytes = new Uint8Array(0);
  view = new DataView(this.bytes.buffer);
  #buffer = this.bytes.buffer;
  #used = 0;
  readonly #filler: number | undefined;

  /** With `filler`, all bytes of a new part have that value. */
  constructor(filler?: number) {
    this.#filler = filler;
  }

  /** Returns the offset in `bytes` of a new part, whose bytes are arbitrary without a filler. */
  allocate(length: number): number {
    if (this.#used + length > this.bytes.length) this.#renew(length);
    const start = this.#used;
    this.#used = start + length;
    return start;
  }

  /** Returns an array for a part of the latest buffer. */
  part(start: number, length: number): Uint8Array {
    return new Uint8Array(this.#buffer, start, length);
  }

  #renew(length: number): void {
    this.bytes = uncleared(Math.max(bufferBytes, length));
    if (this.#filler !== undefined) this.bytes.fill(this.#filler);
    this.#buffer = this.bytes.buffer;
    this.view = new DataView(this.#buffer);
    this.#used = 0;
  }
}
