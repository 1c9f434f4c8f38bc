/** The process of a node that a run has started with `directLaunchOf`. */
import { once } from "node:events";
import { deserialize } from "node:v8";
import { readNodeKeys } from "../bench/plan/key-files.ts";
import type { DirectStart } from "../hosts/runtime/processes/node-process.ts";
import { serving } from "./serving.ts";

export const serveDirectly = async (): Promise<void> => {
  const [message] = (await once(process, "message")) as [string];
  const { config, node } = deserialize(Buffer.from(message, "base64")) as DirectStart;
  if (node >= config.replicas.length) {
    const { serveLoad } = await import("../hosts/runtime/processes/load.ts");
    return serving(() => serveLoad(config, node - config.replicas.length));
  }
  const { serveReplica } = await import("../hosts/runtime/processes/replica.ts");
  return serving((fail) => serveReplica(config, node, fail, { keys: config.keys && readNodeKeys(config.keys, node) }));
};
