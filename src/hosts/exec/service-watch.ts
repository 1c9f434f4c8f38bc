/**
 * Decides when nodes have served enough, before the faults of `fuzz` and `test` and after them. Time alone cannot say
 * that: slow nodes, or any on a busy machine, would crash with nothing to lose, and pass.
 */
import type { Micros } from "../../sdk/core/ids.ts";

/** With `lin-kv`, this many operations write most of 20 keys, and read most of them. */
export const enoughOperations = 100;

export interface WatchedNodes {
  readonly completed: number;
  readonly nodes: readonly { readonly state: "down" | "starting" | "up" }[];
  readonly clients: { writeSince(time: Micros): boolean };
}

export interface WatchPlan {
  /** Earlier replies do not count. */
  readonly from: Micros;
  readonly clients: number;
  /** The nodes must serve for at least this long. */
  readonly length: Micros;
}

export class ServiceWatch {
  hasServed = false;
  hasServedEnough = false;
  readonly #cluster: WatchedNodes;
  readonly #plan: WatchPlan;
  #completedBefore: number | null = null;
  #began: { readonly at: Micros; readonly completed: number } | null = null;

  constructor(cluster: WatchedNodes, plan: WatchPlan) {
    this.#cluster = cluster;
    this.#plan = plan;
  }

  update(now: Micros): void {
    const { from, clients, length } = this.#plan;
    if (now < from) return;
    const { completed, nodes } = this.#cluster;
    this.#completedBefore ??= completed;
    // Replies that were in flight prove nothing, and nodes that are stuck may still serve reads.
    const isServing = completed > this.#completedBefore + clients && this.#cluster.clients.writeSince(from);
    this.hasServed ||= isServing;
    // The others may serve long before a restarted node can show what it has lost.
    if (!isServing || nodes.some(({ state }) => state === "starting")) return void (this.#began = null);
    const began = (this.#began ??= { at: now, completed });
    this.hasServedEnough = now - began.at >= length && completed - began.completed >= enoughOperations;
  }
}
