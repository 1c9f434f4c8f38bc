/** The entry point for a run whose nodes are worker threads of this process. */
import { coordinate, type ClusterFactory } from "../coordinator/coordinate.ts";
import type { RunHooks, RunOutcome } from "../coordinator/outcome.ts";
import type { RunSettings } from "../node/settings.ts";
import { nodesIn } from "../nodes.ts";
import { ThreadCluster } from "./thread-cluster.ts";
import { threadsOf } from "./workers.ts";

export const threads: ClusterFactory = (settings, listener) => new ThreadCluster(settings, listener);

export const runInThreads = async (
  settings: RunSettings,
  hooks?: RunHooks,
  signal?: AbortSignal,
): Promise<RunOutcome> => ({
  ...(await coordinate(threads, settings, hooks, signal)),
  threads: new Set(threadsOf(nodesIn(settings), settings.apart)).size,
});
