/** Writes the advice below a ranking: the fastest choice, and the most useful alternative to it. */
import { hasNoReply } from "./rank.ts";
import { plural } from "../../../report/text.ts";
import { differClearly, isClearlyBelow, type Figures, type Group } from "./groups.ts";
import { figure } from "../../../report/terminal/table.ts";

/** Returns two sentences. `groups` are the lines of the table, fastest first. */
export const adviceOn = (groups: readonly Group[]): string[] => {
  const [best, ...others] = groups as [Group, ...Group[]];
  if (hasNoReply(best.row)) return ["No run got a reply at every site.", "Try a longer --duration."];
  // A closed form may be too optimistic, so it is never recommended over a simulation.
  const answered = others.filter(({ row }) => !hasNoReply(row));
  const comparable = answered.filter(({ row }) => (row.simulated === null) === (best.row.simulated === null));
  return [fastest(best), alternative(best, comparable) ?? runnerUp(answered[0])];
};

const ms = (value: number): string => `${figure(value)} ms`;

const anyOf = (names: readonly string[]): string =>
  names.length === 1 ? names[0]! : `${names.slice(0, -1).join(", ")} or ${names.at(-1)!}`;

export const describe = ({ protocols, leaders, kinds, row }: Group): string => {
  const parts = [
    ...(leaders.length === 0 ? [] : [`the leader at ${anyOf(leaders)}`]),
    ...(row.theory.read === null ? [] : [`${anyOf(kinds)} reads`]),
  ];
  return `${anyOf(protocols)}${parts.length === 0 ? "" : ` with ${parts.join(" and ")}`}`;
};

const basisOf = ({ row }: Group): string => (row.simulated === null ? "by closed form" : "in simulation");

const fastest = (best: Group): string => {
  const { mean, read, write } = best.figures;
  const { toleratedFailures } = best.row;
  const split = differClearly(read, write) ? ` (reads ${ms(read!)}, writes ${ms(write!)})` : "";
  const failures = toleratedFailures === null ? "" : `, tolerating ${plural(toleratedFailures, "failure")}`;
  return `For the lowest mean latency, choose ${describe(best)}: ${ms(mean)} ${basisOf(best)}${split}${failures}.`;
};

const runnerUp = (next: Group | undefined): string =>
  next === undefined
    ? "There is no other result to compare it with."
    : `The next best is ${describe(next)}: ${ms(next.figures.mean)} ${basisOf(next)}.`;

/** The figures that a low mean can hide, in the order in which they are looked at. */
const tradeOffs: readonly (readonly [keyof Figures, goal: string])[] = [
  ["write", "faster writes"],
  ["p99", "a lower p99"],
  ["slowest", "lower latency at the slowest site"],
];

const choose = (group: Group): string => `choose ${describe(group)}: ${ms(group.figures.mean)}`;
const isLocal = ({ row }: Group): boolean => row.readBy === "local" && row.theory.read !== null;

const alternative = (best: Group, others: readonly Group[]): string | null => {
  const linearizable = others.filter((group) => !isLocal(group));
  if (isLocal(best)) {
    const [next] = linearizable;
    return `Local reads are not linearizable${next === undefined ? "" : `; if you need that, ${choose(next)}`}.`;
  }
  const tolerated = best.row.toleratedFailures;
  const safer = linearizable.find(({ row }) => (row.toleratedFailures ?? -1) > (tolerated ?? Infinity));
  if (safer !== undefined) return `To tolerate ${plural(safer.row.toleratedFailures!, "failure")}, ${choose(safer)}.`;
  // An alternative that tolerates fewer failures says so, because that is a part of its price.
  const price = ({ row: { toleratedFailures: own } }: Group): string =>
    own !== null && own !== tolerated ? `, tolerating ${plural(own, "failure")}` : "";
  for (const [name, goal] of tradeOffs) {
    const [lowest] = linearizable
      .filter(({ figures }) => isClearlyBelow(figures[name], best.figures[name]))
      .sort((a, b) => Number(a.figures[name]!.toPrecision(3)) - Number(b.figures[name]!.toPrecision(3)));
    if (lowest === undefined) continue;
    const gain = `${ms(lowest.figures[name]!)} instead of ${ms(best.figures[name]!)}`;
    return `For ${goal} (${gain}), ${choose(lowest)} on average${price(lowest)}.`;
  }
  const next = linearizable.find(({ protocols }) => protocols.some((name) => !best.protocols.includes(name)));
  if (next === undefined) return null;
  const rest = { ...next, protocols: next.protocols.filter((name) => !best.protocols.includes(name)) };
  return `Among the other protocols, ${choose(rest)}${price(next)}.`;
};
