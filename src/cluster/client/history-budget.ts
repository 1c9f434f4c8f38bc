import type { RecordedHistory } from "../../check/recorded-history.ts";
import { millisecond, type Micros } from "../../sdk/core/ids.ts";
import { mixBits } from "../../sdk/core/random.ts";
import type { LoadSettings } from "./load-settings.ts";

export type BudgetedPhase = "warm-up" | "measure";

/** Says whether the budget has ended a phase early, or has held clients back while they were measured. */
export type BudgetEffect = "shortened" | "slowed";

export const budgetEffectOf = (hasEndedPhase: boolean, hasDelayed: boolean): BudgetEffect | null =>
  hasEndedPhase ? "shortened" : hasDelayed ? "slowed" : null;

/** A phase ends when the load has used this share of the history's room. */
const phaseShares = { "warm-up": 0.3, measure: 0.7 };
/** The load may use the first share at once, and the rest up to the last evenly over time. The final sample needs what is left. */
const [firstShare, firstShareInScenario, lastShare] = [0.75, 0.25, 0.85];
/** Clients that are held back wait for different times up to this, so that the same ones do not always come first. */
const maxDelay = 20 * millisecond;

/**
 * Keeps a whole history within its size limit, however fast the cluster is. The warm-up and the measurement end early, and
 * the load goes on slowly for the rest of its duration, so that a late fault of the protocol still shows. The steps of a
 * scenario have fixed times in the measured window, so there the load is slowed instead.
 */
export class HistoryBudget {
  hasDelayed = false;
  readonly #history: Pick<RecordedHistory, "room" | "reserved">;
  readonly #duration: Micros;
  readonly #hasScenario: boolean;
  #began: Micros = 0;
  /** This is the room when the load began. */
  #room = 0;
  #delays = 0;

  constructor(
    history: Pick<RecordedHistory, "room" | "reserved">,
    { warmup, duration }: Pick<LoadSettings, "warmup" | "duration">,
    hasScenario: boolean,
  ) {
    this.#history = history;
    this.#duration = warmup + duration;
    this.#hasScenario = hasScenario;
  }

  /** The load begins, after the workload has filled the store. */
  begin(now: Micros): void {
    this.#began = now;
    this.#room = this.#history.room;
  }

  /** Returns whether the phase must end now. */
  ends(phase: BudgetedPhase): boolean {
    return !this.#hasScenario && this.#used >= phaseShares[phase];
  }

  /** See `ClientHost.delay`. */
  delay(now: Micros): Micros {
    const first = this.#hasScenario ? firstShareInScenario : firstShare;
    const elapsed = Math.min(1, (now - this.#began) / this.#duration);
    if (this.#used <= first + (lastShare - first) * elapsed) return 0;
    this.hasDelayed = true;
    return 1 + (mixBits(++this.#delays) % maxDelay);
  }

  /** Once the history is cut, nothing is gained by sparing it. */
  get #used(): number {
    const { room, reserved } = this.#history;
    return room <= 0 ? 0 : 1 - (room - reserved) / this.#room;
  }
}
