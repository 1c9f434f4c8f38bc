/** Finds the runs of a sweep that compare kinds of read. */
import { readByIn, type RunResult } from "../../bench/result/result.ts";
import { median } from "../../bench/result/interval.ts";
import { panelOf } from "./families.ts";
import type { Setting } from "./setting.ts";
import { panelName } from "./sweep-points.ts";
import { distinct } from "../../sdk/core/lists.ts";

/**
 * Returns runs of a sweep that differ only in protocol and kind of read. It prefers those with the fewest writes, because
 * a read may wait for one.
 */
export function kindsCompared(setting: Setting): RunResult[] | undefined {
  const reading = setting.series
    .flatMap(({ runs }) => runs)
    .filter(({ result }) => result.varied?.["read-by"] !== undefined && shareOfReads(result) > 0);
  return [...Map.groupBy(reading, (run) => panelName(panelOf(run, "read-by", setting))).values()]
    .map((runs) => runs.map(({ result }) => result))
    .filter((runs) => distinct(runs.map(readByIn)).length > 1)
    .sort((a, b) => median(b.map(shareOfReads)) - median(a.map(shareOfReads)))[0];
}

function shareOfReads({ latencyMs: { byOperation, response } }: RunResult): number {
  return (byOperation?.read.count ?? 0) / Math.max(1, response.count);
}
