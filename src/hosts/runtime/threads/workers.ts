/** Assigns the nodes of a run to worker threads, and starts those. */
import { getHeapStatistics } from "node:v8";
import { Worker } from "node:worker_threads";
import { wholeCores } from "../coordinator/machine.ts";
import type { Layout } from "../../../cluster/group/layout.ts";

/** Returns the thread of each node. Without `apart` there are no more threads than cores. */
export const threadsOf = (nodes: number, apart: boolean): number[] => {
  const count = apart ? Infinity : wholeCores();
  return Array.from({ length: nodes }, (_, node) => node % count);
};

export const nodeNameIn = (node: number, layout: Layout): string =>
  node < layout.nodes ? layout.nameOf(node) : "clients";

/** Starts the workers and returns them by thread. Each waits for a message with its `ThreadData`. */
export const workersFor = (threads: readonly number[], layout: Layout): Worker[] =>
  [...new Set(threads)].map((thread) => {
    const names = threads.flatMap((its, node) => (its === thread ? [nodeNameIn(node, layout)] : []));
    return new Worker(new URL(import.meta.resolve("#src/hosts/runtime/threads/entry.ts")), {
      name: names.join(", "),
      // Each node gets as much heap as it would have alone.
      resourceLimits: { maxOldGenerationSizeMb: (names.length * getHeapStatistics().heap_size_limit) / 2 ** 20 },
    });
  });
