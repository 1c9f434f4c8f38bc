/** Decides which of several choices `rank` prefers. The search, the simulations and the advice all ask this file. */
import { notable } from "../../../bench/result/lead.ts";

/** A target is `open` if the sampling error of a run reaches across its bound. Without a target, every reply meets it. */
export const verdicts = ["met", "open", "missed"] as const;
export type Verdict = (typeof verdicts)[number];

export const worstVerdict = (all: readonly Verdict[]): Verdict =>
  verdicts.findLast((verdict) => all.includes(verdict)) ?? "met";

/** The figures by which choices are compared. They come from a simulation if there is one, and otherwise from closed forms. */
export interface Prospect {
  /** The figure that ranks, in ms. */
  readonly score: number;
  readonly target: Verdict;
  /** The share by which the worst threshold is missed. */
  readonly miss: number;
  /** The score after the worst loss of a region. It is infinite if the cluster may stop. */
  readonly afterLoss: number;
  readonly targetAfterLoss: Verdict;
  readonly failures: number;
  readonly mean: number;
}

/** Rounds a figure to the three digits that a table shows, so that figures tie if they look equal. */
export const asShown = (ms: number): number => Number(ms.toPrecision(3));

export const areLevel = (a: number, b: number): boolean => a === b || Math.min(a, b) > (1 - notable) * Math.max(a, b);

/** Returns true if `one` is not clearly worse than `other`, with all regions up or after the loss of one. */
export const isAsGood = (one: Prospect, other: Prospect): boolean =>
  (["score", "afterLoss"] as const).every((name) => one[name] < other[name] || areLevel(one[name], other[name])) &&
  (["target", "targetAfterLoss"] as const).every(
    (name) => verdicts.indexOf(one[name]) <= verdicts.indexOf(other[name]),
  );

/**
 * Each step keeps the choices with the lowest cost, and those that are level with them if it says so. The advice names the lowest
 * miss or score as its reason, so those have no margin, and the steps after the score only break ties.
 */
const steps: readonly (readonly [cost: (one: Prospect) => number, hasMargin: boolean])[] = [
  [({ target }) => verdicts.indexOf(target), false],
  [({ target, miss }) => (target === "missed" ? miss : 0), false],
  // Without a target, the fastest choice is advised even if it does not survive a loss.
  [({ target, targetAfterLoss }) => (target === "missed" ? 0 : verdicts.indexOf(targetAfterLoss)), false],
  [({ score }) => asShown(score), false],
  [({ afterLoss }) => afterLoss, true],
  [({ failures }) => -failures, false],
  [({ score, afterLoss }) => (Number.isFinite(afterLoss) ? score + afterLoss : score), false],
  [({ mean }) => mean, false],
];

/** Returns undefined only if there are no choices. Of equal ones, it returns the first. */
export function preferred<T>(choices: readonly T[], prospectOf: (choice: T) => Prospect): T | undefined {
  let left = choices.map((choice) => ({ choice, prospect: prospectOf(choice) }));
  for (const [cost, hasMargin] of steps) {
    const lowest = Math.min(...left.map(({ prospect }) => cost(prospect)));
    left = left.filter(({ prospect }) => (hasMargin ? areLevel(cost(prospect), lowest) : cost(prospect) === lowest));
  }
  return left[0]?.choice;
}

/** Returns the preferred one of the choices with the lowest score, whatever becomes of the target. */
export const fastest = <T>(choices: readonly T[], prospectOf: (choice: T) => Prospect): T | undefined => {
  const lowest = Math.min(...choices.map((choice) => asShown(prospectOf(choice).score)));
  return preferred(
    choices.filter((choice) => asShown(prospectOf(choice).score) === lowest),
    prospectOf,
  );
};
