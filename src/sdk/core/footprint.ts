/**
 * Computes the footprint of a command: the hashed keys of its operations, and whether they only read. A protocol sees
 * nothing else of them.
 */
import { everyKey, keyOf, type Command, type Key } from "./command.ts";
import { isReadOnly, skipOperation, type Operation, type Touched } from "./operation.ts";
import type { Reader } from "./bytes.ts";

/** Reports a decoded operation's keys to `touched`, as `skipOperation` does for an encoded one. */
export const showTouched = (operation: Operation, touched: Touched): void => {
  if (operation.type === "scan") touched.touchEveryKey(true);
  else if (operation.type === "txn")
    for (const each of operation.operations) touched.touch(keyOf(each.key), isReadOnly(each));
  else touched.touch(keyOf(operation.key), isReadOnly(operation));
};

export class Footprint implements Touched {
  /** This may contain duplicates. */
  #keys: Key[] = [];
  /** A write that shares a command with a scan conflicts with everything. */
  #everyKey = false;
  #readOnly = true;

  add(operation: Operation): void {
    showTouched(operation, this);
  }

  /** Is like `add`, for an encoded operation. Throws a `DecodeError`. */
  addEncoded(reader: Reader): void {
    skipOperation(reader, this);
  }

  touch(key: Key, readOnly: boolean): void {
    this.#add(key);
    this.#readOnly &&= readOnly;
  }

  touchEveryKey(readOnly: boolean): void {
    this.#everyKey = true;
    this.#readOnly &&= readOnly;
  }

  /** Returns the footprint of all operations that were added, and resets it. */
  take(): Pick<Command, "keys" | "readOnly"> {
    const footprint = { keys: this.#everyKey ? [everyKey] : sortedUnique(this.#keys), readOnly: this.#readOnly };
    this.#keys = [];
    this.#everyKey = false;
    this.#readOnly = true;
    return footprint;
  }

  #add(key: Key): void {
    if (this.#keys.length > 0) this.#keys.push(key);
    else this.#keys = [key]; // Many commands have one key, and `push` would allocate spare capacity.
  }
}

/** `sortedByBuckets` reuses these buffers. */
let [bucketEnds, byBucket] = [new Int32Array(0), new Uint32Array(0)];

/**
 * Returns a buffer that begins with the sorted keys. Keys are hashes, so a bucket sort by their highest bits leaves
 * them almost sorted, in a third of the time of a comparison sort. Equal keys cost nothing. If different keys crowd a
 * bucket, it falls back to an ordinary sort.
 */
const sortedByBuckets = (keys: readonly Key[]): Uint32Array => {
  const shift = Math.clz32(keys.length) - 2;
  const buckets = 2 ** (31 - shift);
  if (bucketEnds.length < buckets) [bucketEnds, byBucket] = [new Int32Array(buckets), new Uint32Array(buckets)];
  const ends = bucketEnds.fill(0, 0, buckets);
  const sorted = byBucket;
  for (let i = 0; i < keys.length; i++) ends[keys[i]! >>> shift]!++;
  for (let bucket = 1; bucket < buckets; bucket++) ends[bucket]! += ends[bucket - 1]!;
  for (let i = 0; i < keys.length; i++) sorted[--ends[keys[i]! >>> shift]!] = keys[i]!;
  for (let i = 1, moves = 0; i < keys.length; i++) {
    const key = sorted[i]!;
    let at = i;
    for (; at > 0 && sorted[at - 1]! > key; at--) sorted[at] = sorted[at - 1]!;
    sorted[at] = key;
    if ((moves += i - at) > 4 * keys.length) return sorted.subarray(0, keys.length).sort();
  }
  return sorted;
};

/** Sorts the keys and removes duplicates, in place. */
const sortedUnique = (keys: Key[]): readonly Key[] => {
  if (keys.length < 2) return keys;
  const sorted = sortedByBuckets(keys);
  let count = 0;
  for (let i = 0; i < keys.length; i++) if (i === 0 || sorted[i] !== sorted[i - 1]) keys[count++] = sorted[i]! | 0;
  while (keys.length > count) keys.pop();
  return keys;
};
