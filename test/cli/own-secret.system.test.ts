/** A cluster on loopback admits only its owner. Another folder for configuration stands for another user. */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, onTestFinished, test, vi } from "vitest";
import { readCluster } from "../../src/bench/plan/cluster/cluster-file.ts";
import { servicePlanOf } from "../../src/extras/serve/plan/service.ts";
import { Endpoint } from "../../src/hosts/transport/tcp/endpoint.ts";
import { fingerprintBytes } from "../../src/hosts/transport/tcp/hello.ts";
import { clusterOf, NodeProcess, until, written } from "../support/cluster.ts";
import { folderWith } from "../support/saved.ts";
import { runCommand, Terminal } from "../support/terminal.ts";
import { shortRunOptions } from "../support/v8-options.ts";

afterEach(() => void vi.unstubAllEnvs());

/** Returns the new user's folder for configuration. */
const becomeNewUser = () => {
  const folder = folderWith();
  vi.stubEnv("XDG_CONFIG_HOME", folder);
  return folder;
};

/** Resolves to the reason why a node does not admit this dialer. */
const refusalAt = (address, fingerprint, secret?) =>
  new Promise((resolve) => {
    const endpoint = new Endpoint(
      { self: 1, addresses: [address], replicas: 1, fingerprint, secure: null, secret },
      { linked: () => resolve(null), missed: (_, __, reason) => resolve(reason), received() {}, logged() {} },
    );
    onTestFinished(() => endpoint.close());
    endpoint.dial([0]);
  });

const short = "--duration 200ms --warmup 0s --clients 1 --set think=1 --no-report --out out";
const workload = `import { defineWorkload, readOf } from "paxbench";
export default defineWorkload({ name: "own", summary: "reads", source: "a test", options: {},
  create: () => ({ next: () => ({ operation: readOf(["key"]), shared: true }) }) });`;

test("nodes run their owner's workload, and refuse another user", async () => {
  const folder = folderWith({ "own.mjs": workload });
  const file = written(folder, "cluster.yaml", await clusterOf(1, 1));
  const nodes = [new NodeProcess("replica", 0, file), new NodeProcess("load", 0, file)];
  onTestFinished(() => Promise.all(nodes.map((node) => node.end("SIGKILL"))));
  await Promise.all(nodes.map((node) => node.listening()));

  const words = `run --cluster cluster.yaml --workload ${join(folder, "own.mjs")} ${short}`;
  expect(await runCommand(words.split(" "), folder, { replies: 1 })).toMatchObject({ code: 0 });

  const ownSecret = (await readCluster(file)).secret.export().toString();
  becomeNewUser();
  const { replicas, loads, fingerprint, secret } = await readCluster(file);
  for (const address of [...replicas, ...loads])
    for (const guess of [secret, undefined]) expect(await refusalAt(address, fingerprint, guess)).toContain("secret");

  const stored = readdirSync(join(folder, "out"), { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => readFileSync(join(parentPath, name), "utf8"));
  expect([...stored, ...nodes.map(({ log }) => log)].join()).not.toContain(ownSecret);
});

/** The nodes inherit this module, which notes the ports at which they listen. */
const notingPorts = `import { subscribe } from "node:diagnostics_channel";
import { appendFileSync } from "node:fs";
if (process.env.PAXBENCH_STARTED_BY_RUN)
  subscribe("tracing:net.server.listen:asyncEnd", ({ server }) =>
    appendFileSync(new URL("ports", import.meta.url), server.address().port + " "));`;

test("the nodes of a run have a secret, which is not the user's", async () => {
  const folder = folderWith({ "note.mjs": notingPorts, ports: "" });
  const words = `run -p raft --replicas 1 --transport tcp ${short}`.split(" ");
  const ownFolder = becomeNewUser();
  const terminal = new Terminal([...shortRunOptions, `--import=${join(folder, "note.mjs")}`]);
  onTestFinished(() => terminal.close());
  const ended = terminal.run(words, folder, { replies: 1, afterFile: "done" });
  const ports = () => readFileSync(join(folder, "ports"), "utf8").split(" ").slice(0, -1).map(Number);
  await until(() => ports().length >= 2);
  for (const port of ports())
    expect(await refusalAt({ host: "127.0.0.1", port }, new Uint8Array(fingerprintBytes))).toContain("secret");
  writeFileSync(join(folder, "done"), "");
  expect([(await ended).code, readdirSync(ownFolder)]).toEqual([0, []]);
});

test("serve leaves the user's file alone, also if its folder is from a release without secrets", async () => {
  const ownFolder = becomeNewUser();
  const data = folderWith({ "replica-0/lock": "" });
  const earlier = { name: "serve-epaxos", protocol: "epaxos", options: { execution: "hold" }, data: "." };
  written(data, "cluster.yaml", await clusterOf(3, 1, { ...earlier, durability: "fsync" }));
  const { config } = await servicePlanOf({ data, set: [], timeout: "5s" }, data);
  expect(config.secret.export()).toEqual(readFileSync(join(data, "cluster.secret")));
  expect(readdirSync(ownFolder)).toEqual([]);
});
