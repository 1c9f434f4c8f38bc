/**
 * Times the leases, and asks to expire those that were not renewed. Every gateway does so with its own monotonic clock. A lease's time
 * begins when the gateway first sees its stamp, which is after the renewal, so it may end late but never early.
 */
import type { Lease } from "../../../cluster/machines/etcd/state.ts";
import { RpcError } from "./errors.ts";
import type { EtcdStore } from "./store.ts";

/** The gateway polls the leases at intervals of this many ms. */
const pollInterval = 250;
/** If a poll takes longer than this many ms, clients may have been unable to renew. */
const slowPoll = 1000;
/** The timers of revoked leases are removed when there are this many timers, or twice as many as the last removal left. */
const minSweep = 1000;

interface Timer extends Lease {
  /** This is in ms. */
  deadline: number;
  isExtended: boolean;
}

export class LeaseTimers {
  readonly #store: EtcdStore;
  /** A revoked lease stays here until its deadline or the next sweep. */
  readonly #timers = new Map<string, Timer>();
  #stamp = 0;
  #sweepAt = minSweep;

  constructor(store: EtcdStore) {
    this.#store = store;
    store.on("replaced", () => {
      this.#timers.clear();
      this.#stamp = 0;
    });
  }

  /** Returns the whole seconds that the lease has left. */
  left({ id, ttl, stamp }: Lease): number {
    const timer = this.#timers.get(id);
    const ms = timer?.stamp === stamp ? timer.deadline - this.#store.env.now() : ttl * 1000 - 1;
    return Math.max(0, Math.floor(ms / 1000));
  }

  async run(signal: AbortSignal): Promise<void> {
    for (let polledAt = -Infinity; !signal.aborted; await this.#store.env.sleep(pollInterval)) {
      try {
        if (this.#timers.size >= this.#sweepAt) await this.#sweep();
        const { found } = await this.#store.query("leases", this.#stamp);
        const now = this.#store.env.now();
        if (now - polledAt > pollInterval + slowPoll) this.#extend(now, now - polledAt);
        polledAt = now;
        for (const lease of found)
          this.#timers.set(lease.id, { ...lease, deadline: now + lease.ttl * 1000, isExtended: false });
        for (const { stamp } of found) this.#stamp = Math.max(this.#stamp, stamp);
        await Promise.all(
          [...this.#timers.values()].filter(({ deadline }) => deadline <= now).map((lease) => this.#expire(lease)),
        );
      } catch (error) {
        if (!(error instanceof RpcError)) throw error;
        for (const timer of this.#timers.values()) timer.isExtended = false;
      }
    }
  }

  /**
   * After a gap between polls, a client gets as long to renew as the gap has lasted, up to its TTL. Slow links make every poll look
   * like an outage, so a lease is extended again only after a renewal or a failed poll.
   */
  #extend(now: number, gap: number): void {
    for (const timer of this.#timers.values()) {
      const deadline = now + Math.min(gap, timer.ttl * 1000);
      if (timer.isExtended || deadline <= timer.deadline) continue;
      timer.deadline = deadline;
      timer.isExtended = true;
    }
  }

  async #sweep(): Promise<void> {
    const live = new Set((await this.#store.query("leases", 0)).found.map(({ id }) => id));
    for (const id of this.#timers.keys()) if (!live.has(id)) this.#timers.delete(id);
    this.#sweepAt = Math.max(minSweep, 2 * this.#timers.size);
  }

  /** If the lease was renewed meanwhile, the request has no effect, and the next poll finds the new stamp. */
  async #expire({ id, stamp }: Lease): Promise<void> {
    await this.#store.write({ type: "expire", id, stamp });
    if (this.#timers.get(id)?.stamp === stamp) this.#timers.delete(id);
  }
}
