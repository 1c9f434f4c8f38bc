/** Injects a scenario's disk faults into the journal of a node whose process has ended. */
import { createRandom } from "../../../sdk/core/random.ts";
import type { Fault } from "../../../cluster/faults/scenario.ts";
import { Layout } from "../../../cluster/group/layout.ts";
import type { GroupId, NodeId } from "../../../cluster/group/spec.ts";
import { cutPower, damage, prepareDiskFaults } from "../../storage/disk-faults.ts";
import type { RunSettings } from "../node/settings.ts";
import { journalFolder, type ClusterConfig } from "./config.ts";

export interface Disks {
  /** Returns the groups that may have lost records which their replica had treated as durable. */
  cutPower(node: NodeId, torn: boolean): readonly GroupId[];
  damage(node: NodeId): void;
}

/** Call this before any node starts. Returns null if the scenario has no disk faults, or the nodes have no journals. */
export const disksOf = (settings: RunSettings, config: ClusterConfig): Disks | null => {
  const { faults, seed } = settings;
  if (config.durability === "none" || !(faults?.steps.some(({ fault }) => isDiskFault(fault)) ?? false)) return null;
  const layout = new Layout(settings);
  for (const node of config.replicas.keys()) prepareDiskFaults(journalFolder(config, node));
  const random = createRandom(seed, "disks");
  return {
    cutPower: (node, torn) =>
      cutPower(journalFolder(config, node), torn, random) && config.durability === "wal" ? layout.groupsOn(node) : [],
    damage: (node) => damage(journalFolder(config, node), random),
  };
};

const isDiskFault = (fault: Fault): boolean =>
  fault.type === "damage" || (fault.type === "crash" && (fault.unsynced === "lost" || fault.unsynced === "torn"));
