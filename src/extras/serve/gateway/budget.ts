/** A weighted semaphore that starts work in the order of its arrival. */

export class Budget {
  readonly #waiting: { readonly cost: () => number; readonly begin: (cost: number) => void }[] = [];
  #left: number;

  constructor(total: number) {
    this.#left = total;
  }

  /** `cost` must not exceed the total. Work that costs nothing does not wait. A function gives the cost when the work is next in line. */
  async spend<T>(cost: number | (() => number), work: () => Promise<T>): Promise<T> {
    if (cost === 0) return work();
    const spent = await new Promise<number>((begin) => {
      this.#waiting.push({ cost: typeof cost === "number" ? () => cost : cost, begin });
      this.#admit();
    });
    try {
      return await work();
    } finally {
      this.#left += spent;
      this.#admit();
    }
  }

  #admit(): void {
    for (let cost; (cost = this.#waiting[0]?.cost() ?? Infinity) <= this.#left;) {
      this.#left -= cost;
      this.#waiting.shift()!.begin(cost);
    }
  }
}
