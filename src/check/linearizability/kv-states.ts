/** Maps the values of one key to the small integers that the search uses as states. */
import type { Value } from "../history.ts";
import { lost, type State } from "./model.ts";

/**
 * Only observed values matter. A value that is neither observed nor a prefix of an observed string is `lost`. So there
 * is at most one state per observed value or, with appends, per prefix that was reached. Growing strings are never
 * built.
 */
export class KvStates {
  readonly #exact = new Map<Value, State>();
  #count = lost + 1;

  /** With appends, the distinct observed strings. They are sorted, so those that share a prefix are adjacent. */
  readonly #sorted: readonly string[];
  readonly #appends: boolean;
  /** The length of the prefix that each string shares with the previous one. */
  readonly #shared: Int32Array;
  /** For each string, this holds the nearest ones on either side that share less with their predecessors. */
  readonly #lessBefore: Int32Array;
  readonly #lessAfter: Int32Array;
  /** For each prefix state, the range [low, high) of `#sorted` that starts with it, and its length. */
  readonly #low: number[] = [];
  readonly #high: number[] = [];
  readonly #length: number[] = [];
  readonly #prefixes = new Map<number, State>();

  constructor(observed: ReadonlySet<Value>, appends: boolean) {
    this.#appends = appends;
    this.#sorted = appends ? [...observed].filter((value) => typeof value === "string").sort() : [];
    this.#shared = new Int32Array(
      this.#sorted.map((text, i) => (i === 0 ? 0 : sharedLength(this.#sorted[i - 1]!, text))),
    );
    this.#lessBefore = nearestLess(this.#shared, -1);
    this.#lessAfter = nearestLess(this.#shared, 1);
    // A string can start to grow from an absent key, whether or not that was observed.
    if (appends) this.#exact.set(null, this.#count++);
    for (const value of observed) {
      if (!(appends && typeof value === "string") && !this.#exact.has(value)) this.#exact.set(value, this.#count++);
    }
  }

  /** All states are below this number. Appends create more states. */
  get count(): number {
    return this.#count;
  }

  /** The approximate memory of the states that appends created. */
  get bytes(): number {
    return this.#prefixes.size * 64;
  }

  of(value: Value): State {
    if (this.#appends && typeof value === "string") return this.#extend(0, this.#sorted.length, 0, value);
    return this.#exact.get(value) ?? lost;
  }

  /** Returns the last `length` characters of a state, or undefined if it is shorter or not a string. */
  ending(state: State, length: number): string | undefined {
    const end = this.#length[state];
    return end === undefined || end < length ? undefined : this.#sorted[this.#low[state]!]!.slice(end - length, end);
  }

  /** Returns the state of a string without its last `length` characters. */
  without(state: State, length: number): State {
    const end = this.#length[state]! - length;
    let low = this.#low[state]!;
    let high = this.#high[state]!;
    while (low > 0 && this.#shared[low]! >= end) low = Math.max(0, this.#lessBefore[low]!);
    while (high < this.#sorted.length && this.#shared[high]! >= end) high = this.#lessAfter[high]!;
    return this.#prefix(low, high, end);
  }

  append(state: State, text: string): State {
    if (state === lost) return lost;
    const low = this.#low[state];
    // A state that is not a prefix is an absent key, which counts as the empty string.
    return low === undefined ? this.of(text) : this.#extend(low, this.#high[state]!, this.#length[state]!, text);
  }

  /** Narrows the strings in [low, high), which share `length` characters, to those that continue with `text`. */
  #extend(low: number, high: number, length: number, text: string): State {
    if (low === high) return lost;
    const end = length + text.length;
    const sorted = this.#sorted;
    const next = (i: number): string => sorted[i]!.slice(length, end);
    // Usually all strings continue alike, except that the first may end here.
    const from = low + 1 < high && sorted[low]!.length === length && text !== "" ? low + 1 : low;
    if (next(from) === next(high - 1)) return next(from) === text ? this.#prefix(from, high, end) : lost;
    const first = lowerBound(from, high, (i) => next(i) < text);
    const last = lowerBound(first, high, (i) => next(i) === text);
    return first === last ? lost : this.#prefix(first, last, end);
  }

  #prefix(low: number, high: number, length: number): State {
    const key = low * 2 ** 30 + length; // V8's strings are shorter than 2^30
    let state = this.#prefixes.get(key);
    if (state === undefined) {
      state = this.#count++;
      this.#prefixes.set(key, state);
      this.#low[state] = low;
      this.#high[state] = high;
      this.#length[state] = length;
    }
    return state;
  }
}

/** Returns the first number in `low` … `high` for which `before` is false. */
const lowerBound = (low: number, high: number, before: (i: number) => boolean): number => {
  let from = low;
  let to = high;
  while (from < to) {
    const middle = (from + to) >>> 1;
    if (before(middle)) from = middle + 1;
    else to = middle;
  }
  return from;
};

/** Returns for each number the index of the nearest smaller one in `direction`, or the first index beyond that end. */
const nearestLess = (numbers: Int32Array, direction: 1 | -1): Int32Array => {
  const nearest = new Int32Array(numbers.length);
  const isInside = (i: number): boolean => i >= 0 && i < numbers.length;
  for (let i = direction === 1 ? numbers.length - 1 : 0; isInside(i); i -= direction) {
    let at = i + direction;
    while (isInside(at) && numbers[at]! >= numbers[i]!) at = nearest[at]!;
    nearest[i] = at;
  }
  return nearest;
};

const sharedLength = (a: string, b: string): number => {
  const limit = Math.min(a.length, b.length);
  let length = 0;
  while (length < limit && a.charCodeAt(length) === b.charCodeAt(length)) length++;
  return length;
};
