import { Slice, sliceOf } from "./slice.ts";

/** Raised by a `Reader` when bytes are not what the codec expects: cut off, too long, an unknown tag. */
export class DecodeError extends Error {
  override readonly name = "DecodeError";
}

/**
 * `length` bytes from one array into another. A loop does it where that takes less than a call into the runtime, which
 * needs a view if it is not to copy all there is.
 */
export const copyBytes = (target: Uint8Array, at: number, source: Uint8Array, start: number, length: number): void => {
  const whole = length === source.length;
  if (length > (whole ? 32 : 64)) return target.set(whole ? source : source.subarray(start, start + length), at);
  // V8 checks the arrays of so small a loop once, and leaves out the check of a sum that is cut to 32 bits.
  for (let from = start, to = at, end = start + length; from < end; from++, to = (to + 1) | 0)
    target[to] = source[from]!;
};

/** Of the `uint` that begins in the lowest of these four bytes: its length, or 5 if it goes on beyond them. */
export const lengthOfUint = (word: number): number =>
  (word & 0x80) === 0 ? 1 : (word & 0x8000) === 0 ? 2 : (word & 0x80_0000) === 0 ? 3 : word >= 0 ? 4 : 5;

/** Its value, if it has up to four bytes. */
export const uintIn = (word: number, length: number): number =>
  ((word & 0x7f) | ((word >> 1) & 0x3f80) | ((word >> 2) & 0x1f_c000) | ((word >> 3) & 0xfe0_0000)) &
  ((1 << (7 * length)) - 1);

/** V8 keeps an array of up to so many bytes in its heap, which spares a `malloc`. Many writers never need more. */
const initialCapacity = 64;
/** Room that a piece has when it begins. */
const shortPiece = 256;
/** Of a buffer that many pieces share. The first ones are smaller, because a fuzzed replica hardly fills one. */
const sharedCapacity = 2 ** 16;
const longPiece = sharedCapacity / 16;

/** Appends to a buffer that grows. `bytes.subarray(start, length)` is what was written since `reset` or `begin`. */
export class Writer {
  bytes = new Uint8Array(initialCapacity);
  start = 0;
  length = 0;

  /** Starts over in place. */
  reset(): this {
    this.start = this.length = 0;
    return this;
  }

  /**
   * Begins a piece behind the last, which nothing writes over from now on: a buffer of its own would cost each piece
   * more than all that is in it. A buffer lives as long as anybody refers to one of its pieces.
   */
  begin(): this {
    // Nor go on in the buffer of a long one: whoever kept a short piece would keep that.
    if (this.length + shortPiece > this.bytes.length || this.bytes.length > sharedCapacity) {
      this.bytes = new Uint8Array(this.#nextShared);
      this.length = 0;
    }
    this.start = this.length;
    return this;
  }

  /** What was written, for as long as anybody wants it; the next piece begins. */
  take(): Slice {
    const { bytes, start, length } = this;
    // A long one is a copy of its own: it would leave much of a buffer empty.
    const isLong = length - start > longPiece;
    const piece = isLong ? sliceOf(this.copy()) : new Slice(bytes, start, length);
    if (isLong) this.length = start;
    this.begin();
    return piece;
  }

  /** What was written, as a copy of its own. */
  copy(): Uint8Array {
    return this.bytes.slice(this.start, this.length);
  }

  byte(value: number): void {
    if (this.length === this.bytes.length) this.#grow(1);
    this.bytes[this.length++] = value;
  }

  /** LEB128. Throws a `RangeError` for anything but a whole number in 0 … 2^53-1. */
  uint(value: number): void {
    // Most are short: so small that a compiler puts it in the place of its calls.
    if ((value & 127) === value) this.byte(value);
    else this.#longUint(value);
  }

  #longUint(value: number): void {
    if (this.length + 8 > this.bytes.length) this.#grow(8);
    let rest = value | 0;
    if (rest !== value || rest < 0) rest = this.#beginLong(value);
    const bytes = this.bytes;
    let at = this.length;
    while (rest >= 128) {
      bytes[at++] = (rest & 127) | 128;
      rest >>>= 7;
    }
    bytes[at++] = rest;
    this.length = at;
  }

  /** Writes so much of it that 31 bits are left, or less. */
  #beginLong(value: number): number {
    if (!Number.isSafeInteger(value) || value < 0) throw new RangeError(`no whole number in 0..2^53-1: ${value}`);
    let rest = value;
    while (rest >= 2 ** 31) {
      this.bytes[this.length++] = (rest % 128) | 128;
      rest = Math.floor(rest / 128);
    }
    return rest;
  }

  /** Answers `bytes` with room for so many more, for a caller that writes them and moves `length` itself. */
  reserve(length: number): Uint8Array {
    if (this.length + length > this.bytes.length) this.#grow(length);
    return this.bytes;
  }

  /** Four bytes, little-endian. */
  uint32(value: number): void {
    if (this.length + 4 > this.bytes.length) this.#grow(4);
    const { bytes, length: at } = this;
    bytes[at] = value;
    bytes[at + 1] = value >>> 8;
    bytes[at + 2] = value >>> 16;
    bytes[at + 3] = value >>> 24;
    this.length = at + 4;
  }

  /** `length` bytes of `source`, from `start` on. */
  raw(source: Uint8Array, length = source.length, start = 0): void {
    if (this.length + length > this.bytes.length) this.#grow(length);
    copyBytes(this.bytes, this.length, source, start, length);
    this.length += length;
  }

  /** Appends so many bytes, which the caller writes through the view before anything else is appended. */
  view(length: number): DataView {
    if (this.length + length > this.bytes.length) this.#grow(length);
    this.length += length;
    return new DataView(this.bytes.buffer, this.bytes.byteOffset + this.length - length, length);
  }

  /** A byte a character. False, and nothing is appended, if any of them is not ASCII. */
  ascii(text: string): boolean {
    const { length } = text;
    if (this.length + length > this.bytes.length) this.#grow(length);
    const { bytes, length: at } = this;
    for (let i = 0; i < length; i++) {
      const code = text.charCodeAt(i);
      if (code >= 128) return false;
      bytes[at + i] = code;
    }
    this.length = at + length;
    return true;
  }

  get #nextShared(): number {
    return Math.min(sharedCapacity, 16 * this.bytes.length);
  }

  /** The piece that is being written moves; those before it stay in the old buffer. */
  #grow(need: number): void {
    const written = this.length - this.start;
    const least = written + need + shortPiece; // a short field behind a long one does not double it
    const larger = new Uint8Array(Math.max(this.start === 0 ? this.bytes.length * 2 : this.#nextShared, least));
    larger.set(this.bytes.subarray(this.start, this.length));
    this.bytes = larger;
    this.start = 0;
    this.length = written;
  }
}

/** Reads what a `Writer` wrote. Throws `DecodeError` at the first byte that does not fit. */
export class Reader {
  // Declared, as in `Slice`.
  declare bytes: Uint8Array;
  declare position: number;
  declare end: number;

  constructor(bytes: Uint8Array, position = 0, end = bytes.length) {
    this.bytes = bytes;
    this.position = position;
    this.end = end;
  }

  get done(): boolean {
    return this.position === this.end;
  }

  byte(): number {
    if (this.position >= this.end) throw new DecodeError("cut off");
    return this.bytes[this.position++]!;
  }

  uint(): number {
    const byte = this.byte();
    return byte < 128 ? byte : this.#longUint(byte);
  }

  #longUint(first: number): number {
    const { bytes, end } = this;
    let value = first & 127;
    let at = this.position;
    for (let shift = 7; shift < 28 && at < end; shift += 7) {
      const byte = bytes[at++]!;
      value |= (byte & 127) << shift;
      if (byte >= 128) continue;
      this.position = at;
      return value;
    }
    return this.#endLong(value, at);
  }

  /** What has more than 28 bits: `value` has those, the others begin at `position`. */
  #endLong(value: number, position: number): number {
    this.position = position;
    let whole = value;
    for (let scale = 2 ** 28; scale <= 2 ** 49; scale *= 128) {
      const byte = this.byte();
      whole += (byte & 127) * scale;
      if (byte < 128 && whole <= Number.MAX_SAFE_INTEGER) return whole;
    }
    throw new DecodeError("number above 2^53");
  }

  uint32(): number {
    const at = this.skip(4);
    const bytes = this.bytes;
    return (bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24)) >>> 0;
  }

  /** A view, not a copy: whoever keeps it keeps the buffer it came in. */
  raw(length: number): Uint8Array {
    const at = this.skip(length);
    return this.bytes.subarray(at, at + length);
  }

  /** The same without a view. */
  slice(length: number): Slice {
    const start = this.skip(length);
    return new Slice(this.bytes, start, start + length);
  }

  /** Answers where in `bytes` what is skipped begins. */
  skip(length: number): number {
    const at = this.position;
    if (at + length > this.end) throw new DecodeError("cut off");
    this.position = at + length;
    return at;
  }

  /** Behind what the caller has read from `bytes` itself. */
  moveTo(position: number): void {
    if (position > this.end) throw new DecodeError("cut off");
    this.position = position;
  }

  /**
   * For elements that are read next. Each takes at least a byte: a length above what is left is a lie, and must not
   * allocate.
   */
  emptyList<T>(length: number): T[] {
    if (length > this.end - this.position) throw new DecodeError("cut off");
    // oxlint-disable-next-line unicorn/no-new-array -- of the right size: one that grows begins with room for seventeen
    return new Array<T>(length);
  }

  /** Refuses trailing bytes: they mean that writer and reader disagree. */
  expectDone(): void {
    if (!this.done) throw new DecodeError(`${this.end - this.position} bytes too many`);
  }
}
