/** Follows the loads while they fill the store with the data that the workload needs before a run. */
import { second, type Micros } from "../../../sdk/core/ids.ts";
import type { Waiter } from "./waiter.ts";

/** The preparation fails if it makes no progress for this long. */
const limit: Micros = 30 * second;

interface Prepared {
  readonly done: number;
  readonly count: number;
}

export class Preparation {
  /** The latest report of each load, by node. */
  readonly #progress = new Map<number, Prepared>();

  /** The share of the operations that are done, from 0 to 1. */
  get share(): number {
    const count = this.#sum("count");
    return count === 0 ? 0 : this.#sum("done") / count;
  }

  onProgress(node: number, prepared: Prepared): void {
    this.#progress.set(node, prepared);
  }

  /** Resolves when all loads are done. Rejects if they stop making progress. */
  async untilDone(loads: number, waiter: Waiter, aborted: () => boolean): Promise<void> {
    const isOver = (): boolean =>
      aborted() || (this.#progress.size === loads && this.#sum("done") === this.#sum("count"));
    for (let before = -1; !isOver();) {
      const done = this.#sum("done");
      if (done === before)
        throw new Error(`the workload's records could not be loaded, as no write was answered in ${limit / second} s`);
      before = done;
      await waiter.until(() => isOver() || this.#sum("done") > before, limit);
    }
  }

  #sum(what: keyof Prepared): number {
    return [...this.#progress.values()].reduce((sum, each) => sum + each[what], 0);
  }
}
