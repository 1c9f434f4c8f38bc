/** Detects histories that no store could fail, so that a positive verdict on them is not mistaken for evidence. */
import type { Access, HistoryOperation } from "./history.ts";

/** Go records "" for a key that is absent. A successful cas has seen the value that it expected. */
const sawValue = ({ f, result }: Access): boolean => f === "cas" || (result !== null && result !== "");

const observes = (operation: HistoryOperation): boolean => {
  if (operation.f === "txn") return operation.value.some(sawValue);
  if (operation.f === "scan") return operation.result!.length > 0;
  // The reply to a versioned put depends on the puts before it.
  const sawVersion = (operation.version ?? 0) > 0 ? operation.reply === undefined : operation.reply === "ErrVersion";
  return sawVersion || sawValue(operation);
};

/** Returns the reason why a positive verdict on these operations proves nothing, or null if it does prove something. */
export const whyVacuous = (operations: readonly HistoryOperation[]): string | null => {
  if (operations.some((operation) => operation.returned < Infinity && observes(operation))) return null;
  return operations.some(({ returned }) => returned < Infinity)
    ? "no read saw a value"
    : "no operation returned a result";
};
