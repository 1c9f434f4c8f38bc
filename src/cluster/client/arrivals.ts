import type { Micros } from "../../sdk/core/ids.ts";
import type { Random } from "../../sdk/core/random.ts";

/** With `poisson` the gaps between arrivals are exponential and independent. With `fixed` they are all the same. */
export const arrivalKinds = ["poisson", "fixed"] as const;
export type ArrivalKind = (typeof arrivalKinds)[number];

export interface ArrivalSettings {
  /** Requests per second, of all clients of a run together. */
  readonly rate: number;
  readonly arrivals: ArrivalKind;
}

/** From this mean on, a Poisson distribution is close to a normal one. */
const minSkipped = 100;

/** Draws from the standard normal distribution (Box and Muller, 1958). */
const normal = (random: Random): number =>
  Math.sqrt(-2 * Math.log(1 - random.unit())) * Math.cos(2 * Math.PI * random.unit());

/**
 * Draws when requests arrive, and at which client. One process serves all clients: a Poisson process whose arrivals go to
 * random clients is an independent Poisson process at each of them (Kingman, "Poisson Processes", 1993, 5.1). Fixed
 * arrivals go to the clients in turn, so each client's are evenly spaced, too.
 */
export class Arrivals {
  readonly #kind: ArrivalKind;
  readonly #clients: number;
  readonly #random: Random;
  /** The mean gap, in µs. */
  readonly #gap: number;
  /** The time of the next arrival before rounding, so that rounding errors do not add up. */
  #exact = 0;
  #next: Micros = Infinity;
  #turn = 0;
  /** With several generators, this moves each client's fixed arrivals to its turn among the clients of all. */
  readonly #offsets: readonly number[] | null;

  /** These `clients` get this `share` of the run's rate. With several generators, `turns` has their places among all clients. */
  constructor(
    { rate, arrivals }: ArrivalSettings,
    share: number,
    clients: number,
    random: Random,
    turns?: readonly number[],
  ) {
    this.#kind = arrivals;
    this.#clients = clients;
    this.#random = random;
    this.#gap = 1_000_000 / (rate * share);
    this.#offsets =
      arrivals === "fixed" && turns ? turns.map((turn, own) => ((turn + 1) * share - (own + 1)) * this.#gap) : null;
  }

  /** When the next request arrives. This is Infinity before `start` and after `stop`. */
  get next(): Micros {
    return this.#next;
  }

  /** Generators start at different moments, so they join one schedule by a clock that they have in common. */
  start(now: Micros, commonTime = (): Micros => now): void {
    this.#exact = this.#offsets === null ? now : now - (commonTime() % (this.#gap * this.#clients));
    this.#advance();
    while (this.#next < now) this.take();
  }

  stop(): void {
    this.#next = Infinity;
  }

  /** Returns the client of the next arrival, and draws the one after it. */
  take(): number {
    const turn = this.#turn++;
    this.#advance();
    return this.#kind === "poisson" ? this.#random.below(this.#clients) : turn % this.#clients;
  }

  /**
   * Passes over the arrivals up to `now`, if there are many, and returns their number. Drawing each one only to drop it would take
   * the CPU from an overloaded cluster.
   */
  skip(now: Micros): number {
    const mean = (now - this.#exact) / this.#gap;
    if (mean < minSkipped) return 0;
    const isFixed = this.#kind === "fixed";
    const further = isFixed ? Math.floor(mean) : Math.round(mean + Math.sqrt(mean) * normal(this.#random));
    this.#exact = isFixed ? this.#exact + further * this.#gap : now; // A Poisson process has no memory.
    this.#turn += 1 + further;
    this.#advance();
    return 1 + further;
  }

  #advance(): void {
    this.#exact += this.#kind === "poisson" ? -Math.log(1 - this.#random.unit()) * this.#gap : this.#gap;
    this.#next = Math.round(this.#exact + (this.#offsets?.[this.#turn % this.#clients] ?? 0));
  }
}
