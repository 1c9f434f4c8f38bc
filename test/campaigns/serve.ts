/**
 * A service under faults, with many clients and subscribers and a cap on the heap of each of its processes:
 *
 *     node test/campaigns/serve.ts [-p NAME,…] [--clients 100] [--subscribers 1000] [--each 1000] [--heap 256]
 *
 * Exit code 1: a checker has found a violation.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { listPlugins, loadProtocol, resolvePlugin } from "../../src/hosts/plugins/modules.ts";
import { ordeal } from "../extras/serve/ordeal.ts";

const number = (value) => ({ type: "string", default: String(value) });
const { values } = parseArgs({
  options: {
    protocol: { type: "string", short: "p", default: listPlugins("protocol").join() },
    clients: number(100),
    subscribers: number(1000),
    each: number(1000),
    heap: number(256),
  },
});

for (const protocol of values.protocol.split(",")) {
  if ((await loadProtocol(resolvePlugin("protocol", protocol, "."))).orders === false) continue;
  const folder = mkdtempSync(join(tmpdir(), "paxbench-serve-"));
  let resident = 0;
  const meanwhile = async ({ url }) => {
    const metrics = await (await fetch(`${url}/metrics`)).text();
    resident = Math.max(resident, Number(/^process_resident_memory_bytes (\d+)/m.exec(metrics)[1]));
  };
  const verdicts = await ordeal(["-p", protocol, "--data", folder], ".", {
    clients: Number(values.clients),
    subscribers: Number(values.subscribers),
    each: Number(values.each),
    think: 0,
    nodeOptions: [`--max-old-space-size=${Number(values.heap)}`],
    meanwhile,
  });
  rmSync(folder, { recursive: true });
  console.log(protocol, JSON.stringify({ ...verdicts, gatewayMiB: Math.round(resident / 2 ** 20) }));
  if (verdicts.linearizable !== true || !verdicts.exactlyOnce || verdicts.streams.length > 0) process.exitCode = 1;
}
