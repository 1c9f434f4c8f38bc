import type { Micros } from "../sdk/core/ids.ts";
import type { HistoryOperation } from "./history.ts";

const onlyReads = ({ f, value }: HistoryOperation): boolean =>
  f === "txn" ? value.every((access) => access.f === "read") : f === "read" || f === "scan";

/**
 * Lets each read-only operation begin `staleness` earlier. A store with reads in the past promises that this history is
 * linearizable. The operations must have times, which agree with their order.
 */
export const backdated = (operations: readonly HistoryOperation[], staleness: Micros): readonly HistoryOperation[] => {
  if (staleness === 0) return operations;
  const returns = operations.filter(({ returned }) => returned < Infinity).sort((a, b) => a.returned - b.returned);
  let passed = 0;
  return operations
    .toSorted((a, b) => a.called - b.called)
    .map((operation) => {
      if (!onlyReads(operation)) return operation;
      const calledAt = operation.calledAt! - staleness * 1000;
      while (passed < returns.length && returns[passed]!.returnedAt! < calledAt) passed++;
      const lines = operation.lines ?? ([operation.called, operation.returned] as const);
      return { ...operation, called: (returns[passed - 1]?.returned ?? 0) + 0.5, calledAt, lines };
    });
};
