/** The entry point of the checker for sequential consistency. It tries cheap arguments first, and a search last. */
import { callLine } from "../history.ts";
import type { HistoryOperation } from "../history.ts";
import { isScanResult } from "../linearizability/kv-steps.ts";
import { kv } from "../linearizability/kv.ts";
import { checkLinearizability } from "../linearizability/check.ts";
import { defaultLimits, type Limits } from "../linearizability/limits.ts";
import { Events, type Reason } from "./events.ts";
import { Inference } from "./infer.ts";
import { orderByPosition } from "./replay.ts";
import { Search } from "./search.ts";

export type SequentialVerdict =
  | { readonly sequential: true }
  | { readonly sequential: false; readonly witness: SequentialWitness }
  | { readonly sequential: "unknown"; readonly reason: "time" | "memory" };

export interface SequentialWitness {
  readonly reason: string;
  /** In a cycle, `because` says why the operation comes before the next one. */
  readonly operations: readonly {
    readonly line: number;
    readonly process: number;
    readonly text: string;
    readonly because?: string;
  }[];
}

const reasons: Readonly<Record<Reason, string>> = {
  client: "its client made it before the next",
  reads: "the next saw what it wrote",
  overwritten: "it saw a value from before the next",
  older: "a read that comes after it saw what the next wrote",
};

/** The number of steps between two readings of the clock. */
const turn = 16;

/**
 * Checks whether the operations on a key-value store have one order that preserves each client's own (L. Lamport, "How
 * to Make a Multiprocessor Computer That Correctly Executes Multiprocess Programs", 1979). Unlike linearizability, this
 * cannot be checked key by key. If there is such an order, `onOrder` receives it.
 */
export const checkSequential = (
  operations: readonly HistoryOperation[],
  limits: Limits = defaultLimits,
  onOrder?: (order: HistoryOperation[]) => void,
): SequentialVerdict => {
  const reported = orderByPosition(operations);
  if (reported !== null) {
    onOrder?.(reported);
    return { sequential: true };
  }

  const { clock, deadline, memory } = limits;
  // A linearizable history is sequentially consistent, and real time makes that search far smaller.
  const soon = { clock, memory, deadline: (3 * clock() + deadline) / 4 };
  if (checkLinearizability(operations, kv, soon, onOrder).linearizable === true) return { sequential: true };

  const events = new Events(operations);
  const impossible = events.all.find(
    ({ operation, happened, needs }) =>
      happened &&
      ((operation.f === "scan" && !isScanResult(operation)) ||
        needs.some(({ value, makers, appended }) => value !== null && makers.length === 0 && !appended)),
  );
  if (impossible !== undefined) return refuted("no writes make what it saw", [lineOf(impossible.operation)]);

  let steps = 0;
  const hasTime = (): boolean => ++steps % turn !== 0 || clock() < deadline;
  const cycle = Inference.bytesFor(events) > memory ? null : new Inference(events).run(hasTime);
  if (cycle !== null)
    return refuted(
      "each of these must come before the next, and the last before the first",
      cycle.map(({ event, reason }) => ({ ...lineOf(event.operation), because: reasons[reason] })),
    );

  const search = new Search(events);
  const found = search.run(() => hasTime() && search.bytes <= memory);
  if (found === "unknown") return { sequential: found, reason: search.bytes > memory ? "memory" : "time" };
  if (found) {
    onOrder?.(search.order);
    return { sequential: true };
  }
  return refuted(
    "no order has all operations; where the longest one ends, none of these can come next",
    search.stuck.map(({ operation }) => lineOf(operation)),
  );
};

export const sequentialText = ({ reason, operations }: SequentialWitness): string =>
  [
    `${reason}:`,
    ...operations.map(
      ({ line, process, text, because }) =>
        `  line ${line}, process ${process}: ${text}${because === undefined ? "" : ` (${because})`}`,
    ),
  ].join("\n");

const refuted = (reason: string, operations: SequentialWitness["operations"]): SequentialVerdict => ({
  sequential: false,
  witness: { reason, operations },
});

const lineOf = (operation: HistoryOperation): SequentialWitness["operations"][number] => {
  const key = operation.f === "txn" || operation.f === "scan" ? "" : `${JSON.stringify(operation.key)} `;
  return { line: callLine(operation), process: operation.client, text: key + kv.describe(operation) };
};
