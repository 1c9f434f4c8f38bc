/** Finds and reads the history files that `paxbench check` is given. */
import { globSync, statSync } from "node:fs";
import { join } from "node:path";
import { getHeapStatistics } from "node:v8";
import type { HistoryReader } from "../check/history-reader.ts";
import { UsageError } from "../core/errors.ts";
import { linesOf } from "../text/file.ts";
import type { ProgressLine } from "./progress.ts";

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
  throw new UsageError(`${path} has no history: paxbench run --history records one`);
};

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
