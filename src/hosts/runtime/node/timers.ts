/** The timers of a live node. They are deadlines that the runtime checks in each turn, not timers of the platform. */
import type { Micros } from "../../../sdk/core/ids.ts";

/** A set of timers, as the runtime sees it. */
export interface Due {
  /** No timer is due before this time. It may be too early. */
  readonly next: Micros;
  /** Calls `fired` for each timer that is due. */
  fire(now: Micros, fired: (timer: number) => void): void;
}

/** Suits few timers, or many that seldom fire: setting and clearing cost one assignment, and firing scans them all. */
export class Timers implements Due {
  readonly #deadlines: Float64Array;
  #next: Micros = Infinity;

  constructor(timers: number) {
    this.#deadlines = new Float64Array(timers).fill(Infinity);
  }

  /** A timer that is moved or cleared may leave this too early, until the next `fire` corrects it. */
  get next(): Micros {
    return this.#next;
  }

  /** A timer has one deadline, so setting it again moves it. */
  set(timer: number, deadline: Micros): void {
    this.#deadlines[timer] = deadline;
    if (deadline < this.#next) this.#next = deadline;
  }

  clear(timer: number): void {
    this.#deadlines[timer] = Infinity;
  }

  /** Calls `fired` for each timer that is due, once, lowest number first. */
  fire(now: Micros, fired: (timer: number) => void): void {
    if (now < this.#next) return;
    const deadlines = this.#deadlines;
    for (let timer = 0; timer < deadlines.length; timer++) {
      if (deadlines[timer]! > now) continue;
      deadlines[timer] = Infinity;
      fired(timer);
    }
    this.#next = deadlines.reduce((first, deadline) => Math.min(first, deadline), Infinity);
  }
}

/** This timer number says that requests of an open loop are due. */
export const arrival = -1;

/**
 * Adds the arrivals of an open loop to the timeouts. They are kept apart, because they are due often and timeouts
 * seldom.
 */
export const withArrivals = (timeouts: Timers, arrivals: Pick<Due, "next">): Due => ({
  get next() {
    return Math.min(timeouts.next, arrivals.next);
  },
  fire(now, fired) {
    if (arrivals.next <= now) fired(arrival);
    timeouts.fire(now, fired);
  },
});
