/** The real-time order of transactions, as two numbers for each in place of an edge for each pair. */
import type { Transactions } from "./transactions.ts";

/** Transaction `a` finished before `b` began if `rank[a] < finishedBefore[b]`. */
export interface RealTime {
  /** The transactions that returned `ok`, in that order. One with an unknown outcome never finishes. */
  readonly finished: readonly number[];
  /** Each transaction's index in `finished`, or the length of that list. */
  readonly rank: Int32Array;
  readonly finishedBefore: Int32Array;
}

/** Returns the columns that define real time. */
export const instantsOf = (history: Transactions): readonly [calls: readonly number[], returns: readonly number[]] =>
  history.order === "time" ? [history.calledAt, history.returnedAt] : [history.callEvent, history.returnEvent];

/** A read-only transaction counts as invoked `staleness` nanoseconds earlier. */
export const realTimeOf = (history: Transactions, staleness: number): RealTime => {
  const { count, order, outcome, calledAt, returnedAt } = history;
  const [calls, returns] = instantsOf(history);
  const finished: number[] = [];
  for (let transaction = 0; transaction < count; transaction++)
    if (outcome[transaction] === "ok") finished.push(transaction);
  finished.sort((a, b) => returns[a]! - returns[b]!);
  const rank = new Int32Array(count).fill(finished.length);
  const [ends, latestTimes] = [new Float64Array(finished.length), new Float64Array(finished.length)];
  finished.forEach((transaction, i) => {
    rank[transaction] = i;
    ends[i] = returns[transaction]!;
    latestTimes[i] = Math.max(latestTimes[i - 1] ?? -Infinity, returnedAt[transaction]!);
  });
  const finishedBefore = new Int32Array(count);
  if (order === null) return { finished, rank, finishedBefore };
  for (let transaction = 0; transaction < count; transaction++) {
    let before = countBelow(ends, calls[transaction]!);
    if (staleness > 0 && history.isReadOnly(transaction))
      before = Math.min(before, countBelow(latestTimes, calledAt[transaction]! - staleness));
    finishedBefore[transaction] = before;
  }
  return { finished, rank, finishedBefore };
};

export const countBelow = (sorted: Float64Array, limit: number): number => {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (sorted[middle]! < limit) low = middle + 1;
    else high = middle;
  }
  return low;
};
