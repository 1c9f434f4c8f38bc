import { once } from "node:events";
import { createServer } from "node:net";
import { expect, onTestFinished, test, vi } from "vitest";
import { ClientConnections } from "../../../../src/hosts/runtime/processes/client-connections.ts";
import { freePorts } from "../../../../src/hosts/runtime/processes/ports.ts";
import { Endpoint } from "../../../../src/hosts/transport/tcp/endpoint.ts";
import { fingerprintBytes } from "../../../../src/hosts/transport/tcp/hello.ts";
import { until } from "../../../support/cluster.ts";
import { localPorts } from "../../../support/refusal.ts";

/** Returns a replica and a load generator with `slots` clients. Each keeps the texts of the frames that it gets. */
const pair = async (slots, limit = Infinity) => {
  const addresses = (await freePorts(2)).map((port) => ({ host: "127.0.0.1", port }));
  const cluster = { addresses, replicas: 1, fingerprint: new Uint8Array(fingerprintBytes), secure: null };
  const [replica, load] = [0, 1].map((self) => {
    const frames = [];
    const received = (_, bytes, start, end) => frames.push(bytes.subarray(start, end));
    const clientLimit = { connections: limit, name: "the test" };
    const endpoint = new Endpoint(
      { ...cluster, self, clientLimit },
      { received, linked() {}, missed() {}, logged() {} },
    );
    onTestFinished(() => endpoint.close());
    return { endpoint, texts: () => frames.map((frame) => Buffer.from(frame).toString()).sort() };
  });
  await replica.endpoint.listen();
  load.endpoint.dial([0]);
  await until(() => replica.endpoint.linked(1));
  const refusals = [];
  const turn = (step) => {
    step();
    load.endpoint.flush();
  };
  const decline = vi.fn<(reason: string) => void>((reason) => refusals.push(reason));
  const runtime = { endpoint: load.endpoint, turn, report() {}, decline };
  const connections = Object.assign(new ClientConnections(runtime, 1), { slots });
  return { replica, load, connections, refusals, decline, addresses };
};

const push = (frames, text) => frames.push(Buffer.from(text), text.length);

test("frames of clients that have yet to connect arrive, and later reads do not overwrite them", async () => {
  const { replica, load, connections } = await pair(600);
  const texts = Array.from({ length: 600 }, (_, client) => `request ${client}`);
  for (const [client, text] of texts.entries()) push(connections.frames(0, client), text);
  load.endpoint.flush();
  await until(() => replica.texts().length === 600);
  expect(replica.texts()).toEqual(texts.toSorted());
  expect(replica.endpoint.clients.size).toBe(600);
});

test("the sessions of a client share its connection, and no other client does", async () => {
  const { replica, connections } = await pair(4);
  for (const client of [1, 5, 2 ** 40 + 1, 2]) connections.connect(0, client);
  await new Promise((resolve) => connections.onceConnected(resolve));
  const { clients } = replica.endpoint;
  expect(clients.size).toBe(2);
  expect(clients.frames(1, 9)).toBe(clients.frames(1, 1));
  expect(clients.frames(1, 2)).not.toBe(clients.frames(1, 1));
  expect(clients.frames(1, 3)).toBeUndefined();
});

test("idle connections have no buffers, and end with the link of their load generator", async () => {
  const { replica, load, connections } = await pair(400);
  const before = process.memoryUsage().arrayBuffers;
  for (let client = 0; client < 400; client++) connections.connect(0, client);
  await new Promise((resolve) => connections.onceConnected(resolve));
  expect((process.memoryUsage().arrayBuffers - before) / 800).toBeLessThan(2048);
  replica.endpoint.lose(1, null);
  expect(replica.endpoint.clients.size).toBe(0);
  await until(() => load.endpoint.clients.size === 0);
});

test("a replica's limit ends the run, and its clients leave", async () => {
  const { replica, connections, refusals } = await pair(10, 3);
  for (let client = 0; client < 10; client++) connections.connect(0, client);
  await until(() => refusals.length > 0 && replica.endpoint.clients.size === 0);
  expect(refusals).toEqual([expect.stringContaining("node 0 has 3 clients, and the test allows no more")]);
});

/** Returns the address of a proxy that does this with each new connection. */
const proxyThat = async (handle) => {
  const server = createServer((socket) => handle(socket.on("error", () => {}))).listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  return { host: "127.0.0.1", port: server.address().port };
};

const reset = (socket) => socket.once("data", () => socket.resetAndDestroy());

test.each([
  ["ECONNRESET", reset],
  ["closed by the other end", (socket) => socket.resume().end()],
  ["ETIMEDOUT", () => vi.runOnlyPendingTimers()],
])("a handshake that fails before the load ends the run: %s", async (reason, handle) => {
  const { load, connections, refusals, decline, addresses } = await pair(1);
  addresses[0] = await proxyThat(handle);
  const startLoad = vi.fn<() => void>();
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => vi.useRealTimers());
  connections.connect(0, 0);
  connections.onceConnected(startLoad);
  while (load.endpoint.clients.size > 0) await new Promise(setImmediate);
  expect(decline.mock.calls).toEqual([[expect.stringContaining(`127.0.0.1:${addresses[0].port} (${reason})`)]]);
  expect(startLoad).not.toHaveBeenCalled();
  expect(refusals[0].replaceAll(localPorts, "…")).toMatchSnapshot();
});

test("the coordinator decides about a node that the load generator cannot reach at all", async () => {
  const { replica, load, connections, refusals, decline } = await pair(1);
  replica.endpoint.close();
  await until(() => !load.endpoint.linked(0));
  connections.connect(0, 0);
  await new Promise((resolve) => connections.onceConnected(resolve));
  expect(decline.mock.calls).toEqual([[expect.stringContaining("ECONNREFUSED"), 0]]);
  expect(refusals[0].replaceAll(localPorts, "…")).toMatchSnapshot();
});

test.each([
  ["the load has started", (connections) => new Promise((resolve) => connections.onceConnected(resolve))],
  [
    "the run was interrupted",
    async (connections) => {
      connections.onceConnected(() => {});
      connections.stopWaiting();
    },
  ],
])("a handshake may fail once %s", async (_, goOn) => {
  const { load, connections, refusals, addresses } = await pair(2);
  const proxy = await proxyThat(reset);
  connections.connect(0, 0);
  await goOn(connections);
  addresses[0] = proxy;
  connections.connect(0, 1);
  await until(() => !load.endpoint.clients.has(0, 1));
  expect(refusals).toEqual([]);
});
