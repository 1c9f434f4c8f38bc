/** Validates `--partitions`, `--spread` and `--manager-replicas`, and cuts the ranges for a run's workload. */
import { UsageError } from "../../../sdk/core/errors.ts";
import { maxReplicas } from "../../../sdk/core/ids.ts";
import { maxPartitions, type Partitioning } from "../../../cluster/group/layout.ts";
import { loadProtocol, loadWorkload, refusalOfOptions } from "../../../hosts/plugins/modules.ts";
import { withFiles } from "../../../hosts/plugins/option-files.ts";
import { maxClients } from "../../../hosts/runtime/client-numbers.ts";
import type { RunFlags } from "../state/flags.ts";
import { wholeNumber } from "../state/flag-values.ts";
import { refusalOf } from "../check/hosts.ts";
import { clientsOf, type Plan } from "../planned.ts";
import { rangesOf } from "./splits.ts";
import { UnfitProtocol, type Conflict } from "../check/conflicts.ts";

export type PartitionFlags = Pick<RunFlags, "partitions" | "spread" | "manager-replicas">;

/** Returns undefined for one partition, which is a cluster without a manager. May throw a `UsageError`. */
export const partitionFlagsOf = (
  flags: PartitionFlags,
  members: number,
): (Omit<Partitioning, "splits"> & { readonly count: number }) | undefined => {
  const { partitions, spread = false, "manager-replicas": typed } = flags;
  if (partitions === undefined && (spread || typed !== undefined))
    throw new UsageError(`--${spread ? "spread" : `manager-replicas ${typed}`}: allowed with --partitions`).about(
      spread ? "spread" : "manager-replicas",
      "partitions",
    );
  const count = wholeNumber("--partitions", partitions ?? "1", 1, maxPartitions);
  const managers = typed === undefined ? members : wholeNumber("--manager-replicas", typed, 1, maxReplicas);
  return count === 1 ? undefined : { count, spread, managers };
};

/** Returns undefined for a plan without partitions, and adds to `conflicts` for a protocol that cannot be the manager. May throw a `UsageError`. */
export const partitioningOf = async (
  plan: Plan,
  conflicts: Conflict[],
): Promise<(Partitioning & { readonly areSpanned: boolean }) | undefined> => {
  const { typed, cluster, replicas, openLoop } = plan;
  const running = cluster?.config.partitioning;
  const wanted = running ? { ...running, count: running.splits.length + 1 } : partitionFlagsOf(typed, replicas);
  if (wanted === undefined) return undefined;
  const { count, spread, managers } = wanted;
  const flag = running ? `--cluster ${typed.cluster}` : `--partitions ${count}`;
  if (plan.readBy === "local")
    throw new UsageError(
      `${flag}: local reads of several partitions are not sequentially consistent together; allowed with another --read-by`,
    ).about("partitions", "read-by");
  const refusal = refusalOf(plan, "partitions");
  if (refusal !== undefined)
    throw new UsageError(`${flag}: ${refusal.name} ${refusal.reason}; allowed with protocols`).about(
      "partitions",
      "protocol",
    );
  if (running === undefined)
    for (const { name, url, options } of plan.protocols)
      conflicts.push(await managerConflict(url, options, managers, name));
  const { clients, sites } = clientsOf(plan);
  if (clients * (openLoop?.outstanding ?? 1) * count > 8 * maxClients)
    throw new UsageError(
      `${flag}: each of ${clients * (openLoop?.outstanding ?? 1)} sessions has a part in every range; allowed: ${8 * maxClients} parts in all`,
    ).about("partitions");
  const workload = await loadWorkload(plan.workload.url);
  const workloadOptions = withFiles(workload, plan.workload.options);
  // A run has keys of its own, so even on a running cluster it chooses which of them go to which range.
  const load = { workload, workloadOptions, clients, sites: sites.length };
  const ranges = rangesOf(load, count, running && `${flag}, which has ${count} partitions`);
  return { ...running, ...ranges, spread, managers };
};

/** Returns a conflict unless the protocol runs with these options on the manager's replicas. */
export const managerConflict = async (url: string, options: object, managers: number, name?: string) => {
  const protocol = await loadProtocol(url);
  const refusal = refusalOfOptions(protocol, managers, options);
  if (refusal === null) return undefined;
  const message = `--manager-replicas ${managers}: ${refusal.message}`;
  return new UnfitProtocol(name ?? protocol.name, message, ["manager-replicas", ...refusal.keys]);
};
