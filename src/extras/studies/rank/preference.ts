/** Decides which of several choices `rank` prefers. The search, the simulations and the advice all ask this file. */
import { notable } from "../../../bench/analysis/lead.ts";
import type { RunResult } from "../../../bench/result/result.ts";

/** A target is `open` if the sampling error reaches across its bound. Without a target, every reply meets it. */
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
  /** The sum of the closed forms of the score, with all regions up and after a loss. */
  readonly inTheory: number;
  /** The place among the candidates, which depends only on names and round trips. */
  readonly order: number;
  /** A simulated choice has the figures of each of its seeds. */
  readonly bySeed?: readonly SeedFigures[];
  readonly runs?: readonly RunResult[];
}

type Seeded = "score" | "miss" | "mean";
type SeedFigures = Readonly<Record<Seeded | "p99" | "slowest", number>> & { readonly write: number | null };

export const rangeOf = (one: Prospect, name: Seeded): [low: number, high: number] => {
  const values = (one.bySeed ?? [one]).map((figures) => figures[name]);
  return [Math.min(...values), Math.max(...values)];
};

/** Returns true if every seed of `one` shows a lower score than every seed of `other`. */
export const isAlwaysBelow = (one: Prospect, other: Prospect): boolean =>
  asShown(rangeOf(one, "score")[1]) < asShown(rangeOf(other, "score")[0]);

/** Rounds a figure to the three digits that a table shows, so that figures tie if they look equal. */
export const asShown = (ms: number): number => Number(ms.toPrecision(3));

export const areLevel = (a: number, b: number): boolean => a === b || Math.min(a, b) > (1 - notable) * Math.max(a, b);

/** Returns true if `one` is not clearly worse than `other`, with all regions up or after the loss of one. */
export const isAsGood = (one: Prospect, other: Prospect): boolean =>
  (["score", "afterLoss"] as const).every((name) => one[name] < other[name] || areLevel(one[name], other[name])) &&
  (["target", "targetAfterLoss"] as const).every(
    (name) => verdicts.indexOf(one[name]) <= verdicts.indexOf(other[name]),
  );

/** A step returns which of the choices that are left it keeps. */
type Step = (left: readonly Prospect[]) => (one: Prospect) => boolean;

const lowest =
  (cost: (one: Prospect) => number, isNear = (a: number, b: number) => a === b): Step =>
  (left) => {
    const least = Math.min(...left.map(cost));
    return (one) => isNear(cost(one), least);
  };

/** Keeps the choices that no other beats with every seed. Between those, the lowest median would be a matter of luck. */
const unbeaten =
  (name: Seeded, rounded = (value: number) => value): Step =>
  (left) => {
    const least = Math.min(...left.map((one) => rangeOf(one, name)[1]));
    return (one) => rounded(rangeOf(one, name)[0]) <= rounded(least);
  };

/** Of those, a choice that some seeds make clearly slower than the others is a risk. */
const byScore = [unbeaten("score", asShown), lowest((one) => rangeOf(one, "score")[1], areLevel)];

/** The advice names the lowest miss or score as its reason, so those have no margin, and the steps after the score only break ties. */
const steps: readonly Step[] = [
  lowest(({ target }) => verdicts.indexOf(target)),
  (left) => (left[0]?.target === "missed" ? unbeaten("miss")(left) : () => true),
  // Without a target, the fastest choice is advised even if it does not survive a loss.
  lowest(({ target, targetAfterLoss }) => (target === "missed" ? 0 : verdicts.indexOf(targetAfterLoss))),
  ...byScore,
  lowest(({ afterLoss }) => afterLoss, areLevel),
  lowest(({ failures }) => -failures),
  lowest(({ inTheory }) => inTheory),
  unbeaten("mean"),
  lowest(({ order }) => order),
];

function firstAfter<T>(all: readonly Step[], choices: readonly T[], prospectOf: (choice: T) => Prospect) {
  const prospects = choices.map(prospectOf);
  const [first] = all.reduce((left, step) => left.filter(step(left)), prospects);
  return first && choices[prospects.indexOf(first)];
}

/** Returns undefined only if there are no choices. */
export const preferred = <T>(choices: readonly T[], prospectOf: (choice: T) => Prospect): T | undefined =>
  firstAfter(steps, choices, prospectOf);

/** Returns the preferred one of the choices with the lowest score, whatever becomes of the target. */
export const fastest = <T>(choices: readonly T[], prospectOf: (choice: T) => Prospect): T | undefined =>
  firstAfter([...byScore, ...steps], choices, prospectOf);
