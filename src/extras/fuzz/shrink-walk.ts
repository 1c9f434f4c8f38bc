/** Shrinks a walk that fails. */
import type { Finding } from "./run-case.ts";
import type { WalkCase } from "./schema.ts";

/** Removes halves, then quarters, and finally single steps and partitions, as long as the same checker reports a violation. */
export const shrinkWalk = (
  given: WalkCase,
  finding: Finding,
  attempt: (walk: WalkCase) => Finding | undefined,
): { walk: WalkCase; finding: Finding } => {
  let best = { walk: given, finding };
  let left = maxAttempts;
  for (let size = given.steps.length; size >= 1;) {
    const before = best.walk.steps.length;
    for (let at = 0; at < best.walk.steps.length && left > 0; left--) {
      const walk = { ...best.walk, steps: best.walk.steps.toSpliced(at, size) };
      const found = attempt(walk);
      if (found === undefined) at += size;
      else best = { walk, finding: found };
    }
    // A step may be needless only once another is gone.
    if (size > 1 || best.walk.steps.length === before || left === 0) size = Math.floor(size / 2);
  }
  for (const walk of [withoutLastPartition(best.walk), withoutDeaths(best.walk)]) {
    const found = walk && attempt(walk);
    if (found !== undefined) return shrinkWalk(walk!, found, attempt);
  }
  return best;
};

const withoutDeaths = ({ transactions, ...walk }: WalkCase): WalkCase | undefined =>
  (transactions?.deaths ?? 0) === 0 ? undefined : { ...walk, transactions: { ...transactions!, deaths: 0 } };

/** Its range joins the one before it, and the moves that name it become impossible. */
const withoutLastPartition = (walk: WalkCase): WalkCase | undefined => {
  const { partitioning } = walk;
  if (partitioning === undefined || partitioning.splits.length === 1) return undefined;
  return { ...walk, partitioning: { ...partitioning, splits: partitioning.splits.slice(0, -1) } };
};

/** This many attempts take a second or two. */
const maxAttempts = 2000;
