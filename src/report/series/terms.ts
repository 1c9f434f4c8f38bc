/**
 * Names the kind of read, the durability and the replicas' CPU, which appear above every table and figure because
 * they most often make a comparison unfair.
 */
import { readByIn, type RunResult } from "../../bench/result/result.ts";
import { list } from "../findings/words.ts";
import { distinct } from "../../sdk/core/lists.ts";
import { durabilityNames, readNames } from "./names.ts";

type Runs = readonly RunResult[];

export const terms = (runs: Runs): string[] => [...reads(runs), ...durability(runs), ...cpuShares(runs)];

/** A figure has little room, so it leaves out the defaults. */
export const unusualTerms = (runs: Runs): string[] => [
  ...(runs.every((run) => readByIn(run) === "log" && !run.exec) ? [] : reads(runs)),
  ...(runs.every(({ environment }) => environment.durability === "none") ? [] : durability(runs)),
  ...cpuShares(runs),
];

/** Older results do not count their reads. */
const hasReads = ({ workload, latencyMs: { byOperation } }: RunResult): boolean =>
  Number(workload["reads"]) > 0 || (byOperation ? byOperation.read.count > 0 : workload["reads"] !== 0);

const readNameOf = (run: RunResult): string => (run.exec ? "the nodes' own kind of read" : readNames[readByIn(run)]);

/** A protocol that reads differently from the others is named. */
function reads(all: Runs): string[] {
  const runs = all.filter(hasReads);
  const usual = distinct(runs.filter(({ external, ownReads }) => !external && !ownReads).map(readNameOf));
  const byKind = [...Map.groupBy(runs, readNameOf)];
  const unusual = byKind
    .filter(([kind]) => !usual.includes(kind))
    .map(([kind, own]) => (byKind.length === 1 ? kind : `${kind} in ${list(distinct(own.map(({ title }) => title)))}`));
  return runs.length === 0 ? [] : [[list(usual, "or"), unusual.join(", ")].filter(Boolean).join(", but ")];
}

const durability = (runs: Runs): string[] => [
  list(distinct(runs.map(({ environment: { durability: key } }) => durabilityNames[key] ?? key)), "or"),
];

function cpuShares(runs: Runs): string[] {
  const shares = distinct(runs.flatMap(({ replicaCpu }) => replicaCpu ?? []));
  const where = runs.every(({ replicaCpu }) => replicaCpu) ? "" : " in some runs";
  return shares.length === 0 ? [] : [`each replica limited to ${shares.join(" or ")} CPU cores${where}`];
}

/** Returns the share of a core as the column `caveats` of a CSV file has it. */
export function replicaCpus(runs: readonly RunResult[]): string[] {
  const shares = distinct(runs.map(({ replicaCpu }) => replicaCpu ?? "unlimited"));
  return runs.some(({ replicaCpu }) => replicaCpu) ? [`${shares.join(" or ")} CPU per replica`] : [];
}
