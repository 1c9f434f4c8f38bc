/** Each folder stands for a machine of an upgraded cluster. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { clusterOf, NodeProcess, until, written } from "../support/cluster.ts";
import { folderWith } from "../support/saved.ts";
import { Service } from "../support/service.ts";
import { runCommand } from "../support/terminal.ts";
import { unpack } from "./stores.ts";

const start = (command: "replica" | "load", id: number, file: string): NodeProcess => {
  const node = new NodeProcess(command, id, file);
  onTestFinished(async () => void (await node.end("SIGKILL")));
  return node;
};

it("machines without journals use an upgraded cluster, but a replica with the new rule cannot join it", async () => {
  const cluster = await clusterOf(3, 1, { protocol: "epaxos", durability: "fsync" });
  const [upgraded, laptop] = [folderWith(), folderWith()];
  unpack(join(import.meta.dirname, "0.5.0/order/epaxos"), "plain", upgraded);
  const [old, remote, empty] = [upgraded, laptop, folderWith()].map((each) => written(each, "cluster.yaml", cluster));
  await start("load", 0, remote).listening();
  const nodes = [old, old, empty].map((file, id) => start("replica", id, file));
  await until(() => nodes.every(({ log }) => log.includes("\n")));
  for (const { log } of nodes) expect(log).toMatch(/has execution=hold, unlike node 2; allowed: .* cluster file/);
  await nodes[2].end("SIGKILL");
  await start("replica", 2, old).listening();

  const service = await Service.start(["--cluster", remote, "--timeout", "20s"], laptop);
  onTestFinished(() => service.stop());
  expect((await service.ask("GET", "/v1/kv/hot")).json.value).toBe(readFileSync(join(upgraded, "value.txt"), "utf8"));
  const words = "run --cluster cluster.yaml --duration 1s --warmup 0s --clients 1 --no-report --json";
  const { stdout } = await runCommand(words.split(" "), laptop, { replies: 1 });
  expect(JSON.parse(stdout).runs[0]).toMatchObject({ options: { execution: "hold" }, checks: { converged: true } });
});
