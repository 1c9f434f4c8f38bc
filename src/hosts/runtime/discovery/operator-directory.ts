/**
 * The directory of a process that holds no replica, such as a gateway or `paxbench members`. It does not register, but it
 * lists its membership changes behind the lock, under its lease.
 */
import type { ReplicaId } from "../../../sdk/core/ids.ts";
import type { GroupId, NodeId } from "../../../cluster/group/spec.ts";
import type { ClusterConfig } from "../processes/config.ts";
import { Directory, type DiscoverySettings, type Write } from "./directory.ts";
import type { Entries } from "./entries.ts";

/** The members that each group is to have. */
type Changes = readonly (readonly [GroupId, readonly ReplicaId[]])[];

export class OperatorDirectory extends Directory {
  #changes: Changes | null = null;
  #previous: Promise<unknown> = Promise.resolve();

  /** Resolves after a first read, also if that fails. Rejects with a `UsageError` if the cluster has other settings. */
  static async open(
    config: ClusterConfig,
    settings: DiscoverySettings,
    local: readonly NodeId[],
  ): Promise<OperatorDirectory> {
    const directory = new OperatorDirectory(config, settings, local, (line) =>
      process.stderr.write(`paxbench: discovery: ${line}\n`),
    );
    try {
      await directory.attempt((entries) => directory.refuseOtherSettings(entries));
      await directory.located();
    } catch (error) {
      await directory.close();
      throw error;
    }
    void directory.follow((entries) => directory.#update(entries));
    return directory;
  }

  /** Attempts run one at a time, so that this process does not compete with itself for the lock. */
  override attempt<T>(work: (entries: Entries) => Promise<T>): Promise<T | undefined> {
    const result = this.#previous.then(() => super.attempt(work));
    this.#previous = result;
    return result;
  }

  /**
   * Holds the lock and lists these changes from now on, or with null releases it. Resolves to false if another process
   * has the lock, and to undefined if etcd is unavailable.
   */
  list(changes: Changes | null): Promise<boolean | undefined> {
    this.#changes = changes;
    return this.attempt((entries) => this.#update(entries));
  }

  async #update(entries: Entries): Promise<boolean> {
    const own = new Map([...entries.byKey].filter(([, { lease }]) => lease === this.lease));
    const wanted = new Map(this.#changes?.map(([group, members]) => [`changes/${group}`, { members }]));
    const writes: Write[] = [];
    for (const [key, value] of wanted)
      if (own.get(key)?.value !== JSON.stringify(value)) writes.push([key, value, true]);
    for (const key of own.keys())
      if (!wanted.has(key) && (this.#changes === null || key !== this.lockKey)) writes.push([key, null]);
    if (this.#changes === null) return writes.length === 0 || this.write([], writes);
    return (writes.length === 0 && own.has(this.lockKey)) || this.writeLocked(entries, [], writes);
  }
}
