/** Puts transactions, dependencies and anomalies into words. */
import { excerpt, onOneLine } from "../../sdk/core/spelling.ts";
import { textOf } from "../../sdk/history/notation.ts";
import { anomalyNames, type Anomaly, type AnomalyType, type DescribedTransaction, type Step } from "./anomaly.ts";
import { none, type Transactions } from "./transactions.ts";

/** A longer list is shown by its end, and a longer cycle is summarized by its beginning. */
const elementsShown = 6;
const stepsSummarized = 4;
/** A cycle may pass through the whole history, and its description would take more memory than the check. */
const stepsDescribed = 1000;

export const idOf = (transaction: number): string => `T${transaction + 1}`;

export const keyText = (history: Transactions, key: number): string => excerpt(history.keyName[key]!);

export const valueText = (history: Transactions, version: number): string => {
  const value = history.value[version];
  return excerpt(textOf(history.model === "list-append" && typeof value === "string" ? value.trimEnd() : value));
};

/** Formats the version or the list that a read returned. */
export const readText = (history: Transactions, operand: number): string => {
  if (operand === none) return "?";
  if (history.model === "rw-register") return valueText(history, operand);
  const elements = history.elementsOf(operand);
  const shown = elements.slice(-elementsShown).map((version) => valueText(history, version));
  return `[${shown.length < elements.length ? "… " : ""}${shown.join(" ")}]`;
};

export const linesOf = ({ files, callLine, returnLine }: Transactions, transaction: number): string => {
  const [call, completion] = [callLine[transaction]!, returnLine[transaction]!];
  const { name, offset } = files.findLast((file) => file.offset < call)!;
  const end = completion === call ? "" : `–${completion === 0 ? "?" : completion - offset}`;
  return `${call - offset}${end}${files.length > 1 ? ` of ${name}` : ""}`;
};

const describeTransaction = (history: Transactions, transaction: number): DescribedTransaction => {
  const process = history.process[transaction] ?? null;
  const write = history.model === "list-append" ? "append" : "write";
  return {
    id: idOf(transaction),
    process: process === null ? null : excerpt(String(process)),
    outcome: history.outcome[transaction]!,
    lines: linesOf(history, transaction),
    accesses: history.accessesOf(transaction).map((access) => {
      const [key, operand] = [keyText(history, history.accessKey[access]!), history.operand[access]!];
      return history.isWrite[access]
        ? `${write} ${key} ${valueText(history, operand)}`
        : `read ${key} ${readText(history, operand)}`;
    }),
  };
};

const reasonOf = (history: Transactions, { from, to, type, key, isInferred }: Step): string => {
  const [first, second] = [idOf(from), idOf(to)];
  if (type === "rt") return `${first} finished before ${second} began`;
  const operands = (transaction: number, isWrite: boolean): number[] =>
    history
      .accessesOf(transaction)
      .filter((access) => history.accessKey[access] === key && history.isWrite[access] === isWrite)
      .map((access) => history.operand[access]!)
      .filter((operand) => operand !== none);
  const read = (transaction: number): string => readText(history, operands(transaction, false)[0]!);
  const written = (transaction: number): string => valueText(history, operands(transaction, true).at(-1)!);
  const isList = history.model === "list-append";
  const name = `key ${keyText(history, key)}`;
  const wrote = `${first} ${isList ? "appended" : "wrote"}`;
  const note = isInferred ? " (the other order of the writes also leads to a cycle)" : "";
  if (type === "wr") return `${wrote} ${written(from)} to ${name}, and ${second} read ${isList ? read(to) : "it"}`;
  const change = isList ? `appended ${written(to)} after that` : `overwrote that with ${written(to)}`;
  // The appends of two transactions may be interleaved, but then the first of one precedes the last of the other.
  const earlier = (): string => valueText(history, operands(from, true).at(isList ? 0 : -1)!);
  const before = type === "ww" ? `${wrote} ${earlier()} to` : `${first} read ${read(from)} from`;
  return `${before} ${name}, and ${second} ${change}${note}`;
};

const anomalyOf = (history: Transactions, type: AnomalyType, involved: readonly number[], details: string): Anomaly => {
  const [name, meaning] = anomalyNames[type];
  const transactions = involved.map((transaction) => describeTransaction(history, transaction));
  const places = transactions.slice(0, stepsSummarized).map(({ id, lines }) => `${id} on lines ${lines}`);
  const summary = onOneLine(`${type} (${name}): ${details} (${places.join(", ")})`);
  return { type, name, meaning, summary, transactions };
};

export const describeEvidence = (
  history: Transactions,
  type: AnomalyType,
  involved: readonly number[],
  evidence: string,
): Anomaly => ({ ...anomalyOf(history, type, [...new Set(involved)], evidence), evidence });

export const describeCycle = (history: Transactions, type: AnomalyType, all: readonly Step[]): Anomaly => {
  const omitted = Math.max(0, all.length - stepsDescribed);
  const steps = all.toSpliced(stepsDescribed - 1, omitted);
  const cycle = steps.map((step) => ({
    from: idOf(step.from),
    to: idOf(step.to),
    type: step.type,
    key: step.type === "rt" ? null : history.keyName[step.key]!,
    reason: reasonOf(history, step),
  }));
  const reasons = cycle.slice(0, stepsSummarized).map(({ reason }) => reason);
  if (reasons.length < cycle.length) reasons.push(`and so on, through ${all.length} transactions`);
  const involved = steps.map(({ from }) => from);
  return { ...anomalyOf(history, type, involved, reasons.join("; ")), cycle, ...(omitted > 0 && { omitted }) };
};
