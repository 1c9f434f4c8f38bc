/** Writes the configuration of a cluster on this machine, and runs it with a process for each node. */
import { generateKeySync } from "node:crypto";
import { join } from "node:path";
import type { RunOutcome } from "../../hosts/runtime/coordinator/outcome.ts";
import { freePorts } from "../../hosts/runtime/processes/ports.ts";
import type { Given } from "../plan/cluster/cluster-file.ts";
import { layoutOf } from "../plan/planned.ts";
import { choosesBatch, schedulingNow, workAsBatch } from "../../hosts/runtime/tuning/scheduling.ts";
import { configOf, nodesInFile } from "../plan/cluster/cluster-config.ts";
import { inScratch, type LiveRun } from "./live.ts";
import { splitOf } from "../plan/state/per-protocol.ts";

export const inProcesses = async ({
  plan,
  run,
  settings,
  scratch,
  hooks,
  signal,
  kept,
}: LiveRun): Promise<RunOutcome> => {
  const layout = layoutOf(plan);
  const addresses = (await freePorts(layout.nodes + settings.loads)).map((port) => ({ host: "127.0.0.1", port }));
  const { manager, ...nodes } = nodesInFile(layout, plan.partitioning, addresses);
  const cluster: Given = {
    name: `run-${process.pid}-${addresses[0]!.port}`,
    protocol: run.protocol.url,
    options: run.protocol.options,
    ...(settings.machineUrl !== undefined && { machine: settings.machineUrl }),
    ...nodes,
    ...(manager !== undefined && { manager: { ...manager, spares: 0 } }),
    spares: plan.spares,
    loads: addresses.slice(layout.nodes),
    leader: plan.initialLeader,
    seed: run.seed,
    batch: plan.harness.batch,
    split: splitOf(plan.harness, run.protocol),
    durability: plan.durability,
    data: "data",
    // The cluster gets a secret of its own below, and so needs none from a file.
    insecure: true,
    ...(settings.byzantine === true && { keys: "keys" }),
  };
  const gaining = plan.harness.tuning && choosesBatch(); // It watches the machine while the modules load.
  const { runInProcesses } = await import("../../hosts/runtime/processes/run.ts");
  return inScratch(scratch, async () => {
    if (cluster.keys !== undefined)
      (await import("../plan/cluster/key-files.ts")).writeFreshKeys(join(scratch, cluster.keys), settings);
    const [config, gains] = await Promise.all([configOf(cluster, join(scratch, "cluster")), gaining]);
    const endBatchWork = gains ? workAsBatch() : null;
    const scheduling = endBatchWork ? "batch" : schedulingNow();
    // This keeps out other users, and also the leftover processes of a crashed run.
    const secret = generateKeySync("hmac", { length: 256 });
    const outcome = await runInProcesses({ ...config, secret }, settings, hooks, signal, kept).finally(endBatchWork);
    return { ...outcome, scheduling };
  });
};
