/** Checks the transactions that the clients of a run recorded. */
import { UsageError } from "../../sdk/core/errors.ts";
import type { Micros } from "../../sdk/core/ids.ts";
import { checkHistory, guaranteeOf, whyUndecided } from "../check-history.ts";
import { defaultLimits, type Limits } from "../linearizability/limits.ts";
import { isCut, sampledFrom } from "../recorded-history.ts";
import type { Anomaly } from "./anomaly.ts";
import type { TransactionModel } from "./models.ts";
import { readTransactions } from "./reader.ts";
import type { Transactions } from "./transactions.ts";

export interface RunVerdict {
  /** Whether the transactions are strictly serializable. */
  readonly serializable: boolean | "unknown";
  /** One example of each anomaly. Its `summary` is one line. */
  readonly anomalies: readonly Anomaly[];
  /** The reason for "unknown", or else null. */
  readonly undecided: string | null;
}

const unknown = (undecided: string): RunVerdict => ({ serializable: "unknown", anomalies: [], undecided });

/**
 * Checks the JSON Lines of a `RecordedHistory` that began with an empty store. The invocation of a read-only
 * transaction counts as `staleness` earlier.
 */
export const checkRunTransactions = (
  jsonLines: string,
  model: TransactionModel,
  limits: Limits = defaultLimits,
  staleness: Micros = 0,
): RunVerdict => {
  if (jsonLines === "") return unknown("no transaction was invoked");
  if (sampledFrom(jsonLines) !== null) return unknown("the history is a sample; --history records all transactions");
  let history: Transactions;
  try {
    history = readTransactions(jsonLines, model);
  } catch (error) {
    if (error instanceof UsageError) return unknown(error.message);
    throw error;
  }
  const guarantee = guaranteeOf(model, "log", staleness);
  const verdict = checkHistory({ isCut: isCut(jsonLines), transactions: () => history }, guarantee, limits);
  return { serializable: verdict.holds, anomalies: verdict.anomalies!, undecided: whyUndecided(verdict) };
};
