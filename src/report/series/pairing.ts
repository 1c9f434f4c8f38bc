/** Keeps track of which runs took turns with each other, and says so in captions and in the terminal. */
import type { PairedRun } from "../../bench/analysis/paired-ratio.ts";
import type { RunResult } from "../../bench/result/result.ts";
import type { Source } from "./source.ts";

type MarkedRun = PairedRun & { readonly isSplit?: boolean };

/** Marks paired runs with what only their whole result shows, before a report mixes them with others. */
export function withPairingMarked(source: Source): Source {
  const { folder, result, leftOut = [] } = source;
  const marks = { folder, isSplit: isSplit([...result.runs, ...leftOut]) };
  const runs = result.runs.map((run): MarkedRun => (run.pairing ? { ...run, ...marks } : run));
  return { ...source, result: { ...result, runs } };
}

/** Returns whether a repeat of one result had more runs than were up together. */
function isSplit(runs: readonly RunResult[]): boolean {
  return [...Map.groupBy(runs, ({ repeat }) => repeat).values()].some((own) =>
    own.some(({ pairing }) => pairing !== undefined && pairing.clusters < own.length),
  );
}

/** The runs must be marked, unless they are all the runs of one result. */
export function pairingNote(runs: readonly MarkedRun[]): string[] {
  const paired = runs.filter(({ pairing }) => pairing);
  if (paired.length === 0) return [];
  const title = paired.length < runs.length ? "partly paired" : "paired";
  const folders = new Set(paired.map(({ folder }) => folder));
  const scope = folders.size > 1 ? " within each result" : "";
  if (!(folders.has(undefined) ? isSplit(runs) : paired.some((run) => run.isSplit)))
    return [`${title}: the protocols took short turns on the machine${scope}, so its noise hit them alike`];
  const most = Math.max(...paired.map(({ pairing }) => pairing!.clusters));
  return [
    `${title}${scope}: a repeat ran in several groups of at most ${most} clusters, so ratios are paired, but absolute values are not`,
  ];
}
