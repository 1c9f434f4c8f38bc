/** Reads and writes the keys of a running cluster as a gateway does. */
import { loadProtocol } from "../../src/hosts/plugins/modules.ts";
import type { ClusterConfig } from "../../src/hosts/runtime/processes/config.ts";
import { Links } from "../../src/extras/serve/gateway/links.ts";
import { Store } from "../../src/extras/serve/gateway/store.ts";
import { done } from "../../src/extras/serve/http/calls.ts";

export const keysOf = async (config: ClusterConfig) => {
  const links = new Links(config);
  await links.untilResponsive(links.replicas, 60_000);
  const store = new Store(links, { protocol: await loadProtocol(config.protocol), timeout: 60_000 });
  return {
    put: async (key: string, text: string) =>
      done(
        await store.call({
          idempotency: null,
          conditions: [],
          steps: [{ type: "swap", key, value: Buffer.from(text) }],
        }),
      ),
    get: async (key: string) => {
      const { entries } = await store.read({ type: "get", keys: [key] }, { consistency: "linearizable" });
      return entries[0]?.value && Buffer.from(entries[0].value).toString();
    },
    close: () => links.close(),
  };
};
