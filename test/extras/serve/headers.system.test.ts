/** Conditional requests, cursors and CORS, on a service with one replica. */
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { Service } from "../../support/service.ts";
import { askDescribed, schemaIn } from "./described.ts";

const folder = mkdtempSync(join(tmpdir(), "paxbench-serve-"));
const origin = "http://app.example:5173";
let service;
beforeAll(async () => {
  const args = `-p raft --replicas 1 --spares 0 --durability none --timeout 60s --allow-origin ${origin}`;
  service = await Service.start(args.split(" "), folder);
  await service.ask("PUT", "/v1/kv/first", "v");
}, 60_000);
afterAll(async () => {
  await service.stop();
  rmSync(folder, { recursive: true });
});

const ask = (...args) => askDescribed(service, ...args);
const json = async (...args) => (await ask(...args)).json;

/** Writes a key, and replaces ETAG by its ETag, REVISION by its revision, and FOREIGN by that ETag of another store. */
const prepared = async (headers) => {
  const { json: written, headers: replied } = await ask("PUT", "/v1/kv/if", "1");
  const cursor = replied.get("Paxbench-Cursor");
  const values = { ETAG: `"${cursor}"`, FOREIGN: `"${cursor}1"`, REVISION: written.revision };
  const filled = Object.entries(headers).map(([name, text]) => [
    name,
    text.replaceAll(/[A-Z]{4,}/g, (word) => values[word]),
  ]);
  return { ...values, headers: Object.fromEntries(filled) };
};

describe("preconditions", () => {
  // The columns are the headers, the status of a read, and that of a write.
  const cases = [
    [{ "If-Match": "ETAG" }, 200, 200],
    [{ "If-Match": '"REVISION"' }, 200, 200],
    [{ "If-Match": "REVISION" }, 412, 400],
    [{ "If-Match": "*" }, 200, 200],
    [{ "If-Match": '"a,b", , W/"1",ETAG' }, 200, 200],
    [{ "If-Match": '"99999", "x"' }, 412, 412],
    [{ "If-Match": "W/ETAG" }, 412, 412],
    [{ "If-Match": '"00REVISION"' }, 412, 412],
    [{ "If-Match": "FOREIGN" }, 412, 412],
    [{ "If-Match": "" }, 412, 412],
    [{ "If-Match": "ETAG ETAG" }, 412, 400],
    [{ "If-None-Match": "ETAG" }, 304, 412],
    [{ "If-None-Match": '"x", W/ETAG' }, 304, 412],
    [{ "If-None-Match": "*" }, 304, 412],
    [{ "If-None-Match": '"REVISION"' }, 200, 412],
    [{ "If-None-Match": '"99999", FOREIGN' }, 200, 200],
    [{ "If-None-Match": "*, ETAG" }, 200, 400],
    [{ "If-Match": '"x"', "If-None-Match": "ETAG" }, 412, 412],
    [{ "If-Match": "ETAG", "If-None-Match": "ETAG" }, 304, 412],
    [{ "If-Unmodified-Since": "Sat, 29 Oct 1994 19:43:31 GMT", Range: "bytes=0-0", "If-Range": '"x"' }, 200, 200],
    [{ "Content-Range": "bytes 0-0/10" }, 200, 400],
  ];
  const writes = [
    ["PUT", "/v1/kv/if", "2"],
    ["DELETE", "/v1/kv/if", undefined],
    ["POST", "/v1/append/if", "2"],
    ["POST", "/v1/swap/if", "2"],
    ["POST", "/v1/increment/if", undefined],
    ["POST", "/v1/cas/if", { expected: "1", value: "2" }],
  ];

  test.each(cases.map((each, i) => [...each, i]))(
    "%j gives %i for a read and %i for a write",
    async (given, read, write, _i) => {
      for (const request of writes) {
        const { headers, REVISION } = await prepared(given);
        for (const method of ["GET", "HEAD"])
          expect((await ask(method, "/v1/kv/if", undefined, headers)).status).toBe(read);
        expect((await ask(...request, headers)).status).toBe(write);
        expect((await json("GET", "/v1/kv/if")).revision === REVISION).toBe(write !== 200);
      }
    },
  );

  test("304 has the headers of 200, and HEAD also the length", async () => {
    const { ETAG, headers } = await prepared({ "If-None-Match": "ETAG" });
    const replies = [
      await ask("GET", "/v1/kv/if"),
      await ask("HEAD", "/v1/kv/if"),
      await ask("GET", "/v1/kv/if", undefined, headers),
    ];
    const all = (name) => replies.map((reply) => reply.headers.get(name));
    expect(["ETag", "Cache-Control", "Vary"].map((name) => [...new Set(all(name))])).toEqual([
      [ETAG],
      ["no-store"],
      ["Origin"],
    ]);
    const length = String(JSON.stringify(replies[0].json).length);
    expect(all("Content-Length")).toEqual([length, length, null]);
  });

  test.each([
    ["GET", { "If-Match": "*" }, 404],
    ["GET", { "If-None-Match": "*" }, 404],
    ["PUT", { "If-Match": "*" }, 412],
    ["PUT", { "If-Match": '"00"' }, 412],
    ["DELETE", { "If-Match": '"1", "2"' }, 412],
    ["PUT", { "If-None-Match": '"0", "1"' }, 200],
    ["PUT", { "If-Match": '"0"' }, 200],
  ])("%s of an absent key with %j gives %i", async (method, headers, status) => {
    await ask("DELETE", "/v1/kv/absent");
    expect((await ask(method, "/v1/kv/absent", undefined, headers)).status).toBe(status);
  });

  test("a listing is unchanged until the next write, and a route without an ETag matches only *", async () => {
    const statusOf = async (path, headers) => (await ask("GET", path, undefined, headers)).status;
    const listed = { "If-None-Match": (await ask("GET", "/v1/keys")).headers.get("ETag") };
    expect(await statusOf("/v1/keys", listed)).toBe(304);
    await ask("PUT", "/v1/kv/listed", "v");
    expect(await statusOf("/v1/keys", listed)).toBe(200);
    expect(await statusOf("/v1/watch", { "If-Match": '"1"' })).toBe(412);
    expect([await statusOf("/health", { "If-Match": "*" }), await statusOf("/health", { "If-Match": '"1"' })]).toEqual([
      200, 412,
    ]);
  });
});

describe("a cursor of another store", () => {
  const foreign = "1.00000000000000001";

  test("is gone for reads and streams, and fails as an ETag", async () => {
    for (const path of ["/v1/keys?", "/v1/kv/k?consistency=sequential&", "/v1/watch?", "/v1/topics/t?"])
      expect(await ask("GET", `${path}after=${foreign}`)).toMatchObject({ status: 410, json: { otherStore: true } });
    const { json: refused } = await ask("PUT", "/v1/kv/k", "v", { "If-Match": `"${foreign}"` });
    expect(refused).toMatchObject({ otherStore: true, found: { key: "k" } });
  });

  test.each([foreign, "99999"])("%s is the event gone for an EventSource and a WebSocket", async (id) => {
    const stream = await fetch(`${service.url}/v1/watch`, {
      headers: { Accept: "text/event-stream", "Last-Event-ID": id },
    });
    expect([stream.status, await stream.text()]).toEqual([
      200,
      expect.stringMatching(/^event: error\nid: gone\ndata: .*"gone"/),
    ]);
    const socket = new WebSocket(`${service.url.replace("http", "ws")}/v1/watch?after=${id}`);
    const [[{ data }], [{ code }]] = await Promise.all([once(socket, "message"), once(socket, "close")]);
    expect([JSON.parse(data).error, code]).toEqual(["gone", 4410]);
  });

  test("closes an EventSource that reconnects after that event", async () => {
    expect(
      (await ask("GET", "/v1/watch", undefined, { Accept: "text/event-stream", "Last-Event-ID": "gone" })).status,
    ).toBe(410);
  });
});

test("a subscriber continues after an event's id, which also parses as its revision", async () => {
  const cursor = (await ask("PUT", "/v1/kv/ids", "1")).headers.get("Paxbench-Cursor");
  await ask("PUT", "/v1/kv/ids", "2");
  await ask("DELETE", "/v1/kv/ids");
  const events = await service.events(`/v1/watch?after=${cursor}`, 3);
  expect(events).toMatchObject([{ type: "progress", id: cursor }, { value: "2" }, { type: "delete" }]);
  const shape = schemaIn(await json("GET", "/openapi.json"), { $ref: "#/components/schemas/Event" });
  for (const event of events) expect([Number(event.id), shape.parse(event)]).toEqual([event.revision, event]);
  expect(await service.events("/v1/watch?after=0", 2, { "Last-Event-ID": events[1].id })).toMatchObject([
    {},
    events[2],
  ]);
});

const preflight = (from) =>
  service.ask("OPTIONS", "/v1/kv/k", undefined, {
    Origin: from,
    "Access-Control-Request-Method": "PUT",
    "Access-Control-Request-Headers": "if-match",
  });

describe("--allow-origin", () => {
  test("answers the preflight request of that origin, and tells another about the flag", async () => {
    const { status, headers } = await preflight(origin);
    const allowed = ["Origin", "Methods", "Headers"].map((name) => headers.get(`Access-Control-Allow-${name}`));
    expect([status, ...allowed]).toEqual([204, origin, expect.stringContaining("PUT"), "if-match"]);
    const other = await preflight("http://app.example:5174");
    expect([other.status, other.headers.has("Access-Control-Allow-Origin"), other.json.message]).toEqual([
      403,
      false,
      expect.stringContaining("--allow-origin"),
    ]);
  });

  test.each([
    ["GET", "/v1/keys"],
    ["GET", "/v2"],
    ["PUT", "/v1/kv/k?x=1"],
    ["HEAD", "/v1/watch"],
  ])("lets the page read %s %s", async (method, path) => {
    const { status, headers } = await ask(method, path, undefined, { Origin: origin });
    expect(status).not.toBe(403);
    expect([headers.get("Access-Control-Allow-Origin"), headers.get("Vary")]).toEqual([origin, "Origin"]);
    expect(headers.get("Access-Control-Expose-Headers")).toMatch(/ETag.*Paxbench-Cursor.*Idempotent-Replayed/);
  });
});
