/** Prints the witness of a linearizability violation for the terminal. */
import { answerLine, beforeAnswer, lineSpan } from "../history.ts";
import type { HistoryOperation } from "../history.ts";
import { callerOf, type Callers } from "./callers.ts";
import { describer } from "./describer.ts";
import type { DescribedModel } from "./model.ts";
import type { Witness } from "./witness.ts";

/** Only this many operations from the end of the prefix are shown. */
const shown = 10;

/** Transactions can tie hundreds of keys together. */
const mostKeys = 4;

export const keysNamed = (keys: readonly string[]): string => {
  const named = keys.slice(0, mostKeys).map((key) => JSON.stringify(key));
  return named.join(", ") + (keys.length > mostKeys ? ` and ${keys.length - mostKeys} more` : "");
};

/** Returns the keys of a witness, beginning with those of the operation that has no place. */
export const keysByBlame = ({ keys, culprit }: Witness<HistoryOperation>): string[] => {
  const own = culprit.f === "txn" ? culprit.value.map(({ key }) => key) : [culprit.key];
  return keys.length > mostKeys ? keys.toSorted((a, b) => +own.includes(b) - +own.includes(a)) : [...keys];
};

/** Shows how far a valid order goes, how it ends, and what cannot follow. Operations are identified by their lines. */
export const witnessText = (
  witness: Witness<HistoryOperation>,
  model: DescribedModel<HistoryOperation>,
  callers?: Callers,
): string => {
  const { keys, prefix, state, culprit, cannotFollow, open, exact } = witness;
  const describe = describer(keys, model);
  const columns = (operation: HistoryOperation): string[] => [
    `line ${lineSpan(operation)}`,
    callerOf(operation, callers),
    describe(operation),
  ];
  const end = prefix.slice(-shown);
  const placed = end.map(({ operation, returned, state }) => [
    ...columns(returned ? operation : { ...operation, returned: Infinity }),
    `→ ${model.describeState(state)}`,
  ]);
  const claim = exact
    ? `up to ${beforeAnswer(culprit)} there is a valid order, but none explains the reply on line ${answerLine(culprit)}`
    : `no order; one that goes up to ${beforeAnswer(culprit)} is the longest found in time`;
  return [
    `key ${keysNamed(keysByBlame(witness))}: ${claim}`,
    section(end.length < prefix.length ? `order, the last ${end.length} of ${prefix.length}` : "order", placed),
    `state: ${model.describeState(state)}`,
    section("cannot follow", cannotFollow.map(columns)),
    section("open at that line, could follow, but would not help", open.map(columns)),
  ]
    .filter((part) => part !== "")
    .join("\n\n");
};

/** Formats a titled table with aligned columns, or returns "" if it has no rows. */
const section = (title: string, rows: readonly (readonly string[])[]): string => {
  if (rows.length === 0) return "";
  const widths = rows[0]!.map((_, column) => Math.max(...rows.map((row) => row[column]!.length)));
  return [
    `${title}:`,
    ...rows.map((row) => `  ${row.map((cell, column) => cell.padEnd(widths[column]!)).join("  ")}`.trimEnd()),
  ].join("\n");
};
