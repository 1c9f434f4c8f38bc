/** Sends a backup through a cluster's log, which decides whether the store is still empty. */
import { UsageError } from "../../../sdk/core/errors.ts";
import { millisecond } from "../../../sdk/core/ids.ts";
import type { BackupCall } from "../../../cluster/machines/service/backup-calls.ts";
import { randomIdentity } from "../gateway/cursor.ts";
import { noQuorum, partBytes, submit, type Connection, type Progress } from "./calls.ts";
import type { SnapshotFile } from "./file.ts";

/** A part must be answered within this many ms, and the last call within the second number, because replicas pause for it. */
const [partTimeout, restoreTimeout] = [10_000, 60_000];

/** Rejects with a `UsageError`. */
export const restore = async (
  connection: Connection,
  { backup, checksum: file }: SnapshotFile,
  progress: Progress,
): Promise<void> => {
  const { env } = connection.links;
  const parts = Math.ceil(backup.length / partBytes);
  for (let index = 0; index < parts; index++) {
    progress(index / parts);
    const bytes = backup.subarray(index * partBytes, (index + 1) * partBytes);
    await send(connection, { type: "part", file, index, bytes }, partTimeout);
  }
  progress(1);
  const [store, time] = [randomIdentity(env.below), env.timeOfDay() * millisecond];
  await send(connection, { type: "restore", file, parts, store, time }, restoreTimeout);
};

const send = async (connection: Connection, call: BackupCall, timeout: number): Promise<void> => {
  const answer = await submit(connection, call, timeout);
  switch (answer?.type) {
    case "done":
      return;
    case undefined: {
      const outcome = call.type === "restore" ? "the restore may still take effect" : "nothing was restored";
      throw new UsageError(`${noQuorum(connection, timeout)}, and ${outcome}; repeat it when the cluster serves`);
    }
    case "notEmpty":
      throw new UsageError(
        "the store is not empty; start the cluster with empty data folders, and with a new name unless serve writes its file; keep its clients away until the restore has ended",
      );
    case "restoredBefore":
      throw new UsageError("the store is not empty, because this file has been restored into it completely");
    case "displaced":
      throw new UsageError("another restore has begun in this cluster; run only one at a time");
    case "invalid":
      throw new UsageError(`the replicas cannot read the file, and their store is still empty: ${answer.reason}`);
  }
};
