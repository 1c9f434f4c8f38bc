/**
 * The store's hash table, in flat memory. A cell is an encoded key followed by its value. As objects, each entry would
 * be spread over half a dozen cache lines, and replicas that share a core would mostly miss the cache. Cells are
 * numbered from 0 as their keys first appear. A deleted key keeps its cell, so callers can use the number in place of
 * the key.
 */
import { BytePool } from "../../../sdk/core/byte-pool.ts";
import { copyBytes, Reader, Writer } from "../../../sdk/core/bytes.ts";
import { absent, type RequestTable } from "../../../sdk/core/request-table.ts";
import { readText, writeText } from "../../../sdk/core/text.ts";

/**
 * A cell has five words: the key's hash, its offset in units of 8 bytes, the key's length, the value's length or
 * `absent`, and the version.
 */
const wordsEach = 5;

/** The values that all stores of a thread return are copied into this pool. */
const copies = new BytePool();

const mixed = (hash: number, bits: number): number => {
  const product = Math.imul(hash ^ bits, 0x9e3779b1);
  return product ^ (product >>> 15);
};

/**
 * Hashes four bytes at a time. The first, second and last word may overlap, so that all keys of 4 to 12 bytes take the
 * same steps. The final round moves the last bytes into the low bits, which choose the slot. Without it, keys that
 * differ only in their last digits would crowd a few slots.
 */
export const hashOf = (bytes: Uint8Array, start: number, end: number): number => {
  let hash = 0;
  if (end - start < 4) for (let i = start; i < end; i++) hash = mixed(hash, bytes[i]!);
  else {
    const last = end - 4;
    hash = mixed(mixed(0, wordAt(bytes, start)), wordAt(bytes, Math.min(start + 4, last)));
    for (let i = start + 8; i < last; i += 4) hash = mixed(hash, wordAt(bytes, i));
    hash = mixed(hash, wordAt(bytes, last));
  }
  return mixed(hash, 0);
};

/** Returns `hashOf` four bytes or more. A view reads a word in one step, but pays off only for many keys. */
const hashIn = (view: DataView, start: number, end: number): number => {
  const last = end - 4;
  let hash = mixed(mixed(0, view.getInt32(start, true)), view.getInt32(Math.min(start + 4, last), true));
  for (let i = start + 8; i < last; i += 4) hash = mixed(hash, view.getInt32(i, true));
  return mixed(mixed(hash, view.getInt32(last, true)), 0);
};

const wordAt = (bytes: Uint8Array, at: number): number =>
  bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24);

/** Compares two ranges of four bytes or more, by the same words as `hashOf`. */
const areEqual = (a: DataView, atA: number, b: DataView, atB: number, length: number): boolean => {
  const last = length - 4;
  const second = Math.min(4, last);
  let differs = a.getInt32(atA, true) ^ b.getInt32(atB, true);
  differs |= a.getInt32(atA + second, true) ^ b.getInt32(atB + second, true);
  differs |= a.getInt32(atA + last, true) ^ b.getInt32(atB + last, true);
  for (let i = 8; i < last; i += 4) differs |= a.getInt32(atA + i, true) ^ b.getInt32(atB + i, true);
  return differs === 0;
};

/** Values up to this length are copied word by word, which costs less than a call into the runtime. */
const shortValue = 128;

/** Copies four bytes or more. */
const copyWords = (target: DataView, at: number, source: DataView, start: number, length: number): void => {
  const last = length - 4;
  for (let i = 0; i < last; i += 4) target.setInt32(at + i, source.getInt32(start + i, true), true);
  target.setInt32(at + last, source.getInt32(start + last, true), true);
};

/** The buffer doubles up to this size, so that a few values which keep changing their length do not cause constant compactions. */
const minBytes = 2 ** 15;

/** Rounds a length up to a multiple of 8. */
const rounded = (length: number): number => (length + 7) & ~7;

export interface Stored {
  readonly key: string;
  readonly value: Uint8Array;
}

export class Cells {
  /**
   * The slots of a hash table with linear probing, at most a quarter full, because each further probe reads another
   * cell. A slot has a cell's number plus 1, or 0 if it is free.
   */
  #slots = new Int32Array(64);
  #words = new Int32Array(16 * wordsEach);
  #count = 0;
  #bytes = new Uint8Array(1024);
  /** A view of `#bytes`, which is created on demand. */
  #view: DataView | null = null;
  #used = 0;
  readonly #key = new Writer();

  get count(): number {
    return this.#count;
  }

  /** The size of the buffer for keys and values. */
  get bytes(): number {
    return this.#bytes.length;
  }

  /** The part of that buffer which the keys and their present values take. */
  get liveBytes(): number {
    let live = 0;
    for (let cell = 0; cell < this.#count; cell++) live += this.#sizeOf(cell);
    return live;
  }

  of(key: string): number {
    const writer = this.#key.reset();
    writeText(writer, key);
    return this.#find(writer.bytes, 0, writer.length);
  }

  /** Reads an encoded key and returns its cell. Throws a `DecodeError`. */
  read(reader: Reader): number {
    const start = reader.position;
    reader.skip(reader.uint());
    return this.#find(reader.bytes, start, reader.position);
  }

  keyOf(cell: number): string {
    const start = this.#startOf(cell);
    return readText(new Reader(this.#bytes, start, start + this.#words[cell * wordsEach + 2]!));
  }

  /** Writes the key as `writeText` would. */
  writeKey(writer: Writer, cell: number): void {
    writer.raw(this.#bytes, this.#words[cell * wordsEach + 2], this.#startOf(cell));
  }

  has(cell: number): boolean {
    return this.#words[cell * wordsEach + 3] !== absent;
  }

  /** Returns a copy of the value in a shared buffer, or null if the key is absent. */
  get(cell: number): Uint8Array | null {
    const length = this.#words[cell * wordsEach + 3]!;
    return length === absent ? null : copies.part(this.#copy(cell, length), length);
  }

  /** Returns such a copy with `suffix` at its end. An absent key counts as empty. */
  extended(cell: number, suffix: Uint8Array): Uint8Array {
    const length = Math.max(0, this.#words[cell * wordsEach + 3]!);
    const start = this.#copy(cell, length, suffix.length);
    copyBytes(copies.bytes, start + length, suffix, 0, suffix.length);
    return copies.part(start, length + suffix.length);
  }

  /** Returns the value of a present key without copying it. The next write may change it. */
  view(cell: number): Uint8Array {
    const start = this.#startOf(cell) + this.#words[cell * wordsEach + 2]!;
    return this.#bytes.subarray(start, start + this.#words[cell * wordsEach + 3]!);
  }

  /** Returns whether the key has this value. Null stands for an absent key. */
  equals(cell: number, value: Uint8Array | null): boolean {
    if (value === null) return !this.has(cell);
    if (this.#words[cell * wordsEach + 3] !== value.length) return false;
    const start = this.#startOf(cell) + this.#words[cell * wordsEach + 2]!;
    for (let i = 0; i < value.length; i++) if (this.#bytes[start + i] !== value[i]) return false;
    return true;
  }

  /** Sets the value to `length` bytes of `source`, from `start`. */
  put(cell: number, source: Uint8Array, start = 0, length = source.length): void {
    const words = this.#words;
    const key = words[cell * wordsEach + 2]!;
    if (words[cell * wordsEach + 3] !== length) {
      if (this.#sizeOf(cell) !== rounded(key + length)) this.#move(cell, rounded(key + length));
      words[cell * wordsEach + 3] = length;
    }
    copyBytes(this.#bytes, this.#startOf(cell) + key, source, start, length);
  }

  /** Applies all rows, increments the versions of the keys that they write, and fills the state machine's columns. */
  applyTable(table: RequestTable): void {
    const { bytes, gets, keyStarts, keyEnds, valueStarts, valueLengths, cells, versions, count } = table;
    this.#guess(table);
    for (let row = 0; (row = this.#applyGuessed(table, row)) < count; row++) {
      const cell = (cells[row] = this.#find(bytes, keyStarts[row]!, keyEnds[row]!));
      if (gets[row] === 0) {
        this.put(cell, bytes, valueStarts[row], valueLengths[row]);
        this.written(cell);
      } else this.#enterValue(cell, table, row);
      versions[row] = this.versionOf(cell);
    }
  }

  delete(cell: number): void {
    this.#words[cell * wordsEach + 3] = absent;
  }

  /** Returns how often the key was written, modulo 2³². */
  versionOf(cell: number): number {
    return this.#words[cell * wordsEach + 4]! >>> 0;
  }

  written(cell: number): void {
    this.#words[cell * wordsEach + 4]!++;
  }

  /**
   * Writes the version and value of each key that is present or was ever written. With `canonical` their order does not
   * depend on the order in which the keys first appeared. The entries of `more` are written like keys that no client has
   * written, and must be absent here.
   */
  write(writer: Writer, canonical = false, more: readonly Stored[] = []): void {
    const all = new Uint32Array(this.#count);
    let count = 0;
    for (let cell = 0; cell < this.#count; cell++) if (this.has(cell) || this.versionOf(cell) > 0) all[count++] = cell;
    const used = all.subarray(0, count);
    const hashAt = (cell: number): number => this.#words[cell * wordsEach]!;
    if (canonical) used.sort((a, b) => hashAt(a) - hashAt(b) || (this.keyOf(a) < this.keyOf(b) ? -1 : 1));
    writer.uint(count + more.length);
    for (const { key, value } of more) {
      writeText(writer, key);
      writer.uint(0);
      writer.uint(value.length - absent);
      writer.raw(value);
    }
    for (const cell of used) {
      const start = this.#startOf(cell);
      const [key, value] = [this.#words[cell * wordsEach + 2]!, this.#words[cell * wordsEach + 3]!];
      writer.raw(this.#bytes, key, start); // The encoded key begins with its length.
      writer.uint(this.versionOf(cell));
      writer.uint(value - absent);
      if (value !== absent) writer.raw(this.#bytes, value, start + key);
    }
  }

  /**
   * Replaces the contents by what `write` wrote. Keys keep their cells. Snapshots of format 1 have neither `versions`
   * nor absent keys.
   */
  replace(reader: Reader, versions = true): void {
    for (let cell = 0; cell < this.#count; cell++) {
      this.delete(cell);
      this.#words[cell * wordsEach + 4] = 0;
    }
    if (this.#used > minBytes) this.#compact(0); // The new contents may be much smaller.
    for (let left = reader.uint(); left > 0; left--) {
      const cell = this.read(reader);
      if (versions) this.#words[cell * wordsEach + 4] = reader.uint();
      const length = reader.uint() + (versions ? absent : 0);
      if (length !== absent) this.put(cell, reader.bytes, reader.skip(length), length);
    }
  }

  // --- Internals. ---

  #startOf(cell: number): number {
    return this.#words[cell * wordsEach + 1]! * 8;
  }

  /** Enters the cell's value into a row that is a `get`. */
  #enterValue(cell: number, table: RequestTable, row: number): void {
    const length = (table.valueLengths[row] = this.#words[cell * wordsEach + 3]!);
    if (length === absent) return;
    table.valueStarts[row] = this.#copy(cell, length);
    table.found[row] = copies.bytes;
  }

  /** Copies the value, which has this length, into the pool, and returns its offset there. `room` more bytes follow it. */
  #copy(cell: number, length: number, room = 0): number {
    const at = copies.allocate(length + room);
    copyBytes(copies.bytes, at, this.#bytes, this.#startOf(cell) + this.#words[cell * wordsEach + 2]!, length);
    return at;
  }

  #sizeOf(cell: number): number {
    const value = this.#words[cell * wordsEach + 3]!;
    return rounded(this.#words[cell * wordsEach + 2]! + (value === absent ? 0 : value));
  }

  /** Enters the first cell with each key's hash, or -1. Cache misses overlap in loops this short. */
  #guess({ bytes, view, keyStarts, keyEnds, cells, count }: RequestTable): void {
    const slots = this.#slots;
    const words = this.#words;
    const mask = slots.length - 1;
    for (let row = 0; row < count; row++) {
      const start = keyStarts[row]!;
      const end = keyEnds[row]!;
      cells[row] = end - start < 4 ? hashOf(bytes, start, end) : hashIn(view, start, end);
    }
    for (let row = 0; row < count; row++) {
      const hash = cells[row]!;
      let slot = hash & mask;
      let cell = slots[slot]! - 1;
      while (cell >= 0 && words[cell * wordsEach] !== hash) cell = slots[(slot = (slot + 1) & mask)]! - 1;
      cells[row] = cell;
    }
  }

  /**
   * Does the work of `applyTable` from `first` on, as long as the guess is right, the value is short, and a put does not
   * change its length. Returns the first row that is left. Without this, saturated replicas need 10 to 20 % more CPU time.
   */
  #applyGuessed(table: RequestTable, first: number): number {
    const { bytes, view, gets, keyStarts, keyEnds, valueStarts, valueLengths, found, cells, versions, count } = table;
    const words = this.#words;
    const own = (this.#view ??= new DataView(this.#bytes.buffer));
    for (let row = first; row < count; row++) {
      const key = keyStarts[row]!;
      const keyBytes = keyEnds[row]! - key;
      const word = cells[row]! * wordsEach;
      if (word < 0 || words[word + 2] !== keyBytes) return row;
      const start = words[word + 1]! * 8;
      const length = words[word + 3]!;
      if (length < 4 || length > shortValue) return row;
      if (
        !(keyBytes < 4
          ? this.#holds(cells[row]!, bytes, key, key + keyBytes)
          : areEqual(own, start, view, key, keyBytes))
      )
        return row;
      if (gets[row] === 0) {
        if (valueLengths[row] !== length) return row;
        copyWords(own, start + keyBytes, view, valueStarts[row]!, length);
        words[word + 4]!++;
      } else {
        const at = (valueStarts[row] = copies.allocate(length));
        copyWords(copies.view, at, own, start + keyBytes, length);
        valueLengths[row] = length;
        if (found[row] !== copies.bytes) found[row] = copies.bytes;
      }
      versions[row] = words[word + 4]!;
    }
    return count;
  }

  /** Returns the cell of the encoded key in `bytes` from `start` to `end`, and creates it if necessary. */
  #find(bytes: Uint8Array, start: number, end: number): number {
    const hash = hashOf(bytes, start, end);
    const slots = this.#slots;
    const mask = slots.length - 1;
    let at = hash & mask;
    for (let cell = slots[at]! - 1; cell >= 0; cell = slots[at]! - 1) {
      if (this.#words[cell * wordsEach] === hash && this.#holds(cell, bytes, start, end)) return cell;
      at = (at + 1) & mask;
    }
    slots[at] = this.#count + 1;
    return this.#add(hash, bytes, start, end - start);
  }

  #holds(cell: number, bytes: Uint8Array, start: number, end: number): boolean {
    if (this.#words[cell * wordsEach + 2] !== end - start) return false;
    const own = this.#bytes;
    for (let i = start, at = this.#startOf(cell); i < end; i++, at++) if (own[at] !== bytes[i]) return false;
    return true;
  }

  #add(hash: number, bytes: Uint8Array, start: number, length: number): number {
    const at = this.#reserve(rounded(length));
    const cell = this.#count++;
    const words = this.#words;
    words[cell * wordsEach] = hash;
    words[cell * wordsEach + 1] = at / 8;
    words[cell * wordsEach + 2] = length;
    words[cell * wordsEach + 3] = absent;
    copyBytes(this.#bytes, at, bytes, start, length);
    if (this.#count * wordsEach === this.#words.length) this.#widen();
    return cell;
  }

  #move(cell: number, size: number): void {
    this.#words[cell * wordsEach + 3] = absent; // The value is about to be overwritten, so only the key moves.
    const at = this.#reserve(size);
    const start = this.#startOf(cell);
    this.#bytes.copyWithin(at, start, start + this.#words[cell * wordsEach + 2]!);
    this.#words[cell * wordsEach + 1] = at / 8;
  }

  /** Allocates `size` bytes and returns their offset. */
  #reserve(size: number): number {
    if (this.#used + size > this.#bytes.length) this.#compact(size);
    const at = this.#used;
    this.#used += size;
    return at;
  }

  /**
   * Moves to a buffer with twice the space that the contents and `size` more bytes need. It drops the space of moved
   * and deleted values if that is half of the contents or more.
   */
  #compact(size: number): void {
    const live = this.liveBytes;
    const old = this.#bytes;
    this.#view = null;
    const dense = 2 * live > this.#used;
    this.#bytes = new Uint8Array(
      Math.max(2 * ((dense ? this.#used : live) + size), Math.min(2 * old.length, minBytes)),
    );
    if (dense) return this.#bytes.set(old.subarray(0, this.#used));
    this.#used = 0;
    for (let cell = 0; cell < this.#count; cell++) {
      const start = this.#startOf(cell);
      const taken = this.#sizeOf(cell);
      this.#bytes.set(old.subarray(start, start + taken), this.#used);
      this.#words[cell * wordsEach + 1] = this.#used / 8;
      this.#used += taken;
    }
  }

  #widen(): void {
    const words = new Int32Array(2 * this.#words.length);
    words.set(this.#words);
    this.#words = words;
    const slots = (this.#slots = new Int32Array(2 * this.#slots.length));
    const mask = slots.length - 1;
    for (let cell = 0; cell < this.#count; cell++) {
      let at = words[cell * wordsEach]! & mask;
      while (slots[at] !== 0) at = (at + 1) & mask;
      slots[at] = cell + 1;
    }
  }
}
