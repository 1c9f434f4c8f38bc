/** Draws anomalies for the terminal. */
import { onOneLine } from "../../sdk/core/spelling.ts";
import type { Anomaly, DescribedTransaction } from "./anomaly.ts";

/** The middle of a longer cycle is left out, and so is the end of a longer transaction. */
const stepsShown = 12;
const accessesShown = 10;

export const levelWords = {
  "strict-serializable": "strictly serializable",
  serializable: "serializable",
  "snapshot-isolation": "snapshot-isolated",
} as const;

/** Returns where a transaction is in the history, and its outcome unless that is `ok`. */
export const placeOf = ({ process, lines, outcome }: DescribedTransaction): string =>
  [
    ...(process === null ? [] : [`process ${process}`]),
    `${lines.includes("–") ? "lines" : "line"} ${lines}`,
    ...{ ok: [], fail: ["failed"], info: ["outcome unknown"] }[outcome],
  ].join(", ");

export const shownAccesses = ({ accesses }: DescribedTransaction): readonly string[] =>
  accesses.length <= accessesShown
    ? accesses
    : [...accesses.slice(0, accessesShown - 1), `and ${accesses.length - accessesShown + 1} more`];

/** Returns the steps of a cycle that are drawn, each with the number that are left out before it. */
export const shownSteps = (
  { length }: readonly unknown[],
  undescribed = 0,
): { readonly index: number; readonly omitted: number }[] =>
  Array.from({ length: Math.min(length, stepsShown) }, (_, i) =>
    i < stepsShown - 1 ? { index: i, omitted: 0 } : { index: length - 1, omitted: length + undescribed - stepsShown },
  );

export const transactionLine = (transaction: DescribedTransaction): string =>
  `${transaction.id} (${placeOf(transaction)}): ${shownAccesses(transaction).join(", ")}`;

export const anomalyText = ({
  type,
  name,
  meaning,
  evidence,
  transactions,
  cycle,
  omitted: undescribed,
}: Anomaly): string => {
  const lines = [`${type} (${name}): ${meaning}`, ""];
  if (cycle === undefined) lines.push(...transactions.map((each) => `  ${transactionLine(each)}`), `  ${evidence}.`);
  for (const { index, omitted } of shownSteps(cycle ?? [], undescribed)) {
    const step = cycle![index]!;
    if (omitted > 0) lines.push(`  │    ⋮ ${omitted} more`);
    lines.push(`  ${index === 0 ? "┌─▶" : "│  "} ${transactionLine(transactions[index]!)}`);
    lines.push(`  ${index === cycle!.length - 1 ? "└────┘" : "│    ↓"} ${step.type}: ${step.reason}`);
  }
  return lines.map(onOneLine).join("\n");
};
