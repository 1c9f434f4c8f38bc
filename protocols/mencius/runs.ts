/** Run-length encoding for the log, in which a long span of no-ops is one entry. */
import type { Ballot, Command } from "paxbench";
import type { Span } from "./messages.ts";

/** This replica's last vote in a slot, or what is chosen there. `noBallot` is the owner's default ballot. */
export interface Entry {
  readonly command: Command;
  readonly ballot: Ballot;
  readonly isChosen: boolean;
}

/** The same entry in each slot of a span. A run with a command has one slot. */
export type Run = Span & Entry;

/** If two entries compete for one slot, the one with the higher rank wins. */
export const rankOf = ({ isChosen, ballot }: Entry): number => (isChosen ? Infinity : ballot);

/** The runs of one owner, sorted and disjoint. A replica that waits for a snapshot may collect thousands of them. */
export class Runs {
  #runs: Run[] = [];

  at(slot: number): Run | undefined {
    const run = this.#runs[this.#indexAfter(slot)];
    return run !== undefined && run.from <= slot ? run : undefined;
  }

  /** Returns the next slot after this one at which a run begins or ends, or Infinity. */
  nextBound(slot: number): number {
    const run = this.#runs[this.#indexAfter(slot)];
    if (run === undefined) return Infinity;
    return run.from > slot ? run.from : run.to;
  }

  /** Where the run overlaps another, the one with the higher rank stays. */
  add(run: Run): void {
    const runs = this.#runs;
    const first = this.#indexAfter(run.from);
    const pieces: Run[] = [];
    let [end, from] = [first, run.from];
    for (; end < runs.length && runs[end]!.from < run.to; end++) {
      const old = runs[end]!;
      if (rankOf(old) > rankOf(run)) {
        pieces.push({ ...run, from, to: old.from }, old);
        from = old.to;
      } else pieces.push({ ...old, to: run.from }, { ...old, from: run.to });
    }
    pieces.push({ ...run, from });
    const sorted = pieces.filter((piece) => piece.from < piece.to).sort((a, b) => a.from - b.from);
    this.#runs = runs.slice(0, first).concat(sorted, runs.slice(end));
  }

  /** Drops the runs that end at or before `slot`. */
  trim(slot: number): void {
    const first = this.#indexAfter(slot);
    if (first > 0) this.#runs.splice(0, first);
  }

  /** Returns the index of the first run that ends after this slot. */
  #indexAfter(slot: number): number {
    let low = 0;
    for (let high = this.#runs.length; low < high;) {
      const middle = (low + high) >> 1;
      if (this.#runs[middle]!.to > slot) high = middle;
      else low = middle + 1;
    }
    return low;
  }
}
