/** A weighted semaphore that starts work in the order of its arrival. */

export class Budget {
  readonly #waiting: { readonly cost: number; readonly begin: () => void }[] = [];
  #left: number;

  constructor(total: number) {
    this.#left = total;
  }

  /** `cost` must not exceed the total. Work that costs nothing does not wait. */
  async spend<T>(cost: number, work: () => Promise<T>): Promise<T> {
    if (cost === 0) return work();
    await new Promise<void>((begin) => {
      this.#waiting.push({ cost, begin });
      this.#admit();
    });
    try {
      return await work();
    } finally {
      this.#left += cost;
      this.#admit();
    }
  }

  #admit(): void {
    while ((this.#waiting[0]?.cost ?? Infinity) <= this.#left) {
      const { cost, begin } = this.#waiting.shift()!;
      this.#left -= cost;
      begin();
    }
  }
}
