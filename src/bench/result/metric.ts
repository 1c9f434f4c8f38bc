/** The metrics of a result that thresholds and comparisons can name. */
import { latencyKinds } from "../../cluster/measure/latency.ts";
import type { RunResult } from "./result.ts";
import { abortRateOf } from "./transactions.ts";

export interface Metric {
  readonly name: string;
  /** "ms", "ops/s", "txn/s", or "" for a count or a fraction. */
  readonly unit: string;
  readonly better: "less" | "more";
  /**
   * Returns null if the run has no such value: the protocol has no fast path, for example, or the percentile falls
   * among the responses that never came.
   */
  of(run: RunResult): number | null;
}

/** Values that differ by less than this fraction count as the same. */
export const negligible = 0.01;

const points = ["mean", "min", "p50", "p90", "p95", "p99", "p999", "max"] as const;

const latencies: readonly Metric[] = latencyKinds.flatMap((kind) =>
  points.map((point): Metric => ({
    name: `${kind}.${point}`,
    unit: "ms",
    better: "less",
    of: (run) =>
      kind === "response" && isOpenAt(point, run)
        ? null
        : run.latencyMs[kind].count === 0
          ? null
          : run.latencyMs[kind][point],
  })),
);

const shares: Readonly<Partial<Record<(typeof points)[number], number>>> = {
  min: 0,
  p50: 0.5,
  p90: 0.9,
  p95: 0.95,
  p99: 0.99,
  p999: 0.999,
};

/**
 * Returns whether the percentile falls on a response that never came, whose latency is unknown but above all others.
 */
const isOpenAt = (point: (typeof points)[number], { failed, unknown, latencyMs: { response } }: RunResult): boolean => {
  const open = failed + unknown;
  return open > 0 && open > (1 - (shares[point] ?? 1)) * (response.count + open);
};

export const metrics: readonly Metric[] = [
  { name: "throughput", unit: "ops/s", better: "more", of: (run) => run.throughputOpsPerSec },
  ...latencies,
  { name: "fastRate", unit: "", better: "more", of: (run) => run.paths?.fastRate ?? null },
  { name: "fastRateOfRequests", unit: "", better: "more", of: (run) => run.paths?.fastRateOfRequests ?? null },
  { name: "messages", unit: "", better: "less", of: (run) => run.messages?.perCommand ?? null },
  { name: "longestStall", unit: "ms", better: "less", of: (run) => run.longestStallMs },
  { name: "leaderChanges", unit: "", better: "less", of: (run) => run.leaderChanges },
  { name: "dropped", unit: "", better: "less", of: (run) => run.openLoop?.dropped ?? null },
  { name: "unknown", unit: "", better: "less", of: (run) => run.unknown },
  { name: "commitsPerSec", unit: "txn/s", better: "more", of: (run) => run.transactions?.commitsPerSec ?? null },
  {
    name: "writeCommitsPerSec",
    unit: "txn/s",
    better: "more",
    of: (run) => run.transactions?.writeCommitsPerSec ?? null,
  },
  { name: "abortRate", unit: "", better: "less", of: (run) => abortRateOf(run.transactions) },
  { name: "commits", unit: "", better: "more", of: (run) => run.transactions?.commits ?? null },
  ...(["aborts", "retries", "lockWaits", "expiredReads"] as const).map((name): Metric => ({
    name,
    unit: "",
    better: "less",
    of: (run) => run.transactions?.[name] ?? null,
  })),
];
