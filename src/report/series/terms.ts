/**
 * Names the kind of read, the durability and the replicas' CPU, which appear above every table and figure because
 * they most often make a comparison unfair.
 */
import { readByIn, type RunResult } from "../../bench/result/result.ts";
import { distinct } from "../list.ts";
import { isLabelled } from "./selection.ts";

export function terms(runs: readonly RunResult[]): string[] {
  // A protocol that reads differently from the others is named.
  const usual = runs.filter(({ external, ownReads }) => !external && !ownReads).map(readByIn);
  const byKind = [...Map.groupBy(runs, (run) => (run.exec ? "the node's own method" : readByIn(run)))];
  const unusual = byKind
    .filter(([kind]) => !usual.some((other) => other === kind))
    .map(([kind, own]) => {
      const names = distinct(own.map((run) => (isLabelled(run) ? run.title : run.protocol)));
      return byKind.length === 1 ? kind : `${kind} (${names.join(", ")})`;
    });
  return [
    `read by ${[...distinct(usual), ...unusual].join(", ")}`,
    `durability ${distinct(runs.map((run) => run.environment.durability)).join(", ")}`,
    ...replicaCpus(runs),
  ];
}

export function replicaCpus(runs: readonly RunResult[]): string[] {
  const shares = distinct(runs.map(({ replicaCpu }) => replicaCpu ?? "unlimited"));
  return runs.some(({ replicaCpu }) => replicaCpu) ? [`${shares.join(" or ")} CPU per replica`] : [];
}
