/** Follows the manual's section on backups, beside a client that keeps writing and a former replica that returns. */
import { rmSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { freePorts } from "../../src/hosts/runtime/processes/ports.ts";
import { clusterOf, NodeProcess, until, written } from "../support/cluster.ts";
import { folderWith } from "../support/saved.ts";
import { Service } from "../support/service.ts";
import { runCommand } from "../support/terminal.ts";
import { commandsOf, pageAt } from "./markdown.ts";

const { path, text } = pageAt("docs/clusters.md");
const section = /^## Backups\n[^]*?(?=^## )/m.exec(text)[0];
const [save, restore, serveHidden, restoreServed] = commandsOf({ path, text: section }).map((words) =>
  words.slice("npx paxbench".split(" ").length),
);

/** Runs a command until it succeeds, because the nodes that it needs may still be starting. */
const succeed = (words, folder) =>
  vi.waitFor(async () => expect(await runCommand(words, folder)).toMatchObject({ code: 0 }), { timeout: 60_000 });

const start = (id, file) => {
  const node = new NodeProcess("replica", id, file);
  onTestFinished(() => node.end("SIGKILL"));
  return node;
};

const served = async (flags, folder) => {
  const service = await Service.start([...flags, "--timeout", "60s"], folder);
  onTestFinished(() => service.stop());
  return service;
};

test("a restored cluster with a new name keeps serving when a former replica returns, and logs that once", async () => {
  const folder = folderWith();
  const cluster = await clusterOf(3, 0, { durability: undefined });
  const former = written(folder, "former.yaml", cluster);
  const file = written(folder, "cluster.yaml", cluster);
  const nodes = [0, 1, 2].map((id) => start(id, file));
  await Promise.all(nodes.map((node) => node.listening()));
  const gateway = await served(["--cluster", file], folder);
  await gateway.ask("PUT", "/v1/kv/k", "before");
  await until(async () => (await gateway.cluster()).replicas[2].executed > 0);
  await succeed(save, folder);

  // The machine of replica 2 is out of reach, so it keeps its folder and its file.
  await Promise.all([gateway.stop(), ...nodes.map((node) => node.end("SIGTERM"))]);
  for (const id of [0, 1]) rmSync(join(folder, "data", `replica-${id}`), { recursive: true });
  expect(section).toContain("Change `name` in the cluster file");
  written(folder, "cluster.yaml", { ...cluster, name: "restored" });
  const restored = [0, 1].map((id) => start(id, file));
  await succeed(restore, folder);

  const returned = start(2, former);
  await until(() => restored.every(({ log }) => log.includes("another cluster")));
  const newGateway = await served(["--cluster", file], folder);
  expect((await newGateway.ask("GET", "/v1/kv/k")).json.value).toBe("before");
  expect((await newGateway.ask("PUT", "/v1/kv/k", "after")).status).toBe(200);
  await returned.end("SIGTERM");
  for (const { exitCode, log } of restored) {
    expect(exitCode).toBeNull();
    expect(log.match(/another cluster.*: closed/g)).toHaveLength(1);
  }
});

test("serve is restored while a client keeps trying to write", async () => {
  const folder = folderWith();
  const [known, hidden] = (await freePorts(2)).map(String);
  const former = await served(
    ["-p", "raft", "--replicas", "1", "--spares", "0", "--data", ".", "--listen", known],
    folder,
  );
  await former.ask("PUT", "/v1/kv/k", "before");
  const client = setInterval(() => void former.ask("PUT", "/v1/kv/lease", "renewed").catch(() => null), 100);
  onTestFinished(() => clearInterval(client));
  await succeed(save, folder);
  await former.stop();

  const first = await served([...serveHidden.slice(1, -1), hidden, "--replicas", "1", "--spares", "0"], folder);
  expect(await runCommand(restoreServed, folder)).toMatchObject({ code: 0 });
  await first.stop();
  await served([.../usual flags and `(.*?)`/.exec(section)[1].split(" "), "--listen", known], folder);
  expect((await former.ask("GET", "/v1/kv/k")).json.value).toBe("before");
});
