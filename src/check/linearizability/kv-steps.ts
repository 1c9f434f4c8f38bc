/** Splits transactions and scans into steps on single keys. */
import type { Access, HistoryOperation, KeyOperation, ScanOperation, TxnOperation } from "../history.ts";

export const isOnOneKey = (operation: HistoryOperation): operation is KeyOperation =>
  operation.f !== "scan" && operation.f !== "txn";

/**
 * Returns the `cas` operations of a mismatch, of which at least one found another value. It returns none if the mismatch
 * says nothing about the store: before it has returned, or if it may have compared one of its own writes.
 */
export const conditionsOf = (operation: KeyOperation | TxnOperation): readonly Access[] => {
  if (operation.returned === Infinity) return [];
  if (operation.f !== "txn") return [operation];
  const written = new Set<string>();
  for (const { f, key } of operation.value) {
    if (f === "cas" && written.has(key)) return [];
    if (f !== "read") written.add(key);
  }
  return operation.value.filter(({ f }) => f === "cas");
};

/**
 * Returns a function that splits an operation into single-key steps, which must be taken atomically and in order. For
 * an operation with an unknown outcome it returns only the steps that have an effect. The steps of a mismatch are
 * alternatives: one of them must be possible.
 *
 * A scan reads every key of the history in its range, and those missing from its result were absent. If it reached its
 * limit, the range ends at its last key.
 */
export const stepsIn = (
  operations: readonly HistoryOperation[],
): ((operation: HistoryOperation) => readonly KeyOperation[]) => {
  const keys = operations.some(({ f }) => f === "scan") ? keysIn(operations) : [];
  return (operation) => {
    if (isOnOneKey(operation)) return [operation];
    const { client, called, returned, calledAt, returnedAt } = operation;
    const call = { client, called, returned, calledAt, returnedAt };
    if (operation.f === "txn") {
      if (operation.mismatch) return conditionsOf(operation).map((access) => ({ ...call, ...access, mismatch: true }));
      const accesses = returned < Infinity ? operation.value : operation.value.filter(({ f }) => f !== "read");
      return accesses.map((access) => ({ ...call, ...access }));
    }
    if (returned === Infinity || operation.result === null) return [];
    const seen = new Map(operation.result);
    const inRange = rangeOf(operation, keys).filter((key) => !seen.has(key));
    const read = { ...call, f: "read", value: null, expected: null } as const;
    return [
      ...inRange.map((key) => ({ ...read, key, result: null })),
      ...operation.result.map(([key, result]) => ({ ...read, key, result })),
    ];
  };
};

/** Returns whether a scan's result is well-formed: distinct keys in its range, in order, and within its limit. */
export const isScanResult = (scan: ScanOperation): boolean => {
  const { value: limit, result } = scan;
  const isInPlace = (key: string, i: number): boolean => covers(scan, key) && (i === 0 || result![i - 1]![0] < key);
  return result === null || (result.length <= limit && result.every(([key], i) => isInPlace(key, i)));
};

/** Returns whether the key lies within the scan's bounds. */
export const covers = ({ key: start, end }: ScanOperation, key: string): boolean =>
  start <= key && (end === undefined || key < end);

/** Returns those of the sorted `keys` that the scan saw, or saw to be absent. */
const rangeOf = (
  { key: start, end, value: limit, result }: ScanOperation,
  keys: readonly string[],
): readonly string[] => {
  if (limit === 0) return [];
  const bound = end === undefined ? keys.length : firstFrom(keys, end);
  const reached = result!.length < limit ? bound : firstFrom(keys, result!.at(-1)![0]) + 1;
  return keys.slice(firstFrom(keys, start), Math.min(bound, reached));
};

/** Returns all keys of a history, sorted. */
const keysIn = (operations: readonly HistoryOperation[]): string[] => {
  const keys = new Set<string>();
  for (const operation of operations) {
    if (operation.f === "txn") for (const { key } of operation.value) keys.add(key);
    else if (operation.f !== "scan") keys.add(operation.key);
    else if (operation.result !== null) for (const [key] of operation.result) keys.add(key);
  }
  // The default sort compares UTF-16 code units, as `<` does.
  return [...keys].sort();
};

/** Returns the index of the first key in `sorted` that is not less than `key`. */
const firstFrom = (sorted: readonly string[], key: string): number => {
  let [from, to] = [0, sorted.length];
  while (from < to) {
    const middle = (from + to) >>> 1;
    if (sorted[middle]! < key) from = middle + 1;
    else to = middle;
  }
  return from;
};
