/**
 * Decides when nodes have served enough, before the faults of `fuzz` and `test` and after them. Time alone cannot say
 * that: slow nodes, or any on a busy machine, would crash with nothing to lose, and pass.
 */
import type { Micros, ReplicaId } from "../../sdk/core/ids.ts";
import type { LinKvClients } from "./clients.ts";
import type { ExecNode } from "./node.ts";

/** With `lin-kv`, this many operations write most of 20 keys, and read most of them. */
export const enoughOperations = 100;
/** A restarted node must serve this many reads in a row. It may serve a few before it notices that it is behind. */
const enoughReads = 10;

export interface WatchedNodes {
  readonly completed: number;
  readonly nodes: readonly Pick<ExecNode, "state" | "starts">[];
  readonly clients: Pick<LinKvClients, "writeSince" | "writersSince" | "readsInRow">;
}

export interface WatchPlan {
  /** Earlier replies do not count. */
  readonly from: Micros;
  readonly clients: number;
  /** The nodes must serve for at least this long. */
  readonly length: Micros;
}

export class ProgressWatch {
  hasServed = false;
  hasServedEnough = false;
  /** A write has succeeded, perhaps before `from`. The history cannot say so, because the final sample writes too. */
  hasData = false;
  /** These restarted nodes have yet to show what they know. The others may serve long before that. */
  unproven: readonly ReplicaId[] = [];
  readonly #cluster: WatchedNodes;
  readonly #plan: WatchPlan;
  #completedBefore: number | null = null;
  #began: { readonly at: Micros; readonly completed: number } | null = null;

  constructor(cluster: WatchedNodes, plan: WatchPlan) {
    this.#cluster = cluster;
    this.#plan = plan;
  }

  get isDone(): boolean {
    return this.hasServedEnough && this.unproven.length === 0;
  }

  update(now: Micros): void {
    const { from, length } = this.#plan;
    if (now < from) return;
    const { completed, nodes, clients } = this.#cluster;
    this.hasData = clients.writersSince(0).length > 0;
    this.unproven = nodes.flatMap(({ state, starts }, node) =>
      starts > 1 && state !== "down" && (clients.readsInRow[node] ?? 0) < enoughReads ? node : [],
    );
    this.#completedBefore ??= completed;
    // Replies that were in flight prove nothing, and nodes that are stuck may still serve reads.
    const isServing = completed > this.#completedBefore + this.#plan.clients && clients.writeSince(from);
    this.hasServed ||= isServing;
    // Only operations in which all nodes can take part count.
    if (!isServing || nodes.some(({ state }) => state === "starting")) return void (this.#began = null);
    const began = (this.#began ??= { at: now, completed });
    this.hasServedEnough = now - began.at >= length && completed - began.completed >= enoughOperations;
  }
}
