/** Tries the order that the store itself has reported, which needs neither a search nor its memory. */
import type { HistoryOperation, KeyOperation, Value } from "../history.ts";
import { isScanResult, stepsIn } from "../linearizability/kv-steps.ts";
import { kv } from "../linearizability/kv.ts";
import { isVersioned } from "../linearizability/versioned.ts";

/**
 * Returns the operations that returned in the order of their positions, if that preserves each client's order and explains
 * every result. Otherwise it returns null, which proves nothing. The writes of one position precede its reads.
 */
export const orderByPosition = (operations: readonly HistoryOperation[]): HistoryOperation[] | null => {
  const order = operations.filter(({ returned }) => returned < Infinity);
  if (order.every(({ position }) => position === undefined)) return null;
  order.sort(
    (a, b) => (a.position ?? 0) - (b.position ?? 0) || Number(isRead(a)) - Number(isRead(b)) || a.returned - b.returned,
  );

  const stepsOf = stepsIn(operations);
  const store = new Map<string, Value>();
  const apply = (step: KeyOperation): boolean => {
    const after = isVersioned(step) ? undefined : kv.apply(store.get(step.key) ?? null, step);
    if (after !== undefined) store.set(step.key, after as Value);
    return after !== undefined;
  };
  const lastCalls = new Map<number, number>();
  for (const operation of order) {
    const { client, called, mismatch } = operation;
    if (called < (lastCalls.get(client) ?? called) || (operation.f === "scan" && !isScanResult(operation))) return null;
    lastCalls.set(client, called);
    const steps = stepsOf(operation);
    if (!(mismatch && steps.length > 0 ? steps.some(apply) : steps.every(apply))) return null;
  }
  return order;
};

const isRead = ({ f, value }: HistoryOperation): boolean =>
  f === "txn" ? value.every((access) => access.f === "read") : f === "read" || f === "scan";
