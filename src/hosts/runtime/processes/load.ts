/** The process of `paxbench load`. It holds its share of the clients of each run that attaches. */
import { Layout } from "../../../cluster/group/layout.ts";
import { inFrames, overOwnConnections } from "../node/request-sender.ts";
import { ClientsHost } from "../node/clients-host.ts";
import { loadLearners } from "../node/learners.ts";
import { loadWorkload, resolvePlugin } from "../../plugins/modules.ts";
import type { RunSettings } from "../node/settings.ts";
import { ClientConnections } from "./client-connections.ts";
import type { ClusterConfig } from "./config.ts";
import { ProcessRuntime } from "./process-runtime.ts";

/** Serves as load `number` until its runtime is closed. Rejects if it cannot listen. */
export const serveLoad = async (config: ClusterConfig, number: number): Promise<ProcessRuntime> => {
  const replicas = config.replicas.map((_, replica) => replica);
  let host: ClientsHost | null = null;
  /** The settings of the attached run. Another run may attach before this one's workload is loaded. */
  let current: RunSettings | null = null;
  let connections: ClientConnections | null = null;
  const abandon = (): void => {
    host?.abandon();
    connections?.close();
  };
  const attach = async (settings: RunSettings): Promise<void> => {
    const workload = await loadWorkload(resolvePlugin("workload", settings.workload, process.cwd()));
    // The coordinator may have the protocols at other paths.
    const learners = await loadLearners({ ...settings, protocol: config.protocol, manager: config.manager });
    await runtime.waitForPeers(replicas);
    if (settings !== current) return;
    connections = settings.connections === "per-client" ? new ClientConnections(runtime, settings.loads) : null;
    const numbers = new Layout(settings).ranges * settings.loads;
    const send = connections === null ? inFrames(runtime) : overOwnConnections(connections, numbers);
    host = new ClientsHost(runtime, number, settings, workload, send, learners, host?.members);
    runtime.open(host);
    runtime.report({ type: "loaded" });
  };
  const runtime: ProcessRuntime = new ProcessRuntime(config, config.replicas.length + number, (message) => {
    if (message === null) {
      current = null;
      abandon();
    }
    if (message?.type !== "attach") return;
    const { settings } = message;
    current = settings;
    abandon();
    runtime.awaitRole();
    attach(settings).catch((error: unknown) => {
      if (settings === current) runtime.decline(error instanceof Error ? error.message : String(error));
    });
  });
  await runtime.endpoint.listen();
  runtime.endpoint.dial(replicas);
  return runtime;
};
