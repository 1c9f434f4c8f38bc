/** Finds and reads the history files that `paxbench check` is given. */
import { existsSync, globSync, readFileSync, statSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { getHeapStatistics } from "node:v8";
import { guaranteeOf, type Guarantee } from "../../check/check-history.ts";
import type { HistoryReader } from "../../check/history-reader.ts";
import { transactionModels } from "../../check/serializability/models.ts";
import { UsageError } from "../../sdk/core/errors.ts";
import { millisecond } from "../../sdk/core/ids.ts";
import type { ResultFile } from "../../bench/result/result.ts";
import { stalenessOf } from "../../bench/analysis/skipped-checks.ts";
import { linesOf } from "../../sdk/text/file.ts";
import type { ProgressLine } from "../progress.ts";

/** The fraction of the heap that a history may take. The check needs the rest. */
const historyShare = 0.4;

/**
 * Returns the file itself, or the histories in a folder of paxbench, Jepsen or etcd's tests. May throw a `UsageError`.
 */
export const historiesAt = (path: string): string[] => {
  if (statSync(path, { throwIfNoEntry: false })?.isDirectory() !== true) return [path];
  const inside = (pattern: string): string[] =>
    globSync(pattern, { cwd: path })
      .sort()
      .map((name) => join(path, name));
  const ours = inside("*history.jsonl");
  if (ours.length > 1) throw new UsageError(`${path} has ${ours.length} histories; allowed: one of ${ours.join(", ")}`);
  const found = [ours, ...["history.edn", "history.txt", "client-*/operations.json"].map(inside)].find(
    ({ length }) => length > 0,
  );
  if (found !== undefined) return found;
  throw new UsageError(
    `${path} has no history: paxbench run --history records one, and a compressed one must be decompressed first`,
  );
};

/** Represents the history of a run, and the checks that the run has failed. */
interface RunWithHistory {
  readonly file: string;
  readonly guarantee: Guarantee;
  readonly failed: readonly string[];
}

/** Returns the runs of a result folder that have a history. Without a readable result, its files count as foreign. */
export const runsAt = (folder: string): RunWithHistory[] => {
  try {
    const { runs } = JSON.parse(readFileSync(join(folder, "result.json"), "utf8")) as ResultFile;
    return runs.flatMap((run) => {
      const file = run.files?.history && join(folder, basename(run.files.history));
      if (!file || !existsSync(file)) return [];
      const model = transactionModels.find((each) => each === run.guarantee?.model);
      const failed = [...new Set(run.violations.map(({ check }) => check))];
      return [
        {
          file,
          guarantee: run.sample ? guaranteeOf() : guaranteeOf(model, run.readBy, stalenessOf(run) * millisecond),
          failed,
        },
      ];
    });
  } catch {
    return [];
  }
};

export const isOfRun = (path: string): boolean => runsAt(dirname(path)).some(({ file }) => file === join(path));

/** Fills `reader`, and returns the limit that stopped it, if any. `deadline` is a reading of `performance.now`. */
export const readHistories = (
  reader: HistoryReader,
  files: readonly string[],
  deadline: number,
  progress: ProgressLine,
): "time" | "memory" | undefined => {
  const memory = getHeapStatistics().heap_size_limit * historyShare;
  for (const file of files) {
    const isRead = reader.read(file, linesOf(file), (line) => {
      progress.show(`reading ${file}: ${line} lines`);
      return performance.now() < deadline && reader.bytes <= memory;
    });
    if (!isRead) return reader.bytes > memory ? "memory" : "time";
  }
  return undefined;
};
