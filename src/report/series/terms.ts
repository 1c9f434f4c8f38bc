import { readByIn, type RunResult } from "../../result/result.ts";
import { distinct } from "../list.ts";

/** The two things that most often make a comparison unfair: they stand above every table and figure. */
export function terms(runs: readonly RunResult[]): string[] {
  const ours = runs.filter(({ external }) => !external).map(readByIn);
  const kindOf = (run: RunResult): string =>
    ours.length === 0 || ours.includes(readByIn(run)) ? readByIn(run) : `${readByIn(run)} (${run.protocol})`;
  return [
    `read by ${distinct(runs.map(kindOf)).join(", ")}`,
    `durability ${distinct(runs.map((run) => run.environment.durability)).join(", ")}`,
  ];
}
