import type { Random } from "../../sdk/core/random.ts";

/** The most steps between two compactions. */
const longest = 3000;

/** Draws when one incarnation of a replica compacts its journal, since in short runs no journal grows long enough. */
export class Compactions {
  /** This is true if it compacts before it starts. */
  readonly atStart: boolean;
  readonly #random: Random;
  #stepsLeft = Infinity;

  /** With `later` it also compacts while it runs. */
  constructor(random: Random, later: boolean) {
    this.atStart = random.below(2) === 0;
    this.#random = random;
    if (later) this.#draw();
  }

  /** Call this once after each step. */
  isDue(): boolean {
    if (--this.#stepsLeft > 0) return false;
    this.#draw();
    return true;
  }

  /** The gaps are log-uniform, and each compaction is the last with a probability of one in four. */
  #draw(): void {
    this.#stepsLeft = this.#random.below(4) === 0 ? Infinity : Math.ceil(longest ** this.#random.unit());
  }
}
