/** Adapters of strangers: the least that will do, and what they get wrong. */
import { expect, test } from "vitest";
import consul from "../../../docs/examples/consul.ts";
import { runningAt } from "../../../src/hosts/external/find.ts";
import { Quota } from "../../../src/hosts/external/quota.ts";
import { expectRefusal, expectUsageError } from "../../support/refusal.ts";
import { runCommand } from "../../support/terminal.ts";
import { folderWith } from "../../support/saved.ts";

const adapter = `
import { defineExternal } from "paxbench/external";
const store = new Map();
export default defineExternal({
  name: "map", summary: "a Map", operations: ["get", "put"], largest: { keys: 1, bytes: 100 },
  connect: () => ({
    status: async () => ({ version: "1.0", ready: true }),
    clear: async () => store.clear(),
    async execute({ type, key, value }) {
      if (type === "put") store.set(key, value);
      return { ok: true, value: type === "get" ? (store.get(key) ?? null) : null };
    },
  }),
});`;

const run = (text: string, more = "--json") => {
  const words = `run -p ./map.js --endpoints a,b --clients 2 --warmup 0 --duration 500ms --set think=1 --no-report ${more}`;
  return runCommand(words.split(" "), folderWith({ "map.js": text }), { replies: 50 });
};

test("what it cannot show is not said to hold", async () => {
  const { code, stdout } = await run(adapter);
  expect(code).toBe(0);
  expect(JSON.parse(stdout).runs).toMatchObject([
    {
      title: "map 1.0 (external)",
      replicas: 2,
      checks: { linearizable: true, reads: "unknown", converged: "unknown" },
    },
  ]);
});

test("a store that loses writes is detected, and errors and remaining keys are reported", async () => {
  const bad = adapter.replace(
    "store.set(key, value)",
    'if (store.size === 0) throw (store.set(0, 0), new Error("full"))',
  );
  const { code, stdout } = await run(
    bad.replace("store.clear()", "store.none()"),
    "--set reads=0.5 --conflict 1 --history --verbose",
  );
  expect(code).toBe(1);
  expect(stdout).toMatch(/✗ checks failed: linearizable/);
  expect(stdout).toMatch(
    /1 attempts ended in an error, the first: full[^]*could not be removed: they begin with paxbench\//,
  );
});

test.each([
  [adapter, "--workload mixed", "get, put"],
  [adapter, "--set valueBytes=200", "100 bytes"],
  [adapter, "--read-by local", "--read-by local"],
  [adapter.replace("ok: true,", ""), "--json", "{ ok, value }"],
  [adapter.replace('summary: "a Map",', ""), "--json", '"summary"'],
])("a mistake is one line: %#", async (text, more, subject) => {
  const ended = await run(text, more);
  // Either member may be the first to answer.
  expectRefusal({ ...ended, stderr: ended.stderr.replace("member 1", "member 0") }, subject);
});

/** The first character of an endpoint is its cluster, and the second its member. */
const connect = ([cluster, member]) => ({
  status: async () => ({ version: "1.0", ready: true, identity: { cluster, member } }),
});
const at = (...endpoints) => runningAt({ name: "map", connect }, endpoints);

test("endpoints must be distinct members of one cluster", async () => {
  expect(await at("a1", "a2", "a3")).toMatchObject({ version: "1.0" });
  await expectUsageError(at("a1", "a2", "b3"), "a1 and b3");
  await expectUsageError(at("a1", "a2", "a2'"), "a2 and a2'");
});

test("the Consul example closes the gRPC port in the versions that have it", () => {
  const member = { number: 0, folder: "data", ports: [1, 2, 3] };
  const closes = (version) => consul.program.start(member, [member], version).args.at(-1).includes("grpc_tls = -1");
  expect(["1.7.3", "1.13.9", "1.14.0", "1.21.2", "2.0.0"].map(closes)).toEqual([false, false, true, true, true]);
});

test("a write counts against the quota until a size has come that must include it", () => {
  const space = { used: 0, quota: 10_000, freedBy: "" };
  const quota = new Quota(space);
  const put = { type: "put", key: "k", value: new Uint8Array(1000) } as const;
  quota.release(quota.reserve(put)!, 0);
  quota.seen(space, 100);
  expect([quota.reserve(put), quota.reserve({ type: "get", key: "k" })]).toEqual([null, 0]);
  quota.seen({ ...space, used: 2000 }, 1000);
  expect(quota.reserve(put)).toBeGreaterThan(1000);
});

test("a whole history finds lost writes though the load never reads", async () => {
  const { code, stdout } = await run(adapter.replace("store.set(key, value)", "{}"), "--history");
  expect([code, stdout]).toEqual([1, expect.stringContaining("✗ checks failed: linearizable")]);
});

test("the result names the member that leads, not the one that was asked to", async () => {
  const led = adapter.replace("connect: ()", "connect: (at)").replace("ready: true", 'ready: true, leads: at === "b"');
  const { stdout } = await run(led, "--leader 0 --history --json");
  expect(JSON.parse(stdout).runs).toMatchObject([{ leader: "S1", checks: { linearizable: true } }]);
});
