/**
 * Wakes the one thread that owns it, and any other thread may ring. A ring while the owner is busy is remembered, so
 * the owner need not check for input before it sleeps. Only a ring while it sleeps costs a system call.
 */

const quiet = 0;
const rung = 1;
const asleep = 2;

/**
 * Returns the timeout to ask for, so that a wait ends within `rest` ms. The caller must then read the clock, and wait again.
 * macOS may add a quarter to an ordinary thread's wait, up to 5 ms (XNU: `timer_call_slop` and `latency_qos_scale`).
 * The last 0.1 ms are not shortened, because ever shorter waits would only poll the clock.
 */
export const timeoutFor = (rest: number): number => (rest > 0.1 && process.platform === "darwin" ? 0.8 * rest : rest);

export class Doorbell {
  readonly #words: Int32Array;
  readonly #at: number;

  /** The doorbell is the word at index `at` of this shared memory. */
  constructor(words: Int32Array, at: number) {
    this.#words = words;
    this.#at = at;
  }

  /** The data that the ring announces must already be in shared memory. */
  ring(): void {
    if (Atomics.exchange(this.#words, this.#at, rung) === asleep) Atomics.notify(this.#words, this.#at);
  }

  /** Blocks until the bell is rung, or was rung since the last wait, or for at most `timeout` ms. */
  wait(timeout: number): void {
    Atomics.compareExchange(this.#words, this.#at, quiet, asleep);
    Atomics.wait(this.#words, this.#at, asleep, timeoutFor(timeout)); // This returns at once if the bell was rung.
    // Rings from here on count for the next wait. None is missed, because the owner reads its input after this store.
    Atomics.store(this.#words, this.#at, quiet);
  }
}
