/**
 * The message of a replica that its peers refuse. It advises only what this cluster allows, and never to delete a
 * folder. The replica does not know whether the others have a quorum, so it names a way for both cases.
 */
import type { Capabilities } from "../../../sdk/core/capabilities.ts";
import { Layout } from "../../../cluster/group/layout.ts";
import type { NodeId } from "../../../cluster/group/spec.ts";
import { journalFolder, shapeOf, type ClusterConfig } from "./config.ts";
import type { Conflict } from "./start-guard.ts";

/** The name of a cluster whose file `serve` writes begins with this. */
export const servicePrefix = "serve-";

/** A node sends this to the `serve` that has started it. */
export interface ConflictNotice {
  readonly conflict: Conflict;
  readonly line: string;
}

/** Returns the sentences that tell the operator what to do. */
const adviceFor = (
  config: ClusterConfig,
  { orders, registers, changesMembers }: Capabilities,
  self: NodeId,
  { peer: peerId, standing, spare }: Conflict,
  clusterFlags: string,
) => {
  const layout = new Layout(shapeOf(config));
  const id = layout.peersOf(self).indexOf(self);
  const peer = layout.nameOf(layout.peersOf(self)[peerId]!);
  const inMemory = config.durability === "none";
  const hasSnapshots = orders && !registers && layout.manager === null;

  const command = (words: string, more = ""): string => `\`paxbench ${words} ${clusterFlags}${more}\``;
  const save = (more?: string): string => command("snapshot save FILE", more);
  const emptied = inMemory ? "" : ` move every replica-* folder out of ${config.data},`;
  // A former replica that returns would stop the restored ones. A service gets a new secret at each start, which keeps it out too.
  const restarted = config.name.startsWith(servicePrefix)
    ? "start it again at a port that its clients do not know"
    : "change the name in its cluster file, start it again without clients";
  const restore = `Then stop the cluster,${emptied} ${restarted}, and run ${command("snapshot restore FILE")}.`;
  const withoutSnapshots = inMemory
    ? "stop all nodes before you start any again, which empties the store."
    : "stop all nodes, and put back copies of all folders that were taken while all were stopped.";
  const byManual = 'save each member before you stop it, or else alone, as "Backups" in docs/clusters.md describes.';

  /** Returns the ordinary way, and the one for a cluster without a quorum. */
  const remedies = (): [string, string] => {
    const running = "for a member N that still runs.";
    if (spare !== null) {
      const groups = layout.groupsOn(self);
      const partition = layout.manager === null ? "" : ` --partition ${groups.length === 1 ? groups[0] : "P"}`;
      const replace = command("members", `${layout.isManager(self) ? " --manager" : partition} replace ${id} ${spare}`);
      const bySnapshot = inMemory ? `run ${save(" --id N")} ${running} ${restore}` : byManual;
      return [
        `start spare ${spare} and run ${replace}${groups.length === 1 ? "" : " for each partition P that has this replica"}.`,
        hasSnapshots ? bySnapshot : withoutSnapshots,
      ];
    }
    if (!hasSnapshots) return ["leave it stopped.", withoutSnapshots];
    return [`stop the clients and run ${save()}. ${restore}`, inMemory ? `save with --id N ${running}` : byManual];
  };
  const ways = (): string => {
    if (standing === "outsider") return `Leave it stopped, because it is not a member according to ${peer}.`;
    const [ordinary, withoutQuorum] = remedies();
    const mayBeReplaced =
      standing === "unknown" && changesMembers ? "If it is no longer a member, leave it stopped. " : "";
    const first = inMemory
      ? "If the others have a quorum,"
      : "If its latest folder still exists, put that back. Otherwise,";
    return `${mayBeReplaced}${first} ${ordinary} If the others have no quorum, ${withoutQuorum}`;
  };
  const ownStore = hasSnapshots
    ? `run only ${command("replica", ` --id ${id}`)}, and run ${save(` --id ${id}`)}. ${restore}`
    : withoutSnapshots;
  return { peer, ways: ways(), ownStore };
};

export const conflictLine = (
  config: ClusterConfig,
  capabilities: Capabilities,
  self: NodeId,
  conflict: Conflict,
  clusterFlags: string,
): string => {
  const { kind, reaction } = conflict;
  const { peer, ways, ownStore } = adviceFor(config, capabilities, self, conflict, clusterFlags);
  const folder = journalFolder(config, self);
  const inMemory = config.durability === "none";
  if (kind === "lost") {
    const evidence = inMemory
      ? "an earlier start of it, and durability is none"
      : `a state of it that ${folder} does not have`;
    return `this replica has lost its state and cannot rejoin: ${peer} knows ${evidence}. ${ways}`;
  }
  const doubt = "this replica cannot tell which side is stale: either it";
  const isStale = inMemory ? "is left over from an earlier cluster" : "has the folder of an earlier cluster";
  const meanwhile = { stops: "", waits: " It waits until that is clear.", continues: " It keeps running." }[reaction];
  if (kind === "lostOrPeerStale") {
    const [ifPeer, ifSelf] =
      reaction === "stops"
        ? [" and start this replica again", "The rest applies if this replica is stale."]
        : [inMemory ? "" : " and move its folder away", "If this replica is stale, stop it."];
    return `${doubt} has lost its state, or ${peer} ${isStale}.${meanwhile} If ${peer} is stale, stop it${ifPeer}. ${ifSelf} ${ways}`;
  }
  const steps = `${reaction === "stops" ? "" : "stop this spare, "}${inMemory ? "" : `move ${folder} away, `}`;
  const asSpare = `${doubt} ${isStale}, or ${peer} and the others have lost their state.${meanwhile} To keep their store, ${steps}${steps && "and "}start this spare again.`;
  return inMemory ? asSpare : `${asSpare} To get the earlier store back, ${ownStore}`;
};
