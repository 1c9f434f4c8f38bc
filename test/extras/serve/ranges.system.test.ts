/** The REST API of a service with three partitions, whose ranges begin at "", "i" and "r". */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { until } from "../../support/cluster.ts";
import { Service } from "../../support/service.ts";
import { runCommand } from "../../support/terminal.ts";
import { askDescribed } from "./described.ts";
import { expectRefusal } from "../../support/refusal.ts";

const folder = mkdtempSync(join(tmpdir(), "paxbench-serve-"));
let service;
const ask = (...request) => askDescribed(service, ...request);
const add = (key) => ({ op: "increment", key });

beforeAll(async () => {
  const small = ["--replicas", "1", "--spares", "0", "--durability", "wal", "--data", "data"];
  service = await Service.start(["-p", "raft", "--partitions", "3", "--timeout", "60s", ...small], folder);
  for (const key of ["a", "b", "j", "k", "s"]) await ask("PUT", `/v1/kv/${key}`, key.toUpperCase());
});
afterAll(async () => {
  await service.stop();
  rmSync(folder, { recursive: true });
});

test.each([
  ["", "abjks", null],
  ["limit=2", "ab", "j"],
  ["limit=3", "abj", "k"],
  ["limit=5", "abjks", null],
  ["from=b&to=s", "bjk", null],
  ["prefix=k", "k", null],
  ["key=s&key=a&key=j&key=b", "sajb", null],
])("the read ?%s crosses ranges", async (query, keys, next) => {
  const { json } = await ask("GET", `/v1/kv?${query}`);
  expect([json.entries.map(({ value }) => value).join(""), json.next]).toEqual([keys.toUpperCase(), next]);
});

test("a transaction across ranges takes effect once, or not at all", async () => {
  const txn = (body, headers) => ask("POST", "/v1/txn", body, headers);
  const both = { if: [{ key: "j", value: "J" }], do: [add("x"), add("c"), add("x")] };
  const first = await txn(both, { "Idempotency-Key": "both" });
  expect(first.json.results.map(({ value, revision }) => `${value}@${revision}`)).toEqual(["1@2", "1@3", "2@3"]);
  expect([first.json.revision, first.headers.get("Paxbench-Cursor").replaceAll(/\.\d+/g, "")]).toEqual([
    8,
    "0:3_1:2_2:3",
  ]);
  const again = await txn(both, { "Idempotency-Key": "both" });
  expect([again.json, again.headers.get("Idempotent-Replayed")]).toEqual([first.json, "true"]);
  expect((await txn({ do: both.do }, { "Idempotency-Key": "both" })).status).toBe(422);
  const unmet = await txn({ ...both, if: [{ key: "s", value: null }] });
  expect(unmet).toMatchObject({ status: 412, json: { found: { key: "s", value: "S" } } });
  expect((await txn({ do: [add("c"), add("s")] })).status).toBe(409);
  expect((await ask("POST", "/v1/txn?replica=7", both)).status).toBe(400);
  expect((await ask("GET", "/v1/kv?key=c&key=x")).json.entries.map(({ value }) => value)).toEqual(["1", "2"]);
});

test("a watch continues after a page or an event, and refuses a cursor that says too little", async () => {
  const { headers } = await ask("GET", "/v1/keys?limit=1");
  const whole = { "If-None-Match": (await ask("GET", "/v1/keys")).headers.get("ETag") };
  expect((await ask("GET", "/v1/keys", undefined, whole)).status).toBe(304);
  const written = await ask("PUT", "/v1/kv/t", "");
  expect((await ask("GET", "/v1/keys", undefined, whole)).status).toBe(200);
  await ask("DELETE", "/v1/kv/b");
  const [, first, second] = await service.events(`/v1/watch?after=${headers.get("Paxbench-Cursor")}`, 3);
  expect(new Set([first, second].map(({ key, range }) => key + range))).toEqual(new Set(["b0", "t2"]));
  expect((await service.events("/v1/watch", 2, { "Last-Event-ID": first.id }))[1]).toEqual(second);
  const statusOf = async (after) => (await ask("GET", `/v1/watch?after=${after}`)).status;
  const cursors = ["2", written.headers.get("Paxbench-Cursor"), "0:1_0:1", "0:1.5_1:0_2:0", "7:1"];
  expect(await Promise.all(cursors.map(statusOf))).toEqual([400, 400, 400, 410, 410]);
});

test("ETags and idempotency keys move with their range", async () => {
  const once = { "Idempotency-Key": "once" };
  await ask("POST", "/v1/increment/n", undefined, once);
  const etag = (await ask("GET", "/v1/kv/n")).headers.get("ETag");
  expect((await ask("POST", "/v1/cluster/steps", { move: { range: 1, to: 3 } })).status).toBe(400);
  await service.step({ move: { range: 1, to: 2 } });
  await until(async () => (await ask("GET", "/v1/cluster")).json.ranges[1].partition === 2);
  expect((await ask("POST", "/v1/increment/n", undefined, once)).json.value).toBe("1");
  const put = async () => (await ask("PUT", "/v1/kv/n", "5", { "If-Match": etag })).status;
  expect([await put(), await put()]).toEqual([200, 412]);
});

test.each([
  ["", { partition: 2 }, 202],
  ["?manager=true", "all", 202],
  ["", { partition: 3 }, 400],
  ["?manager=true", { partition: 2 }, 400],
])("a step names its group in either the query (%j) or the body (%j)", async (query, heal, status) => {
  expect((await service.ask("POST", `/v1/cluster/steps${query}`, { heal })).status).toBe(status);
});

test("the data are refused with other partitions, and the cluster file stays", async () => {
  const file = () => readFileSync(join(folder, "data", "cluster.yaml"), "utf8");
  const before = file();
  const ended = await runCommand("serve --listen 0 --data data --partitions 2".split(" "), folder);
  expectRefusal(ended, "--partitions 2");
  expect(ended.stderr).toContain("--partitions 3");
  expect(file()).toBe(before);
});
