/** Entry points for a run over TCP, on processes that it starts or on a cluster that is already running. */
import { coordinate, type ClusterFactory } from "../coordinator/coordinate.ts";
import type { RunHooks, RunOutcome } from "../coordinator/outcome.ts";
import type { RunSettings } from "../node/settings.ts";
import type { ClusterConfig } from "./config.ts";
import type { KeptNodes } from "./kept-nodes.ts";
import { directLaunchOf } from "./node-process.ts";
import { ProcessCluster } from "./process-cluster.ts";
import { RemoteCluster } from "./remote-cluster.ts";

/** Starts all nodes of the cluster. */
export const processes = (config: ClusterConfig, kept?: KeptNodes): ClusterFactory => {
  const nodes = config.replicas.length + config.loads.length;
  const launches = Array.from({ length: nodes }, (_, node) => directLaunchOf(config, node));
  return (settings, listener) => new ProcessCluster(settings, config, launches, listener, kept);
};

export const runInProcesses = (
  config: ClusterConfig,
  settings: RunSettings,
  hooks?: RunHooks,
  signal?: AbortSignal,
  kept?: KeptNodes,
): Promise<RunOutcome> => coordinate(processes(config, kept), { ...settings, isWarm: kept?.areWarm }, hooks, signal);

export const runOnCluster = (
  config: ClusterConfig,
  settings: RunSettings,
  hooks?: RunHooks,
  signal?: AbortSignal,
): Promise<RunOutcome> =>
  coordinate((settings, listener) => new RemoteCluster(settings, config, listener), settings, hooks, signal);
