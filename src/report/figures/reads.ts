/** The figures of latency per site that compare reads with writes, and the kinds of read with each other. */
import type { TopLevelSpec } from "vega-lite";
import { operationKinds, type OperationKind } from "../../cluster/measure/latency.ts";
import { readByIn, type SiteResult } from "../../bench/result/result.ts";
import { operationMeasures } from "../series/measures.ts";
import { readNames } from "../series/names.ts";
import { kindsCompared } from "../series/read-kinds.ts";
import type { Setting } from "../series/setting.ts";
import { siteBars } from "./latency-by-site.ts";
import type { Medium } from "./medium.ts";

const latencyOf = (operation: OperationKind) => (site: SiteResult) => site.latencyMs.byOperation?.[operation];

export function latencyByOperation(setting: Setting, medium: Medium): TopLevelSpec | null {
  if (operationMeasures(setting.runs).length === 0) return null;
  const panels = operationKinds.map((kind) => ({ name: `${kind}s`, runs: setting.runs, latencyAt: latencyOf(kind) }));
  return siteBars("Latency of reads and of writes by site", panels, setting, medium);
}

export function readCost(setting: Setting, medium: Medium): TopLevelSpec | null {
  const compared = kindsCompared(setting);
  if (compared === undefined) return null;
  const panels = [...Map.groupBy(compared, readByIn)].map(([kind, runs]) => ({
    name: readNames[kind],
    runs,
    latencyAt: latencyOf("read"),
  }));
  return siteBars("Latency of a read by kind and site", panels, { ...setting, runs: compared }, medium);
}
