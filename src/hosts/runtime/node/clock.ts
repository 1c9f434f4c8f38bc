/**
 * Defines the clock of a live node. In a paired run it stands still while the cluster is frozen, so that waiting fires
 * no timer and is in no latency. All nodes of a cluster leave out the same time, so their clocks do not drift and
 * leases stay safe.
 */
import type { Micros } from "../../../sdk/core/ids.ts";

/** Returns a time that all threads and processes of this machine agree on. */
export const machineTime = (): Micros => Number(process.hrtime.bigint() / 1000n);

export class NodeClock {
  /** This is the time that this clock has left out. */
  skipped: Micros = 0;
  readonly #began = performance.now();

  /** A frozen node must not use this, because it does not yet know how much time will be left out. */
  get now(): Micros {
    return Math.floor((performance.now() - this.#began) * 1000) - this.skipped;
  }
}
