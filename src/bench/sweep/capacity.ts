/** Warns about simulated sweeps over a load or a size that costs nothing there. */
import type { Plan } from "../plan/planned.ts";
import { freeBytes, scalingKeys, sizeKeys } from "../analysis/caveats.ts";
import { decidingMetrics } from "../result/metric.ts";
import type { SweepJob } from "./plan.ts";

/**
 * Returns a warning if the sweep raises the load, the partitions or the sizes in a simulated cluster of no finite capacity,
 * or else null. A plan whose `measure` is not a rate does not look for saturation.
 */
export function capacityWarning(jobs: readonly SweepJob[], measure?: string): string | null {
  const unbounded = jobs.filter(({ plan }) => isUnbounded(plan));
  const isVaried = (name: string): boolean => unbounded.some(({ varied }) => Object.hasOwn(varied, name));
  if (sizeKeys.some(isVaried)) return freeBytes;
  if (decidingMetrics.some(({ name, unit }) => name === measure && !unit.endsWith("/s"))) return null;
  const key = scalingKeys.find(isVaried);
  if (key === undefined) return null;
  const what = unbounded.some(({ plan }) => plan.durability === "fsync") ? "no replica" : "nothing";
  return (
    `${what} can saturate in this sweep over ${key}: without --costs simulated work takes no time; ` +
    `add --costs even, or use --plan ${key === "partitions" ? "partition-scaling" : "client-saturation"}`
  );
}

/** Returns true if no CPU, link or card of the cluster has a finite capacity. */
export const isUnbounded = ({ transport, costs, topology, harness, scenario }: Plan): boolean =>
  transport === "sim" &&
  costs === null &&
  topology?.mbps === undefined &&
  harness.nicMbps === 0 &&
  !scenario?.steps.some(({ fault }) => fault.type === "slow");
