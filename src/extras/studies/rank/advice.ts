/** Writes the advice below a ranking: the fastest choice, the most useful alternative, and what losing a region costs them. */
import { missingSites } from "../../../report/findings/verdict.ts";
import { amount, list } from "../../../report/findings/words.ts";
import { figure } from "../../../report/terminal/table.ts";
import { plural } from "../../../report/text.ts";
import { areWithinOnePercent, differClearly, groupsOf, isClearlyBelow, type Figures, type Group } from "./groups.ts";
import { hasNoReply, meetsTarget, type Row, type Statistic, toleratesRegionLoss } from "./row.ts";
import { missOf } from "./target.ts";

/** A sentence, and the line of the table that it recommends. */
type Advice = readonly [text: string, group?: Group];

interface Wording {
  readonly by: Statistic;
  readonly namesPlacement: boolean;
}

/** Returns a paragraph for each of two choices. `groups` are the lines of the table, fastest first. */
export const adviceOn = (groups: readonly Group[], wording: Wording): Advice[] =>
  choices(groups, wording).map(([text, group]) =>
    group ? [[text, ...missedSites(group), ...losses(group)].join(" "), group] : [text],
  );

export const advisedRows = (rows: readonly Row[], by: Statistic): Row[] =>
  choices(groupsOf(rows, by), { by, namesPlacement: false }).flatMap(([, group]) => (group ? firstRows(group) : []));

/** Protocols with equal latency may differ after a failure, so each has a row. */
const firstRows = ({ protocols, rows }: Group): Row[] =>
  protocols.map((name) => rows.find(({ protocol }) => protocol === name)!);

function choices(groups: readonly Group[], wording: Wording): Advice[] {
  // A closed form may be too optimistic, so it is never recommended over a simulation.
  const answered = groups.filter(({ row }) => !hasNoReply(row));
  const comparable = answered.filter(({ row }) => row.wasSimulated === answered[0]!.row.wasSimulated);
  if (comparable.length === 0) return [["No run got a reply at every site."], ["Try a longer --duration."]];
  const meeting = comparable.filter(({ row }) => meetsTarget(row));
  if (meeting.length === 0)
    return [
      nearest(
        safest(comparable, ({ row }) => 1 + missOf(row)),
        wording,
      ),
    ];
  const best = safest(meeting, ({ figures }) => figures[wording.by]!);
  const next = answered.find((group) => group !== best && meetsTarget(group.row));
  const alone = best.row.thresholds ? "No other row meets the target." : "There is no other result to compare it with.";
  const others = meeting.filter((group) => group !== best);
  return [
    [fastest(best, wording), best],
    alternative(best, others, wording) ??
      (next ? [`The next best is ${scored(next, wording)} ${basisOf(next)}.`, next] : [alone]),
  ];
}

/** Returns the most fault-tolerant group within 1 % of the lowest cost. The lower mean breaks a tie. */
function safest(groups: readonly Group[], costOf: (group: Group) => number): Group {
  const lowest = Math.min(...groups.map(costOf));
  return groups
    .filter((group) => costOf(group) === lowest || areWithinOnePercent(costOf(group), lowest))
    .sort(
      ({ row: a, figures: ofA }, { row: b, figures: ofB }) =>
        Number(toleratesRegionLoss(b)) - Number(toleratesRegionLoss(a)) ||
        (b.toleratedFailures ?? 0) - (a.toleratedFailures ?? 0) ||
        ofA.mean - ofB.mean,
    )[0]!;
}

const ms = (value: number): string => `${figure(value)} ms`;

export const describe = ({ protocols, leaders, kinds, row }: Group, namesPlacement = false): string => {
  const parts = [
    ...(leaders.length === 0 ? [] : [`the leader at ${list(leaders, "or")}`]),
    ...(row.theory.read === null ? [] : [`${list(kinds, "or")} reads`]),
  ];
  const where = namesPlacement ? ` in ${list(row.placement)}${parts.length === 0 ? "" : ","}` : "";
  return `${list(protocols, "or")}${where}${parts.length === 0 ? "" : ` with ${parts.join(" and ")}`}`;
};

const scored = (group: Group, { by, namesPlacement }: Wording): string =>
  `${describe(group, namesPlacement)}: ${by === "p99" ? "a p99 of " : ""}${ms(group.figures[by]!)}`;

const basisOf = ({ row }: Group): string => (row.simulated === null ? "by closed form" : "in simulation");

const tolerating = ({ row: { toleratedFailures } }: Group): string =>
  toleratedFailures === null ? "" : `, tolerating ${plural(toleratedFailures, "failure")}`;

function fastest(best: Group, wording: Wording): string {
  const { read, write } = best.figures;
  const isMean = wording.by === "mean";
  const split = isMean && differClearly(read, write) ? ` (reads ${ms(read!)}, writes ${ms(write!)})` : "";
  const goal = `${isMean ? "mean latency" : "p99 at the worst site"}${best.row.thresholds ? " within the target" : ""}`;
  return `For the lowest ${goal}, choose ${scored(best, wording)} ${basisOf(best)}${split}${tolerating(best)}.`;
}

function nearest(group: Group, { namesPlacement }: Wording): Advice {
  const missed = group.row.thresholds!.filter(({ held }) => !held);
  const figures = missed.map(
    (one) => `${one.measured === null ? "no value" : amount(one, [one.measured])} for ${one.threshold}`,
  );
  return [
    `No row meets the target. The nearest is ${describe(group, namesPlacement)}: ${list(figures)}${tolerating(group)}.`,
    group,
  ];
}

/** The figures that a low score can hide, in the order in which they are looked at. */
const tradeOffs: readonly (readonly [keyof Figures, goal: string])[] = [
  ["mean", "a lower mean"],
  ["write", "faster writes"],
  ["p99", "a lower p99"],
  ["slowest", "lower latency at the slowest site"],
];

const isLocal = ({ row }: Group): boolean => row.readBy === "local" && row.theory.read !== null;

function alternative(best: Group, others: readonly Group[], wording: Wording): Advice | null {
  const choose = (goal: string, group: Group, end = ""): Advice => [
    `${goal}, choose ${scored(group, wording)}${end}.`,
    group,
  ];
  const linearizable = others.filter((group) => !isLocal(group));
  if (isLocal(best)) {
    const [warning, next] = ["Local reads are not linearizable", linearizable[0]];
    return next === undefined ? [`${warning}.`] : choose(`${warning}; if you need that`, next);
  }
  const tolerated = best.row.toleratedFailures;
  const surviving = linearizable.find(({ row }) => toleratesRegionLoss(row) && !toleratesRegionLoss(best.row));
  if (surviving !== undefined) return choose("To survive the loss of any region", surviving);
  const safer = linearizable.find(({ row }) => (row.toleratedFailures ?? -1) > (tolerated ?? Infinity));
  if (safer !== undefined) return choose(`To tolerate ${plural(safer.row.toleratedFailures!, "failure")}`, safer);
  // An alternative that tolerates fewer failures says so, because that is a part of its price.
  const price = (group: Group): string => (group.row.toleratedFailures === tolerated ? "" : tolerating(group));
  for (const [name, goal] of tradeOffs) {
    const better = linearizable.filter(({ figures }) => isClearlyBelow(figures[name], best.figures[name]));
    if (better.length === 0) continue;
    const lowest = safest(better, ({ figures }) => figures[name]!);
    const gain = `${ms(lowest.figures[name]!)} instead of ${ms(best.figures[name]!)}`;
    return choose(`For ${goal} (${gain})`, lowest, (wording.by === "mean" ? " on average" : "") + price(lowest));
  }
  const rest = linearizable
    .map((group) => ({ ...group, protocols: group.protocols.filter((name) => !best.protocols.includes(name)) }))
    .filter(({ protocols }) => protocols.length > 0);
  if (rest.length === 0) return null;
  const next = safest(rest, ({ figures }) => figures[wording.by]!);
  return choose("Among the other protocols", next, price(next));
}

const missedSites = ({ row: { thresholds = [] } }: Group): string[] =>
  thresholds
    .filter(({ held, missedAt }) => held && missedAt)
    .map((one) => `${one.threshold} holds only for all sites pooled, and is missed at ${missingSites([one])}.`);

const haveEqualLosses = ({ worstLoss: a }: Row, { worstLoss: b }: Row): boolean =>
  a!.region === b!.region &&
  (["mean", "p99"] as const).every((name) =>
    areWithinOnePercent(a!.simulated?.[name] ?? null, b!.simulated?.[name] ?? null),
  );

function losses(group: Group): string[] {
  const rows = firstRows(group).filter(({ worstLoss }) => worstLoss);
  return Array.from(
    Map.groupBy(rows, (row) => rows.find((first) => haveEqualLosses(first, row))!),
    ([row, own]) => {
      const { region, successor, simulated } = row.worstLoss!;
      const who = own.length === rows.length ? "" : ` for ${list(own.map(({ protocol }) => protocol))}`;
      const loss = `The worst region to lose${who} is ${region}`;
      if (simulated === null) return `${loss}: the cluster stops.`;
      const risk = toleratesRegionLoss(row)
        ? ""
        : ", but a region has more replicas than may fail, so the cluster may also stop";
      const then = successor === undefined ? "" : `if ${successor} takes over, `;
      return `${loss}: ${then}the remaining sites have a mean of ${ms(simulated.mean)}, and the worst a p99 of ${ms(simulated.p99)}${risk}.`;
    },
  );
}
