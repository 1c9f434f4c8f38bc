import { cpSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import type { ResultFile } from "../../src/bench/result/result.ts";
import { NodeProcess } from "../support/cluster.ts";
import { runCommand } from "../support/terminal.ts";
import { folderWith } from "../support/saved.ts";
import { assignPorts } from "./stores.ts";

it("a cluster goes on with the journals of paxbench 0.2.0, and serves", async () => {
  const folder = folderWith();
  cpSync(new URL("0.2.0/journals/multipaxos", import.meta.url), folder, { recursive: true });
  await assignPorts(folder);
  const file = join(folder, "cluster.yaml");
  const nodes = [new NodeProcess("load", 0, file), ...[0, 1, 2].map((id) => new NodeProcess("replica", id, file))];
  try {
    await Promise.all(nodes.map((node) => node.listening()));
    const words = "run --duration 300ms --warmup 0s --clients 2 --no-report --out served-result --cluster".split(" ");
    const { code, stderr } = await runCommand([...words, file], folder, { replies: 1 });
    expect([code, stderr]).toEqual([0, ""]);
    const { runs } = JSON.parse(readFileSync(join(folder, "served-result/result.json"), "utf8")) as ResultFile;
    expect(runs[0]).toMatchObject({ gone: [], failed: 0, unknown: 0, checks: { ledger: true, converged: true } });
  } finally {
    await Promise.all(nodes.map((node) => node.end("SIGKILL")));
  }
});
