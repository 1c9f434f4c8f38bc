/** The process of a node that a run has started with `directLaunchOf`. It may hold the nodes of later runs too; see `KeptNodes`. */
import { on } from "node:events";
import { readNodeKeys } from "../bench/plan/cluster/key-files.ts";
import { readStart, type DirectStart } from "../hosts/runtime/processes/node-process.ts";
import type { ProcessRuntime } from "../hosts/runtime/processes/process-runtime.ts";
import { serving } from "./serving.ts";

export const serveDirectly = (): Promise<void> =>
  serving(async (fail) => {
    let runtime: ProcessRuntime | null = null;
    for await (const [message] of on(process, "message")) {
      const start = readStart(message as string);
      runtime?.close();
      runtime = start && (await serve(start, fail));
    }
  });

const serve = async ({ config, node }: DirectStart, fail: (error: Error) => void): Promise<ProcessRuntime> => {
  if (node >= config.replicas.length) {
    const { serveLoad } = await import("../hosts/runtime/processes/load.ts");
    return serveLoad(config, node - config.replicas.length);
  }
  const { serveReplica } = await import("../hosts/runtime/processes/replica.ts");
  return serveReplica(config, node, fail, { keys: config.keys && readNodeKeys(config.keys, node) });
};
