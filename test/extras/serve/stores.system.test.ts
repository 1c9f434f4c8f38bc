/** Gateways that start without a quorum, and stores that are restarted or replaced. */
import { globSync, rmSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { until } from "../../support/cluster.ts";
import { folderWith } from "../../support/saved.ts";
import { eventsOf, Service } from "../../support/service.ts";

const started = async (words, folder) => {
  const service = await Service.start(words.split(" "), folder);
  onTestFinished(async () => void (await service.stop()));
  return service;
};

const single = "-p raft --replicas 1 --spares 0 --data data --timeout 60s";
const write = async (service) => (await service.ask("PUT", "/v1/kv/k", "v")).headers.get("Paxbench-Cursor");
const read = (service, more = "") => service.ask("GET", `/v1/kv/k?consistency=sequential${more}`);
const etagAt = async (service) => (await service.ask("GET", "/v1/kv/k")).headers.get("ETag");
const lossesOf = ({ log }) => log.split("\n").filter((line) => line.includes("vanished"));

test("sequential reads need no quorum, unless the gateway has never seen one and gets no bound", async () => {
  const folder = folderWith();
  const first = await started("-p raft --spares 0 --data data --timeout 60s", folder);
  const cursor = await write(first);
  await until(async () =>
    (await first.cluster()).replicas.every(({ executed }, _, all) => executed === all[0].executed),
  );
  for (const crash of [1, 2]) await first.step({ crash });
  expect((await read(first)).json.value).toBe("v");

  const second = await started("--cluster data/cluster.yaml --timeout 2s", folder);
  expect((await read(second)).json.message).toMatch(/has seen no quorum since it started/);
  const readUntilAnswered = async (after) => {
    for (let tries = 1; ; tries++) {
      const response = await read(second, `&after=${after}`);
      if (response.status !== 503 || tries === 10) return response;
    }
  };
  for (const after of [0, cursor]) expect((await readUntilAnswered(after)).json.value).toBe("v");
  expect((await read(second, "&after=2")).json.message).toMatch(/no reachable replica has revision 2/);
  expect((await readUntilAnswered(`${cursor}1`)).status).toBe(410);
});

test("a store keeps its identity over a restart, and loses it with its data", async () => {
  const folder = folderWith();
  const first = await started(single, folder);
  const cursor = await write(first);
  await first.stop();
  const restarted = await started(single, folder);
  expect(await etagAt(restarted)).toBe(`"${cursor}"`);
  await restarted.stop();

  rmSync(join(folder, "data"), { recursive: true });
  const other = await started(`${single} --no-store-identity`, folder);
  const resumed = () => other.events("/v1/watch", 1, { "Last-Event-ID": cursor });
  expect(await resumed()).toMatchObject([{ error: "gone" }]);
  expect(await write(other)).toBe("1");
  expect(await resumed()).toMatchObject([{ error: "gone" }]);
  expect((await other.ask("PUT", "/v1/kv/k", "w", { "If-Match": `"${cursor}"` })).status).toBe(412);
});

test("a gateway that outlives its store ends its subscriptions, and serves the new store", async () => {
  const folder = folderWith();
  const first = await started(`${single} --durability none`, folder);
  const gateway = await started("--cluster data/cluster.yaml --timeout 60s", folder);
  await write(gateway);
  const old = await write(gateway);
  expect(await etagAt(first)).toBe(`"${old}"`);
  const events = eventsOf(await fetch(`${gateway.url}/v1/watch`));
  expect((await events.next()).value).toMatchObject({ type: "progress", id: old });
  await first.stop();

  const second = await started("--cluster data/cluster.yaml --id 0 --timeout 60s", folder);
  // A stream reports its progress every few seconds, also while it waits.
  let event;
  do ({ value: event } = await events.next());
  while (event?.type === "progress" && event.id === old);
  expect(event).toMatchObject({ error: "gone", otherStore: true });
  const cursor = await write(gateway);
  expect([Number(cursor), cursor.slice(1) === old.slice(1)]).toEqual([1, false]);
  expect([await etagAt(second), await etagAt(gateway)]).toEqual([`"${cursor}"`, `"${cursor}"`]);
  expect(await gateway.events("/v1/watch?after=0", 2)).toMatchObject([{}, { type: "put", id: cursor }]);
  await until(() => lossesOf(gateway).length > 0);
  expect(lossesOf(gateway)).toEqual([
    expect.stringContaining("the store that this gateway served has vanished: the replicas have lost"),
  ]);
});

test("an idle gateway says once that the folders were deleted, and nothing at a restart with them", async () => {
  const folder = folderWith();
  const first = await started("-p raft --spares 0 --data data --timeout 60s --no-store-identity", folder);
  const gateway = await started("--cluster data/cluster.yaml --timeout 60s --no-store-identity", folder);
  const startAll = () => started("--cluster data/cluster.yaml --id 0,1,2 --timeout 60s", folder);
  await write(gateway);
  await first.step({ crash: "leader" });
  await write(gateway);
  await first.stop();
  const restarted = await startAll();
  expect(await write(gateway)).toBe("3");
  await restarted.stop();
  expect(lossesOf(gateway)).toEqual([]);

  for (const name of globSync("data/replica-*", { cwd: folder })) rmSync(join(folder, name), { recursive: true });
  await startAll();
  await until(() => lossesOf(gateway).length > 0);
  expect(await write(gateway)).toBe("1");
  await gateway.stop();
  expect(lossesOf(gateway)).toHaveLength(1);
});

test("a gateway notices the loss of a range that had moved, and serves it again", async () => {
  const folder = folderWith();
  const first = await started(`${single} --partitions 2 --durability none`, folder);
  const gateway = await started("--cluster data/cluster.yaml --timeout 60s", folder);
  await first.step({ move: { range: 1, to: 0 } });
  await until(async () => (await gateway.cluster()).ranges[1].partition === 0);
  await gateway.ask("PUT", "/v1/kv/z", "v");
  await first.stop();
  await started("--cluster data/cluster.yaml --id all --timeout 60s", folder);
  await until(() => lossesOf(gateway).length > 0);
  expect((await gateway.ask("GET", "/v1/kv/z")).status).toBe(404);
  expect(lossesOf(gateway)).toEqual([expect.stringContaining("has vanished in range 1: ")]);
});
