import type { Micros } from "../../sdk/core/ids.ts";

/** Measures the time from the end of the last fault to the next reply. */
export class Recovery {
  #healthyFrom: Micros = Infinity;
  /** This is null if no fault has ended, if one still lasts, or if no request was answered since. */
  after: Micros | null = null;

  /** A fault has begun or ended. All faults end at `healthyFrom`, which is Infinity if one lasts until it is healed. */
  changed(healthyFrom: Micros): void {
    this.#healthyFrom = healthyFrom;
    this.after = null;
  }

  completed(now: Micros): void {
    if (this.after === null && now >= this.#healthyFrom) this.after = now - this.#healthyFrom;
  }
}
