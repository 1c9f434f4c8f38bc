/** The words of shared memory through which the coordinator steers the threads of a run, and the threads' doorbells. */
import { Doorbell } from "../../transport/doorbell.ts";
import type { Phase } from "../node/phase.ts";

/** The length of a cache line in words. Words that different threads write lie on different lines. */
const lineWords = 16;
const phaseAt = 0;
/** This shares a line with the phase, because every turn reads both. */
const messagesAt = 1;
const completedAt = lineWords;
const bellsAt = 2 * lineWords;

export const createSignals = (threads: number): SharedArrayBuffer =>
  new SharedArrayBuffer((bellsAt + 2 * threads * lineWords) * Int32Array.BYTES_PER_ELEMENT);

export class Signals {
  readonly #words: Int32Array;
  readonly #doorbells: readonly Doorbell[];
  readonly #servedAt: number;

  constructor(memory: SharedArrayBuffer) {
    this.#words = new Int32Array(memory);
    const threads = (this.#words.length - bellsAt) / lineWords / 2;
    const doorbell = (_: unknown, thread: number): Doorbell => new Doorbell(this.#words, bellsAt + thread * lineWords);
    this.#servedAt = bellsAt + threads * lineWords;
    this.#doorbells = Array.from({ length: threads }, doorbell);
  }

  doorbell(thread: number): Doorbell {
    return this.#doorbells[thread]!;
  }

  get phase(): Phase {
    return Atomics.load(this.#words, phaseAt) as Phase;
  }

  enter(phase: Phase): void {
    Atomics.store(this.#words, phaseAt, phase);
    for (const doorbell of this.#doorbells) doorbell.ring();
  }

  /** The number of control messages that the coordinator has sent to all threads together. */
  get messages(): number {
    return Atomics.load(this.#words, messagesAt);
  }

  /** Wakes the thread. The message must already be in its port. */
  messageSent(thread: number): void {
    Atomics.add(this.#words, messagesAt, 1);
    this.#doorbells[thread]!.ring();
  }

  /** Notes which node the thread is running, so that a failure of the thread can be attributed to it. */
  serve(thread: number, node: number): void {
    this.#words[this.#servedAt + thread * lineWords] = node;
  }

  servedBy(thread: number): number {
    return Atomics.load(this.#words, this.#servedAt + thread * lineWords);
  }

  /** The requests answered since the clients started, for the progress line. */
  get completed(): number {
    return Atomics.load(this.#words, completedAt) >>> 0;
  }

  addCompleted(requests: number): void {
    Atomics.add(this.#words, completedAt, requests);
  }
}
