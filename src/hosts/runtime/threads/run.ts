/** The entry point for a run whose nodes are worker threads of this process. */
import { coordinate, type ClusterFactory } from "../coordinator/coordinate.ts";
import type { RunHooks, RunOutcome } from "../coordinator/outcome.ts";
import type { RunSettings } from "../node/settings.ts";
import { ThreadCluster } from "./thread-cluster.ts";

export const threads: ClusterFactory = (settings, listener) => new ThreadCluster(settings, listener);

export const runInThreads = (settings: RunSettings, hooks?: RunHooks, signal?: AbortSignal): Promise<RunOutcome> =>
  coordinate(threads, settings, hooks, signal);
