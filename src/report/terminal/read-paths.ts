/** Shows which paths reads took, because a protocol may fall back from the one that --read-by names. */
import { readKinds } from "../../sdk/core/read-kind.ts";
import { readByIn, type RunResult } from "../../bench/result/result.ts";
import { table, whole } from "./table.ts";

/** Returns a table of counts, unless all reads went through the log as they were asked to. */
export const readPathTable = (runs: readonly RunResult[], labelOf: (run: RunResult) => string): string[] => {
  const counted = runs.filter(({ readPaths }) => readPaths !== undefined);
  if (counted.every((run) => readByIn(run) === "log")) return [];
  const kinds = readKinds.filter((kind) => counted.some((run) => readByIn(run) === kind || run.readPaths![kind]));
  const rows = counted.map((run) => [labelOf(run), ...kinds.map((kind) => whole(run.readPaths![kind] ?? 0))]);
  return [table(["reads by path", ...kinds], rows)];
};
