/** Measures from a run's history how long the cluster took to serve clients again after faults. */
import type { HistoryOperation } from "../../../check/history.ts";
import { HistoryReader } from "../../../check/history-reader.ts";
import { linesIn } from "../../../sdk/history/records.ts";
import { millisecond } from "../../../sdk/core/ids.ts";
import type { RunHistory } from "../../../bench/run/outcome.ts";
import type { RunResult } from "../../../bench/result/result.ts";

const nanos = (ms: number): number => ms * millisecond * 1000;

/**
 * Returns the time in ns of the first reply before `until` to a request made after `after`, or Infinity if there is
 * none. If `client` is given, only its requests count.
 */
export const firstReply = (
  operations: readonly HistoryOperation[],
  after: number,
  until: number,
  client?: number,
): number => {
  let first = Infinity;
  for (const operation of operations) {
    const { calledAt, returnedAt } = operation;
    if (client !== undefined && operation.client !== client) continue;
    if (calledAt! > after && returnedAt !== null && returnedAt < until) first = Math.min(first, returnedAt);
  }
  return first;
};

/**
 * Returns the ms from a run's first fault to the first reply to a request made after its last fault, or Infinity if
 * none came during the run. Steps that heal do not count as faults.
 */
export const servedAfter = ({ faults, warmupMs, durationMs }: RunResult, { jsonLines }: RunHistory): number => {
  const reader = new HistoryReader();
  reader.read("history", linesIn(jsonLines));
  reader.end("lines");
  const events = faults!.events.filter(({ fault }) => fault.type !== "heal");
  const [first, last] = [events[0]!, events.at(-1)!].map(({ atMs }) => atMs + warmupMs);
  return firstReply(reader.operations, nanos(last!), nanos(warmupMs + durationMs)) / nanos(1) - first!;
};
