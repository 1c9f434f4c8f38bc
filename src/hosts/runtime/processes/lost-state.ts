/** The message of a replica that has lost its state. It advises only what this cluster allows, and never to delete a folder. */
import { UsageError } from "../../../sdk/core/errors.ts";
import type { ReplicaId } from "../../../sdk/core/ids.ts";
import { Layout } from "../../../cluster/group/layout.ts";
import type { NodeId } from "../../../cluster/group/spec.ts";
import { journalFolder, shapeOf, type ClusterConfig } from "./config.ts";

export const lostStateError = (
  config: ClusterConfig,
  self: NodeId,
  peer: NodeId,
  spare: ReplicaId | null,
  clusterFlags: string,
): UsageError => {
  const layout = new Layout(shapeOf(config));
  const groups = layout.groupsOn(self);
  const inMemory = config.durability === "none";
  const groupFlag =
    layout.manager === null
      ? ""
      : layout.isManager(self)
        ? " --manager"
        : ` --partition ${groups.length === 1 ? groups[0] : "P"}`;
  const remedy =
    spare === null
      ? "the others serve without it while they have a quorum"
      : `replace it${groups.length === 1 ? "" : " in each partition P that has it"} with the spare: paxbench members ${clusterFlags}${groupFlag} replace ${layout.peersOf(self).indexOf(self)} ${spare}`;
  const fault = `this replica has lost its state and cannot rejoin: ${layout.nameOf(peer)} knows`;
  return new UsageError(
    inMemory
      ? `${fault} an earlier start of it, and durability is none; ${remedy}; to begin with an empty store, stop all replicas before you start any`
      : `${fault} a start of it that ${journalFolder(config, self)} does not have; if its latest folder still exists, put that back; otherwise ${remedy}`,
  );
};
