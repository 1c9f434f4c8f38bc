/** Detects histories that no store could fail, so that a positive verdict on them is not mistaken for evidence. */
import type { Access, HistoryOperation } from "./history.ts";

/** Go records "" for a key that is absent. A successful cas has seen the value that it expected. */
const sawValue = ({ f, result }: Access): boolean => f === "cas" || (result !== null && result !== "");

const observes = (operation: HistoryOperation): boolean => {
  // A store that holds nothing can refuse every cas.
  if (operation.mismatch) return false;
  if (operation.f === "txn") return operation.value.some(sawValue);
  if (operation.f === "scan") return operation.result!.length > 0;
  // The reply to a versioned put depends on the puts before it.
  const sawVersion = (operation.version ?? 0) > 0 ? operation.reply === undefined : operation.reply === "ErrVersion";
  return sawVersion || sawValue(operation);
};

/** Fewer operations may all overlap on purpose, as in an example. */
const minOverlapping = 5;

/**
 * Detects times that order nothing, because they are all equal, or because calls and returns have different units. A
 * real client waits for one operation before it starts the next.
 */
const allOverlap = (returned: readonly HistoryOperation[]): boolean => {
  const firstReturn = returned.reduce((first, operation) => Math.min(first, operation.returned), Infinity);
  return (
    returned.length >= minOverlapping &&
    returned.every(({ called }) => called < firstReturn) &&
    new Set(returned.map(({ client }) => client)).size < returned.length
  );
};

/** Returns the reason why a positive verdict on these operations proves nothing, or null if it does prove something. */
export const whyVacuous = (operations: readonly HistoryOperation[]): string | null => {
  const returned = operations.filter((operation) => operation.returned < Infinity);
  if (returned.length === 0) return "no operation returned a result";
  if (!returned.some(observes)) return "no read saw a value";
  return allOverlap(returned) ? "all operations overlap in time, even those of one process" : null;
};
