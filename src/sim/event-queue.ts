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

/** Events lie in blocks of eight. */
const blockBits = 3;
const block = 2 ** blockBits;
/** No place, and no block: block 0 is not used. */
const none = 0;

/**
 * Pending events in the order of (time, insertion): a hierarchical timing wheel (G. Varghese, T. Lauck, "Hashed and
 * hierarchical timing wheels", SOSP 1987). An event lies in the bucket of the highest digit in which its time differs
 * from `now`, and of that digit's value. As time comes to a bucket, its events move to those of lower digits; the
 * lowest have one instant each. Where a millisecond has no more than a block of them, they stay where they are, and are
 * put in order: most have not. Whatever is pending, an event moves twice at most, and once each 18 minutes before its
 * epoch.
 *
 * Nothing is allocated for an event. Those of a bucket lie side by side, eight to a block: where millions are pending
 * no cache holds them, but one that is looked at brings its neighbours.
 */
export class EventQueue {
  /** Of the event that `run` took last: the virtual time. */
  now: Micros = 0;

  #size = 0;
  /** Where the later epochs begin. */
  #epochEnd: Micros = epoch;
  /** By bucket: places of its first and its last event. */
  readonly #first = zeros(later + 1);
  readonly #last = zeros(later + 1);
  /** Which buckets of an epoch have something, a bit each; and by digit, which of those words are not 0. */
  readonly #filled = zeros(later / 32);
  readonly #filledWords = zeros(digits);

  /** By block: the one behind it, in a bucket or among those that are free. */
  readonly #next = zeros(1);
  #free = none;
  /**
   * By place. No typed array, and an array of their own: for half an hour times have 31 bits, and what comes out of a
   * plain array of such numbers V8 keeps as whole numbers, and makes no object of where it is handed on.
   */
  readonly #times = zeros(block);
  /** By place: kind, a and b. */
  readonly #numbers = zeros(3 * block);
  /** By place: actor and payload. */
  readonly #references: unknown[] = Array.from({ length: 2 * block }, () => undefined);

  /**
   * Places of a block whose millisecond has come, by time, `none` behind them; and who is next. What is scheduled since
   * comes after its equals.
   */
  readonly #due = zeros(block + 1);
  #dueAt = 0;

  get size(): number {
    return this.#size;
  }

  /** Time of the earliest event; Infinity when there is none. */
  get nextTime(): Micros {
    if (this.#size === 0) return Infinity;
    const due = this.#due[this.#dueAt]!;
    const bucket = this.#lowest();
    if (due === none) return this.#leastOf(bucket);
    const time = this.#times[due]!;
    return bucket < radix ? Math.min(time, this.#leastOf(bucket)) : time;
  }

  /** `time` is whole. */
  push(time: Micros, actor: Actor, kind: number, a = 0, b = 0, payload?: unknown): void {
    // Whole numbers of 31 bits pass with one look.
    if (time < this.now || (time | 0) !== time || (a | 0) !== a || (b | 0) !== b) this.#check(time, a, b);
    this.#size++;
    this.#put(time, actor, kind, a, b, payload);
  }

  #check(time: Micros, a: number, b: number): void {
    invariant(time >= this.now, "an event lies in the future, or in this instant");
    invariant(Number.isSafeInteger(time), "an event lies at a whole µs");
    invariant((a | 0) === a && (b | 0) === b, "an event's numbers have 32 bits");
  }

  /** Takes the earliest event and lets it happen. False when there is none before `end`. */
  run(end: Micros = Infinity): boolean {
    if (this.#size === 0) return false;
    const due = this.#due[this.#dueAt]!;
    let bucket = this.#lowest();
    let place = this.#first[bucket]!;
    if (due !== none) {
      const time = this.#times[due]!;
      if (bucket >= radix || time <= this.#times[place]!) {
        if (time >= end) return false;
        this.now = time;
        return this.#happen(this.#nextDue());
      }
    }
    // One that is alone happens from where it is.
    const alone = place === this.#last[bucket];
    const time = bucket < radix || alone ? this.#times[place]! : this.#leastOf(bucket);
    if (time >= end) return false;
    this.now = time;
    if (bucket === later) this.#epochEnd = (Math.floor(time / epoch) + 1) * epoch;
    if (bucket >= radix && !alone) {
      if (bucket < 2 * radix && place >> blockBits === this.#last[bucket]! >> blockBits) {
        this.#order(bucket);
        return this.#happen(this.#nextDue());
      }
      this.#spread(bucket);
      bucket = this.#bucketOf(time);
      place = this.#first[bucket]!;
    }
    this.#remove(bucket, place);
    return this.#happen(place);
  }

  /** What lies there has been taken out. */
  #happen(place: number): true {
    const kind = this.#numbers[3 * place]!;
    const a = this.#numbers[3 * place + 1]!;
    const b = this.#numbers[3 * place + 2]!;
    const actor = this.#references[2 * place] as Actor;
    const payload = this.#references[2 * place + 1];
    this.#references[2 * place + 1] = undefined; // what has happened is let go
    this.#size--;
    actor.handle(kind, a, b, payload);
    return true;
  }

  // --- Buckets. ---

  #bucketOf(time: Micros): number {
    if (time >= this.#epochEnd) return later;
    const difference = time ^ this.now; // of their lowest 32 bits: in one epoch the others are the same
    if (difference < radix) return time & (radix - 1);
    if (difference < radix * radix) return radix | ((time >> digitBits) & (radix - 1));
    return (2 * radix) | ((time >> (2 * digitBits)) & (radix - 1));
  }

  /** Of those that have something, the one with the earliest event. */
  #lowest(): number {
    for (let digit = 0; digit < digits; digit++) {
      const filledWords = this.#filledWords[digit]!;
      if (filledWords === 0) continue;
      const word = 32 * digit + lowestBit(filledWords);
      return 32 * word + lowestBit(this.#filled[word]!);
    }
    return later;
  }

  #leastOf(bucket: number): Micros {
    const last = this.#last[bucket]!;
    let place = this.#first[bucket]!;
    let least = this.#times[place]!;
    while (place !== last) {
      place = this.#behind(place);
      least = Math.min(least, this.#times[place]!);
    }
    return least;
  }

  /** Time has come to a bucket of one block, of the middle digit: it is empty now, and its events are due. */
  #order(bucket: number): void {
    const due = this.#due;
    const times = this.#times;
    const first = this.#first[bucket]!;
    const count = this.#last[bucket]! - first + 1;
    for (let i = 0; i < count; i++) {
      const time = times[first + i]!;
      let at = i;
      for (; at > 0 && times[due[at - 1]!]! > time; at--) due[at] = due[at - 1]!;
      due[at] = first + i;
    }
    due[count] = none;
    this.#dueAt = 0;
    this.#empty(bucket);
  }

  /**
   * Time has come to a bucket: each of its events moves to one of a lower digit, in order. One of a later epoch yet
   * comes back, behind them.
   */
  #spread(bucket: number): void {
    const last = this.#last[bucket]!;
    let place = this.#first[bucket]!;
    let moved: number;
    do {
      const at = 3 * place;
      const actor = this.#references[2 * place] as Actor;
      const payload = this.#references[2 * place + 1];
      this.#put(
        this.#times[place]!,
        actor,
        this.#numbers[at]!,
        this.#numbers[at + 1]!,
        this.#numbers[at + 2]!,
        payload,
      );
      this.#references[2 * place + 1] = undefined;
      moved = place;
      place = this.#remove(bucket, place);
    } while (moved !== last);
  }

  // --- Places. ---

  #put(time: Micros, actor: Actor, kind: number, a: number, b: number, payload: unknown): void {
    const bucket = this.#bucketOf(time);
    const last = this.#last[bucket]!;
    let place = last + 1;
    if (last === none) {
      place = this.#newBlock() << blockBits;
      this.#first[bucket] = place;
      if (bucket < later) {
        this.#filled[bucket >> 5]! |= 1 << bucket;
        this.#filledWords[bucket >> digitBits]! |= 1 << (bucket >> 5);
      }
    } else if ((place & (block - 1)) === 0) {
      const fresh = this.#newBlock();
      this.#next[last >> blockBits] = fresh;
      place = fresh << blockBits;
    }
    this.#last[bucket] = place;
    const low = time | 0; // of a number that was kept beside fractions, or Infinity, V8 would make the whole array one of fractions
    this.#times[place] = low === time ? low : time;
    this.#numbers[3 * place] = kind;
    this.#numbers[3 * place + 1] = a;
    this.#numbers[3 * place + 2] = b;
    this.#references[2 * place] = actor;
    this.#references[2 * place + 1] = payload;
  }

  /** The first of a bucket. Answers who is first then. */
  #remove(bucket: number, place: number): number {
    const isLast = place === this.#last[bucket];
    const behind = isLast ? none : this.#behind(place);
    if (isLast) this.#empty(bucket);
    this.#first[bucket] = behind;
    if (behind >> blockBits !== place >> blockBits) this.#release(place >> blockBits);
    return behind;
  }

  #nextDue(): number {
    const place = this.#due[this.#dueAt++]!;
    if (this.#due[this.#dueAt] === none) this.#release(place >> blockBits);
    return place;
  }

  #empty(bucket: number): void {
    this.#last[bucket] = none;
    const word = bucket >> 5;
    if (bucket < later && (this.#filled[word]! &= ~(1 << bucket)) === 0)
      this.#filledWords[bucket >> digitBits]! &= ~(1 << word);
  }

  #behind(place: number): number {
    return ((place + 1) & (block - 1)) === 0 ? this.#next[place >> blockBits]! << blockBits : place + 1;
  }

  #release(block: number): void {
    this.#next[block] = this.#free;
    this.#free = block;
  }

  #newBlock(): number {
    if (this.#free === none) return this.#addBlock();
    const fresh = this.#free;
    this.#free = this.#next[fresh]!;
    return fresh;
  }

  #addBlock(): number {
    this.#next.push(none);
    for (let i = 0; i < block; i++) {
      this.#times.push(0);
      this.#numbers.push(0, 0, 0);
      this.#references.push(undefined, undefined);
    }
    return this.#next.length - 1;
  }
}

const zeros = (length: number): number[] => Array.from({ length }, () => 0);

const lowestBit = (word: number): number => 31 - Math.clz32(word & -word);
