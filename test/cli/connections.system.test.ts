/** Clients with connections of their own. The tests count what the kernel has seen of the nodes' processes. */
import { mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { clusterOf, NodeProcess, until, written } from "../support/cluster.ts";
import { runCommand } from "../support/terminal.ts";
import { sampled } from "../support/wide.ts";

const folder = realpathSync(mkdtempSync(join(tmpdir(), "paxbench-connections-")));
afterAll(() => rmSync(folder, { recursive: true }));

const run = async (words, options = { replies: 1 }) => {
  const duration = words.includes("--scenario") ? "7s" : "500ms";
  const flags = `--set connections=per-client --warmup 200ms --duration ${duration} --no-report --json ${words}`;
  const { code, stdout, stderr } = await runCommand(["run", ...flags.split(" ")], folder, options);
  expect(code === 0 ? 0 : stderr + stdout).toBe(0);
  return JSON.parse(stdout).runs[0];
};

const certificate = (name) => fileURLToPath(new URL(`../hosts/transport/tcp/fixtures/${name}`, import.meta.url));
const tls = { ca: certificate("ours-ca.pem"), cert: certificate("ours.pem"), key: certificate("ours.key") };

const startCluster = async (given) => {
  const file = written(folder, "cluster.yaml", await clusterOf(3, 2, given));
  const replicas = [0, 1, 2].map((id) => new NodeProcess("replica", id, file));
  const nodes = [...replicas, ...[0, 1].map((id) => new NodeProcess("load", id, file))];
  onTestFinished(() => Promise.all(nodes.map((node) => node.end("SIGKILL"))));
  await Promise.all(nodes.map((node) => node.listening()));
  return { file, replicas, nodes };
};

/** Returns how many times 50 sockets each node has. A node has fewer than 50 of its own. */
const fifties = (nodes) => nodes.map(({ sockets }) => Math.floor(sockets / 50));

describe.runIf(process.platform === "linux")("on a running cluster", () => {
  test("each client connects to the replica that it asks, and gets each reply in a write of its own", async () => {
    const { file, replicas, nodes } = await startCluster({ protocol: "epaxos" });
    const result = run(`--cluster ${file} --clients 100`, { replies: 3000, afterFile: "counted" });
    await until(() => String(fifties(nodes)) === "2,2,2,3,3");
    writeFileSync(join(folder, "counted"), "");
    const { completed, connections, checks } = await result;
    expect([connections, checks.converged]).toEqual(["per-client", true]);
    expect(replicas.reduce((sum, { writes }) => sum + writes, 0)).toBeGreaterThan(completed);
    await until(() => fifties(nodes).every((count) => count === 0));
  });

  test("clients follow a new leader over TLS", async () => {
    const { file, replicas } = await startCluster({ tls });
    const result = run(`--cluster ${file} --clients 20 --set ask=leader --set think=20ms`, {
      replies: 100,
      afterFile: "killed",
    });
    await until(() => String(fifties(replicas)) === "1,0,0" && replicas[0].writes > 3000);
    await replicas[0].end("SIGKILL");
    await until(() => fifties(replicas.slice(1)).includes(1));
    writeFileSync(join(folder, "killed"), "");
    expect(await result).toMatchObject({ gone: [0], unknown: 0, checks: { exactlyOnce: true } });
  });
});

describe("if its clients cannot reach the leader", () => {
  let file: string;
  let nodes: NodeProcess[] = [];
  afterAll(() => Promise.all(nodes.map((node) => node.end("SIGKILL"))));
  beforeAll(async () => {
    const { replicas, ...rest } = await clusterOf(4, 1);
    file = written(folder, "reachable.yaml", { ...rest, replicas: replicas.slice(0, 3) });
    // Nothing listens at the fourth address.
    const ofLoad = written(folder, "unreachable.yaml", { ...rest, replicas: [replicas[3], ...replicas.slice(1, 3)] });
    nodes = [...[0, 1, 2].map((id) => new NodeProcess("replica", id, file)), new NodeProcess("load", 0, ofLoad)];
    await Promise.all(nodes.map((node) => node.listening()));
  });

  test.each(["shared", "per-client"])("a run with %s connections ends", async (kind) => {
    const flags = `--cluster ${file} --set connections=${kind} --set ask=leader --duration 500ms --no-report`;
    const { code, stderr } = await runCommand(["run", ...flags.split(" ")], folder);
    expect([code, stderr]).toEqual([2, expect.stringMatching(/^paxbench: .*connect to node 0 at .*ECONNREFUSED.*\n$/)]);
  });
});

sampled(test, [
  "-p raft --set ask=leader --scenario leader-crash --set think=100ms",
  "-p epaxos --rate 300 --set generators=2",
  "-p chain --set think=5ms",
  "-p swiftpaxos --set think=5ms",
  "-p raft --partitions 2 --workload bank --set think=5ms",
])("all requests are answered with %s", async (words) => {
  const { unknown, failed, violations } = await run(words);
  expect({ unknown, failed, violations }).toEqual({ unknown: 0, failed: 0, violations: [] });
});
