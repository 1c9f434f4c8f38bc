/** Counts how the operations of a history have ended, because a store that refuses one kind of them is consistent too. */
import type { ByKind, HistoryOperation } from "./history.ts";
import { initialProcess } from "./recorded-history.ts";
import type { Transactions } from "./serializability/transactions.ts";

export interface Outcomes {
  succeeded: number;
  /** These found that their condition did not hold. */
  mismatched: number;
  /** These ended in an error, and had no effect. */
  failed: number;
  unknown: number;
}

export type OperationCounts = Readonly<ByKind<Readonly<Outcomes>>>;

/** Fewer attempts may all fail by chance. */
const minAttempts = 5;

const none = (): Outcomes => ({ succeeded: 0, mismatched: 0, failed: 0, unknown: 0 });

/** `failures` counts the operations that the list leaves out. */
export const countOperations = (operations: readonly HistoryOperation[], failures: ByKind<number>): OperationCounts => {
  const counts: ByKind<Outcomes> = Object.fromEntries(
    Object.entries(failures).map(([kind, failed]) => [kind, { ...none(), failed }]),
  );
  for (const { f, client, returned, mismatch } of operations)
    if (client !== initialProcess)
      (counts[f] ??= none())[returned === Infinity ? "unknown" : mismatch ? "mismatched" : "succeeded"]++;
  return counts;
};

export const countTransactions = ({ outcome, mismatches }: Transactions): OperationCounts => {
  const txn = none();
  for (const each of outcome) txn[each === "ok" ? "succeeded" : each === "fail" ? "failed" : "unknown"]++;
  return { txn: { ...txn, mismatched: mismatches.length, failed: txn.failed - mismatches.length } };
};

/** Returns the number of operations that have a result to check. */
export const answeredIn = (counts: OperationCounts): number =>
  Object.values(counts).reduce((sum, { succeeded, mismatched }) => sum + succeeded + mismatched, 0);

/** Names the kinds that never succeeded, or returns null. With `answered` false, mismatches do not count as attempts. */
export const neverSucceeded = (counts: OperationCounts, { answered = true } = {}): string | null => {
  const kinds = Object.entries(counts).flatMap(([kind, { succeeded, ...others }]) => {
    const { mismatched, failed, unknown } = others;
    if (succeeded > 0 || (answered ? mismatched : 0) + failed + unknown < minAttempts) return [];
    const outcomes = Object.entries(others).flatMap(([name, count]) => (count === 0 ? [] : [`${count} ${name}`]));
    return [`no ${kind} succeeded (${outcomes.join(", ")})`];
  });
  return kinds.length === 0 ? null : kinds.join(", and ");
};
