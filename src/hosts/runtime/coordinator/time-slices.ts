/** Lets the clusters of a paired run use the machine one at a time. */
import { millisecond, type Micros } from "../../../sdk/core/ids.ts";
import { shuffled, type Random } from "../../../sdk/core/random.ts";

/** Shorter slices follow the machine's speed more closely, but each begins with cold caches, which shows in tail latency. */
export const sliceLength: Micros = 100 * millisecond;

/** Represents one cluster's place in the schedule. */
export interface Slices {
  /** Ends the present slice, and resolves when the next begins. No cluster begins a stage before all have asked for it. */
  next(stage: number): Promise<void>;
}

interface Waiting {
  readonly stage: number;
  readonly begin: () => void;
}

/**
 * Starts all tasks, and gives each one slice per round. Every round has a new order, so that no task always follows the
 * same other one or meets the same periodic disturbance. A task has the machine from when `next` resolves until it calls
 * `next` again or ends.
 */
export const inSlices = <T>(tasks: readonly ((slices: Slices) => Promise<T>)[], random: Random): Promise<T>[] => {
  const waiting = new Set<Waiting>();
  let round: Waiting[] = [];
  let unfinished = tasks.length;
  const schedule = (): void => {
    if (unfinished === 0 || waiting.size < unfinished) return;
    if (round.length === 0) {
      const earliest = Math.min(...Array.from(waiting, ({ stage }) => stage));
      round = shuffled([...waiting], random).filter(({ stage }) => stage === earliest);
    }
    const chosen = round.pop()!;
    waiting.delete(chosen);
    chosen.begin();
  };
  const next = (stage: number): Promise<void> =>
    new Promise((begin) => {
      waiting.add({ stage, begin });
      schedule();
    });
  return tasks.map(async (task) => {
    try {
      await next(-Infinity);
      return await task({ next });
    } finally {
      unfinished--;
      schedule();
    }
  });
};
