/** Keeps track of which runs took turns with each other, and says so in captions and in the terminal. */
import { shownRepeats } from "../../bench/analysis/accidents.ts";
import type { PairedRun } from "../../bench/analysis/paired-ratio.ts";
import type { RunResult } from "../../bench/result/result.ts";
import { rangeText } from "../../sdk/core/lists.ts";
import { duration } from "../text.ts";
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
  if (paired.every(({ pairing }) => pairing!.clusters === 1)) return [];
  const title = paired.length < runs.length ? "partly paired" : "paired";
  const folders = new Set(paired.map(({ folder }) => folder));
  const scope = folders.size > 1 ? " within each result" : "";
  if (!(folders.has(undefined) ? isSplit(runs) : paired.some((run) => run.isSplit)))
    return [`${title}: the runs took short turns on the machine${scope}, so its noise hit them alike`];
  const most = Math.max(...paired.map(({ pairing }) => pairing!.clusters));
  return [
    `${title}${scope}: a repeat ran in several groups of at most ${most} clusters, so ratios are paired, but absolute values are not`,
  ];
}

/** Says in a few words how the runs of one live result were repeated, or nothing if they were not. */
export function startsOf(runs: readonly RunResult[]): string[] {
  const points = Map.groupBy(runs, ({ protocol, varied }) => JSON.stringify([protocol, { ...varied, seed: null }]));
  const counts = Array.from(points.values(), (own) => shownRepeats(own).length).filter((count) => count > 0);
  if (Math.max(...counts) < 2) return [];
  const areSeveral = runs.some(({ protocol }) => protocol !== runs[0]!.protocol);
  const turns = isSplit(runs) ? (areSeveral ? ", protocols taking turns" : "") : ", taking turns";
  const lengths = rangeText(
    runs.map(({ durationMs }) => durationMs),
    duration,
  );
  return [`medians of ${rangeText(counts)} starts of ${lengths}${runs[0]!.pairing ? turns : ""}`];
}
