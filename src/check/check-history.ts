/**
 * Chooses the checkers for a history, and says what their verdict rests on. `run`, `fuzz` and `check` all come here, and
 * differ only in their limits.
 */
import type { Micros } from "../sdk/core/ids.ts";
import type { ReadKind } from "../sdk/core/read-kind.ts";
import { backdated } from "./backdated.ts";
import type { ByKind, HistoryOperation, Value } from "./history.ts";
import { checkLinearizability } from "./linearizability/check.ts";
import { kv, kvWith } from "./linearizability/kv.ts";
import type { Limits } from "./linearizability/limits.ts";
import type { Callers } from "./linearizability/callers.ts";
import { witnessText } from "./linearizability/witness-text.ts";
import type { Witness } from "./linearizability/witness.ts";
import {
  answeredIn,
  countOperations,
  countTransactions,
  neverSucceeded,
  type OperationCounts,
} from "./operation-counts.ts";
import { checkScansContinue } from "./scans.ts";
import { checkSequential, sequentialText, type SequentialWitness } from "./sequential/check.ts";
import type { Anomaly } from "./serializability/anomaly.ts";
import { checkTransactions } from "./serializability/check.ts";
import type { IsolationLevel, TransactionModel } from "./serializability/models.ts";
import { anomalyText } from "./serializability/text.ts";
import type { Transactions } from "./serializability/transactions.ts";
import { whyVacuous } from "./vacuous.ts";
import type { CheckName, Violation } from "./violation.ts";

/** Says what a store promises its clients. A read-only operation counts as having begun `staleness` µs earlier. */
export type Guarantee = { readonly staleness: Micros } & (
  | { readonly model: "kv"; readonly consistency: "linearizable" | "sequential" }
  | { readonly model: TransactionModel; readonly consistency: IsolationLevel }
);

/** Returns the guarantee of a run, from its workload's model and its kind of read. */
export const guaranteeOf = (model?: TransactionModel, readBy?: ReadKind, staleness: Micros = 0): Guarantee => {
  if (readBy === "local") return { model: "kv", consistency: "sequential", staleness };
  if (model === undefined) return { model: "kv", consistency: "linearizable", staleness };
  return { model, consistency: "strict-serializable", staleness };
};

/** Represents a history, which must be readable in the form that the guarantee's model takes. Only that form is asked for. */
export interface History {
  /** This is true if the recording ended at its size limit. */
  readonly isCut: boolean;
  /** This is true if the clients may be other than ours, which need not continue a scan that has ended at its bound. */
  readonly isForeign?: boolean;
  operations?(): { readonly operations: readonly HistoryOperation[]; readonly failures: ByKind<number> };
  transactions?(model: TransactionModel): Transactions;
}

/** Says what a checker has found. */
export interface Found {
  readonly violations: readonly Violation[];
  /** These fields hold the limit that has stopped the search, and the keys that it has left undecided. */
  readonly limit?: "time" | "memory" | "invocations" | undefined;
  readonly undecidedKeys?: readonly string[];
  /** This says why the absence of a violation proves nothing. */
  readonly provesNothing?: string | null | undefined;
  /** This is the violation in the checker's own terms. */
  readonly witness?: Witness<HistoryOperation>;
  readonly cycle?: SequentialWitness;
  readonly anomalies?: readonly Anomaly[];
  /** See `MachineVerdict.exceptions`. */
  readonly exceptions?: string | null;
}

export interface HistoryVerdict extends Found {
  /** This is the check of a run that the guarantee stands for. */
  readonly check: CheckName;
  readonly holds: boolean | "unknown";
  /** This is the number of operations that the verdict rests on. It is 0 unless the guarantee holds. */
  readonly examined: number;
  readonly counts: OperationCounts;
  readonly provesNothing: string | null;
}

/** Checks the commands of a user's state machine, which is its own model. */
export type MachineChecker = (operations: readonly HistoryOperation[], inRealTime: boolean) => Found;

export interface CheckOptions {
  readonly callers?: Callers | undefined;
  readonly machine?: MachineChecker | undefined;
  /** A counterexample shows this value in place of an absent key. */
  readonly initial?: Value;
  /** Receives the order that was found for the operations of a key-value store. */
  readonly onOrder?: ((order: HistoryOperation[]) => void) | undefined;
}

export const checkHistory = (
  history: History,
  guarantee: Guarantee,
  limits: Limits,
  options: CheckOptions = {},
): HistoryVerdict => {
  const found = search(history, guarantee, limits, options);
  const { violations, limit, counts } = found;
  const verdict = { ...found, check: checkOf(guarantee), examined: 0, provesNothing: null };
  if (violations.length > 0) return { ...verdict, holds: false };
  if (limit !== undefined) return { ...verdict, holds: "unknown" };
  const examined = answeredIn(counts);
  const provesNothing = history.isCut
    ? `there was room for ${examined} operations, and nothing is known of later ones`
    : (neverSucceeded(counts, { answered: false }) ?? found.provesNothing ?? null);
  return provesNothing === null
    ? { ...verdict, holds: true, examined }
    : { ...verdict, holds: "unknown", provesNothing };
};

/** Returns the reason for "unknown", or null for any other verdict. */
export const whyUndecided = ({ limit, provesNothing }: HistoryVerdict): string | null =>
  limit === undefined
    ? provesNothing
    : `the ${limit} for it did not suffice; paxbench check takes --timeout and --memory`;

export const checkOf = ({ consistency, staleness }: Guarantee): CheckName => {
  if (consistency === "sequential") return "reads";
  return consistency === "linearizable" && staleness === 0 ? "linearizable" : "serializable";
};

const search = (
  history: History,
  guarantee: Guarantee,
  limits: Limits,
  { machine, onOrder, callers, initial = null }: CheckOptions,
): Found & Pick<HistoryVerdict, "counts"> => {
  const violated = (detail: string): Violation[] => [{ check: checkOf(guarantee), detail: detail.trim() }];
  if (guarantee.model !== "kv") {
    // The graph of dependencies takes linear time, where the search for a linearization may take exponential time.
    const transactions = history.transactions!(guarantee.model);
    const { anomalies, reason, provesNothing } = checkTransactions(transactions, { ...guarantee, limits });
    const violations = anomalies.flatMap((anomaly) => violated(anomalyText(anomaly)));
    return { counts: countTransactions(transactions), violations, anomalies, limit: reason, provesNothing };
  }

  const { operations, failures } = history.operations!();
  const counts = countOperations(operations, failures);
  const inRealTime = guarantee.consistency === "linearizable";
  if (machine !== undefined) return { counts, ...machine(operations, inRealTime) };
  const [shortScan] = history.isForeign === true ? [] : checkScansContinue(operations);
  if (shortScan !== undefined) return { counts, violations: violated(shortScan.detail) };
  const nothing = { counts, violations: [], provesNothing: whyVacuous(operations) };

  if (inRealTime) {
    const found = checkLinearizability(backdated(operations, guarantee.staleness), kv, limits, onOrder);
    if (found.linearizable === true) return nothing;
    if (found.linearizable === "unknown") return { ...nothing, limit: found.reason, undecidedKeys: found.keys };
    return {
      counts,
      violations: violated(witnessText(found.witness, kvWith(initial), callers)),
      witness: found.witness,
    };
  }
  // Without real time, a read may be ordered after a write that a cut history lacks.
  if (history.isCut) return nothing;
  const found = checkSequential(operations, limits, onOrder);
  if (found.sequential === true) return nothing;
  if (found.sequential === "unknown") return { ...nothing, limit: found.reason };
  return { counts, violations: violated(sequentialText(found.witness)), cycle: found.witness };
};
