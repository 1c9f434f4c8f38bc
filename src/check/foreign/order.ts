/** Detects whether the lines of a history are out of time order, and sorts its operations by time if so. */
import type { HistoryOperation } from "../history.ts";

/** A thread reads the clock and writes its line in two steps. A step back below both limits is attributed to that. */
const ordinaryShare = 0.01;
const ordinaryNanos = 1e9;

export interface StepBack {
  readonly line: number;
  /** The size of the step, in ns. */
  readonly by: number;
  /** True if no process has events both before and after this line, so two logs were probably concatenated here. */
  readonly isSeam: boolean;
}

export class Times {
  /** The first and the last event of each process. */
  readonly #ranges = new Map<
    unknown,
    { readonly first: number; readonly line: number; readonly back: number; last: number }
  >();
  #events = 0;
  #earliest = Infinity;
  #latest = -Infinity;
  #longest = { line: 0, by: 0 };

  /** Records the time of a call or a response. */
  add(client: unknown, time: number, line: number): void {
    const [event, back] = [this.#events++, this.#latest - time];
    const range = this.#ranges.get(client);
    if (range === undefined) this.#ranges.set(client, { first: event, line, back, last: event });
    else range.last = event;
    if (back > this.#longest.by) this.#longest = { line, by: back };
    this.#earliest = Math.min(this.#earliest, time);
    this.#latest = Math.max(this.#latest, time);
  }

  /** The first seam, or else the longest step back that is beyond the ordinary, or else null. */
  get stepBack(): StepBack | null {
    const ordinary = Math.min(ordinaryNanos, ordinaryShare * (this.#latest - this.#earliest));
    let reached = -1;
    for (const { first, last, line, back } of this.#ranges.values()) {
      if (first > reached && back > ordinary) return { line, by: back, isSeam: true };
      reached = Math.max(reached, last);
    }
    return this.#longest.by > Math.max(0, ordinary) ? { ...this.#longest, isSeam: false } : null;
  }
}

/**
 * Orders operations by their times, which all must have. As in Porcupine, those that share an instant are concurrent.
 */
export const orderedByTime = (operations: readonly HistoryOperation[]): HistoryOperation[] => {
  const ordered = operations.map((operation) => ({
    lines: [operation.called, operation.returned] as const,
    ...operation,
  }));
  const calls = ordered.toSorted((a, b) => a.calledAt! - b.calledAt! || a.called - b.called);
  const returns = ordered.filter(({ returned }) => returned < Infinity).sort((a, b) => a.returnedAt! - b.returnedAt!);
  for (let call = 0, back = 0, position = 1; call < calls.length || back < returns.length; position++) {
    if ((calls[call]?.calledAt ?? Infinity) <= (returns[back]?.returnedAt ?? Infinity))
      calls[call++]!.called = position;
    else returns[back++]!.returned = position;
  }
  return ordered;
};
