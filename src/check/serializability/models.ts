/** The data types and the consistency models that the checker of transactions knows. */

export const transactionModels = ["list-append", "rw-register"] as const;
export type TransactionModel = (typeof transactionModels)[number];

export const isolationLevels = ["strict-serializable", "serializable", "snapshot-isolation"] as const;
export type IsolationLevel = (typeof isolationLevels)[number];
