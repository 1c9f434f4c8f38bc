/** Changes of members that would leave no quorum, on real processes. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { clusterOf, NodeProcess, until, written } from "../support/cluster.ts";
import { launcher } from "../support/command.ts";
import { Service } from "../support/service.ts";
import { runCommand } from "../support/terminal.ts";
import { expectTexts } from "../support/texts.ts";
import { expectRefusal } from "../support/refusal.ts";

const folder = realpathSync(mkdtempSync(join(tmpdir(), "paxbench-quorum-")));
afterAll(() => rmSync(folder, { recursive: true }));

test("the command refuses to remove a live member while another is dead, unless it is forced", async () => {
  const file = written(folder, "cluster.yaml", await clusterOf(3, 1, { durability: "wal", data: "data" }));
  const start = async (id: number): Promise<void> => {
    const node = new NodeProcess("replica", id, file);
    onTestFinished(async () => void (await node.end("SIGKILL")));
    await node.listening();
  };
  const members = (...words: string[]) => runCommand(["members", "--cluster", file, ...words], folder);
  await Promise.all([start(0), start(1)]);

  expectRefusal(await members("remove", "1"), "members remove 1");
  const forced = spawn(process.execPath, [launcher, "members", "--cluster", file, "remove", "1", "--force"]);
  onTestFinished(() => void forced.kill());
  const ended = once(forced, "close");
  expectTexts(
    String(await once(forced.stderr, "data")).split("\n", 1),
    /forced.*members 0,2 .*1 reachable, 2 needed.*replica 2/,
  );
  await start(2);
  expect(await ended).toEqual([0, null]);
  expect((await members("list")).stdout).toMatch(/^1 +stands by/m);
});

test("the service refuses it too, and a forced change can take the place of one that hangs", async () => {
  const service = await Service.start(
    ["-p", "multipaxos", "--replicas", "3", "--spares", "1", "--timeout", "60s"],
    folder,
  );
  onTestFinished(() => service.stop());
  const post = (step: object, query = "") => service.ask("POST", `/v1/cluster/steps${query}`, step);
  await until(async () => (await service.cluster()).replicas.every(({ reaches }) => reaches.length === 3));

  await service.step({ isolate: 2 });
  const refused = await post({ remove: 1 });
  expect(refused).toMatchObject({ status: 409, json: { error: "conflict", forceable: true } });
  expectTexts([refused.json.message], /members 0,2 .*1 reachable, 2 needed.*replica 2 is cut off/);
  await service.step({ heal: "all" });
  await service.step({ crash: 2 });
  expectTexts(
    [(await post({ remove: 1 })).json.message],
    /members 0,2 .*1 reachable, 2 needed.*replica 2 does not answer/,
  );
  expect((await post({ remove: 1 }, "?force=perhaps")).status).toBe(400);
  expect((await service.cluster()).changing).toBe(false);

  expect((await post({ remove: 1 }, "?force=true")).status).toBe(202);
  expectTexts([(await post({ members: [0, 1, 3] })).json.message], /another change/);
  expect((await post({ members: [0, 1, 3] }, "?force=true")).status).toBe(202);
  await until(async () => !(await service.cluster()).changing);
  await until(async () => (await service.cluster()).replicas[3].member);
  expect((await service.ask("PUT", "/v1/kv/k", "v")).status).toBe(200);
});
