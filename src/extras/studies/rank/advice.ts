/** Writes the advice below a ranking: the preferred choice, the most useful alternative, and what losing a region costs them. */
import { averaged, readNames } from "../../../report/series/names.ts";
import type { ThresholdVerdict } from "../../../bench/result/result.ts";
import { missingSites } from "../../../report/findings/verdict.ts";
import { amount, list } from "../../../report/findings/words.ts";
import { figure } from "../../../report/terminal/table.ts";
import { distinct, plural } from "../../../sdk/core/lists.ts";
import { differClearly, type Group } from "./groups.ts";
import { rangeOf } from "./preference.ts";
import { doubtBetween, readsLocally, type Recommendation, type TradeOff } from "./recommend.ts";
import { type Statistic, toleratesRegionLoss, type WorstLoss } from "./row.ts";

interface Wording {
  readonly by: Statistic;
  readonly namesPlacement: boolean;
  /** The metrics of the target whose sampling error is unknown. */
  readonly unbounded: readonly string[];
}

/** Returns a paragraph for each recommendation, and says why if there are fewer than two. */
export function adviceOn(recommended: readonly Recommendation[], wording: Wording): string[] {
  const [best, second] = recommended;
  if (best === undefined) return ["No run got a reply at every site.", "Try a longer --duration."];
  const paragraphs = recommended.map((one) =>
    [
      sentenceFor(one, best.group, wording),
      ...ties(one, wording),
      ...unrankedBeside(one),
      ...doubts(one.group),
      ...loss(one.group, wording),
      ...(one === best ? chance(wording) : []),
      ...saferThan(one, wording),
    ].join(" "),
  );
  return second || best.reason === "nearestToTarget" ? paragraphs : [...paragraphs, whyAlone(best.group)];
}

function ties({ tied = [] }: Recommendation, { namesPlacement }: Wording): string[] {
  return tied.slice(0, 1).map((group) => {
    const [low, high] = rangeOf(group.row.prospect, "score");
    const range = distinct([figure(low), figure(high)]).join(" to ");
    return `The seed decides whether ${describe(group, namesPlacement)} is faster, at ${range} ms.`;
  });
}

function unrankedBeside({ group, unranked = [] }: Recommendation): string[] {
  return Array.from(
    Map.groupBy(unranked, (other) => doubtBetween(group, other)!.verdict),
    ([verdict, some]) =>
      `But ${list(distinct(some.flatMap(({ protocols }) => protocols)), "or")} may be faster: ${verdict}.`,
  );
}

function saferThan({ safer, reason }: Recommendation, { namesPlacement }: Wording): string[] {
  if (safer === undefined) return [];
  const failures = plural(safer.group.row.toleratedFailures!, "failure");
  const figureIn = Object.hasOwn(figureNames, reason) ? ` ${figureNames[reason as TradeOff]}` : "";
  return [
    `To tolerate ${failures} with ${ms(safer.figure)}${figureIn}, choose ${describe(safer.group, namesPlacement)}.`,
  ];
}

const figureNames: Readonly<Record<TradeOff, string>> = {
  mean: "on average",
  write: "for a write",
  p99: "at the p99",
  slowest: "at the slowest site",
};

function whyAlone(best: Group): string {
  if (readsLocally(best)) return "Local reads are not linearizable.";
  return best.row.thresholds ? "No other row meets the target." : "There is no other result to compare it with.";
}

const gains: Readonly<Record<TradeOff, string>> = {
  mean: "a lower mean",
  write: "faster writes",
  p99: "a lower p99",
  slowest: "lower latency at the slowest site",
};

function sentenceFor({ group, reason }: Recommendation, best: Group, wording: Wording): string {
  const { row, figures } = group;
  const choice = scored(group, wording);
  // An alternative that tolerates fewer failures says so, because that is a part of its price.
  const price = row.toleratedFailures === best.row.toleratedFailures ? "" : tolerating(group);
  switch (reason) {
    case "fastest": {
      const measure = wording.by === "mean" ? `mean latency (${averaged([])})` : "p99 at the worst site";
      return `${row.thresholds ? "To meet the target with" : "For"} the lowest ${measure}, choose ${inFull(group, wording)}.`;
    }
    case "targetAfterLoss": {
      const holds = row.prospect.targetAfterLoss === "met" ? "holds" : "may hold";
      return `For a target that ${holds} after the loss of a region too, choose ${inFull(group, wording)}.`;
    }
    case "nearestToTarget":
      return nearest(group, wording);
    case "linearizable":
      return `Local reads are not linearizable; for linearizable reads, choose ${choice}.`;
    case "fasterUntilLoss":
      return `If the target need not hold after the loss of a region, choose ${choice}${price}.`;
    case "survivesLoss":
      return `To survive the loss of any region, choose ${choice}.`;
    case "smallest":
      return `For the smallest cluster that does about as well (${plural(row.placement.length, "replica")}), choose ${choice}${price}.`;
    case "moreFailures":
      return `To tolerate ${plural(row.toleratedFailures!, "failure")}, choose ${choice}.`;
    case "otherSize":
      return `With ${plural(row.placement.length, "replica")}, choose ${choice}${price}.`;
    case "otherProtocol":
      return `Among the other protocols, choose ${choice}${price}.`;
    case "nextBest":
      return `The next best is ${choice} ${basisOf(group)}.`;
    default: {
      const gain = `${gains[reason]} (${ms(figures[reason]!)} instead of ${ms(best.figures[reason]!)})`;
      return `For ${gain}, choose ${choice}${wording.by === "mean" ? " on average" : ""}${price}.`;
    }
  }
}

const ms = (value: number): string => `${figure(value)} ms`;

export const inList = (site: string): string => (site.includes(",") ? `"${site}"` : site);

export const regionsIn = (placement: readonly string[]): string[] =>
  Array.from(Map.groupBy(placement, String), ([region, { length }]) =>
    length === 1 ? inList(region) : `${inList(region)} (${length})`,
  );

const describe = ({ protocols, leaders, kinds, row }: Group, namesPlacement = false): string => {
  const parts = [
    ...(leaders.length === 0 ? [] : [`the leader at ${list(leaders, "or")}`]),
    ...(row.theory.read === null
      ? []
      : [
          list(
            kinds.map((kind) => readNames[kind as keyof typeof readNames]),
            "or",
          ),
        ]),
  ];
  const where = namesPlacement ? ` in ${list(regionsIn(row.placement))}${parts.length === 0 ? "" : ","}` : "";
  return `${list(protocols, "or")}${where}${parts.length === 0 ? "" : ` with ${parts.join(" and ")}`}`;
};

const scored = (group: Group, { by, namesPlacement }: Wording): string =>
  `${describe(group, namesPlacement)}: ${by === "p99" ? "a p99 of " : ""}${ms(group.figures[by]!)}`;

const basisOf = ({ row }: Group): string =>
  row.simulated === null ? "estimated from the round trips" : "in simulation";

const tolerating = ({ row: { toleratedFailures } }: Group): string =>
  toleratedFailures === null ? "" : `, tolerating ${plural(toleratedFailures, "failure")}`;

function inFull(group: Group, wording: Wording): string {
  const { read, write } = group.figures;
  const split =
    wording.by === "mean" && differClearly(read, write) ? ` (reads ${ms(read!)}, writes ${ms(write!)})` : "";
  return `${scored(group, wording)} ${basisOf(group)}${split}${tolerating(group)}`;
}

/** Gives the figures of the missed thresholds, or of all if only their sampling error leaves them open. */
const figuresIn = (thresholds: readonly ThresholdVerdict[]): string =>
  list(
    thresholds
      .filter(({ held }) => !held || thresholds.every((one) => one.held))
      .map((one) => `${one.measured === null ? "no value" : amount(one, [one.measured])} for ${one.threshold}`),
  );

function nearest(group: Group, { namesPlacement }: Wording): string {
  const which = `${describe(group, namesPlacement)}: ${figuresIn(group.row.thresholds!)}${tolerating(group)}`;
  return group.row.target === "open"
    ? `No row clearly meets the target. It may be met by ${which}. Given the sampling error, that is too close to call, so try a longer --duration.`
    : `No row meets the target. The nearest is ${which}.`;
}

const chance = ({ unbounded }: Wording): string[] =>
  unbounded.length === 0
    ? []
    : [`The sampling error of ${list(unbounded)} is unknown, so another --seed may change whether the target is met.`];

const doubts = ({ row: { thresholds = [], atMost } }: Group): string[] => [
  ...thresholds
    .filter(({ held, missedAt }) => held && missedAt)
    .map(
      (one) =>
        `${one.threshold} holds only for the requests of all sites together, and is missed at ${missingSites([one])}.`,
    ),
  ...(atMost === undefined
    ? []
    : [
        atMost < Infinity
          ? `Given the sampling error, the true value may be as high as ${ms(atMost)}.`
          : "The run had too few requests to show how high the true value may be, so try a longer --duration.",
      ]),
];

/** The rows of a group are level after a loss, so the worst of them stands for all. */
function loss({ rows }: Group, { by }: Wording): string[] {
  const row = rows.reduce((a, b) => (b.prospect.afterLoss > a.prospect.afterLoss ? b : a));
  if (row.worstLoss === undefined) return [];
  const { region, successor, simulated } = row.worstLoss;
  const worst = `The worst region to lose is ${region}`;
  if (simulated === null) return [`${worst}: the cluster stops.`];
  const risk = toleratesRegionLoss(row)
    ? ""
    : ", but a region has more replicas than may fail, so the cluster may also stop";
  // A ranking by the mean may have too few samples for a p99.
  const tail = by === "p99" ? `, and the worst of them has a p99 of ${ms(simulated.p99)}` : "";
  const then = successor === undefined ? "" : `if ${successor} becomes the leader, `;
  return [
    `${worst}: ${then}the remaining sites have a mean latency of ${ms(simulated.mean)}${tail}${risk}.`,
    ...(row.target === "met" ? [targetAfter(row.worstLoss)] : []),
  ];
}

function targetAfter({ target, decidedBy }: WorstLoss): string {
  const holds = "The target holds after the loss of any region";
  if (decidedBy === undefined) return target === "met" ? `${holds}.` : "The target may then be missed.";
  if (target === "met")
    return `${holds}, but only for the requests of all sites together. Without ${decidedBy.region}, it is missed at ${missingSites(decidedBy.thresholds.filter(({ missedAt }) => missedAt).slice(0, 1))}.`;
  const verdict = target === "open" ? "is too close to call" : "is missed";
  return `Without ${decidedBy.region}, the target ${verdict}: ${figuresIn(decidedBy.thresholds)}.`;
}
