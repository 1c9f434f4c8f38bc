/** Connects `paxbench snapshot` to a running cluster. Both functions reject with a `UsageError`. */
import { capabilitiesOf } from "../../../sdk/core/capabilities.ts";
import { UsageError } from "../../../sdk/core/errors.ts";
import { hasReplica, type ReplicaId } from "../../../sdk/core/ids.ts";
import type { Protocol } from "../../../sdk/core/protocol.ts";
import { machineIn } from "../../../cluster/machines/service/backups.ts";
import { loadProtocol } from "../../../hosts/plugins/modules.ts";
import { memoryShortage } from "../../../hosts/runtime/node/memory.ts";
import type { ClusterConfig } from "../../../hosts/runtime/processes/config.ts";
import { Links } from "../gateway/links.ts";
import { Store } from "../gateway/store.ts";
import type { Connection, Progress } from "./calls.ts";
import { readSnapshotFile, requireNewFile, writeSnapshotFile } from "./file.ts";
import { restore } from "./restore.ts";
import { saveLatest, saveReplica, type Saved } from "./save.ts";

/** A replica must respond within this many ms of the start. */
const reachTimeout = 5000;

/** With `only`, it saves what that replica has executed. */
export const saveFile = async (
  path: string,
  config: ClusterConfig,
  only: ReplicaId | null,
  progress: Progress,
): Promise<Saved> => {
  const protocol = await orderingProtocolOf(config);
  requireNewFile(path);
  const saved = await connected(config, protocol, only, (connection) =>
    only === null ? saveLatest(connection, progress) : saveReplica(connection, only, progress),
  );
  writeSnapshotFile(path, saved.backup);
  return saved;
};

const named = (name: string | undefined): string => (name === undefined ? "no --machine" : `the machine ${name}`);

/** Returns the number of bytes that it has restored. */
export const restoreFile = async (path: string, config: ClusterConfig, progress: Progress): Promise<number> => {
  const protocol = await orderingProtocolOf(config);
  const file = readSnapshotFile(path);
  const [saved, own] = [machineIn(file.backup), config.machine?.name];
  if (saved !== own)
    throw new UsageError(
      `${path} was saved with ${named(saved)}, but this cluster has ${named(own)}; allowed: the same`,
    );
  await connected(config, protocol, null, (connection) => restore(connection, file, progress));
  return file.backup.length;
};

/** Refuses a cluster whose writes have no common order. */
const orderingProtocolOf = async (config: ClusterConfig): Promise<Protocol> => {
  const protocol = await loadProtocol(config.protocol);
  const instead = "instead, stop all its nodes, and copy all their folders or put all copies back";
  if (config.partitioning !== undefined)
    throw new UsageError(`this cluster has partitions, whose writes have no common order; ${instead}`);
  const { orders, registers } = capabilitiesOf(protocol);
  if (!orders || registers) throw new UsageError(`${protocol.name} does not order commands; ${instead}`);
  return protocol;
};

const connected = async <T>(
  config: ClusterConfig,
  protocol: Protocol,
  only: ReplicaId | null,
  work: (connection: Connection) => Promise<T>,
): Promise<T> => {
  const links = new Links(config);
  try {
    const store = new Store(links, { protocol, timeout: reachTimeout });
    if (only !== null && hasReplica(store.witnesses, only))
      throw new UsageError(`--id ${only}: that replica is a witness; allowed: one that has the store`);
    const needed = only === null ? links.replicas : [only];
    if (!(await links.untilResponsive(needed, reachTimeout)))
      throw new UsageError(`no replica is reached: ${links.unreached(needed)}`);
    return await work({ links, store, memoryShortage });
  } finally {
    links.close();
  }
};
