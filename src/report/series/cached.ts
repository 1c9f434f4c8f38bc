/** Keeps the time of a report linear where something about all runs is asked once for each point. */

/** Returns a function that calls `compute` only once for each list. The list must not change afterwards. */
export function cached<T, R>(compute: (list: readonly T[]) => R): (list: readonly T[]) => R {
  const results = new WeakMap<readonly T[], R>();
  return (list) => results.getOrInsertComputed(list, compute);
}
