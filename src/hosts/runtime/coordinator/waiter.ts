/** Waits, with a time limit, for a condition that other code makes true. It serves one caller at a time. */
import type { Micros } from "../../../sdk/core/ids.ts";

export class Waiter {
  #failure: Error | null = null;
  #notify = (): void => {};

  /** Resolves to the value of `done` when that is true or `limit` has passed. Rejects as soon as `fail` is called. */
  until(done: () => boolean, limit: Micros): Promise<boolean> {
    return new Promise((resolve, reject) => {
      const end = (): void => {
        clearTimeout(timer);
        this.#notify = () => {};
        if (this.#failure === null) resolve(done());
        else reject(this.#failure);
      };
      const timer = setTimeout(end, limit / 1000);
      this.#notify = () => {
        if (this.#failure !== null || done()) end();
      };
      this.#notify();
    });
  }

  /** Evaluates the condition again. Call this when anything that it depends on has changed. */
  notify(): void {
    this.#notify();
  }

  /** Only the first failure is reported. */
  fail(error: Error): void {
    this.#failure ??= error;
    this.#notify();
  }
}
