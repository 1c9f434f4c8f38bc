/** Turns the outcome of a run with `--partitions` into its results by group. */
import { parseWhole } from "../../sdk/core/spelling.ts";
import { summarize } from "../../cluster/measure/latency.ts";
import type { Elected } from "../../cluster/measure/leaders.ts";
import { layoutOf, type Plan } from "../plan/planned.ts";
import type { LeaderResult } from "../result/leaders.ts";
import type { PartitionResult } from "../result/partitions.ts";
import type { RunResult } from "../result/result.ts";
import type { Outcome } from "./outcome.ts";

/** `whole` has the figures of the whole run, which are also those of a single partition. */
export const partitionsOf = (
  plan: Plan,
  { recorder, electedByGroup, owners }: Outcome,
  whole: Pick<RunResult, "completed" | "timeline" | "latencyMs">,
  perSecond: (count: number) => number,
): Pick<RunResult, "partitioning" | "partitions"> => {
  const { typed, sites } = plan;
  if (plan.partitioning === undefined && typed.partitions === undefined) return {};
  const {
    splits,
    spread,
    managers,
    managerSpares = 0,
  } = plan.partitioning ?? {
    splits: [],
    spread: typed.spread === true,
    managers: parseWhole(typed["manager-replicas"] ?? "", 1) ?? plan.replicas,
  };
  const layout = layoutOf(plan);
  const ranges = Map.groupBy(owners.keys(), (range) => owners[range]!);
  const measuredAt = (partition: number): Pick<PartitionResult, "completed" | "timeline" | "latencyMs"> => {
    if (layout.ranges === 1) return { ...whole, latencyMs: { response: whole.latencyMs.response } };
    const windows = recorder.partitionTimelines[partition] ?? [];
    return {
      completed: windows.reduce((sum, count) => sum + count, 0),
      timeline: { ...whole.timeline, completed: whole.timeline.completed.map((_, window) => windows[window] ?? 0) },
      latencyMs: { response: summarize(recorder.histogram("partition", partition)) },
    };
  };
  const partitions = layout.groups.slice(0, layout.ranges).map(({ nodes }, partition): PartitionResult => {
    const leaders = leadersOf(electedByGroup[partition] ?? [], sites);
    const { completed, timeline, latencyMs } = measuredAt(partition);
    return {
      partition,
      nodes,
      ranges: ranges.get(partition) ?? [],
      leader: leaders.at(-1)?.site ?? null,
      leaders,
      completed,
      throughputOpsPerSec: perSecond(completed),
      timeline,
      latencyMs,
    };
  });
  const nodes = layout.sites.map((_, node) => layout.nameOf(node));
  return { partitioning: { spread, managerReplicas: managers - managerSpares, splits, nodes }, partitions };
};

export const leadersOf = (elected: readonly Elected[], sites: readonly string[]): LeaderResult[] =>
  elected.map(({ at, replica }) => ({ atMs: at / 1000, replica, site: sites[replica]! }));
