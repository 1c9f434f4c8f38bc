/** Prints the order that a checker found for a valid history. */
import { lineSpan, type HistoryOperation } from "./history.ts";
import { isOnOneKey } from "./linearizability/kv-steps.ts";
import { kv } from "./linearizability/kv.ts";

/** Yields a line per operation, because the whole text may exceed the longest string. */
export function* orderLines(order: readonly HistoryOperation[], all: number): Generator<string, void> {
  const omitted = all - order.length;
  yield omitted === 0 ? "order:" : `order, without ${omitted} that failed or that no result depends on:`;
  const widthOf = (text: (operation: HistoryOperation) => string): number =>
    order.reduce((width, operation) => Math.max(width, text(operation).length), 0);
  const [lines, clients] = [widthOf(lineSpan), widthOf(({ client }) => String(client))];
  for (const [i, operation] of order.entries()) {
    const step = String(i + 1).padStart(String(order.length).length);
    const key = isOnOneKey(operation) && operation.key !== "" ? `${JSON.stringify(operation.key)} ` : "";
    const client = String(operation.client).padEnd(clients);
    yield `  ${step}  line ${lineSpan(operation).padEnd(lines)}  process ${client}  ${key}${kv.describe(operation)}`;
  }
}
