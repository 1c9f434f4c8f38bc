/** `paxbench client` and `paxbench partitions`, on a cluster with partitions that people start node by node. */
import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { freePorts } from "../../src/hosts/runtime/processes/ports.ts";
import { written } from "../support/cluster.ts";
import { launcher } from "../support/command.ts";
import { runCommand } from "../support/terminal.ts";
import { expectMessage, expectRefusal } from "../support/refusal.ts";

const folder = realpathSync(mkdtempSync(join(tmpdir(), "paxbench-client-")));
const nodes = new Map<string, ChildProcess>();
let file: string;

const kill = async (name: string) => {
  const node = nodes.get(name)!;
  nodes.delete(name);
  node.kill("SIGKILL");
  await once(node, "exit");
};

const partitions = (...words: string[]) => runCommand(["partitions", "--cluster", file, ...words], folder);

const client = async (input: string, ...flags: string[]) => {
  const child = spawn(process.execPath, [launcher, "client", "--cluster", file, ...flags]);
  child.stdin.end(input);
  const [stdout, stderr, [code]] = await Promise.all([
    child.stdout.toArray(),
    child.stderr.toArray(),
    once(child, "close"),
  ]);
  return { code, stdout: stdout.join(""), stderr: stderr.join("") };
};

beforeAll(async () => {
  const [first, second, manager, load] = (await freePorts(4)).map((port) => `127.0.0.1:${port}`);
  file = written(folder, "cluster.yaml", {
    name: "test",
    protocol: "raft",
    partitions: [{ replicas: [first] }, { from: "m", replicas: [second] }],
    manager: { replicas: [manager] },
    loads: [load],
  });
  for (const name of ["replica --partition 0", "replica --partition 1", "manager"])
    nodes.set(
      name,
      spawn(process.execPath, [launcher, ...name.split(" "), "--cluster", file, "--id", "0"], { stdio: "ignore" }),
    );
  // A busy machine may start the nodes more slowly than a client waits for them.
  while ((await client("SCAN a z\n")).code !== 0)
    for (const [name, { exitCode }] of nodes) if (exitCode !== null) throw new Error(`${name} exited with ${exitCode}`);
}, 120_000);

afterAll(async () => {
  await Promise.all(nodes.keys().toArray().map(kill));
  rmSync(folder, { recursive: true });
});

test("the client replies across ranges, reports a bad line, goes on, and stops at STOP", async () => {
  const input = "\ufeffPUT a 1\r\nPUT z 2\r\n\r\nPUT b\r\nswap z 3\r\nSCAN a z\r\nSTOP\r\nDELETE a\r\n";
  const { stderr, ...ended } = await client(input);
  expect(ended).toEqual({
    code: 2,
    stdout: "PUT a not_found\nPUT z not_found\nSWAP z 2\nSCAN a z BEGIN\n  a 1\n  z 3\nSCAN END\nSTOP\n",
  });
  expectMessage(stderr, "line 4: PUT b");
});

test.each(["move 1 2", "move x 0", "split 1"])("partitions %s is refused", async (words) => {
  expectRefusal(await partitions(...words.split(" ")), `partitions ${words}`);
});

test("a range moves with its keys", async () => {
  const { stdout } = await partitions("move", "1", "0", "--json");
  expect(JSON.parse(stdout).ranges).toEqual([
    { range: 0, from: "", partition: 0, movingTo: null },
    { range: 1, from: "m", partition: 0, movingTo: null },
  ]);
  expect(await client("GET a\nGET z\n")).toEqual({ code: 0, stdout: "GET a 1\nGET z 3\n", stderr: "" });
});

const impatient = () => client("PUT a 4\nGET z\n", "--timeout", "3s");

test("a dead partition stops its own ranges only, and takes part in no move", async () => {
  await partitions("move", "0", "1");
  await kill("replica --partition 1");
  let ended = await impatient();
  // On a busy machine, the healthy partition may miss that timeout too.
  for (let tries = 1; ended.stderr.includes("line 2: GET z") && tries < 5; tries++) ended = await impatient();
  const { code, stdout, stderr } = ended;
  expect([code, stdout]).toEqual([2, "GET z 3\n"]);
  expectMessage(stderr, "line 1: PUT a 4", /(?<=; ).*/g);
  expect(stderr).toContain("replica 0 of partition 1 at");
  expectRefusal(await partitions("move", "1", "1"), "partition 1");
  expect((await partitions()).stdout).toMatch(/replica 0 of partition 1 +\S+ +registered, not reached/);
});
