/** Clusters with partitions that people start node by node. */
import { cpSync, mkdtempSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { readCluster } from "../../src/bench/plan/cluster/cluster-file.ts";
import { freePorts } from "../../src/hosts/runtime/processes/ports.ts";
import { NodeProcess, until, written } from "../support/cluster.ts";
import { launcher, runNode, type CommandOptions } from "../support/command.ts";
import { keysOf } from "../support/stored-keys.ts";
import { runCommand } from "../support/terminal.ts";
import { wide } from "../support/wide.ts";

let folder: string;
let file: string;
let nodes: NodeProcess[] = [];
const killAll = () => Promise.all(nodes.splice(0).map((node) => node.end("SIGKILL")));
beforeEach(() => void (folder = mkdtempSync(join(tmpdir(), "paxbench-"))));
afterEach(async () => {
  await killAll();
  rmSync(folder, { recursive: true });
});

const addresses = async (count: number) => (await freePorts(count)).map((port) => `127.0.0.1:${port}`);

/** Each name has a command, an id, and for a node of one partition that partition. */
const start = async (...names: string[]): Promise<void> => {
  nodes = names
    .map((name) => name.split(" "))
    .map(([command, id, partition]) => new NodeProcess(command, Number(id), file, partition));
  await Promise.all(nodes.map((node) => node.listening()));
};

const paxbench = async (words: string, options?: CommandOptions) => {
  const { code, stdout, stderr } = await runCommand(
    [...words.split(" "), "--cluster", file, "--json", "--quiet"],
    folder,
    options,
  );
  expect([code, stderr], `${words}: ${stdout}`).toEqual([0, ""]);
  return JSON.parse(stdout);
};
const owners = async (words = "partitions") => (await paxbench(words)).ranges.map(({ partition }) => partition);

it("journals of version 3 open with their keys and their map, and the loss of the map is noticed", async () => {
  cpSync(new URL("../released/partitions", import.meta.url), folder, { recursive: true });
  const [replica, manager] = await addresses(2);
  const stored = JSON.parse(readFileSync(join(folder, "cluster.yaml"), "utf8"));
  file = written(folder, "cluster.yaml", { ...stored, replicas: [replica], manager: { replicas: [manager] } });
  await start("replica 0", "manager 0");
  const keys = await keysOf(await readCluster(file));
  expect(await Promise.all(["apple", "pear", "quince"].map(keys.get)).finally(keys.close)).toEqual(["1", "2", "3"]);
  expect(await owners()).toEqual([0, 0]);
  await killAll();
  rmSync(join(folder, "data/manager-0"), { recursive: true });
  await start("replica 0", "manager 0");
  const complaint = async () => (await runCommand(["partitions", "--cluster", file], folder)).stderr;
  await expect.poll(complaint, { timeout: 60_000 }).toContain("knows a later epoch of range 1 than the manager");
});

it(
  "nothing is lost if all nodes are killed during a move, and again after it",
  { ...wide, timeout: 240_000 },
  async () => {
    const all = await addresses(5);
    const cluster = {
      replicas: all.slice(0, 3),
      manager: { replicas: [all[3]] },
      loads: [all[4]],
      durability: "fsync",
    };
    file = written(folder, "cluster.yaml", { name: "test", protocol: "raft", partitions: 2, ...cluster });
    const config = await readCluster(file);
    const acknowledged = new Map<string, string>();
    /** Starts all nodes, checks every key that was acknowledged, and writes more. */
    const resume = async (round: string, bytes: number) => {
      await start("replica 0", "replica 1", "replica 2", "manager 0");
      const keys = await keysOf(config);
      try {
        for (const [key, value] of acknowledged)
          expect((await keys.get(key)) === value, `the value of ${key}`).toBe(true);
        for (let index = 0; index < 32; index++) {
          const [key, value] = [`${index % 8 === 0 ? "a" : "z"}-${round}-${index}`, `${index} `.padEnd(bytes, round)];
          await keys.put(key, value);
          acknowledged.set(key, value);
        }
      } finally {
        keys.close();
      }
    };
    await resume("first", 2 ** 18);
    const size = (): number => statSync(join(folder, "data/replica-0/journal")).size;
    const before = size();
    let isKilled = false;
    const moving = runNode([launcher, ..."partitions move 1 0 --cluster".split(" "), file], folder, () => isKilled);
    await until(() => size() > before + 2 ** 19); // The target has stored the first of about thirty parts.
    await killAll();
    isKilled = true;
    await moving;
    await resume("second", 10);
    expect(await owners()).toEqual([0, 0]);
    await killAll();
    await resume("third", 10);
  },
);

it(
  "serves runs before and after a move and changes of members, on nodes of their own",
  { timeout: 240_000 },
  async () => {
    const all = await addresses(5);
    file = written(folder, "cluster.yaml", {
      name: "test",
      protocol: "raft",
      partitions: [{ replicas: all.slice(0, 1) }, { from: "m", replicas: all.slice(1, 2) }],
      manager: { replicas: all.slice(2, 4), spares: 1 },
      loads: [all[4]],
    });
    await start("manager 0", "manager 1", "replica 0 0", "replica 0 1", "load 0");
    const served = async (): Promise<boolean[]> => {
      const [run] = (
        await paxbench("run --duration 1s --warmup 0s --clients 4 --set think=10 --no-report", { replies: 100 })
      ).runs;
      expect(run).toMatchObject({
        unknown: 0,
        gone: [],
        checks: { converged: true, durable: true, exactlyOnce: true },
      });
      return run.partitions.map(({ completed }) => completed > 0);
    };
    expect(await served()).toEqual([true, true]);
    expect((await paxbench("members --manager replace 0 1")).replicas).toMatchObject([
      { member: false },
      { member: true },
    ]);
    expect((await paxbench("members --partition 1")).replicas).toMatchObject([{ address: all[1], member: true }]);
    await nodes[0].end("SIGKILL");
    expect(await owners("partitions move 0 1")).toEqual([1, 1]);
    expect(await served()).toEqual([false, true]);
  },
);
