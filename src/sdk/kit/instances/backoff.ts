import type { Micros } from "../../core/ids.ts";
import type { Env } from "../../core/protocol.ts";
import type { SilenceTimeout } from "./silence-timeout.ts";

/** The backoff doubles with each attempt, up to this factor. */
const maxFactor = 8;
/** After this many attempts the failure detector is evidently unstable, so no backoff is cut short any more. */
const eagerAttempts = 3;

/** Randomized exponential backoff between recoveries of an instance, so that one of the competing replicas succeeds. */
export class Backoff {
  readonly #env: Env;
  readonly #timeout: SilenceTimeout;
  /** Maps an instance key to the number of this replica's attempts, when the first began, and when it may try again. */
  readonly #delays = new Map<number, { readonly attempts: number; readonly since: Micros; readonly until: Micros }>();
  readonly #isOrphaned: (key: number) => boolean;

  /** `isOrphaned` says whether the replica with the highest ballot of an instance is unable to finish it. */
  constructor(env: Env, timeout: SilenceTimeout, isOrphaned: (key: number) => boolean) {
    this.#isOrphaned = isOrphaned;
    this.#env = env;
    this.#timeout = timeout;
  }

  /**
   * Starts a backoff. It is long enough for one attempt, and random, so that replicas do not preempt each other
   * forever. It grows with this replica's own attempts, because an attempt takes longer on slow disks.
   */
  begin(key: number, newAttempts = 0): void {
    const attempts = (this.#delays.get(key)?.attempts ?? 0) + newAttempts;
    const turns =
      (2 + this.#env.random.below(this.#env.replicas)) * Math.min(2 ** Math.max(0, attempts - 1), maxFactor);
    const { now } = this.#env;
    const since = this.#delays.get(key)?.since ?? now;
    this.#delays.set(key, { attempts, since, until: now + turns * this.#timeout.value });
  }

  isOver(key: number): boolean {
    const delay = this.#delays.get(key);
    if (delay === undefined || this.#env.now >= delay.until) return true;
    return delay.attempts < eagerAttempts && this.#isOrphaned(key);
  }

  /** Registers an instance without a delay, so that `Proposer.recovered` is called when it is committed. */
  watch(key: number): void {
    if (!this.#delays.has(key)) this.#delays.set(key, { attempts: 0, since: this.#env.now, until: 0 });
  }

  /** Returns when the oldest instance was registered, or Infinity. */
  get oldestSince(): Micros {
    return this.#delays.values().next().value?.since ?? Infinity;
  }

  keys(): Iterable<number> {
    return this.#delays.keys();
  }

  /** Returns false if the instance was not registered. */
  delete(key: number): boolean {
    return this.#delays.size > 0 && this.#delays.delete(key);
  }
}
