/** Tabulates response latency by the kinds of operation that a workload names, with YCSB's words and units. */
import { drawKinds, type DrawKind } from "../../sdk/core/workload.ts";
import type { RunResult } from "./result.ts";

const titles: Readonly<Record<DrawKind, string>> = {
  get: "READ",
  update: "UPDATE",
  insert: "INSERT",
  scan: "SCAN",
  readModifyWrite: "READ-MODIFY-WRITE",
};

export const kindColumns = ["operations", "average µs", "min µs", "max µs", "95th µs", "99th µs"] as const;

export const kindRows = ({ latencyMs }: RunResult): { readonly title: string; readonly values: number[] }[] =>
  drawKinds.flatMap((kind) => {
    const summary = latencyMs.byOperation?.[kind];
    if (summary === undefined) return [];
    const { count, mean, min, max, p95, p99 } = summary;
    return [{ title: titles[kind], values: [count, ...[mean, min, max, p95, p99].map((ms) => Math.round(ms * 1000))] }];
  });
