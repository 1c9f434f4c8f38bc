/** Timers on the simulator's queue, for code that uses promises. Its times are in ms, like those of a gateway. */
import { millisecond } from "../../../sdk/core/ids.ts";
import type { Actor, EventQueue } from "../../../hosts/sim/event-queue.ts";
import type { Cancel } from "../../serve/gateway/env.ts";

interface Timer {
  action: (() => void) | null;
}

export class VirtualClock implements Actor {
  readonly #queue: EventQueue;
  readonly #fired: () => void;
  #isStopped = false;

  /** `fired` is called for each timer, because the promises that it settles must go on before the next event. */
  constructor(queue: EventQueue, fired: () => void) {
    this.#queue = queue;
    this.#fired = fired;
  }

  now(): number {
    return this.#queue.now / millisecond;
  }

  after(delay: number, action: () => void): Cancel {
    const timer: Timer = { action };
    this.#queue.push(this.#queue.now + Math.max(0, Math.round(delay * millisecond)), this, 0, 0, 0, timer);
    return () => void (timer.action = null);
  }

  every(interval: number, action: () => void): Cancel {
    const repeat = (): void => {
      cancel = this.after(interval, repeat);
      action();
    };
    let cancel = this.after(interval, repeat);
    return () => cancel();
  }

  sleep(delay: number): Promise<null> {
    return new Promise((resolve) => void this.after(delay, () => resolve(null)));
  }

  soon(action: () => void): void {
    this.after(0, action);
  }

  /** No timer fires after this, as in a process that has been killed. */
  stop(): void {
    this.#isStopped = true;
  }

  handle(_kind: number, _a: number, _b: number, payload: unknown): void {
    const { action } = payload as Timer;
    if (action === null || this.#isStopped) return;
    this.#fired();
    action();
  }
}
