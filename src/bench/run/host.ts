/** Maps a planned run to its host. Each host's modules are imported on first use, so that a run loads only its own. */
import { resolve } from "node:path";
import { schedulingNow } from "../../hosts/runtime/tuning/scheduling.ts";
import { millisecond, noReplicas } from "../../sdk/core/ids.ts";
import { hostKindOf, type HostKind } from "../plan/check/hosts.ts";
import type { Plan, PlannedRun } from "../plan/planned.ts";
import { protocolHost, systemHost } from "./live.ts";
import type { Host } from "./outcome.ts";

export const hosts = {
  sim: async () => new (await import("./simulator.ts")).Simulator(),

  threads: async () => {
    const { runInThreads } = await import("../../hosts/runtime/threads/run.ts");
    return protocolHost("threads", ({ settings, hooks, signal }) => runInThreads(settings, hooks, signal));
  },

  processes: async () => protocolHost("processes", (await import("./processes.ts")).inProcesses),

  cluster: async () => {
    const { runOnCluster } = await import("../../hosts/runtime/processes/run.ts");
    return protocolHost("remote", ({ plan, settings, hooks, signal }) =>
      runOnCluster(plan.cluster!.config, settings, hooks, signal),
    );
  },

  external: async () => {
    const { loadExternal } = await import("../../hosts/external/load.ts");
    const { runExternal } = await import("../../hosts/external/run.ts");
    return systemHost(
      async ({ harness }, { protocol }) => {
        const supported = (await loadExternal(protocol.url)).moveLeader === undefined ? [] : (["transfer"] as const);
        return { maintenance: { supported, witnesses: noReplicas, timeout: harness.requestTimeout * millisecond } };
      },
      async ({ run, settings, scratch, hooks, signal, checked }) => {
        const use = run.protocol.external!;
        const outcome = await checked(await runExternal(use, settings, scratch, hooks, signal));
        return { ...outcome, durability: use.durability, ...(use.file !== null && { scheduling: schedulingNow() }) };
      },
    );
  },

  exec: async () => {
    const { runNodes } = await import("../../hosts/exec/run.ts");
    return systemHost(
      () => ({ excludes: [] }),
      async ({ plan, run, settings, scratch, hooks, signal, checked }) => {
        const { command, durability } = run.protocol.external!;
        const setup = { words: command!, scratch: resolve(scratch), healedAfter: plan.healedAfter };
        return { ...(await runNodes(settings, setup, hooks, signal, checked)), durability };
      },
    );
  },
} satisfies Record<HostKind, () => Promise<Host>>;

export const hostOf = (plan: Plan, run: PlannedRun): Promise<Host> => hosts[hostKindOf(plan, run.protocol)]();
