import { millisecond, second, type Micros } from "../../../sdk/core/ids.ts";
import { encodeCall } from "../../../sdk/core/transaction-calls.ts";
import { LanedClient, type Seat } from "./lanes.ts";
import type { TransactionSettings } from "./settings.ts";

export interface CloserHost {
  /** Returns what the closer's clock shows. */
  clock(): Micros;
  /** Returns whether a read is open, or may still begin. */
  isNeeded(): boolean;
}

/**
 * Keeps closing the present time in each range, so that all its replicas can answer reads up to that time, and drop the
 * versions that have expired. This is the role of MinNextTS in Spanner (§4.2.4). A load with snapshot reads has one closer.
 */
export class Closer extends LanedClient {
  readonly #settings: TransactionSettings;
  readonly #load: CloserHost;
  /** The closed time stays well ahead of stale reads. Others wait for the next close, so that comes as soon as it can. */
  readonly #interval: Micros;
  /** The latest time that was sent to each range. */
  readonly #closed: Micros[] = [];
  #isRunning = false;

  constructor(seat: Seat, settings: TransactionSettings, load: CloserHost) {
    super(seat);
    this.#settings = settings;
    this.#load = load;
    this.#interval = Math.min(Math.max(settings.staleness >> 2, millisecond), second);
  }

  /** Closes times from now on, for as long as that is needed. */
  wake(): void {
    if (!this.#isRunning) this.#close();
  }

  #close(): void {
    this.#isRunning = this.#load.isNeeded();
    if (!this.#isRunning) return;
    const { epsilon, versions } = this.#settings;
    const now = this.#load.clock();
    for (let range = 0; range < (this.seat.view?.directory.ranges ?? 1); range++) {
      if (!this.isIdle(range)) continue;
      // The reads that wait for this close must not expire with it, however long a command takes.
      const horizon = Math.min(now - epsilon - versions, this.#closed[range] ?? 0);
      const time = (this.#closed[range] = now + epsilon);
      this.call({ range, operation: encodeCall({ type: "close", time, horizon }, []), exclusive: true }, () => {});
    }
    this.setAlarm(this.#interval, () => this.#close());
  }
}
