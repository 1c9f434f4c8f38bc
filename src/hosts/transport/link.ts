/** The two ends of a link between threads. It loses nothing and keeps the order. */
import { FrameQueue, FrameSplitter, type FrameHandler } from "./frames.ts";
import type { Doorbell } from "./doorbell.ts";
import type { Ring } from "./ring.ts";

/** Collects the frames of a turn, which `flush` sends together. */
export class Outlet {
  readonly frames = new FrameQueue();
  readonly #ring: Ring;
  readonly #receiver: Doorbell;

  constructor(ring: Ring, receiver: Doorbell) {
    this.#ring = ring;
    this.#receiver = receiver;
  }

  /**
   * Writes once and wakes the receiver at most once. What a full ring refuses waits until the receiver signals room.
   */
  flush(): void {
    if (!this.frames.empty && this.frames.drain(this.#ring)) this.#receiver.ring();
  }
}

export class Inlet {
  readonly #splitter = new FrameSplitter();
  readonly #ring: Ring;
  readonly #sender: Doorbell;

  constructor(ring: Ring, sender: Doorbell) {
    this.#ring = ring;
    this.#sender = sender;
  }

  /**
   * Handles all frames that have arrived. If there is any input, `arrived` is called after reading it and before
   * `handle`.
   */
  take(handle: FrameHandler, arrived?: () => void): void {
    const chunk = this.#ring.read();
    if (chunk === null) return;
    arrived?.();
    if (this.#ring.unblock()) this.#sender.ring();
    this.#splitter.push(chunk, handle);
  }
}
