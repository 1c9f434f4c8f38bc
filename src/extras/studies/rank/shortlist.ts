/** Keeps the placements of a search that are worth a simulation, while all of them are offered one after another. */
import { constants } from "./constants.ts";
import { asShown } from "./preference.ts";
import type { Estimate, Goal } from "./target.ts";

/** A lower tier comes first, and within a tier the lower score. */
type Key = readonly [tier: number, score: number];

/** A loss takes several closed forms, so `afterLoss` is called only where it matters. */
export type Order = (now: Estimate, afterLoss: () => Estimate) => Key;

/**
 * Returns orders whose firsts are worth a simulation: the best within the bounds on latency, and the best such choice that
 * also survives the loss of any region within them. With bounds, they also give the best of all, and the one with the most room.
 */
export function ordersOf(goal: Goal): Order[] {
  const scoreOf = (now: Estimate): number => asShown(now[goal.by]);
  const plain: Order = (now) => [0, scoreOf(now)];
  const within: Order = (now) => (goal.shareOf(now) < 1 ? [0, scoreOf(now)] : [3, goal.shareOf(now)]);
  const surviving: Order = (now, afterLoss) => {
    if (goal.shareOf(now) >= 1) return within(now, afterLoss);
    const after = afterLoss();
    return [after.mean === Infinity ? 2 : goal.shareOf(after) < 1 ? 0 : 1, scoreOf(now)];
  };
  const roomiest: Order = (now) => [0, goal.shareOf(now)];
  return [within, surviving, ...(goal.hasTarget ? [plain, roomiest] : [])];
}

interface Entry<T> {
  readonly key: Key;
  readonly afterLoss: number;
  readonly mean: number;
  readonly value: T;
}

const compare = (a: Key, b: Key): number => a[0] - b[0] || a[1] - b[1];

/** It keeps the first few by its order. Of those that tie, the better after a loss come first. */
export class Shortlist<T> {
  readonly #order: Order;
  readonly #goal: Goal;
  #entries: Entry<T>[] = [];

  constructor(order: Order, goal: Goal) {
    this.#order = order;
    this.#goal = goal;
  }

  get values(): T[] {
    return this.#entries.map(({ value }) => value);
  }

  offer(now: Estimate, afterLoss: () => Estimate, value: () => T): void {
    if (!this.#mayEnter(this.#order(now, () => now))) return;
    const key = this.#order(now, afterLoss);
    if (!this.#mayEnter(key)) return;
    const sorted = [
      ...this.#entries,
      { key, afterLoss: afterLoss()[this.#goal.by], mean: now.mean, value: value() },
    ].sort((a, b) => compare(a.key, b.key) || a.afterLoss - b.afterLoss || a.mean - b.mean);
    this.#entries = sorted.slice(0, constants.kept);
  }

  #mayEnter(key: Key): boolean {
    const last = this.#entries[constants.kept - 1];
    return last === undefined || compare(key, last.key) <= 0;
  }
}
