/** Clients keep these counters in a run with transactions. Every operation is a transaction, even if it has one key. */
export const noTransactions = {
  /** The transactions that took effect, read-only ones included, and those of them that had keys in several ranges. */
  commits: 0,
  crossGroup: 0,
  /** The attempts that ended without effect, because a condition failed or because another transaction aborted them. */
  aborts: 0,
  /** The attempts that were made again, after such an abort by another transaction or after an expired read. */
  retries: 0,
  /** The attempts that ran into a lock. */
  lockWaits: 0,
  /** The snapshot reads that were refused, because the versions of their time had been dropped. */
  expiredReads: 0,
  /** The results that the workload has verified itself. */
  audits: 0,
  /** The commits that were not read-only. */
  writeCommits: 0,
};

export type TransactionCounts = typeof noTransactions;
export type TransactionEvent = keyof TransactionCounts;
