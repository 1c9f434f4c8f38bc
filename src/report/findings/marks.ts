/** The marks before the cells of a ranked table. Each has the same meaning in all tables. */
import type { RunResult } from "../../bench/result/result.ts";
import { distinct } from "../../sdk/core/lists.ts";
import { areLiveWithoutFaults } from "../series/simulated.ts";
import { runsAt } from "./points.ts";
import { reasonsIn, type Standing, whyUndecided } from "./rank.ts";
import { type Doubt, doubtFor, doubtText, undecidedText } from "./reasons.ts";

export const marks = { best: "*", undecided: "~", flawed: "†" };

export const bestNote = `${marks.best} the best of its column, or level with it`;

export function markOf(name: string, standing: Standing): string {
  const one = standing.best.find((each) => each.name === name);
  if (one !== undefined) return whyUndecided(standing, one) === null ? marks.best : marks.undecided;
  return standing.flawed.some((each) => each.name === name) ? marks.flawed : "";
}

/** Explains the marks in a paper, where the best values are bold, and a reader has no use for advice. */
export function captionOfMarks(columns: readonly Standing[]): string[] {
  const runs = runsAt(columns.map(({ point }) => point));
  const isRanked = columns.some(({ best }) => best.length > 0);
  const doubts = distinct(columns.flatMap(({ doubt }) => doubt?.verdict ?? []));
  const reasons = columns.flatMap(reasonsIn);
  return [
    ...(isRanked ? ["Bold values are the best of their column, or level with it"] : []),
    ...(reasons.length > 0
      ? [`${marks.undecided} marks a value that is ${undecidedText(reasons, runs)} against the best`]
      : []),
    ...flawNotes(columns, runs),
    ...doubts.map((verdict) => `${isRanked ? "Columns without a bold value" : "All columns"}: ${verdict}`),
  ];
}

const flawNotes = (columns: readonly Standing[], runs: readonly RunResult[]): string[] =>
  distinct(columns.flatMap(({ flawed }) => flawed.map(({ flaw }) => flaw!))).map(
    (flaw) => `${marks.flawed} ${doubtFor(flaw, runs).verdict}`,
  );

/** Explains the marks of these columns. The sentences give the reasons that are `known`. */
export function keyOfMarks(columns: readonly Standing[], known: readonly Doubt["reason"][] = []): string[] {
  const runs = runsAt(columns.map(({ point }) => point));
  const reasons = distinct(columns.flatMap(reasonsIn));
  // A live answer has one line of advice, which is elsewhere.
  const isLive = areLiveWithoutFaults(runs);
  const why = reasons
    .filter((one) => !known.includes(one))
    .map((one) => doubtFor(one, runs))
    .flatMap((doubt) => {
      if (["noise", "levels", "moment"].includes(doubt.reason)) return isLive ? [] : doubt.remedy;
      return isLive ? doubt.verdict : doubtText(doubt);
    });
  const undecided = `${marks.undecided} ${undecidedText(reasons, runs)} against the best`;
  const doubts = columns.flatMap(({ doubt }) => (doubt && !known.includes(doubt.reason) ? doubtText(doubt) : []));
  const isRanked = columns.some(({ best }) => best.length > 0);
  const key = [
    ...(isRanked ? [bestNote] : []),
    ...(reasons.length > 0 ? [undecided + (why.length > 0 ? `: ${why.join(". Elsewhere: ")}` : "")] : []),
  ];
  return [
    ...(isLive && key.length > 0 ? [key.join("; ")] : key),
    ...flawNotes(columns, runs),
    ...distinct(doubts).map((doubt) => `${isRanked ? `columns without ${marks.best}` : "all columns"}: ${doubt}`),
  ];
}
