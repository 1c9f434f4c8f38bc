/** One service with a small heap, and clients that exceed the limits of its ports. */
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { connect as connectHttp2 } from "node:http2";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text as textOf } from "node:stream/consumers";
import { compressionAlgorithms } from "@grpc/grpc-js";
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from "vitest";
import { WebSocket } from "ws";
import etcd from "../../../protocols/external/etcd/index.ts";
import { freePorts } from "../../../src/hosts/runtime/processes/ports.ts";
import { Service } from "../../support/service.ts";
import { EtcdClient, etcdMethod } from "./etcd-client.ts";

const [key, value] = [Buffer.from("k"), Buffer.alloc(1_500_000)];
let folder, service, port, client, silent;

/** This puts a defect into the responses of two methods. */
const defects = `import { methods } from "${new URL("../../../src/extras/serve/etcd/wire.ts", import.meta.url).href}";
for (const method of methods) if (["LeaseLeases", "Watch"].includes(method.name)) method.encode = null;`;

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), "paxbench-ports-"));
  writeFileSync(join(folder, "defects.mjs"), defects);
  [port] = await freePorts(1);
  const flags = `-p raft --replicas 1 --spares 0 --durability none --timeout 100s --etcd-listen ${port}`;
  service = await Service.start(flags.split(" "), folder, [
    "--max-old-space-size=256",
    "--import",
    join(folder, "defects.mjs"),
  ]);
  client = new EtcdClient(port);
  silent = textOf(connect(port, "127.0.0.1"));
});

afterAll(async () => {
  client.close();
  await service.stop();
  rmSync(folder, { recursive: true });
});

const eventually = (check) => vi.waitFor(check, 100_000);

/** Returns a function that makes calls on one connection. It reads no response, and resolves when one has begun. */
const newConnection = (refusals) => {
  const session = connectHttp2(`http://127.0.0.1:${port}`, { maxSessionMemory: 1000 });
  onTestFinished(() => session.destroy());
  return (name, message, { isCut = false, headers = {} } = {}) => {
    const [path, encode] = etcdMethod(name);
    const frame = Buffer.concat([Buffer.alloc(5), encode(message)]);
    frame.writeUInt32BE(frame.length - 5, 1);
    const stream = session.request({
      ":method": "POST",
      ":path": path,
      "content-type": "application/grpc",
      ...headers,
    });
    if (isCut) stream.write(frame.subarray(0, -1));
    else stream.end(frame);
    return new Promise((resolve) => {
      stream.on("error", (error) => resolve(refusals.push(error.message)));
      stream.on("response", ({ "grpc-message": text }) => resolve(text && refusals.push(decodeURI(text))));
    });
  };
};

/** On a slow machine, the first calls count as stalled before the last have begun. */
const noRoom = /^etcdserver: too many requests$|NGHTTP2_INTERNAL_ERROR/;

const page = async (path) => {
  const response = await fetch(`http://127.0.0.1:${port}${path}`);
  return [response.status, await response.json()];
};

test("etcd's port says what it is, and what it lacks", async () => {
  await eventually(async () => expect(await page("/health")).toMatchObject([200, { health: "true" }]));
  expect(await page("/version")).toEqual([200, { etcdserver: "3.5.13", etcdcluster: "3.5.0" }]);
  expect(await page("/v3/kv/range")).toMatchObject([404, { error: expect.stringContaining("no JSON gateway") }]);
  await expect(client.call("Auth/Authenticate", {})).rejects.toThrow("etcdserver: authentication is not enabled");
  const member = etcd.connect(`127.0.0.1:${port}`, "");
  onTestFinished(() => member.close());
  expect((await member.status()).version).toBe("3.5.13 (paxbench serve: Raft)");
});

test.each(["deflate", "gzip"])("requests may be compressed with %s", async (name) => {
  const compressing = new EtcdClient(port, { "grpc.default_compression_algorithm": compressionAlgorithms[name] });
  onTestFinished(() => compressing.close());
  await compressing.call("KV/Put", { key, value: Buffer.from(name) });
  expect(String((await client.call("KV/Range", { key })).found[0].value)).toBe(name);
  await expect(compressing.call("KV/Put", { key, value: Buffer.alloc(2 ** 24) })).rejects.toThrow("is too large");
  expect(await compressing.stream("Lease/LeaseKeepAlive").end({ id: 7 }).toArray()).toMatchObject([{ id: 7 }]);
});

test("a call is refused if its method is not served, or its request is cut off or too large", async () => {
  await expect(client.call("Maintenance/HashKV", {})).rejects.toMatchObject({ code: 12 });
  await expect(client.call("KV/Put", { key, value: Buffer.alloc(2 ** 22) })).rejects.toThrow(/^8 .* larger than max/);
  const refusals = [];
  await newConnection(refusals)("KV/Range", { key }, { isCut: true, headers: { "grpc-timeout": "1m" } });
  expect(refusals).toEqual(["Deadline exceeded"]);
});

test("a call may have long headers", async () => {
  const refusals = [];
  await newConnection(refusals)("KV/Range", { key }, { headers: { token: "t".repeat(30_000) } });
  expect(refusals).toEqual([]);
});

test("a burst of pings gets few pongs, and the latest one", async () => {
  const socket = new WebSocket(`${service.url.replace("http", "ws")}/v1/watch`);
  onTestFinished(() => socket.terminate());
  const [[{ socket: connection }]] = await Promise.all([once(socket, "upgrade"), once(socket, "open")]);
  const pongs = [];
  socket.on("pong", (data) => pongs.push(Number(data)));
  connection.cork();
  for (let ping = 1; ping <= 1000; ping++) socket.ping(ping);
  connection.uncork();
  await eventually(() => expect(pongs.at(-1)).toBe(1000));
  expect(pongs.length).toBeLessThan(500);
});

test("a campaign without a lease gets one", async () => {
  const { leader } = await client.call("Election/Campaign", { name: key });
  const id = String(BigInt(`0x${String(leader.key).slice("k/".length)}`));
  expect(await client.call("Lease/LeaseTimeToLive", { id })).toMatchObject({ ttl: 60 });
});

test("a connection with many unfinished requests is refused, and another is served", async () => {
  const refusals = [];
  const call = newConnection(refusals);
  await Promise.race(Array.from({ length: 50 }, () => call("KV/Put", { key, value }, { isCut: true })));
  expect(refusals[0]).toMatch(noRoom);
  await client.call("KV/Put", { key, value });
});

test("a connection with many unread responses is refused, and another is served", async () => {
  await client.call("KV/Put", { key, value });
  const refusals = [];
  const call = newConnection(refusals);
  for (let count = 0; count < 100 && refusals.length === 0; count++) await call("KV/Range", { key });
  expect(refusals[0]).toMatch(noRoom);
  expect((await client.call("KV/Range", { key })).found[0].value).toHaveLength(value.length);
});

test("WebSockets with unfinished messages are closed, and their room returns", async () => {
  const url = `${service.url.replace("http", "ws")}/v1/topics/t`;
  const part = value.subarray(0, 500_000);
  const sockets = Array.from({ length: 150 }, () => new WebSocket(url).on("error", () => {}));
  const codes = [];
  await Promise.all(sockets.map((socket) => once(socket, "open")));
  for (const socket of sockets) socket.on("close", (code) => codes.push(code)).send(part, { fin: false });
  await eventually(() => expect([1013, 1008]).toContain(codes[0]));
  for (const socket of sockets) socket.terminate();
  await eventually(async () => expect((await service.ask("PUT", "/v1/kv/k", part)).status).toBe(200));
});

test("a connection that sends nothing is closed, and the service has met no defect", async () => {
  expect(await silent).toBe("");
  expect(service.log.trim().split("\n")).toHaveLength(1);
});

test("a defect fails only its own call", async () => {
  await expect(client.call("Lease/LeaseLeases", {})).rejects.toThrow("a defect of paxbench");
  const watch = client.stream("Watch/Watch").resume();
  watch.write({ create: { key } });
  expect((await once(watch, "error"))[0].message).toMatch("a defect of paxbench");
  await client.call("KV/Put", { key });
  await eventually(() => expect(service.log).toMatch("method.encode is not a function"));
});
