/** `paxbench members` on a cluster that people start node by node. */
import { mkdtempSync, readFileSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { readCluster, type ClusterFile } from "../../src/bench/plan/cluster/cluster-file.ts";
import type { ResultFile, RunResult } from "../../src/bench/result/result.ts";
import { RunningMembers } from "../../src/hosts/runtime/processes/running-members.ts";
import { clusterOf, NodeProcess, until, written } from "../support/cluster.ts";
import { launcher, runNode, type Ended } from "../support/command.ts";
import { runCommand } from "../support/terminal.ts";

const folder = realpathSync(mkdtempSync(join(tmpdir(), "paxbench-members-")));
const started: NodeProcess[] = [];
afterAll(async () => {
  await Promise.all(started.map((node) => node.end("SIGKILL")));
  rmSync(folder, { recursive: true });
});

const start = (command: "replica" | "load", id: number, file: string): NodeProcess => {
  const node = new NodeProcess(command, id, file);
  started.push(node);
  return node;
};

const resultOf = (out: string): RunResult =>
  (JSON.parse(readFileSync(join(folder, out, "result.json"), "utf8")) as ResultFile).runs[0]!;
const paxbench = (...words: readonly string[]): Promise<Ended> => runCommand(words, folder);

describe("a cluster of two, and two that stand by", () => {
  let cluster: ClusterFile;
  let file: string;
  let replicas: readonly NodeProcess[];
  let load: NodeProcess;
  const rows = (...states: readonly string[]): RegExp =>
    new RegExp(states.map((state, id) => `${id} +${state} +${cluster.replicas[id]}\n`).join(""));

  beforeAll(async () => {
    cluster = await clusterOf(4, 1, { spares: 2 });
    file = written(folder, "cluster.yaml", cluster);
    replicas = [0, 1, 2, 3].map((id) => start("replica", id, file));
    load = start("load", 0, file);
    await Promise.all([...replicas, load].map((node) => node.listening()));
  }, 120_000);

  it("shows its members", async () => {
    const { code, stdout, stderr } = await paxbench("members", "--cluster", file);
    expect([code, stderr]).toEqual([0, ""]);
    expect(stdout).toMatch(rows("member", "member", "stands by", "stands by"));
  });

  it.each([
    ["add 2", ["member", "member", "member", "stands by"]],
    ["Replace 2 3", ["member", "member", "stands by", "member"]],
    ["remove 3", ["member", "member", "stands by", "stands by"]],
    ["list", ["member", "member", "stands by", "stands by"]],
  ])("%s", async (words, states) => {
    const { stdout } = await paxbench("members", "--cluster", file, ...words.split(" "));
    expect(stdout).toMatch(rows(...states));
  });

  it.each([
    ["add 1", "replica 1 is a member already; name a spare replica"],
    ["replace 2 3", "replica 2 is not a member; allowed: 0, 1"],
    ["remove 0 1", "no member would be left; keep at least one member"],
  ])("refuses %s", async (words, reason) => {
    const { code, stderr } = await paxbench("members", "--cluster", file, ...words.split(" "));
    expect([code, stderr]).toEqual([2, `paxbench: members ${words}: ${reason}\n`]);
  });

  it("has one operator at a time", async () => {
    const other = new RunningMembers(await readCluster(file));
    await other.look();
    const { code, stdout, stderr } = await paxbench("members", "--cluster", file);
    other.close();
    expect([code, stdout]).toEqual([2, ""]);
    expect(stderr).toMatch(/^paxbench: .*: refused: another operator is attached, and they come one at a time\n$/);
  });

  it.runIf(process.platform === "linux")("changes them all while a run lasts, and clients go on", async () => {
    const words = "run --duration 10m --warmup 0s --clients 2 --no-report --out during --cluster".split(" ");
    let isChanged = false;
    const before = load.written;
    const run = runNode([launcher, ...words, file], folder, () => isChanged && load.written > since + 100_000);
    await until(() => load.written > before + 100_000);
    const { code, stdout, stderr } = await paxbench("members", "2,3", "--cluster", file);
    const since = load.written;
    isChanged = true;
    expect([code, stderr]).toEqual([0, ""]);
    expect(stdout).toMatch(rows("stands by", "stands by", "member", "member"));
    expect((await run).code).toBe(130);
    expect(resultOf("during")).toMatchObject({ unknown: 0, gone: [], violations: [] });
    expect(resultOf("during").warnings.find(({ rule }) => rule === "members")?.detail).toContain("to 2 3:");
  });

  it("serves the next run without those that it had at first, whose machines are gone; a load that is new finds the others", async () => {
    await Promise.all([...replicas.slice(0, 2), load].map((node) => node.end("SIGKILL")));
    load = start("load", 0, file);
    await load.listening();
    const words = "run --duration 500ms --warmup 0s --clients 2 --no-report --out after --cluster".split(" ");
    const { code, stderr } = await runCommand([...words, file], folder, { replies: 1 });
    expect([code, stderr]).toEqual([0, ""]);
    const result = resultOf("after");
    expect(result).toMatchObject({
      unknown: 0,
      gone: [],
      violations: [],
      checks: { converged: true, durable: true },
    });
    expect(result.completed).toBeGreaterThan(0);
  });

  it("takes no new member that is not there", async () => {
    const { code, stdout, stderr } = await paxbench("members", "1,2,3", "--cluster", file);
    expect([code, stdout, stderr]).toEqual([
      2,
      "",
      `paxbench: members 1,2,3: replica 1 at ${cluster.replicas[1]} is not reachable: ECONNREFUSED; start it before you add it\n`,
    ]);
  });
});

describe("a mistake is one line", () => {
  it.each([
    ["0,4", "raft", "members 0,4: allowed: replicas in 0..2, each once"],
    ["0,0", "raft", "members 0,0: allowed: replicas in 0..2, each once"],
    ["", "raft", "members : allowed: replicas in 0..2, each once"],
    [
      "0,1",
      "epaxos",
      "members 0,1: those of epaxos do not change, because every replica leads instances, and counts their quorums before they are ordered among others; allowed: list",
    ],
    ["replace", "raft", "members replace: allowed: list, add 3, remove 2, replace 2 3, or all members, such as 0,1,3"],
  ])("%j, %s", async (members, protocol, line) => {
    const file = written(folder, "mistake.yaml", await clusterOf(3, 1, { protocol }));
    expect(await paxbench("members", members, "--cluster", file)).toEqual({
      code: 2,
      stdout: "",
      stderr: `paxbench: ${line}\n`,
    });
  });

  it("arguments keep their order if one equals the value of a flag", async () => {
    const { replicas, ...cluster } = await clusterOf(3, 1, { partitions: 3 });
    const file = written(folder, "order.yaml", {
      ...cluster,
      replicas: replicas.slice(1),
      manager: { replicas: [replicas[0]] },
    });
    const { stderr } = await paxbench("members", "--cluster", file, "--partition", "2", "replace", "2", "3");
    expect(stderr).toContain("members replace 2 3: allowed: replicas in 0..1");
  });

  it("a cluster that does not run", async () => {
    const cluster = await clusterOf(1, 1);
    const { code, stdout, stderr } = await paxbench("members", "--cluster", written(folder, "none.yaml", cluster));
    expect([code, stdout, stderr]).toEqual([
      2,
      "",
      `paxbench: cluster test: no replica is reached: replica 0 at ${cluster.replicas[0]}: ECONNREFUSED\n`,
    ]);
  });
});
