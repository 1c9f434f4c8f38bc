/** The time that this thread has spent on its journals. Like CPU time, it is a total that a meter reads twice. */
const spent = { syncs: 0, busy: 0 };

/** Returns the number of batches written so far, and the µs that writing and syncing them took. */
export const diskTime = (): Readonly<typeof spent> => ({ ...spent });

/** Counts a batch that has become durable. `began` is the `performance.now()` from before it was written. */
export const countSync = (began: number): void => {
  spent.syncs++;
  spent.busy += (performance.now() - began) * 1000;
};
