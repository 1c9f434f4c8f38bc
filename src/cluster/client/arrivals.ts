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

  /** These `clients` get this `share` of the run's rate. */
  constructor({ rate, arrivals }: ArrivalSettings, share: number, clients: number, random: Random) {
    this.#kind = arrivals;
    this.#clients = clients;
    this.#random = random;
    this.#gap = 1_000_000 / (rate * share);
  }

  /** When the next request arrives. This is Infinity before `start` and after `stop`. */
  get next(): Micros {
    return this.#next;
  }

  start(now: Micros): void {
    this.#exact = now;
    this.#advance();
  }

  stop(): void {
    this.#next = Infinity;
  }

  /** Returns the client of the next arrival, and draws the one after it. */
  take(): number {
    this.#advance();
    return this.#kind === "poisson" ? this.#random.below(this.#clients) : this.#turn++ % this.#clients;
  }

  #advance(): void {
    this.#exact += this.#kind === "poisson" ? -Math.log(1 - this.#random.unit()) * this.#gap : this.#gap;
    this.#next = Math.round(this.#exact);
  }
}
