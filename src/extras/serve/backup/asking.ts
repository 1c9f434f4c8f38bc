/** Asks replicas for their backups on behalf of one `save`, and remembers which of them have refused or stopped. */
import { UsageError } from "../../../sdk/core/errors.ts";
import type { ReplicaId } from "../../../sdk/core/ids.ts";
import { mebibyte } from "../../../sdk/core/option.ts";
import type { Shortage } from "../../../hosts/runtime/node/memory.ts";
import { isRefusal, type BackupPart, type BackupQuestion } from "../../../hosts/runtime/node/taken-backups.ts";
import type { Connection } from "./calls.ts";

/** A replica must answer within this many ms, which include taking the backup. */
const answerTimeout = 30_000;

export type Wanted = Pick<BackupQuestion, "mark" | "atOnce">;

export const lackOf = ({ needed, available }: Shortage): string =>
  available === null
    ? `could not allocate ${Math.ceil(needed / mebibyte)} MiB of memory`
    : `needs ${Math.ceil(needed / mebibyte)} MiB of free memory but has ${Math.floor(available / mebibyte)} MiB`;

export class Asking implements Disposable {
  readonly connection: Connection;
  /** The reason of each replica that has refused. */
  readonly refusals = new Map<ReplicaId, string>();
  /** The replicas that may be taking or holding a backup. */
  readonly #asked = new Set<ReplicaId>();
  #stopped: ReplicaId | null = null;

  constructor(connection: Connection) {
    this.connection = connection;
    connection.links.on("linked", this.#onLink);
  }

  /** Resolves to null if the replica has not taken the backup yet, refuses, or does not answer. */
  async ask(replica: ReplicaId, wanted: Wanted, start = 0, end = 0): Promise<BackupPart | null> {
    const { links, store } = this.connection;
    if (!links.isLinked(replica)) return null;
    this.#asked.add(replica);
    const reply = await store.questions.askForBackup(replica, { ...wanted, start, end }, answerTimeout);
    if (reply === null || !isRefusal(reply)) return reply;
    this.refusals.set(replica, `replica ${replica} ${lackOf(reply)}`);
    return null;
  }

  /** Throws a `UsageError` if a replica has stopped since it was asked. What has ended it could end the next, and so the quorum. */
  requireRunning(): void {
    if (this.#stopped !== null)
      throw new UsageError(
        `replica ${this.#stopped} has stopped or lost its connection while it was asked for its snapshot; check its memory and bring it back before you try again`,
      );
  }

  /** The end of the message for a save that has failed. */
  get remedy(): string {
    if (this.refusals.size === 0) return "; try again";
    return `, because ${[...this.refusals.values()].sort().join(", and ")}; give the replicas more memory`;
  }

  [Symbol.dispose](): void {
    this.connection.links.off("linked", this.#onLink);
  }

  readonly #onLink = (replica: ReplicaId, up: boolean): void => {
    if (!up && this.#asked.has(replica) && !this.refusals.has(replica)) this.#stopped ??= replica;
  };
}
