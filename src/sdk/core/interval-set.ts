/** A compact set of integers that are mostly consecutive, and its encoding. */
import type { Reader, Writer } from "./bytes.ts";

/**
 * A set of non-negative integers that are mostly added in order, such as a client's sequence numbers. It stores
 * disjoint intervals, so a million consecutive numbers take one. The highest number alone would not be enough, because
 * protocols that order by conflict may execute a client's commands in any order (M. Whittaker, thesis, §5.2).
 */
export class IntervalSet {
  /** The highest interval has its own fields, because it is usually the only one. It is empty if the set is. */
  #first = 0;
  #last = -1;
  /** The other intervals, in the format of `intervals`, or null if there are none. */
  #lower: number[] | null = null;

  has(value: number): boolean {
    if (value > this.#last) return false;
    if (value >= this.#first) return true;
    const lower = this.#lower;
    if (lower === null) return false;
    const at = firstEndingAtOrAfter(lower, value);
    return at < lower.length && lower[at]! <= value;
  }

  /** Creates a set from a list in the format of `intervals`. */
  static of(intervals: readonly number[]): IntervalSet {
    const set = new IntervalSet();
    if (intervals.length === 0) return set;
    [set.#first, set.#last] = intervals.slice(-2) as [number, number];
    if (intervals.length > 2) set.#lower = intervals.slice(0, -2);
    return set;
  }

  /** The bounds first₀, last₀, first₁, last₁, … in ascending order. No two intervals are adjacent. */
  get intervals(): readonly number[] {
    return this.#last < this.#first ? [] : [...(this.#lower ?? []), this.#first, this.#last];
  }

  /** Adds a number. Returns false if it was already in the set. */
  add(value: number): boolean {
    if (value === this.#last + 1) {
      this.#last = value;
      return true;
    }
    if (value > this.#last) {
      if (this.#last >= this.#first) (this.#lower ??= []).push(this.#first, this.#last);
      this.#first = this.#last = value;
      return true;
    }
    return value < this.#first && this.#addBelow(value);
  }

  /** The highest number, or -1 if the set is empty. */
  get highest(): number {
    return this.#last;
  }

  /** The lowest non-negative integer that is not in the set. */
  get firstGap(): number {
    const [first, last] = this.#lower === null ? [this.#first, this.#last] : this.#lower;
    return first === 0 ? last! + 1 : 0;
  }

  get size(): number {
    let size = this.#last - this.#first + 1;
    for (let i = 0; this.#lower !== null && i < this.#lower.length; i += 2)
      size += this.#lower[i + 1]! - this.#lower[i]! + 1;
    return size;
  }

  #addBelow(value: number): boolean {
    const bounds = (this.#lower ??= []);
    const at = firstEndingAtOrAfter(bounds, value);
    if (at < bounds.length && bounds[at]! <= value) return false;
    const joinsBefore = at > 0 && bounds[at - 1] === value - 1;
    if (value === this.#first - 1) this.#first = joinsBefore ? bounds.splice(at - 2, 2)[0]! : value;
    else {
      const joinsAfter = at < bounds.length && bounds[at] === value + 1;
      if (joinsBefore && joinsAfter) bounds.splice(at - 1, 2);
      else if (joinsBefore) bounds[at - 1] = value;
      else if (joinsAfter) bounds[at] = value;
      else bounds.splice(at, 0, value, value);
    }
    if (bounds.length === 0) this.#lower = null;
    return true;
  }
}

/** Returns the index in `bounds` of the first interval whose last number is at least `value`. */
const firstEndingAtOrAfter = (bounds: readonly number[], value: number): number => {
  let low = 0;
  let high = bounds.length / 2;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (bounds[middle * 2 + 1]! < value) low = middle + 1;
    else high = middle;
  }
  return low * 2;
};

/** Encodes a list in the format of `IntervalSet.intervals`. */
export const writeIntervals = (writer: Writer, intervals: readonly number[]): void => {
  writer.uint(intervals.length);
  for (const bound of intervals) writer.uint(bound);
};

export const readIntervals = (reader: Reader): readonly number[] => {
  const intervals: number[] = [];
  for (let left = reader.uint(); left > 0; left--) intervals.push(reader.uint());
  return intervals;
};
