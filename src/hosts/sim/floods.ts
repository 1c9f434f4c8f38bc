/** Stops a protocol that keeps setting a timer without delay or answers each message with two, and retries that fill the memory. */
import type { Violation } from "../../check/violation.ts";
import { InvariantError } from "../../sdk/core/assert.ts";
import { second, type Micros } from "../../sdk/core/ids.ts";
import type { World } from "./world.ts";

/** The number of events between two checks for a flood. */
export const floodCheckInterval = 64;

const maxBytesInFlight = 2 ** 30;

/** Ends a run whose messages or timers pile up without bound. */
export class FloodError extends InvariantError {
  /** This holds the first violation that each group had until then. */
  violations: readonly Violation[] = [];
}

export class FloodWatch {
  readonly #world: World;
  /** The instant of the last check for a flood, and the numbers of past and pending events when it was first seen. */
  #instant: Micros = 0;
  #eventsBefore = 0;
  #sizeBefore = 0;
  /** The number of pending events when it first exceeded that of an ordinary run, or 0 while it does not. */
  #flood = 0;

  constructor(world: World) {
    this.#world = world;
  }

  /** `events` is the number of events so far. */
  check(events: number): void {
    const { queue, load, groups, network, nodes } = this.#world;
    const { now } = queue;
    const size = queue.size - load.pendingTimers;
    if (now !== this.#instant) {
      this.#instant = now;
      this.#eventsBefore = events;
      this.#sizeBefore = size;
    }
    // Ordinary runs stay below this, and a flood reaches twice as much within a second or two of real time.
    const maxPending = 100_000 + 50 * load.generator.clients.length + 1000 * groups.length;
    // All events that were pending when the instant began may happen in it.
    const inOneInstant = 2 * maxPending + this.#sizeBefore;
    if (events - this.#eventsBefore > inOneInstant) {
      throw new InvariantError(`at ${now} µs time stands still: more than ${inOneInstant} events in one instant`);
    }
    // The open requests themselves may be that large, but they need only a few messages to each node.
    if (network.bytesInFlight > maxBytesInFlight && size > 2 * nodes.length * load.generator.open) {
      const problem = `after ${Math.floor(now / second)} s, over 1 GiB of messages wait for the network; lower the load`;
      throw Object.assign(new FloodError(problem), { stack: "" }); // An overload is no bug, so a stack would mislead.
    }
    // One step may send any number of messages, as in a new leader's recovery, so only further growth counts.
    if (size <= maxPending) this.#flood = 0;
    else if (this.#flood === 0) this.#flood = size;
    else if (size > 2 * this.#flood) {
      throw new FloodError(`at ${now} µs ${size} events are to come: messages or timers multiply`);
    }
  }
}
