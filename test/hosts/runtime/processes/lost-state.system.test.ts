/** Restarts the processes of replicas that have forgotten their state, while a gateway serves. */
import { cpSync, rmSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { clusterOf, NodeProcess, until, written } from "../../../support/cluster.ts";
import { runCommand } from "../../../support/terminal.ts";
import { folderWith } from "../../../support/saved.ts";
import { Service } from "../../../support/service.ts";
import { sampled } from "../../../support/wide.ts";

const eventually = (check) => vi.waitFor(check, { timeout: 60_000, interval: 100 });

const labOf = async (given, replicas = 3) => {
  const folder = folderWith();
  const file = written(folder, "cluster.yaml", await clusterOf(replicas, 0, { durability: undefined, ...given }));
  const nodes = [];
  const kill = (...ids) => Promise.all(ids.map((id) => nodes[id].end("SIGKILL")));
  const start = (...ids) => ids.forEach((id) => (nodes[id] = new NodeProcess("replica", id, file)));
  start(...Array(replicas).keys());
  onTestFinished(() => kill(...nodes.keys()));
  await Promise.all(nodes.map((node) => node.listening()));
  const gateway = await Service.start(["--cluster", file, "--timeout", "60s"], folder);
  onTestFinished(() => gateway.stop());
  const keys: string[] = [];
  return {
    nodes,
    start,
    kill,
    folderOf: (id) => join(folder, "data", `replica-${id}`),
    run: (words) => runCommand(words.split(" "), folder),
    /** Writes until each of these replicas has executed a write, so that they all remember each other. */
    write: async (...ids) => {
      const before = Math.max(...(await gateway.cluster()).replicas.map(({ executed }) => executed ?? 0));
      for (let round = 0; round < 5; round++)
        await eventually(async () => {
          keys.push(`k${keys.length}`);
          expect((await gateway.ask("PUT", `/v1/kv/${keys.at(-1)}`, "x")).status).toBe(200);
          const { replicas } = await gateway.cluster();
          for (const id of ids) expect(replicas[id].executed).toBeGreaterThan(before);
        });
    },
    expectAllKeys: async () => {
      const { json } = await gateway.ask("GET", "/v1/kv?prefix=k&limit=1000");
      expect(json.entries.map(({ key }) => key)).toEqual(keys.toSorted());
    },
    /** Starts a replica, and returns the one line with which it exits. */
    refusalOf: async (id) => {
      start(id);
      await until(() => nodes[id].exitCode !== null);
      expect([nodes[id].exitCode, nodes[id].log]).toEqual([2, expect.stringMatching(/^.*lost its state.*\n$/)]);
      return nodes[id].log;
    },
  };
};

sampled(test, ["raft", "epaxos"])("%s in memory: a rolling restart ends at the first replica", async (protocol) => {
  const lab = await labOf({ protocol, durability: "none" });
  await lab.write(0, 1, 2);
  await lab.kill(2);
  const line = await lab.refusalOf(2);
  expect(line).toMatch(/serve without it.*stop all replicas/);
  await lab.expectAllKeys();
  await lab.kill(0, 1);
  lab.start(0, 1, 2);
  await eventually(async () =>
    expect((await lab.run("members --cluster cluster.yaml list")).stdout).toMatch(/member\s/),
  );
  await lab.write();
  expect(lab.nodes.map(({ exitCode }) => exitCode)).toEqual([null, null, null]);
});

sampled(test, ["multipaxos", "epaxos"])("%s: a replica without its folder forms no majority", async (protocol) => {
  const lab = await labOf({ protocol });
  await lab.write(0, 1, 2);
  await lab.kill(2);
  await lab.write(0, 1);
  await lab.kill(0, 1);
  rmSync(lab.folderOf(1), { recursive: true });
  lab.start(2);
  await lab.nodes[2].listening();
  for (let starts = 0; starts < 2; starts++) expect(await lab.refusalOf(1)).not.toMatch(/members|stop all/);
  lab.start(0);
  await lab.expectAllKeys();
});

test("a follower with an old copy does not stay behind, and the advice replaces it with a spare that has returned empty", async () => {
  const lab = await labOf({ spares: 1 }, 4);
  await lab.write(0, 1, 2);
  await lab.kill(1, 3);
  cpSync(lab.folderOf(1), lab.folderOf("copy"), { recursive: true });
  rmSync(lab.folderOf(3), { recursive: true });
  lab.start(1, 3);
  await lab.write(0, 1, 2);
  await lab.kill(1);
  cpSync(lab.folderOf("copy"), lab.folderOf(1), { recursive: true });
  const [, advice] = /: paxbench (members .*)/.exec(await lab.refusalOf(1));
  await eventually(async () => expect(await lab.run(advice)).toMatchObject({ code: 0 }));
  await lab.kill(2);
  await lab.expectAllKeys();
  await lab.kill(3);
  rmSync(lab.folderOf(3), { recursive: true });
  expect(await lab.refusalOf(3)).not.toMatch(/members/);
});
