/** Decides which lines of a ranking are recommended, and why. `advice.ts` puts that into words. */
import { unmeasurable } from "../../../bench/analysis/lead.ts";
import { metricNamed } from "../../../bench/result/metric.ts";
import { type Doubt, doubtFor } from "../../../report/findings/reasons.ts";
import { isClearlyBelow, type Group } from "./groups.ts";
import {
  areLevel,
  asShown,
  fastest,
  isAlwaysBelow,
  isAsGood,
  preferred,
  type Prospect,
  rangeOf,
} from "./preference.ts";
import { hasNoReply, toleratesRegionLoss } from "./row.ts";

/** The figures that a low score can hide, in the order in which they are looked at. */
const tradeOffs = ["mean", "write", "p99", "slowest"] as const;
export type TradeOff = (typeof tradeOffs)[number];

type FirstReason = "fastest" | "targetAfterLoss" | "nearestToTarget";
type SecondReason =
  | "linearizable"
  | "fasterUntilLoss"
  | "survivesLoss"
  | "smallest"
  | "moreFailures"
  | "otherSize"
  | TradeOff
  | "otherProtocol"
  | "nextBest";

export interface Recommendation {
  readonly group: Group;
  readonly reason: FirstReason | SecondReason;
  /** This line tolerates more failures, and is level in the `figure` for which the recommended one was chosen. */
  readonly safer?: { readonly group: Group; readonly figure: number };
  /** These lines show a lower score than the first recommended one, but do not have it with every seed. */
  readonly tied?: readonly Group[];
  /** Only the CPU costs, within their error, put these lines behind the first recommended one. Each has other protocols. */
  readonly unranked?: readonly Group[];
}

export const bestOf = (groups: readonly Group[]): Group | undefined => preferred(groups, ({ row }) => row.prospect);

export const readsLocally = ({ row }: Group): boolean => row.readBy === "local" && row.theory.read !== null;

/** Returns the preferred line and then its most useful alternative, as far as they exist. `lines` are sorted fastest first. */
export function recommend(lines: readonly Group[]): Recommendation[] {
  const answered = lines.filter(({ row }) => !hasNoReply(row)).map(narrowed);
  // A closed form may be too optimistic, so it is never recommended over a simulation.
  const hasRuns = lines.some(({ row }) => row.wasSimulated);
  const comparable = answered.filter(({ row }) => row.wasSimulated === hasRuns);
  const chosen = choose(comparable, answered);
  return chosen.map((one) => withSafer(one, comparable, chosen));
}

/** A tolerated failure is worth more than a tie, so the user must hear of a line that keeps it. */
function withSafer(one: Recommendation, lines: readonly Group[], chosen: readonly Recommendation[]): Recommendation {
  const { group: own, reason } = one;
  const name = tradeOffs.find((each) => each === reason);
  const figureOf = ({ row, figures }: Group): number => (name ? (figures[name] ?? Infinity) : row.prospect.score);
  const safer = lines.filter(
    (other) =>
      (other.row.toleratedFailures ?? -1) > (own.row.toleratedFailures ?? Infinity) &&
      other.row.prospect.target === own.row.prospect.target &&
      readsLocally(other) === readsLocally(own) &&
      (figureOf(other) < figureOf(own) || areLevel(figureOf(other), figureOf(own))),
  );
  if (chosen.some(({ group }) => safer.includes(group))) return one;
  const group = fastest(safer, (other) => (name ? scoredBy(name, other) : other.row.prospect));
  return group === undefined ? one : { ...one, safer: { group, figure: figureOf(group) } };
}

function choose(comparable: readonly Group[], answered: readonly Group[]): Recommendation[] {
  const best = bestOf(comparable);
  if (best === undefined) return [];
  if (best.row.prospect.target !== "met") return [{ group: best, reason: "nearestToTarget" }];
  const isOther = (group: Group): boolean => group !== best && group.row.prospect.target === "met";
  const others = comparable.filter(isOther);
  const faster = fasterThan(best, others);
  const first: Recommendation = {
    group: best,
    reason: faster.length > 0 ? "targetAfterLoss" : "fastest",
    tied: others.filter(
      (other) => asShown(other.row.prospect.score) < asShown(best.row.prospect.score) && !faster.includes(other),
    ),
    unranked: others
      .filter((other) => other.row.prospect.score >= best.row.prospect.score && doubtBetween(best, other) !== null)
      .flatMap((other) => withoutProtocols(other, best.protocols)),
  };
  const linearizable = others.filter((group) => !readsLocally(group));
  if (readsLocally(best)) {
    const group = bestOf(linearizable);
    return group ? [first, { group, reason: "linearizable" }] : [first];
  }
  for (const [reason, group] of alternatives(best, linearizable)) if (group) return [first, { group, reason }];
  const next = bestOf(others) ?? bestOf(answered.filter(isOther));
  return next ? [first, { group: next, reason: "nextBest" }] : [first];
}

/** Yields the reasons for an alternative, the most useful first, each with the best line to which it applies. */
function* alternatives(best: Group, others: readonly Group[]): Generator<[SecondReason, Group | undefined]> {
  const { toleratedFailures, placement } = best.row;
  const bestWith = (applies: (row: Group["row"]) => boolean) => bestOf(others.filter(({ row }) => applies(row)));
  yield ["fasterUntilLoss", fastest(fasterThan(best, others), ({ row }) => row.prospect)];
  yield ["survivesLoss", bestWith((row) => toleratesRegionLoss(row) && !toleratesRegionLoss(best.row))];
  const smaller = others.filter(
    ({ row }) => row.placement.length < placement.length && isAsGood(row.prospect, best.row.prospect),
  );
  const fewest = Math.min(...smaller.map(({ row }) => row.placement.length));
  yield ["smallest", bestOf(smaller.filter(({ row }) => row.placement.length === fewest))];
  yield ["moreFailures", bestWith((row) => (row.toleratedFailures ?? -1) > (toleratedFailures ?? Infinity))];
  yield ["otherSize", bestWith((row) => row.placement.length !== placement.length)];
  for (const name of tradeOffs) {
    const [lowest] = rangeOf(scoredBy(name, best), "score");
    const better = others.filter(
      (other) =>
        isClearlyBelow(rangeOf(scoredBy(name, other), "score")[1], lowest) && doubtBetween(best, other, name) === null,
    );
    yield [name, fastest(better, (other) => scoredBy(name, other))];
  }
  yield ["otherProtocol", bestOf(others.flatMap((group) => withoutProtocols(group, best.protocols)))];
}

/** Returns why the simulations cannot rank two lines by their scores, or by another figure. It is null if they can. */
export function doubtBetween(a: Group, b: Group, name?: TradeOff): Doubt | null {
  const [ours, theirs] = [a, b].map((group) => (name ? scoredBy(name, group) : group.row.prospect));
  if (!ours!.runs || !theirs!.runs) return null;
  const runs = [...ours!.runs, ...theirs!.runs];
  const reason = unmeasurable(metricNamed("response.mean"), runs, ours!.score / theirs!.score);
  return reason && doubtFor(reason, runs);
}

/** Returns the prospect of a line, with another figure as its score. */
const scoredBy = (name: TradeOff, { row: { prospect }, figures }: Group): Prospect => ({
  ...prospect,
  score: figures[name] ?? Infinity,
  ...(prospect.bySeed && { bySeed: prospect.bySeed.map((seed) => ({ ...seed, score: seed[name] ?? Infinity })) }),
});

/** Each advised row is simulated without each region, so the advice names only one leader and one kind of read. */
function narrowed(group: Group): Group {
  const { leader, readBy } = group.row;
  const rows = group.rows.filter((row) => row.leader === leader && row.readBy === readBy);
  return { ...group, rows, leaders: leader === null ? [] : [leader], kinds: [readBy] };
}

function withoutProtocols(group: Group, names: readonly string[]): Group[] {
  const protocols = group.protocols.filter((name) => !names.includes(name));
  const rows = group.rows.filter(({ protocol }) => protocols.includes(protocol));
  return protocols.length === 0 ? [] : [{ ...group, protocols, rows }];
}

/** Only a row that misses the target after a loss can be faster than the preferred one. */
const fasterThan = ({ row: { prospect } }: Group, others: readonly Group[]): Group[] =>
  others.filter(
    ({ row }) => row.prospect.targetAfterLoss !== prospect.targetAfterLoss && isAlwaysBelow(row.prospect, prospect),
  );
