/** The table of commits, aborts and retries. The terminal's summary shares its columns. */
import type { RunResult } from "../../bench/result/result.ts";
import type { TransactionResult } from "../../bench/result/transactions.ts";
import { conditions } from "../../bench/result/conditions.ts";
import { varying } from "../series/comparable.ts";
import { namer } from "../series/setting.ts";
import { nameCell, noCell, numberCell, plainCell, plainColumn, type Table } from "./table.ts";

const titles: Readonly<Record<Exclude<keyof TransactionResult, "writeCommits">, string>> = {
  commitsPerSec: "commits/s",
  commits: "commits",
  crossGroup: "across groups",
  aborts: "aborts",
  retries: "retries",
  lockWaits: "lock waits",
  expiredReads: "expired reads",
  audits: "audits",
  writeCommitsPerSec: "write commits/s",
};

export const transactionColumns = Object.entries(titles) as readonly [key: keyof TransactionResult, title: string][];

/** Returns null if no run has transactions. */
export function transactionTable(runs: readonly RunResult[]): Table | null {
  const shown = runs.filter(({ transactions }) => transactions !== undefined);
  if (shown.length === 0) return null;
  const name = namer(runs);
  const keys = varying(shown.map(conditions));
  return {
    name: "transactions",
    title: "Transactions",
    columns: [
      // A workload's option may have the name of a count, so the counts keep the prefix that they have in runs.csv.
      ...["protocol", ...keys, "seed"].map(plainColumn),
      ...transactionColumns.map(([key, title]) => ({ title, csv: [`transactions.${key}`] })),
    ],
    rows: shown.map((run) => [
      nameCell(name(run), run),
      ...[...keys.map((key) => String(conditions(run)[key] ?? "–")), run.seed].map(plainCell),
      ...transactionColumns
        .map(([key]) => run.transactions![key])
        .map((count) => (count === undefined ? noCell : numberCell(count))),
    ]),
  };
}
