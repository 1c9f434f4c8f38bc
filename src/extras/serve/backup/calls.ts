/** Sends the calls of `paxbench snapshot` through a cluster's log. */
import { decode } from "../../../sdk/core/codec.ts";
import { hasReplica, membersOf, type ReplicaId } from "../../../sdk/core/ids.ts";
import { backupAnswer, operationOf } from "../../../cluster/machines/service/backup-calls.ts";
import type { BackupAnswer, BackupCall } from "../../../cluster/machines/service/backup-calls.ts";
import type { Shortage } from "../../../hosts/runtime/node/memory.ts";
import type { Links } from "../gateway/links.ts";
import type { Store } from "../gateway/store.ts";

export interface Connection {
  readonly links: Links;
  readonly store: Pick<Store, "sessions" | "questions" | "witnesses">;
  /** Returns null if this process has the memory for a backup of this size. A simulated one always has it. */
  readonly memoryShortage?: (bytes: number) => Shortage | null;
}

/** Takes the share of the bytes that have been transferred, in 0 … 1. */
export type Progress = (done: number) => void;

/** A backup travels in parts of this many bytes. Parts of one file must always be cut alike, or a restore could not be repeated. */
export const partBytes = 2 ** 19;

/** Returns the members that have a store. */
export const dataMembersOf = ({ store }: Connection): ReplicaId[] =>
  membersOf(store.sessions.membersOf(0)).filter((member) => !hasReplica(store.witnesses, member));

/** Resolves to null if no quorum has answered within `timeout` ms. The call may then still take effect. */
export const submit = async (
  connection: Connection,
  call: BackupCall,
  timeout: number,
): Promise<BackupAnswer | null> => {
  const { links, store } = connection;
  const answered = await store.sessions.submit(
    operationOf(call),
    dataMembersOf(connection)[0]!,
    links.env.now() + timeout,
  );
  return answered && decode(backupAnswer, answered.result.value!);
};

export const noQuorum = ({ links }: Connection, timeout: number): string => {
  const unreached = links.unreached(links.replicas);
  return `no quorum of replicas has answered within ${timeout / 1000} s${unreached && ` (${unreached})`}`;
};
