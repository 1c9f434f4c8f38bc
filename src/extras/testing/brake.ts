/**
 * Holds back the threads that are ahead of a failure while that is made small. Their work is probably discarded, and would
 * slow down the thread that the user waits for. No result depends on it.
 */

/** The memory has the index of the turn whose result is needed next, and that of the first turn since then that has failed. */
const [needed, failing] = [0, 1];

export const newBrake = (): Int32Array => new Int32Array(new SharedArrayBuffer(8)).fill(-1, failing);

/** Releases the threads that wait for an earlier turn. */
export const needTurn = (brake: Int32Array, index: number): void => void Atomics.store(brake, needed, index);

const isAhead = (brake: Int32Array, index: number): boolean => {
  const failed = Atomics.load(brake, failing);
  return Atomics.load(brake, needed) <= failed && failed < index;
};

export const brakeAfter = (brake: Int32Array, index: number): void => {
  if (!isAhead(brake, index)) Atomics.store(brake, failing, index);
};

/** Blocks this thread while its turn is ahead of a failure. It calls `onWait` every 50 ms, so that it is not taken to hang. */
export const waitIfAhead = (brake: Int32Array, index: number, onWait: () => void): void => {
  while (isAhead(brake, index)) {
    Atomics.wait(brake, needed, Atomics.load(brake, needed), 50);
    onWait();
  }
};
