/** Narrows a report to some protocols, and gives protocols the labels that the user chose. */
import type { RunResult } from "../../bench/result/result.ts";
import type { Source } from "./source.ts";

/** Keeps the runs and knees of these protocols. The other runs become `leftOut`, so that the report can name them. */
export function withOnly(protocols: ReadonlySet<string>, { folder, result, curves }: Source): Source {
  const isShown = ({ protocol }: { readonly protocol: string }): boolean => protocols.has(protocol);
  const runs = result.runs.filter(isShown);
  const indexes = new Map(runs.map((run, index) => [run, index]));
  return {
    folder,
    result: { ...result, runs, ...(result.knees && { knees: result.knees.filter(isShown) }) },
    curves: curves.flatMap((curve) => {
      const run = indexes.get(result.runs[curve.run]!);
      return run === undefined ? [] : [{ ...curve, run }];
    }),
    leftOut: result.runs.filter((run) => !isShown(run)),
  };
}

/** Replaces titles. `labels` has the new ones by the protocol's name. */
export function withLabels(labels: ReadonlyMap<string, string>, source: Source): Source {
  const runs = source.result.runs.map((run) => {
    const title = labels.get(run.protocol);
    return title === undefined ? run : { ...run, title, labelled: true };
  });
  return { ...source, result: { ...source.result, runs } };
}

/** Returns true if the user chose the run's title, which then also replaces that of a plan. */
export function isLabelled(run: RunResult): boolean {
  return "labelled" in run;
}
