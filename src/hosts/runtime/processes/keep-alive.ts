/**
 * Detects a peer that vanishes without closing its connection, as after a power cut or a pulled cable. Each side sends
 * a message periodically, and times out if it receives none.
 */

/** A peer is considered gone after this many ms of silence. */
export const silenceLimit = 10_000;

/** Time in which this process was suspended does not count as silence, because the peers' messages may be waiting. */
export class KeepAlive {
  readonly #limit: number;
  readonly #ping: (node: number) => void;
  readonly #timedOut: (node: number, reason: string) => void;
  /** When each watched node was last heard, in ms. */
  readonly #heard = new Map<number, number>();
  readonly #timer: NodeJS.Timeout;
  #checkedAt = performance.now();

  /** Calls `ping` when a message to a node is due, and `timedOut` when a node has been silent for `limit` ms. */
  constructor(limit: number, ping: (node: number) => void, timedOut: (node: number, reason: string) => void) {
    this.#limit = limit;
    this.#ping = ping;
    this.#timedOut = timedOut;
    this.#timer = setInterval(() => this.#check(limit / 5), limit / 10);
    this.#timer.unref();
  }

  /** Starts watching the node, or notes that it has just sent something. */
  heard(node: number): void {
    this.#heard.set(node, performance.now());
  }

  /** Stops watching a node that is known to be gone. */
  forget(node: number): void {
    this.#heard.delete(node);
  }

  stop(): void {
    clearInterval(this.#timer);
  }

  #check(maxGap: number): void {
    const now = performance.now();
    const wasSuspended = now - this.#checkedAt > maxGap;
    this.#checkedAt = now;
    for (const [node, last] of this.#heard) {
      if (wasSuspended) this.#heard.set(node, now);
      else if (now - last > this.#limit) {
        this.#heard.delete(node);
        this.#timedOut(node, `silent for ${this.#limit / 1000} s`);
        continue;
      }
      this.#ping(node);
    }
  }
}
