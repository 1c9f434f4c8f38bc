import type { Operation } from "../../sdk/core/operation.ts";
import type { Preparation } from "../../sdk/core/workload.ts";

/** Makes the client with this index send an operation. */
export type Submit = (index: number, operation: Operation) => void;

/** Fills the store before the load begins. With n clients, each sends every n-th operation, one after the other. */
export class Preparing {
  readonly #preparation: Preparation;
  readonly #clients: number;
  /** The number of the next operation of each of this generator's clients. */
  readonly #next: number[];
  /** The operations of this generator's clients, and how many of them are done. */
  readonly count: number;
  done = 0;

  /** `own` has the numbers of this generator's clients, and `clients` counts those of all generators. */
  constructor(preparation: Preparation, own: readonly number[], clients: number) {
    this.#preparation = preparation;
    this.#clients = clients;
    this.#next = [...own];
    this.count = own.reduce((sum, client) => sum + Math.max(0, Math.ceil((preparation.count - client) / clients)), 0);
  }

  get isDone(): boolean {
    return this.done === this.count;
  }

  /** Submits each client's first operation. */
  begin(submit: Submit): void {
    for (const index of this.#next.keys()) this.#take(index, submit);
  }

  /** Submits the client's next operation, if it has one. */
  answered(index: number, submit: Submit): void {
    this.done++;
    this.#take(index, submit);
  }

  #take(index: number, submit: Submit): void {
    const next = this.#next[index]!;
    if (next >= this.#preparation.count) return;
    this.#next[index] = next + this.#clients;
    submit(index, this.#preparation.operation(next));
  }
}
