// @module-tag wide
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { until } from "../../support/cluster.ts";
import { eventsOf, Service } from "../../support/service.ts";

test("clients and a watcher miss nothing through moves and crashes, and a dead partition stops only its range", async () => {
  const folder = mkdtempSync(join(tmpdir(), "paxbench-serve-"));
  const cluster = ["-p", "raft", "--partitions", "2", "--spread", "--spares", "0", "--durability", "wal"];
  const service = await Service.start([...cluster, "--data", "data", "--timeout", "60s"], folder);
  let isOver = false;
  onTestFinished(async () => {
    isOver = true;
    await service.stop();
    rmSync(folder, { recursive: true });
  });
  const step = async (scope, body) =>
    expect((await service.ask("POST", `/v1/cluster/steps?${scope}`, body)).status).toBe(202);
  const insist = async (...request) => {
    for (;;) {
      const answer = await service.ask(...request);
      if (answer.status < 500) return answer.json;
    }
  };

  const sums = { a: [], z: [] };
  const work = async (key, client) => {
    for (let count = 0; ; count++) {
      const headers = { "Idempotency-Key": `${client}.${count}` };
      const { value } = await insist("POST", `/v1/increment/${key}`, undefined, headers);
      sums[key].push(Number(value));
      if (isOver) return;
      await sleep(10);
    }
  };
  const watched = { a: [], z: [] };
  // The watcher reconnects after every 25 events.
  const watch = async (id) => {
    let count = 0;
    for await (const event of eventsOf(await fetch(`${service.url}/v1/watch?after=${id}`))) {
      if (event.type === "put") watched[event.key].push(Number(event.value));
      if (++count === 25) return void watch(event.id).catch(() => {});
    }
  };
  const goOn = () => {
    const [a, z] = [sums.a.length, sums.z.length];
    return until(() => sums.a.length > a + 20 && sums.z.length > z + 20);
  };
  const moved = (to) => until(async () => (await service.cluster()).ranges[1].partition === to);

  void watch(0).catch(() => {});
  const working = ["a", "a", "z", "z", "z"].map(work);
  await goOn();
  await service.step({ move: { range: 1, to: 0 } });
  await step("partition=1", { crash: "leader" });
  await moved(0);
  await goOn();
  await step("manager=true", { crash: "leader" });
  await service.step({ move: { range: 1, to: 1 } });
  await moved(1);
  await goOn();
  isOver = true;
  await Promise.all(working);
  const counted = (key) => sums[key].map((_, index) => index + 1);
  await until(() => watched.a.length >= sums.a.length && watched.z.length >= sums.z.length);
  expect(watched).toEqual({ a: counted("a"), z: counted("z") });
  for (const key of ["a", "z"]) expect(sums[key].toSorted((a, b) => a - b)).toEqual(counted(key));

  // Only the requests that must time out go to this gateway.
  const impatient = await Service.start(["--cluster", "data/cluster.yaml", "--timeout", "2s"], folder);
  onTestFinished(() => impatient.stop());
  await until(async () => (await impatient.ask("GET", "/v1/keys")).status === 200);
  await step("partition=1", { crash: "leader" });
  await until(async () => (await service.cluster()).groups[1].state === "no-quorum");
  // This write waits for the restart, and must not hold up the other range at its gateway.
  const waiting = service.ask("PUT", "/v1/kv/z", "");
  const dead = [impatient.ask("PUT", "/v1/kv/z", ""), impatient.ask("GET", "/v1/keys")];
  expect((await insist("GET", "/v1/keys?to=m")).keys).toEqual(["a"]);
  expect((await Promise.all(dead)).map(({ status }) => status)).toEqual([504, 503]);
  await service.step({ restart: "all" });
  expect((await waiting).status).toBe(200);
  await until(async () => (await service.cluster()).state === "serving");
  expect((await insist("GET", "/v1/keys")).keys).toEqual(["a", "z"]);
});
