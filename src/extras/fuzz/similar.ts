/**
 * Searches runs that resemble a saved case. A protocol includes the library that it imports, so under another version
 * of paxbench it may send other messages, and miss the saved schedule although its bug is still there.
 */
import type { CaseLimits } from "./case.ts";
import type { CaseOutcome, Subject } from "./run-case.ts";
import { runTimed } from "./run-seed.ts";
import { limitsFor } from "./sizes.ts";
import type { Kept } from "./task.ts";
import { walkSeed } from "./walked.ts";

const similarSeeds = 50;

/**
 * Returns the first similar run that fails the check `kind`. Another check would have found another bug. `onRun` is called before
 * each run or walk.
 */
export const similarFailure = async (
  subject: Subject,
  kept: Kept,
  kind: string,
  onRun: () => void,
): Promise<Kept | null> => {
  for (let seed = 1; seed <= similarSeeds; seed++) {
    const [similar, { findings }] = await runSimilar(subject, kept, seed, onRun);
    if (findings.some((finding) => finding.kind === kind)) return similar;
  }
  return null;
};

/** A run in time keeps its faults. A walk's steps name messages, so it keeps only its cluster, options and kind of read. */
const runSimilar = async (
  subject: Subject,
  kept: Kept,
  seed: number,
  onRun: () => void,
): Promise<[Kept, CaseOutcome]> => {
  if ("run" in kept) {
    onRun();
    const run = { ...kept.run, seed, course: undefined };
    return [{ run }, await runTimed(subject, run)];
  }
  const { replicas, spares = 0, options, readBy = "log", partitioning, transactions, service } = kept.walk;
  const { protocol, typed = [] } = subject;
  const fixed = {
    ...subject,
    options: { ...subject.options, ...options },
    typed: [...typed, ...Object.keys(protocol.options)],
  };
  const limits: CaseLimits = {
    ...limitsFor(protocol, fixed.options),
    mode: kept.walk.short === true ? "short" : "steps",
    replicas: replicas - spares,
    changesMembers: spares > 0,
    readBy,
    service: service !== undefined,
    partitions: 1 + (partitioning?.splits.length ?? 0),
    transactions: transactions && "all",
  };
  const outcome = walkSeed(fixed, seed, limits, onRun);
  return [{ walk: { ...outcome.walk!, options } }, outcome];
};
