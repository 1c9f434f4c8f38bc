import { invariant } from "../../sdk/core/assert.ts";
import type { Micros } from "../../sdk/core/ids.ts";

/** The receiver of events. It gives `kind`, `a`, `b` and `payload` their meaning; the numbers are 32-bit integers. */
export interface Actor {
  handle(kind: number, a: number, b: number, payload: unknown): void;
}

/** Times are compared by digits of ten bits. Within an epoch, which lasts 18 minutes, only the lowest three differ. */
const digitBits = 10;
const radix = 1 << digitBits;
const digits = 3;
const epoch = 1 << (digits * digitBits);
/** The bucket for the events of all later epochs. */
const later = digits * radix;

class Event {
  // The fields are only declared, because a defined field first holds `undefined`, and V8 would lose its type.
  declare readonly time: Micros;
  declare readonly actor: Actor;
  declare readonly kind: number;
  declare readonly a: number;
  declare readonly b: number;
  declare readonly payload: unknown;
  /** The events of a bucket form a ring, in which the first follows the last. */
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
 * Holds pending events in the order of time, then insertion. It is a hierarchical timing wheel (G. Varghese, T. Lauck,
 * "Hashed and hierarchical timing wheels", SOSP 1987). An event's bucket is given by the highest digit in which its
 * time differs from `now`, and by that digit's value. When time reaches a bucket, its events move to buckets of lower
 * digits, the lowest of which hold one instant each. However many are pending, an event moves at most twice within its
 * epoch, and once for each epoch before it.
 */
export class EventQueue {
  /** The virtual time, which is that of the latest event. */
  now: Micros = 0;

  #size = 0;
  #epochEnd: Micros = epoch;
  /** The last event of each bucket. */
  readonly #lasts = filledWith<Event | null>(later + 1, null);
  /** One bit for each bucket of the epoch that has events, and for each digit one bit for each such word that is not 0. */
  readonly #filled = filledWith(later / 32, 0);
  readonly #filledWords = filledWith(digits, 0);

  get size(): number {
    return this.#size;
  }

  /** The time of the earliest event, or Infinity if there is none. */
  get nextTime(): Micros {
    return this.#size === 0 ? Infinity : earliestOf(this.#lasts[this.#lowest()]!);
  }

  /** `time` must be a whole number. */
  push(time: Micros, actor: Actor, kind: number, a = 0, b = 0, payload?: unknown): void {
    const low = time | 0;
    // Whole numbers of 31 bits need no further check.
    if (time < this.now || low !== time || (a | 0) !== a || (b | 0) !== b) this.#check(time, a, b);
    this.#size++;
    // A time that was stored beside Infinity is a double, and V8 would then store all times as doubles.
    this.#put(new Event(low === time ? low : time, actor, kind, a, b, payload));
  }

  #check(time: Micros, a: number, b: number): void {
    invariant(time >= this.now, "an event lies in the future, or in this instant");
    invariant(Number.isSafeInteger(time), "an event lies at a whole µs");
    invariant((a | 0) === a && (b | 0) === b, "an event's numbers have 32 bits");
  }

  /** Hands the earliest event to its actor. Returns false if there is none before `end`. */
  run(end: Micros = Infinity): boolean {
    if (this.#size === 0) return false;
    let bucket = this.#lowest();
    let last = this.#lasts[bucket]!;
    // An event that is alone in a bucket of this epoch need not move first.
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
    event.next = event; // A dead object in the old generation would keep young ones alive.
    this.#size--;
    event.actor.handle(event.kind, event.a, event.b, event.payload);
    return true;
  }

  #bucketOf(time: Micros): number {
    if (time >= this.#epochEnd) return later;
    const difference = time ^ this.now; // Within an epoch only the lowest 32 bits differ.
    if (difference < radix) return time & (radix - 1);
    if (difference < radix * radix) return radix | ((time >> digitBits) & (radix - 1));
    return (2 * radix) | ((time >> (2 * digitBits)) & (radix - 1));
  }

  /** Returns the bucket that has the earliest event. */
  #lowest(): number {
    const filledWords = this.#filledWords;
    const digit = filledWords[0] !== 0 ? 0 : filledWords[1] !== 0 ? 1 : 2;
    if (filledWords[digit] === 0) return later;
    const word = (digit << 5) | lowestBit(filledWords[digit]!);
    return (word << 5) | lowestBit(this.#filled[word]!);
  }

  /**
   * Advances time to a bucket, and moves its events to lower digits, in order. Those of a still later epoch return to
   * it. Returns false, and changes nothing, if no event is before `end`.
   */
  #spread(bucket: number, last: Event, end: Micros): boolean {
    // If one of them is certain to run, the bucket's beginning will do as the time, which saves the search for the
    // earliest.
    const inBucket = (1 << (digitBits * (bucket >> digitBits))) - 1;
    const time = bucket < later && last.time < end ? last.time - (last.time & inBucket) : earliestOf(last);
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

/** Returns the earliest time in a ring. */
const earliestOf = (last: Event): Micros => {
  let earliest = last.time;
  for (let event = last.next; event !== last; event = event.next) if (event.time < earliest) earliest = event.time;
  return earliest;
};

// oxlint-disable-next-line unicorn/no-new-array -- `Array.from` calls back for each, and many runs are short
const filledWith = <T>(length: number, value: T): T[] => new Array<T>(length).fill(value);

const lowestBit = (word: number): number => 31 - Math.clz32(word & ~(word - 1));
