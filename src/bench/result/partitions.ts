/** The parts of `result.json` that describe a cluster with partitions, and what readers derive from them. */
import type { LatencySummary } from "../../cluster/measure/latency.ts";
import type { LeaderResult } from "./leaders.ts";
import type { RunResult } from "./result.ts";
import { rangeText } from "../../sdk/core/lists.ts";

/** With one partition, the first two settings are recorded as they were given, but there is no manager. */
export interface PartitioningResult {
  readonly spread: boolean;
  readonly managerReplicas: number;
  /** The first key of each range but the first. */
  readonly splits: readonly string[];
  /** The name of each node. The numbers in `work`, `disks`, `links`, `gone` and `lost` are indexes of this list. */
  readonly nodes: readonly string[];
}

/** What one group did in the measured window. A scan across ranges counts for the group that answered its last part. */
export interface PartitionResult {
  readonly partition: number;
  /** The node of each of its replicas. */
  readonly nodes: readonly number[];
  /** The ranges that it served when the run ended. */
  readonly ranges: readonly number[];
  /** The site of its last leader, or null if it had none. */
  readonly leader: string | null;
  /** The leader at the start of the measured window, and each one elected in it. */
  readonly leaders: readonly LeaderResult[];
  readonly completed: number;
  readonly throughputOpsPerSec: number;
  readonly timeline: RunResult["timeline"];
  readonly latencyMs: { readonly response: LatencySummary };
}

export const partitionCount = ({ partitions }: Pick<RunResult, "partitions">): number => partitions?.length ?? 1;

/** Returns the name of a node that holds replicas. */
export const nodeNameIn = ({ partitioning }: Pick<RunResult, "partitioning">, node: number): string =>
  partitioning?.nodes[node] ?? `replica ${node}`;

export const isManagerIn = ({ partitions }: Pick<RunResult, "partitions">, node: number): boolean =>
  partitions !== undefined && node > partitions.at(-1)!.nodes.at(-1)!;

/** Returns true if the groups share their nodes, so that each one begins with a leader at the next site. */
export const leadersRotate = (run: Pick<RunResult, "partitions" | "partitioning">): boolean =>
  partitionCount(run) > 1 && !run.partitioning!.spread;

/** Returns the settings that make runs with partitions differ from others, by the names of their flags. */
export const partitionSettings = (run: RunResult): Record<string, number | boolean> => {
  const { partitioning, varied = {} } = run;
  const partitions = partitionCount(run);
  // One partition is the same as none, unless it is a point of a sweep, which must stay with the other points.
  if (partitioning === undefined || (partitions === 1 && !Object.hasOwn(varied, "partitions"))) return {};
  return { partitions, spread: partitioning.spread, "manager-replicas": partitioning.managerReplicas };
};

/** Describes the partitions of these runs, as in "4 partitions on shared nodes" and "key ranges assigned by a group of 3 replicas". */
export const partitionTerms = (runs: readonly RunResult[]): string[] => {
  const several = runs.filter((run) => partitionCount(run) > 1).map((run) => run.partitioning!);
  if (several.length === 0) return [];
  const nodes = [...new Set(several.map(({ spread }) => (spread ? "separate" : "shared")))].join(" or ");
  return [
    `${rangeText(runs.map(partitionCount))} partitions on ${nodes} nodes`,
    `key ranges assigned by a group of ${rangeText(several.map(({ managerReplicas }) => managerReplicas))} replicas`,
  ];
};
