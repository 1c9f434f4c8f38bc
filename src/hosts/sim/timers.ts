import type { Micros } from "../../sdk/core/ids.ts";
import type { Clock } from "./clock.ts";
import type { EventQueue } from "./event-queue.ts";

const notSet = Infinity;

interface Timer {
  /** This is a reading of the node's clock. */
  deadline: Micros;
  /**
   * The time of the timer's earliest pending event. A later deadline needs no event of its own, because that one
   * reschedules.
   */
  pending: Micros;
}

/** The timers of one incarnation of a replica, which run by its node's clock. */
export class Timers {
  readonly #queue: EventQueue;
  readonly #clock: Clock;
  /** Schedules an event of `timer` at `time`. */
  readonly #schedule: (time: Micros, timer: number) => void;
  readonly #timers: readonly Timer[];

  constructor(count: number, queue: EventQueue, clock: Clock, schedule: (time: Micros, timer: number) => void) {
    this.#queue = queue;
    this.#clock = clock;
    this.#schedule = schedule;
    this.#timers = Array.from({ length: count }, () => ({ deadline: notSet, pending: notSet }));
  }

  set(timer: number, delay: Micros): void {
    this.#timers[timer]!.deadline = this.#clock.read(this.#queue.now) + delay;
    this.#reschedule(timer);
  }

  isSet(timer: number): boolean {
    return this.#timers[timer]!.deadline !== notSet;
  }

  clear(timer: number): void {
    this.#timers[timer]!.deadline = notSet;
  }

  /** Takes an event of `timer`. Returns false if it is outdated, because an earlier deadline had its own event since. */
  came(timer: number): boolean {
    const state = this.#timers[timer]!;
    if (this.#queue.now !== state.pending) return false;
    state.pending = notSet;
    return true;
  }

  /** Returns true, once, if the timer fires now. It does not if it was cleared or moved to a later time. */
  fires(timer: number): boolean {
    const state = this.#timers[timer]!;
    if (state.deadline === notSet) return false;
    if (this.#clock.timeOf(state.deadline) > this.#queue.now) {
      this.#reschedule(timer);
      return false;
    }
    state.deadline = notSet;
    return true;
  }

  /** Reschedules the timers after the clock has changed, because deadlines may have come nearer. */
  clockSet(): void {
    for (const timer of this.#timers.keys()) if (this.#timers[timer]!.deadline !== notSet) this.#reschedule(timer);
  }

  #reschedule(timer: number): void {
    const state = this.#timers[timer]!;
    // A deadline that a clock jumped over is due now.
    const due = Math.max(this.#clock.timeOf(state.deadline), this.#queue.now);
    if (state.pending <= due) return;
    state.pending = due;
    this.#schedule(due, timer);
  }
}
