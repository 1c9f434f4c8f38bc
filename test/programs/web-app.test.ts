/** A web application of another origin uses the service in Chromium, which has to be on the PATH. */
import { once } from "node:events";
import { createServer } from "node:http";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { browserOfFile } from "../support/browser.ts";
import { folderWith } from "../support/saved.ts";
import { Service } from "../support/service.ts";
import { sampled, wide } from "../support/wide.ts";

const token = "writer-0123456789";
const site = createServer((_, response) => response.setHeader("Content-Type", "text/html").end("<title>app</title>"));
const browser = browserOfFile();
let origin;
beforeAll(async () => {
  await once(site.listen(0, "127.0.0.1"), "listening");
  origin = `http://127.0.0.1:${site.address().port}`;
});
afterAll(() => void site.close());

const started = async (...more) => {
  const args = [
    ..."-p raft --replicas 1 --spares 0 --durability none --timeout 60s --allow-origin".split(" "),
    origin,
    ...more,
  ];
  const service = await Service.start(args, folderWith({ tokens: `${token} write\n` }));
  onTestFinished(async () => void (await service.stop()));
  return service;
};

const opened = async (url) => {
  const page = await browser().newPage();
  await page.goto(url);
  return page;
};

/** Runs in the page. Returns what fetch, an EventSource and a WebSocket get, or "blocked". */
const useService = async ({ url, secret }) => {
  const send = (method, headers, body) =>
    fetch(`${url}/v1/kv/k`, {
      method,
      ...(body && { body }),
      headers: { ...(secret && { Authorization: `Bearer ${secret}` }), ...headers },
    });
  const requests = async () => {
    await send("PUT", { "Idempotency-Key": "i", "Content-Type": "application/json" }, "1");
    const replayed = (await send("PUT", { "Idempotency-Key": "i" }, "1")).headers.get("Idempotent-Replayed");
    const etag = (await send("GET")).headers.get("ETag");
    const unchanged = (await send("GET", { "If-None-Match": etag })).status;
    const failed = (await (await send("PUT", { "If-None-Match": "*" }, "2")).json()).error;
    return [replayed, unchanged, failed, (await send("DELETE", { "If-Match": etag })).status];
  };
  const watch = `${url}/v1/watch?after=0${secret ? `&token=${secret}` : ""}`;
  // oxlint-disable-next-line unicorn/consistent-function-scoping -- The page gets only the enclosing function.
  const first = (source, type) =>
    new Promise((resolve) => {
      source.addEventListener(type, ({ data }) => resolve(JSON.parse(data).type));
      source.addEventListener("error", () => resolve("blocked"));
    }).finally(() => source.close());
  return [
    await requests().catch(() => "blocked"),
    await first(new EventSource(watch), "put"),
    await first(new WebSocket(watch.replace("http", "ws")), "message"),
  ];
};

sampled(test, [
  ["without tokens", "", "blocked"],
  // A WebSocket has no CORS, and a token is proof enough.
  ["with tokens", token, "progress"],
])("%s, only the allowed origin can use fetch and EventSource", async (_, secret, foreignSocket) => {
  const { url } = await started(...(secret === "" ? [] : ["--tokens", "tokens"]));
  const page = await opened(origin);
  expect(await page.evaluate(useService, { url, secret })).toEqual([
    ["true", 304, "condition-failed", 200],
    "put",
    "progress",
  ]);
  expect(await page.evaluate(async (keys) => (await fetch(keys)).status, `${url}/v1/keys`)).toBe(
    secret === "" ? 200 : 401,
  );
  const other = await opened(origin.replace("127.0.0.1", "localhost"));
  expect(await other.evaluate(useService, { url, secret })).toEqual(["blocked", "blocked", foreignSocket]);
});

test("an EventSource gets gone once from a new store that is ahead of it, and then closes", wide, async () => {
  const first = await started();
  const page = await opened(origin);
  await page.evaluate((url) => {
    const source = new EventSource(`${url}/v1/watch?after=0`);
    const got = [];
    Object.assign(globalThis, { source, got });
    source.addEventListener("put", ({ lastEventId }) => got.push(Number(lastEventId)));
    source.addEventListener("error", ({ data }) => data && JSON.parse(data).error === "gone" && got.push("gone"));
  }, first.url);
  await first.ask("PUT", "/v1/kv/old", "v");
  await page.waitForFunction("got.length === 1");
  await first.stop();
  const second = await started("--listen", new URL(first.url).port);
  for (const key of "abc") await second.ask("PUT", `/v1/kv/${key}`, "v");
  await page.waitForFunction("source.readyState === EventSource.CLOSED");
  expect(await page.evaluate("got")).toEqual([1, "gone"]);
});
