/** Shows which paths reads took, because a protocol may fall back from the one that --read-by names. */
import { readKinds } from "../../sdk/core/read-kind.ts";
import { readByIn, type RunResult } from "../../bench/result/result.ts";
import { readNames } from "../series/names.ts";
import { figure, table, whole } from "./table.ts";

/** Returns a table of counts, unless all reads went through the log as they were asked to. */
export const readPathTable = (runs: readonly RunResult[], labelOf: (run: RunResult) => string): string[] => {
  const counted = runs.filter(({ readPaths }) => readPaths !== undefined);
  if (counted.every((run) => readByIn(run) === "log")) return [];
  const kinds = readKinds.filter((kind) => counted.some((run) => readByIn(run) === kind || run.readPaths![kind]));
  const rows = counted.map((run) => [labelOf(run), ...kinds.map((kind) => whole(run.readPaths![kind] ?? 0))]);
  return [table(["reads by path", ...kinds], rows)];
};

/** Returns a line for each protocol and kind of read of which some took another path. */
export const readFallbacks = (runs: readonly RunResult[]): string[] =>
  [...Map.groupBy(runs, (run) => `${run.protocol} ${readByIn(run)}`).values()].flatMap((own) => {
    const asked = readByIn(own[0]!);
    const affected = own.filter(({ readPaths = {} }) => Object.keys(readPaths).some((kind) => kind !== asked));
    if (affected.length === 0) return [];
    const counts = readKinds.map((kind) => ({
      kind,
      reads: affected.reduce((sum, { readPaths }) => sum + (readPaths![kind] ?? 0), 0),
    }));
    const total = counts.reduce((sum, { reads }) => sum + reads, 0);
    const others = counts
      .filter(({ kind, reads }) => kind !== asked && reads > 0)
      .map(({ kind, reads }) => `${whole(reads)} (${figure((100 * reads) / total)} %) became ${readNames[kind]}`);
    const scope = own.length === 1 ? "" : ` in ${affected.length} of ${own.length} runs`;
    return [`! ${own[0]!.protocol}: of ${whole(total)} ${readNames[asked]}${scope}, ${others.join(" and ")}`];
  });
