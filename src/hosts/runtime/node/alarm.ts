/**
 * Wakes the event loop more precisely than Node's timers, which count whole milliseconds. A thread sleeps until the
 * deadline and posts a message. Unlike a loop that polls the clock, it costs nothing while it waits.
 */
import { Worker } from "node:worker_threads";
import type { Micros } from "../../../sdk/core/ids.ts";

const never = 2n ** 63n - 1n;

export class Alarm {
  readonly #deadline = new BigInt64Array(new SharedArrayBuffer(8)).fill(never);
  readonly #clock: () => Micros;
  readonly #worker: Worker;
  #next: Micros = Infinity;

  constructor(clock: () => Micros, ring: () => void) {
    this.#clock = clock;
    this.#worker = new Worker(new URL(import.meta.resolve("#src/hosts/runtime/node/alarm-thread.ts")), {
      name: "alarm",
      workerData: { deadline: this.#deadline, never },
    });
    this.#worker.on("message", () => {
      this.#next = Infinity;
      ring();
    });
    this.#worker.unref(); // The thread must not keep the process alive.
  }

  /** The alarm rings once, at `at` or at an earlier time that is already set. */
  set(at: Micros): void {
    if (at >= this.#next) return;
    this.#next = at;
    const rest = Math.max(0, Math.round((at - this.#clock()) * 1000));
    Atomics.store(this.#deadline, 0, process.hrtime.bigint() + BigInt(rest));
    Atomics.notify(this.#deadline, 0);
  }

  async close(): Promise<void> {
    await this.#worker.terminate();
  }
}
