/** Measures what a node uses in the measured window: CPU time, busy time, garbage collection and disk time. */
import { PerformanceObserver } from "node:perf_hooks";
import { setImmediate as turn } from "node:timers/promises";
import type { Micros } from "../../../sdk/core/ids.ts";
import { diskTimeSince, type DiskTime, type Usage } from "../../../cluster/measure/usage.ts";
import { diskTime } from "../../storage/disk-time.ts";
import type { NodeClock } from "./clock.ts";
import { phase, type Phase } from "./phase.ts";
import type { Report } from "./reports.ts";

/** A pause for garbage collection, in the ms of `performance.now()`. */
interface Pause {
  readonly startTime: number;
  readonly duration: number;
}

/** It must be created in the node's own thread. */
export class UsageMeter {
  readonly #cpu: () => Micros;
  readonly #idle: () => Micros;
  readonly #denied: () => Micros;
  readonly #ownProcess: boolean;
  readonly #clock: Pick<NodeClock, "skipped">;
  readonly #observer = new PerformanceObserver((list) => this.#collected(list.getEntries()));
  readonly #pauses: Pause[] = [];
  #opened: Reading;
  #closed: Reading;

  /** `cpu` and `idle` return totals: the node's CPU time, and the time for which its thread had nothing to do. */
  constructor(
    cpu: () => Micros,
    idle: () => Micros,
    ownProcess: boolean,
    clock = { skipped: 0 },
    denied = (): Micros => 0,
  ) {
    this.#denied = denied;
    this.#clock = clock;
    this.#cpu = cpu;
    this.#idle = idle;
    this.#ownProcess = ownProcess;
    this.#opened = this.#read();
    this.#closed = this.#opened;
  }

  enter(entered: Phase): void {
    if (entered === phase.measure) {
      this.#observer.observe({ entryTypes: ["gc"] });
      this.#opened = this.#read();
    }
    if (entered === phase.drain) this.#closed = this.#read();
  }

  /** Lets the event loop run, because a thread is notified of its garbage collections only there. */
  async caughtUp(): Promise<void> {
    await turn();
    await turn();
  }

  report(): Report {
    const [opened, closed] = [this.#opened, this.#closed];
    const elapsed = closed.at - opened.at;
    const window = elapsed - (closed.skipped - opened.skipped);
    const pauses = this.#pauses
      .filter(({ startTime }) => startTime * 1000 >= opened.at && startTime * 1000 < closed.at)
      .map(({ duration }) => duration * 1000);
    this.#observer.disconnect();
    this.#pauses.length = 0;
    const usage: Usage = {
      window,
      cpu: closed.cpu - opened.cpu,
      busy: Math.min(window, Math.max(0, elapsed - (closed.idle - opened.idle))),
      process: closed.process - opened.process,
      ...(closed.denied > opened.denied && { denied: closed.denied - opened.denied }),
      pauses: {
        count: pauses.length,
        total: pauses.reduce((sum, duration) => sum + duration, 0),
        longest: pauses.reduce((longest, duration) => Math.max(longest, duration), 0),
      },
      disk: diskTimeSince(opened.disk, closed.disk),
    };
    return { type: "usage", usage };
  }

  #collected(pauses: readonly Pause[]): void {
    for (const { startTime, duration } of pauses) this.#pauses.push({ startTime, duration });
  }

  #read(): Reading {
    const whole = this.#ownProcess ? process.cpuUsage() : { user: 0, system: 0 };
    return {
      at: performance.now() * 1000,
      skipped: this.#clock.skipped,
      idle: this.#idle(),
      denied: this.#denied(),
      cpu: this.#cpu(),
      process: whole.user + whole.system,
      disk: diskTime(),
    };
  }
}

interface Reading {
  readonly at: Micros;
  readonly skipped: Micros;
  readonly idle: Micros;
  readonly denied: Micros;
  readonly cpu: Micros;
  readonly process: Micros;
  readonly disk: DiskTime;
}
