/** Recognizes a throughput that says nothing beyond the latency, and that a reader could mistake for a capacity. */
import { waitsForDistances } from "../../bench/analysis/lead.ts";
import type { RunResult } from "../../bench/result/result.ts";
import type { Measure } from "./measures.ts";

/** In a closed loop in which nothing can saturate, the throughput is the number of clients divided by their latency. */
export const mirrorsLatency = (runs: readonly RunResult[]): boolean =>
  runs.every(
    (run) =>
      !run.openLoop &&
      (run.limit?.by ?? "latency") === "latency" &&
      (run.simulated ? !run.costs : waitsForDistances(run)),
  );

export const mirrorNote = ({ unit }: Measure, runs: readonly RunResult[]): string[] =>
  unit.endsWith("/s") && mirrorsLatency(runs)
    ? ["This throughput only follows from the latency, because each client waits for its reply. It is not a capacity."]
    : [];
