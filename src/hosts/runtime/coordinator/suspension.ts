/**
 * Measures for how long this process was suspended. A late timer alone does not show that, because the thread may have
 * been working or waiting for a core. The kernel counts both, and only the remaining delay is a suspension.
 */
import { millisecond, second, type Micros } from "../../../sdk/core/ids.ts";
import { linux, type Kernel } from "./machine.ts";

const interval = 100 * millisecond;
/** SIGCONT shows that the process had been stopped, so a short gap is believed. */
const minGapWithSignal = 100 * millisecond;
/** A frozen container or virtual machine gets no signal, and a shorter gap may have been a wait for a disk or a lock. */
const minGap = 2 * second;

export class SuspensionMeter {
  readonly #kernel: Kernel;
  readonly #gaps: Micros[] = [];
  #timer: NodeJS.Timeout | null = null;
  #asleep: Micros = 0;
  #wasContinued = false;

  constructor(kernel = linux) {
    this.#kernel = kernel;
  }

  get total(): Micros {
    return this.#gaps.filter((gap) => this.#wasContinued || gap >= minGap).reduce((sum, gap) => sum + gap, 0);
  }

  start(): void {
    if (this.#timer !== null) return;
    this.#asleep = this.#timeAsleep();
    this.#timer = setInterval(() => this.#sample(), interval / millisecond);
    process.on("SIGCONT", this.#onContinued);
  }

  stop(): void {
    if (this.#timer === null) return;
    this.#sample();
    clearInterval(this.#timer);
    this.#timer = null;
    process.off("SIGCONT", this.#onContinued);
  }

  readonly #onContinued = (): void => void (this.#wasContinued = true);

  #sample(): void {
    const before = this.#asleep;
    this.#asleep = this.#timeAsleep();
    const gap = this.#asleep - before - interval;
    if (gap >= minGapWithSignal) this.#gaps.push(gap);
  }

  /** Returns a clock that advances only while this thread neither runs nor waits for a core. */
  #timeAsleep(): Micros {
    for (;;) {
      const now = performance.now();
      const [ran = 0, waited = 0] = this.#kernel("/proc/thread-self/schedstat").split(" ").map(Number);
      // If the thread lost its core between the two readings, they do not belong together.
      if (performance.now() - now > interval / millisecond) continue;
      if (ran > 0) return now * millisecond - (ran + waited) / 1000;
      const { user, system } = process.cpuUsage();
      return now * millisecond - user - system;
    }
  }
}
