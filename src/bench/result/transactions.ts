/** Summarizes the commits, aborts and retries of a run's transactions. */
import { noTransactions, type TransactionCounts, type TransactionEvent } from "../../cluster/measure/transactions.ts";

/**
 * The counts of the measured window. A run's `completed` and its throughput count every transaction that returned, also one whose
 * condition failed, and `commitsPerSec` only those that took effect.
 */
export interface TransactionResult extends Readonly<Omit<TransactionCounts, "writeCommits">> {
  readonly commitsPerSec: number;
  /** These two are absent in older results. */
  readonly writeCommits?: number;
  readonly writeCommitsPerSec?: number;
}

const transactionEvents = Object.keys(noTransactions) as readonly TransactionEvent[];

export const transactionResultOf = (
  counts: TransactionCounts,
  perSecond: (count: number) => number,
): TransactionResult => ({
  ...(Object.fromEntries(transactionEvents.map((event) => [event, counts[event]])) as TransactionCounts),
  commitsPerSec: perSecond(counts.commits),
  writeCommitsPerSec: perSecond(counts.writeCommits),
});

/** Each attempt ends in one of these three ways. */
export const attemptsOf = ({ commits, aborts, expiredReads }: TransactionResult): number =>
  commits + aborts + expiredReads;

/** Returns the fraction of attempts that were aborted, or null if there were none. */
export const abortRateOf = (counts: TransactionResult | undefined): number | null =>
  counts === undefined || attemptsOf(counts) === 0 ? null : counts.aborts / attemptsOf(counts);

/**
 * Above this fraction of the attempts, an event shapes the run's numbers. It is well below a half, because a workload that reads
 * before each conditional write has at most half of its attempts aborted.
 */
export const dominantShare = 0.25;

export const dominates = (event: Exclude<TransactionEvent, "writeCommits">, counts: TransactionResult): boolean =>
  counts[event] > dominantShare * attemptsOf(counts);
