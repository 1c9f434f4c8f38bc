/** Interns keys as small integers, so that the checkers can keep their per-key data in flat arrays. */
import { Reader, Writer } from "../sdk/core/bytes.ts";
import { readText, writeText } from "../sdk/core/text.ts";

/** A slot has two words: the key's hash, and the offset of its entry plus 1, which is 0 in a free slot. */
const slotWords = 2;
/** An entry has the key's number, the length of its UTF-8 encoding, and those bytes, four in each word. */
const [numberAt, lengthAt, bytesAt] = [0, 1, 2];

const mixed = (word: number): number => {
  const product = Math.imul(word, 0x85ebca6b);
  return product ^ (product >>> 15);
};

const wordsOf = (length: number): number => bytesAt + ((length + 3) >> 2);

/**
 * Numbers keys from 0, in the order in which they appear. A `Map` of many strings would follow several pointers per
 * lookup, and the garbage collector would visit every key. The store has its own table, because a bug in a shared one
 * would be invisible to the checkers.
 */
export class KeyNumbers {
  /** A hash table with linear probing, at most half full. */
  #slots = new Int32Array(16 * slotWords);
  /** A lookup writes its key after the used entries, where it stays if it is new. */
  #entries = new Int32Array(16);
  #used = 0;
  /** The offset of each key's entry, by number. */
  readonly #starts: number[] = [];

  get count(): number {
    return this.#starts.length;
  }

  of(key: string): number {
    const { length } = key;
    const entries = this.#reserve(length);
    const start = this.#used + bytesAt;
    for (let i = 0, word = 0; i < length; i++) {
      const code = key.charCodeAt(i);
      if (code >= 128) return this.read(encoded(key));
      entries[start + (i >> 2)] = word = (word << 8) | code;
    }
    return this.#find(length);
  }

  /** Reads a key in its wire encoding, and returns its number. May throw a `DecodeError`. */
  read(reader: Reader): number {
    const length = reader.uint();
    const from = reader.skip(length);
    const { bytes } = reader;
    const entries = this.#reserve(length);
    const start = this.#used + bytesAt;
    for (let i = 0, word = 0; i < length; i++) entries[start + (i >> 2)] = word = (word << 8) | bytes[from + i]!;
    return this.#find(length);
  }

  keyOf(number: number): string {
    const entry = this.#entries.subarray(this.#starts[number]);
    const length = entry[lengthAt]!;
    const writer = new Writer();
    writer.uint(length);
    // The last byte that a word has got is its lowest.
    for (let i = 0; i < length; i++) writer.byte(entry[bytesAt + (i >> 2)]! >> (8 * (Math.min(i | 3, length - 1) - i)));
    return readText(new Reader(writer.copy()));
  }

  /** Returns the entries, with room for a key of this length. */
  #reserve(length: number): Int32Array {
    const needed = this.#used + wordsOf(length);
    if (needed <= this.#entries.length) return this.#entries;
    const larger = new Int32Array(2 * needed);
    larger.set(this.#entries);
    return (this.#entries = larger);
  }

  /** Returns the number of the key whose bytes follow the used entries. */
  #find(length: number): number {
    const entries = this.#entries;
    const own = this.#used;
    const words = wordsOf(length);
    let hash = (entries[own + lengthAt] = length);
    for (let i = bytesAt; i < words; i++) hash = mixed(hash ^ entries[own + i]!);
    hash = mixed(hash);
    const slots = this.#slots;
    const mask = slots.length - 1;
    let at = (hash << 1) & mask;
    for (; slots[at + 1] !== 0; at = (at + slotWords) & mask) {
      if (slots[at] !== hash) continue;
      const other = slots[at + 1]! - 1;
      let i = lengthAt;
      while (i < words && entries[other + i] === entries[own + i]) i++;
      if (i === words) return entries[other + numberAt]!;
    }
    const number = (entries[own + numberAt] = this.#starts.push(own) - 1);
    this.#used += words;
    slots[at] = hash;
    slots[at + 1] = own + 1;
    if (2 * slotWords * this.count > mask) this.#grow();
    return number;
  }

  #grow(): void {
    const old = this.#slots;
    const slots = (this.#slots = new Int32Array(2 * old.length));
    const mask = slots.length - 1;
    for (let from = 0; from < old.length; from += slotWords) {
      if (old[from + 1] === 0) continue;
      let at = (old[from]! << 1) & mask;
      while (slots[at + 1] !== 0) at = (at + slotWords) & mask;
      slots[at] = old[from]!;
      slots[at + 1] = old[from + 1]!;
    }
  }
}

const scratch = new Writer();

const encoded = (key: string): Reader => {
  writeText(scratch.reset(), key);
  return new Reader(scratch.bytes);
};
