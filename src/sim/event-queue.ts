import { invariant } from "../core/assert.ts";
import type { Micros } from "../core/ids.ts";

/**
 * Whom events happen to. What `kind`, `a`, `b` and `payload` mean is the actor's own affair; the numbers are whole, of
 * 32 bits.
 */
export interface Actor {
  handle(kind: number, a: number, b: number, payload: unknown): void;
}

/**
 * Times are compared by digits of ten bits. Those of one epoch differ in the lowest three at most: epochs last 18
 * minutes.
 */
const digitBits = 10;
const radix = 1 << digitBits;
const digits = 3;
const epoch = 1 << (digits * digitBits);
/** The bucket of all that happens in later epochs. */
const later = digits * radix;

class Event {
  // Declared, so that V8 knows their types: a field that is defined holds `undefined` first.
  declare readonly time: Micros;
  declare readonly actor: Actor;
  declare readonly kind: number;
  declare readonly a: number;
  declare readonly b: number;
  declare readonly payload: unknown;
  /** Those of a bucket make a ring, in which the first follows the last. */
  declare next: Event;

  constructor(time: Micros, actor: Actor, kind: number, a: number, b: number, payload: unknown) {
    this.time = time;
    this.actor = actor;
    this.kind = kind;
    this.a = a;
    this.b = b;
    this.payload = payload;
    this.next = this;
  }
}

/**
 * Pending events in the order of (time, insertion): a hierarchical timing wheel (G. Varghese, T. Lauck, "Hashed and
 * hierarchical timing wheels", SOSP 1987). An event lies in the bucket of the highest digit in which its time differs
 * from `now`, and of that digit's value. As time comes to a bucket, its events move to those of lower digits; the
 * lowest have one instant each. Whatever is pending, an event moves twice at most, and once each 18 minutes before its
 * epoch.
 */
export class EventQueue {
  /** Of the event that `run` took last: the virtual time. */
  now: Micros = 0;

  #size = 0;
  /** Where the later epochs begin. */
  #epochEnd: Micros = epoch;
  /** By bucket: its last event. */
  readonly #lasts = filledWith<Event | null>(later + 1, null);
  /** Which buckets of an epoch have something, a bit each; and by digit, which of those words are not 0. */
  readonly #filled = filledWith(later / 32, 0);
  readonly #filledWords = filledWith(digits, 0);

  get size(): number {
    return this.#size;
  }

  /** Time of the earliest event; Infinity when there is none. */
  get nextTime(): Micros {
    return this.#size === 0 ? Infinity : leastOf(this.#lasts[this.#lowest()]!);
  }

  /** `time` is whole. */
  push(time: Micros, actor: Actor, kind: number, a = 0, b = 0, payload?: unknown): void {
    const low = time | 0;
    // Whole numbers of 31 bits pass with one look.
    if (time < this.now || low !== time || (a | 0) !== a || (b | 0) !== b) this.#check(time, a, b);
    this.#size++;
    // Of a number that was kept beside Infinity, V8 would make all times fractions.
    this.#put(new Event(low === time ? low : time, actor, kind, a, b, payload));
  }

  #check(time: Micros, a: number, b: number): void {
    invariant(time >= this.now, "an event lies in the future, or in this instant");
    invariant(Number.isSafeInteger(time), "an event lies at a whole µs");
    invariant((a | 0) === a && (b | 0) === b, "an event's numbers have 32 bits");
  }

  /** Takes the earliest event and lets it happen. False when there is none before `end`. */
  run(end: Micros = Infinity): boolean {
    if (this.#size === 0) return false;
    let bucket = this.#lowest();
    let last = this.#lasts[bucket]!;
    // One that is alone in a bucket of this epoch happens from where it is.
    while (bucket >= radix && (last.next !== last || bucket === later)) {
      if (!this.#spread(bucket, last, end)) return false;
      bucket = this.#lowest();
      last = this.#lasts[bucket]!;
    }
    const event = last.next;
    if (event.time >= end) return false;
    this.now = event.time;
    if (event === last) this.#empty(bucket);
    else last.next = event.next;
    event.next = event; // an old object that is dead would keep the young ones behind it alive
    this.#size--;
    event.actor.handle(event.kind, event.a, event.b, event.payload);
    return true;
  }

  #bucketOf(time: Micros): number {
    if (time >= this.#epochEnd) return later;
    const difference = time ^ this.now; // of their lowest 32 bits: in one epoch the others are the same
    if (difference < radix) return time & (radix - 1);
    if (difference < radix * radix) return radix | ((time >> digitBits) & (radix - 1));
    return (2 * radix) | ((time >> (2 * digitBits)) & (radix - 1));
  }

  /** Of those that have something, the one with the earliest event. */
  #lowest(): number {
    const filledWords = this.#filledWords;
    const digit = filledWords[0] !== 0 ? 0 : filledWords[1] !== 0 ? 1 : 2;
    if (filledWords[digit] === 0) return later;
    const word = (digit << 5) | lowestBit(filledWords[digit]!);
    return (word << 5) | lowestBit(this.#filled[word]!);
  }

  /**
   * Time comes to a bucket: each of its events moves to one of a lower digit, in order. One of a later epoch yet comes
   * back. False: all of them are at `end` or behind it, and nothing has changed.
   */
  #spread(bucket: number, last: Event, end: Micros): boolean {
    // Where one of them happens for sure, the beginning of the bucket will do for now, and nobody looks for the least.
    const inBucket = (1 << (digitBits * (bucket >> digitBits))) - 1;
    const time = bucket < later && last.time < end ? last.time - (last.time & inBucket) : leastOf(last);
    if (time >= end) return false;
    this.now = time;
    if (bucket === later) this.#epochEnd = (Math.floor(time / epoch) + 1) * epoch;
    this.#empty(bucket);
    let event = last.next;
    for (let moved = null; moved !== last;) {
      moved = event;
      event = event.next;
      this.#put(moved);
    }
    return true;
  }

  #put(event: Event): void {
    const bucket = this.#bucketOf(event.time);
    const last = this.#lasts[bucket] as Event | null;
    this.#lasts[bucket] = event;
    if (last !== null) {
      event.next = last.next;
      last.next = event;
      return;
    }
    event.next = event;
    if (bucket === later) return;
    this.#filled[bucket >> 5]! |= 1 << bucket;
    this.#filledWords[bucket >> digitBits]! |= 1 << (bucket >> 5);
  }

  #empty(bucket: number): void {
    this.#lasts[bucket] = null;
    const word = bucket >> 5;
    if (bucket < later && (this.#filled[word]! &= ~(1 << bucket)) === 0)
      this.#filledWords[bucket >> digitBits]! &= ~(1 << word);
  }
}

/** The earliest time in a ring. */
const leastOf = (last: Event): Micros => {
  let least = last.time;
  for (let event = last.next; event !== last; event = event.next) if (event.time < least) least = event.time;
  return least;
};

// oxlint-disable-next-line unicorn/no-new-array -- `Array.from` calls back for each, and many runs are short
const filledWith = <T>(length: number, value: T): T[] => new Array<T>(length).fill(value);

const lowestBit = (word: number): number => 31 - Math.clz32(word & ~(word - 1));
