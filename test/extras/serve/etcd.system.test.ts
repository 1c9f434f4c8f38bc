/** etcd's API under faults and under clients that misbehave. */
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { status } from "@grpc/grpc-js";
import { expect, onTestFinished, test } from "vitest";
import { freePorts } from "../../../src/hosts/runtime/processes/ports.ts";
import { Service } from "../../support/service.ts";
import { EtcdClient } from "./etcd-client.ts";
import { expectRefusal } from "../../support/refusal.ts";
import { folderWith } from "../../support/saved.ts";
import { runCommand } from "../../support/terminal.ts";
import { sampled, wide } from "../../support/wide.ts";

const bytes = (text) => Buffer.from(text);

const until = async (holds) => {
  while (!(await holds())) await sleep(50);
};

const started = async (...args) => {
  const folder = mkdtempSync(join(tmpdir(), "paxbench-etcd-"));
  const [port] = await freePorts(1);
  const start = () =>
    Service.start([...args, "--spares", "0", "--data", "data", "--etcd-listen", String(port)], folder);
  const world = { service: await start(), start, port, client: new EtcdClient(port) };
  onTestFinished(async () => {
    world.client.close();
    await world.service.stop();
    rmSync(folder, { recursive: true });
  });
  return world;
};

sampled(test, ["raft", "epaxos"])(
  "%s: locks exclude each other and a watch misses nothing, through crashes",
  async (protocol) => {
    const world = await started("-p", protocol);
    const { client } = world;
    let isOver = false;
    const isRunning = () => !isOver;
    const retried = async (name, message) => {
      for (; ; await sleep(50)) {
        const response = await client
          .call(name, message)
          .catch((error) => (error.code === 14 ? null : Promise.reject(error)));
        if (response !== null) return response;
      }
    };
    const counter = bytes("counter");
    const counted = async () => Number((await retried("KV/Range", { key: counter })).found[0]?.value ?? 0);

    // Each contender reads and writes without a condition, so only the lock keeps the counts apart.
    const counts = [];
    const contend = async (lease) => {
      await retried("Lease/LeaseGrant", { id: lease, ttl: 600 });
      while (isRunning()) {
        const { key } = await retried("Lock/Lock", { name: bytes("lock"), lease });
        const count = (await counted()) + 1;
        // The condition only keeps a retry from writing twice.
        const compare = [{ key: counter, target: 0, version: count - 1 }];
        await retried("KV/Txn", { compare, success: [{ put: { key: counter, value: bytes(String(count)) } }] });
        counts.push(count);
        await retried("Lock/Unlock", { name: key });
      }
    };
    const watched = [];
    const watch = async () => {
      for (let start = 1; isRunning(); await sleep(50)) {
        const stream = client.stream("Watch/Watch");
        stream.write({ create: { key: counter, start } });
        stream.on("data", ({ events }) => {
          for (const { change } of events) [start] = [change.modified + 1, watched.push(Number(change.value))];
        });
        await once(stream, "error");
      }
    };
    void watch();
    const contenders = [1, 2, 3].map(contend);
    const progress = (target = counts.length + 10) => until(() => counts.length >= target);

    await progress();
    await world.service.step({ crash: 0 });
    await progress();
    await world.service.step({ restart: "all" });
    await progress();
    await world.service.stop("SIGKILL");
    world.service = await world.start();
    await progress();
    await until((target = counts.length - 3) => watched.length >= target);
    isOver = true;
    await Promise.all(contenders);
    const expected = Array.from({ length: await counted() }, (_, index) => index + 1);
    expect(counts).toEqual(expected);
    expect(watched).toEqual(expected.slice(0, watched.length));
  },
);

/** The timeout is long, because the clients of this service do not retry. */
const singleReplica = ["-p", "raft", "--replicas", "1", "--timeout", "60s"];

// etcd-gateways.test.ts shows in virtual time that a renewal extends a lease.
test("a lease that is not renewed ends with its key, and another stays", async () => {
  const { client } = await started(...singleReplica);
  const putWithLease = async (id, ttl) => {
    await client.call("Lease/LeaseGrant", { id, ttl });
    return client.call("KV/Put", { key: bytes(`k${id}`), lease: id });
  };
  // On a busy machine, the short lease may end before its key is written.
  await until(() =>
    putWithLease(2, 2).catch((error) => (error.code === status.NOT_FOUND ? null : Promise.reject(error))),
  );
  await putWithLease(1, 30);
  const stream = client.stream("Lease/LeaseKeepAlive");
  const renewed = async (id) => (stream.write({ id }), (await once(stream, "data"))[0].ttl ?? 0);
  const keys = async () =>
    (await client.call("KV/Range", { key: bytes("k"), end: bytes("l") })).found.map(({ key }) => String(key));
  await until(async () => (await renewed(1)) === 30 && (await keys()).length < 2);
  expect([await keys(), await renewed(1), await renewed(2)]).toEqual([["k1"], 30, 0]);
  stream.end();
  await once(stream, "status");
});

const answered = async (stream) => (stream.write({ id: 1 }), await once(stream, "data"), stream);

test("a client that cancels many calls keeps its connection", async () => {
  const { client } = await started(...singleReplica, "--durability", "none");
  const open = () => answered(client.stream("Lease/LeaseKeepAlive").on("error", () => {}));
  const kept = await open();
  const others = await Promise.all(Array.from({ length: 1500 }, open));
  for (const stream of others) stream.cancel();
  await expect(answered(kept)).resolves.toBe(kept);
  (await answered(kept)).cancel();
});

test("a client that does not read holds up no other, and later gets every event", wide, async () => {
  const { client, port } = await started(...singleReplica, "--durability", "wal");
  const slow = new EtcdClient(port);
  onTestFinished(() => slow.close());
  const stream = slow.stream("Watch/Watch").on("error", () => {});
  const [watches, writes, key] = [20, 40, bytes("k")];
  for (let id = 1; id <= watches; id++) stream.write({ create: { key, id, start: 2 } });
  for (let write = 0; write < writes; write++) await client.call("KV/Put", { key, value: Buffer.alloc(100_000) });
  await expect(client.call("KV/Put", { key, value: Buffer.alloc(1_600_000) })).rejects.toThrow(
    "etcdserver: request is too large",
  );

  const seen = Array.from({ length: watches }, () => []);
  stream.on("data", ({ id, events }) => seen[id - 1].push(...events.map(({ change }) => change.version)));
  await until(() => seen.every(({ length }) => length >= writes));
  stream.cancel();
  expect(seen).toEqual(seen.map(() => Array.from({ length: writes }, (_, index) => index + 1)));
});

test.each([
  ["--etcd-listen 0.0.0.0:2379", "--etcd-client-ca"],
  ["--etcd-listen 2379 --tokens tokens", "--etcd-client-ca"],
  ["--etcd-listen 2379 --partitions 2", "--etcd-listen"],
  ["--etcd-quota 1", "--etcd-quota"],
])("serve %s is refused", async (flags, subject) => {
  expectRefusal(await runCommand(`serve -p raft ${flags}`.split(" "), folderWith({ tokens: "t".repeat(16) })), subject);
});
