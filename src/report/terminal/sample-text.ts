/** Tells the user that linearizability was checked on a sample instead of the whole history. */
import type { RunResult } from "../../bench/result/result.ts";

/** Returns one line, or none if no run was checked by a sample. */
export const sampleText = (runs: readonly RunResult[]): string[] => {
  const samples = runs.flatMap(({ sample, checks }) =>
    sample && checks.linearizable !== "unknown" ? [sample.operations] : [],
  );
  if (samples.length === 0) return [];
  const count = Math.min(...samples).toLocaleString("en-US");
  const least = samples.length === 1 ? "" : "at least ";
  const whole = runs.some(({ exec }) => exec) ? ", and on all operations of exec nodes" : "";
  return [`linearizable: checked on ${least}${count} operations after the load${whole}; --history checks all`];
};
