/**
 * Counts the service's failed and waiting requests, and sends the dashboard's own: a light load, and a probe that finds
 * out whether the cluster is in service.
 */
import type { ReplicaId } from "../../sdk/core/ids.ts";
import type { RangeId } from "../../sdk/core/ranges.ts";
import type { Gateway } from "./gateway/gateway.ts";
import { Refusal } from "./refusal.ts";

/** The light load sends this many writes per second, and stops by itself after this many ms. */
const loadRate = 20;
const loadLimit = 600_000;
/** The load leaves out writes while this many of its own are open in a range, so that an outage leaves no backlog. */
const maxOpenLoad = 20;
/** A request counts as waiting once it has been open for this many ms. */
const waitingAfter = 1000;

export interface LoadView {
  readonly running: boolean;
  readonly writesPerSec: number;
  readonly secondsLeft: number;
}

interface Open {
  readonly since: number;
  readonly writes: boolean;
}

export class Traffic {
  /** The number of requests that have failed through no fault of their own. Probes do not count. */
  failed = 0;
  readonly #ranges: readonly Pick<Gateway, "call">[];
  readonly #loadChanged: (text: string) => void;
  /** The open requests, oldest first. */
  readonly #open = new Set<Open>();
  /** When the open probe of each range began. */
  readonly #probes = new Map<RangeId, number>();
  #turn = 0;
  #load: { readonly timer: NodeJS.Timeout; readonly until: number } | null = null;
  /** The open writes of the load, by range. */
  readonly #openLoad: number[];

  constructor(ranges: readonly Pick<Gateway, "call">[], loadChanged: (text: string) => void) {
    this.#ranges = ranges;
    this.#openLoad = ranges.map(() => 0);
    this.#loadChanged = loadChanged;
  }

  get waiting(): number {
    const limit = performance.now() - waitingAfter;
    return [...this.#open].filter(({ since }) => since < limit).length;
  }

  /** Returns the age of the oldest open write or probe, in ms. With partitions, only probes are known by their range. */
  waited(ranges: readonly RangeId[]): number {
    const now = performance.now();
    const write = this.#ranges.length === 1 ? [...this.#open].find(({ writes }) => writes) : undefined;
    return now - Math.min(write?.since ?? now, ...ranges.map((range) => this.#probes.get(range) ?? now));
  }

  get load(): LoadView {
    const left = this.#load === null ? 0 : this.#load.until - performance.now();
    return { running: this.#load !== null, writesPerSec: loadRate, secondsLeft: Math.max(0, Math.ceil(left / 1000)) };
  }

  /** Counts a request. `handle` resolves to whether the service has done its part. */
  async count(writes: boolean, handle: () => Promise<boolean>): Promise<void> {
    const open = { since: performance.now(), writes };
    this.#open.add(open);
    try {
      if (!(await handle())) this.failed++;
    } finally {
      this.#open.delete(open);
    }
  }

  /** Sends one write to the range, unless its previous probe is still open. */
  probe(range: RangeId, replica: ReplicaId): void {
    if (this.#probes.has(range)) return;
    this.#probes.set(range, performance.now());
    void this.#write(range, replica).finally(() => this.#probes.delete(range));
  }

  startLoad(): void {
    if (this.#load !== null) return;
    const until = performance.now() + loadLimit;
    const send = (): void => {
      if (performance.now() >= until) return this.stopLoad();
      const range = this.#turn++ % this.#ranges.length;
      if (this.#openLoad[range]! >= maxOpenLoad) return;
      this.#openLoad[range]!++;
      void this.count(true, () => this.#write(range)).finally(() => this.#openLoad[range]!--);
    };
    this.#load = { timer: setInterval(send, 1000 / loadRate).unref(), until };
    this.#loadChanged(`load started: ${loadRate} writes/s for ${loadLimit / 60_000} min`);
  }

  stopLoad(): void {
    if (this.#load === null) return;
    clearInterval(this.#load.timer);
    this.#load = null;
    this.#loadChanged("load stopped");
  }

  /**
   * Commits an empty transaction, and resolves to whether that worked. The protocol orders it like any write, but it
   * changes no key, takes no revision and reaches no subscriber.
   */
  async #write(range: RangeId, replica?: ReplicaId): Promise<boolean> {
    try {
      await this.#ranges[range]!.call({ idempotency: null, conditions: [], steps: [] }, replica);
      return true;
    } catch (error) {
      if (error instanceof Refusal) return false;
      throw error;
    }
  }
}
