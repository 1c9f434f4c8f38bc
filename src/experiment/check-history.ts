/** Checks the history that a run's clients recorded, and explains why if the check is inconclusive. */
import type { HistoryOperation } from "../check/history.ts";
import { checkLinearizability } from "../check/linearizability/check.ts";
import { kv } from "../check/linearizability/kv.ts";
import { witnessText } from "../check/linearizability/witness-text.ts";
import { viewOf } from "../check/linearizability/witness-view.ts";
import { isCut, sampledFrom } from "../check/recorded-history.ts";
import { checkSequential, sequentialText } from "../check/sequential/check.ts";
import type { Violation } from "../check/violation.ts";
import type { ReadKind } from "../core/read-kind.ts";
import type { PlannedTransactions } from "../plan/transactions.ts";
import type { RunHistory } from "./outcome.ts";

export interface CheckedHistory {
  readonly history: RunHistory;
  readonly violations: readonly Violation[];
}

/** These settings of a run decide what its history must satisfy. */
export interface Promised {
  readonly readBy?: ReadKind | undefined;
  readonly transactions?: PlannedTransactions | undefined;
}

/** Time limits in ms. A sample gets less, because the user did not ask for that check. */
const timeout = 60_000;
const sampleTimeout = 5_000;
/** The memory limit in bytes. */
const memory = 2 ** 30;

/** Returns whether an operation observed anything. A history of writes alone is always linearizable. */
const observes = ({ f, returned }: HistoryOperation): boolean =>
  returned < Infinity && f !== "write" && f !== "delete" && f !== "append";

/**
 * Checks for linearizability or, with local reads, for sequential consistency. `invoked` counts all calls, including
 * those that failed.
 */
export const checkHistory = (
  operations: readonly HistoryOperation[],
  invoked: number,
  jsonLines: string,
  { readBy }: Promised = {},
): CheckedHistory => {
  const of = sampledFrom(jsonLines);
  const time = of === null ? timeout : sampleTimeout;
  const limits = { clock: () => performance.now(), deadline: performance.now() + time, memory };
  const keys = new Set(operations.flatMap(kv.keysIn(operations))).size;
  if (readBy === "local") {
    // In a truncated history, a read may have seen a write that is missing.
    const found = isCut(jsonLines) ? null : checkSequential(operations, limits);
    const undecided =
      found === null
        ? `there was room for ${invoked} operations`
        : found.sequential === "unknown"
          ? `the ${found.reason} for it did not suffice; paxbench check takes --timeout and --memory`
          : null;
    return {
      history: { linearizable: "unknown", jsonLines, operations: invoked, of, keys, undecided, witness: null },
      violations: found?.sequential === false ? [{ check: "reads", detail: sequentialText(found.witness) }] : [],
    };
  }
  const verdict = checkLinearizability(operations, kv, limits);
  const undecided =
    verdict.linearizable === "unknown"
      ? `${verdict.reason === "time" ? `${time / 1000} s` : "the memory for it"} did not suffice for ${verdict.keys.length} keys; ${of === null ? "paxbench check takes --timeout and --memory" : "--history takes more time"}`
      : verdict.linearizable && of === null && isCut(jsonLines)
        ? `there was room for ${invoked} operations, and nothing is known of later ones`
        : of !== null && !operations.some(observes)
          ? "a request of the load was still open when it ended; --history checks all"
          : null;
  const seen = {
    linearizable: undecided === null ? verdict.linearizable : ("unknown" as const),
    jsonLines,
    operations: invoked,
    of,
    keys,
    undecided,
  };
  if (verdict.linearizable !== false) return { history: { ...seen, witness: null }, violations: [] };
  return {
    history: { ...seen, witness: viewOf(verdict.witness, kv) },
    violations: [{ check: "linearizable", detail: witnessText(verdict.witness, kv).trim() }],
  };
};
