/** Sends seeded requests and WebSocket frames to a service. They follow its OpenAPI document, apart from odd values and damaged bytes. */
import { once } from "node:events";
import { connect } from "node:net";
import { expect, onTestFinished, test, vi } from "vitest";
import { createRandom } from "../../../src/sdk/core/random.ts";
import { folderWith } from "../../support/saved.ts";
import { Service } from "../../support/service.ts";
import { wide } from "../../support/wide.ts";

const usual = { string: ["a", "b", "1", "a/b"], integer: [0, 0, 1], number: [0, 0.5], boolean: [true, false] };
const oddTexts = ["", "*", '"1"', "1.5", "-1", "0:1", "..", "%", "\0", "\ud800", "é", "__proto__", "all", "1ms"];
const oddNumbers = ["-0", "-1", "0.5", "4294967296", "9007199254740991", "9007199254740993", "1e21", "1e999"];
const oddJson = [
  ...[...oddTexts, "k".repeat(1025), null, true, [], {}, { toString: 1 }].map((each) => JSON.stringify(each)),
  ...oddNumbers,
  '{"__proto__":null}',
  "[".repeat(20_000) + "]".repeat(20_000),
];
const otherHeaders = ["Origin", "Host", "Accept", "Authorization", "Expect", "Transfer-Encoding", "If-Match"];
const upgrade = [
  "Upgrade: websocket",
  "Connection: Upgrade",
  "Sec-WebSocket-Version: 13",
  "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==",
];

const headOf = (line, headers) => Buffer.from([`${line} HTTP/1.1`, ...headers, "Host: localhost", "", ""].join("\r\n"));

const newDraws = (seed, { components }) => {
  const random = createRandom(seed, "rest");
  const pick = (choices) => choices[random.below(choices.length)];
  const oneIn = (count) => random.below(count) === 0;
  const several = (draw) => Array.from({ length: 1 + random.below(3) }, draw);
  const damaged = (bytes) => {
    const [from, noise] = [random.below(bytes.length + 1), Buffer.from(several(() => random.below(256)))];
    return Buffer.concat([bytes.subarray(0, from), noise, bytes.subarray(from + pick([0, noise.length, 20]))]);
  };
  const json = ({ $ref, anyOf, oneOf, type, items, properties, enum: names, const: name }) => {
    if (oneIn(15)) return pick(oddJson);
    if ($ref) return json(components.schemas[$ref.split("/").at(-1)]);
    if (anyOf ?? oneOf) return json(pick(anyOf ?? oneOf));
    if (items) return `[${several(() => json(items)).join()}]`;
    if (!properties) return JSON.stringify(name ?? pick(names ?? usual[pick([type].flat())] ?? [null]));
    const present = Object.entries(properties).filter(() => !oneIn(15));
    return `{${present.map(([field, schema]) => `"${field}":${json(schema)}`).join()}}`;
  };
  const text = ({ type, enum: names } = {}) =>
    String(pick(oneIn(4) ? [...oddTexts, ...oddNumbers] : (names ?? usual[type] ?? usual.string))).toWellFormed();
  const request = ({ method, path, parameters = [], requestBody }) => {
    const given = (place) => parameters.filter((each) => each.in === place && oneIn(4));
    const query = new URLSearchParams(given("query").map(({ name, schema }) => [name, text(schema)])).toString();
    const names = [...given("header").map(({ name }) => name), ...otherHeaders.filter(() => oneIn(50))];
    const whole = Buffer.from(requestBody ? json(Object.values(requestBody.content)[0].schema ?? {}) : "");
    const body = oneIn(10) ? damaged(whole) : whole;
    const verb = oneIn(20) ? pick(["HEAD", "OPTIONS", "TRACE", "POST"]) : method.toUpperCase();
    const head = headOf(`${verb} ${path.replace(/\{.*/, encodeURIComponent(text()))}?${query}`, [
      ...names.map((name) => `${name}: ${text()}`),
      ...(oneIn(10) ? upgrade : []),
      `Content-Length: ${body.length}`,
    ]);
    const isDamaged = oneIn(10);
    return { bytes: Buffer.concat([isDamaged ? damaged(head) : head, body]), isDamaged };
  };
  /** The first byte is that of a text, bytes, a ping, a pong or a fragment, and the mask is zero. */
  const frame = () => {
    const first = oneIn(10) ? random.below(256) : pick([0x81, 0x81, 0x82, 0x82, 0x89, 0x8a, 0x01, 0x00, 0x80]);
    const data = Buffer.from(pick(oddJson));
    const length = data.length < 126 ? [0x80 + data.length] : [0xfe, data.length >> 8, data.length & 0xff];
    const bytes = Buffer.concat([Buffer.from([first, ...length, 0, 0, 0, 0]), data]);
    return oneIn(5) ? damaged(bytes) : bytes;
  };
  return { pick, request, frames: () => Buffer.concat(several(frame)) };
};

/** Resolves when the response has begun. The status is NaN if the connection has closed instead. */
const send = async (service, { bytes, isDamaged }) => {
  const socket = connect(new URL(service.url).port, "127.0.0.1").on("error", () => {});
  // The service would wait for the rest of a damaged request.
  socket[isDamaged ? "end" : "write"](bytes);
  const start = await new Promise((resolve) => socket.once("data", resolve).once("close", resolve));
  return { socket, status: Number(String(start).split(" ")[1]) };
};

const isStep = ({ path }) => path === "/v1/cluster/steps";

test.each([1])("seed %i: any bytes get a response or a refusal, and the service restarts", wide, async (seed) => {
  const folder = folderWith();
  const start = () =>
    Service.start("-p raft --replicas 1 --spares 0 --durability wal --data data --timeout 60s".split(" "), folder);
  let service = await start();
  onTestFinished(() => service.stop());
  const { json: document } = await service.ask("GET", "/openapi.json");
  const { pick, request, frames } = newDraws(seed, document);
  const routes = Object.entries(document.paths)
    .flatMap(([path, methods]) => Object.entries(methods).map(([method, route]) => ({ ...route, method, path })))
    .filter(({ path }) => path !== "/v1/cluster/load");
  const [statuses, defects] = [new Set(), []];
  const sendRequests = async (count, drawn) => {
    for (let step = 0; step < count; step++) {
      const asked = request(pick(drawn));
      const { socket, status } = await send(service, asked);
      socket.destroy();
      statuses.add(status);
      if (status === 500 || (Number.isNaN(status) && !asked.isDamaged))
        defects.push(asked.bytes.toString("latin1", 0, 300));
    }
  };
  const stored = () =>
    vi.waitFor(async () => (await service.ask("GET", "/v1/kv")).json.entries.map(Object.values), 60_000);

  await sendRequests(
    1000,
    routes.filter((route) => !isStep(route)),
  );
  const before = (await service.ask("GET", "/v1/keys")).json.revision;
  for (let step = 0; step < 150; step++) {
    const { socket, status } = await send(service, {
      bytes: headOf(`GET /v1/${pick(["topics/t", "watch"])}`, upgrade),
    });
    expect(status).toBe(101);
    await once(socket.end(frames()), "close").catch(() => {});
  }
  expect((await service.ask("GET", "/v1/keys")).json.revision).toBeGreaterThan(before + 10);
  const entries = await stored();
  expect({ defects, log: service.log, code: await service.stop() }).toEqual({ defects: [], log: "", code: 0 });

  service = await start();
  expect(await stored()).toEqual(entries);
  // Steps come last, because a valid one may crash the replica.
  await sendRequests(200, routes.filter(isStep));
  expect(defects).toEqual([]);
  expect([...statuses]).toEqual(expect.arrayContaining([101, 200, 202, 400, 404, 409, 412]));
});
