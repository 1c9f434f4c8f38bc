/** Reads who is ahead of whom from the answers of `run` and `report`, and from `compare`. */
import { forFigures, identified } from "../../src/bench/inputs.ts";
import { compareResults } from "../../src/bench/analysis/comparison.ts";
import { type Lead, leadOf } from "../../src/bench/analysis/lead.ts";
import type { ResultFile, RunResult } from "../../src/bench/result/result.ts";
import { type Answer, sentencesIn } from "../../src/report/findings/answer.ts";
import { tailOf } from "../../src/report/findings/metrics.ts";
import { runsAt } from "../../src/report/findings/points.ts";
import { type Standing, standings } from "../../src/report/findings/rank.ts";
import { sections } from "../../src/report/page/sections.ts";
import { stylesOf } from "../../src/report/series/style.ts";
import { answersOf } from "../../src/report/terminal/answer.ts";

/** Says how the first protocol stands against the second. They are in the order of the alphabet. */
export interface Verdict {
  readonly measure: string;
  readonly pair: readonly [string, string];
  readonly kind: Lead["kind"];
}

const resultOf = (runs: readonly RunResult[]) => ({ schema: "paxbench.result/1", runs }) as ResultFile;

/** `compare` has these names for the measures of an answer. */
const metrics: Readonly<Record<string, string>> = {
  mean: "response.mean",
  p99: "response.p99",
  "site-mean-mean": "siteMean.mean",
  "worst-site-p99": "worstSite.response.p99",
  commits: "commitsPerSec",
};

function verdictsAt({ all, doubt }: Standing): Verdict[] {
  const named = all.map((one) => ({ one, name: one.runs[0]!.protocol }));
  return named.flatMap((a) =>
    named
      .filter((b) => a.name < b.name)
      .map((b) => ({
        measure: metrics[a.one.measure.name] ?? a.one.measure.name,
        pair: [a.name, b.name],
        kind: doubt === null ? leadOf(a.one, b.one).kind : "undecided",
      })),
  );
}

/** An answer ranks by one measure, and mentions the p99 if that has another winner. */
function verdictsIn(answer: Answer): Verdict[] {
  const [standing] = sentencesIn(answer).flatMap(({ stretch = [] }) => stretch);
  if (standing === undefined) return [];
  const tail = tailOf(answer.metric, runsAt([standing.point]));
  return [standing, ...(tail ? standings(tail.measure, [standing.point]) : [])].flatMap(verdictsAt);
}

export const verdictsOfRun = (runs: readonly RunResult[]): Verdict[] => answersOf(resultOf(runs)).flatMap(verdictsIn);

export function verdictsOfReport(results: readonly (readonly RunResult[])[]): Verdict[] {
  const sources = forFigures(results.map((runs, at) => ({ folder: `${at}`, result: resultOf(runs), curves: [] })));
  const styles = stylesOf(sources.flatMap(({ result }) => result.runs));
  return sections(sources, styles).flatMap(({ answer }) => (answer ? verdictsIn(answer) : []));
}

const kinds = { worse: "ahead", better: "behind", same: "level", unclear: "undecided" } as const;

/** `compare` says how its second result stands against its first. */
export function verdictsOfCompare(a: readonly RunResult[], b: readonly RunResult[]): Verdict[] {
  const pair = [a[0]!.protocol, b[0]!.protocol] as const;
  if (pair[0] > pair[1]) return verdictsOfCompare(b, a);
  const [first, second] = identified([a, b]);
  return compareResults(first!, second!).points.flatMap(({ metrics }) =>
    metrics.map(({ metric, verdict }) => ({ measure: metric, pair, kind: kinds[verdict] })),
  );
}

/** Returns the verdicts that both lists have on the same question. */
export const matched = (ours: readonly Verdict[], theirs: readonly Verdict[]): [Verdict, Verdict][] =>
  ours.flatMap((a) =>
    theirs.filter((b) => a.measure === b.measure && a.pair.join() === b.pair.join()).map((b) => [a, b] as const),
  );

export const hasWinner = ({ kind }: Verdict): boolean => kind === "ahead" || kind === "behind";

export const areOpposite = (a: Verdict, b: Verdict): boolean => hasWinner(a) && hasWinner(b) && a.kind !== b.kind;

export const changeText = ({ measure, pair, kind }: Verdict, other: Verdict): string =>
  `in ${measure}, ${pair[0]} against ${pair[1]} is ${kind} and ${other.kind}`;
