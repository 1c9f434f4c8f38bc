/**
 * Defines the clusters that `stores.ts` records, and what their clients do. `keep` is like `send`, for a request that
 * must get the same response after a restart: a write with an idempotency key, or a read after the last write.
 */
import { generateKeyPairSync } from "node:crypto";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { sendWrites } from "../services.ts";

const nodes = (count: number) => Array.from({ length: count }, () => "127.0.0.1:0");
const common = { protocol: "raft", options: { trim: 1 }, loads: nodes(1), durability: "fsync" };
const single = { ...common, replicas: nodes(1) };
const manager = { replicas: nodes(1), options: { trim: 1 } };

const writeAll = (keep, key: string) => sendWrites({ ask: keep }, key);

const readAll = async (keep) => {
  const { entries, revision } = (await keep("GET", "/v1/kv?limit=1000")).json;
  await keep("GET", `/v1/kv/${entries[0].key}`);
  return revision;
};

/** Each call of `writeAll` makes one message and seven changes of keys. A stream begins with one more event. */
const readWithStreams = async (keep) => {
  const calls = (await readAll(keep)) / 8;
  await keep("events", "/v1/watch?after=0", 7 * calls + 1);
  await keep("events", "/v1/topics/news?after=0", calls + 1);
};

/** A comparison that fails fills a slot of the log, and leaves the state as it is. */
const pad = async (send, times: number) => {
  for (let i = 0; i < times; i++) await send("POST", "/v1/cas/none", { expected: "x".repeat(1000), value: "" });
};

/** The first leader crashes, and misses so much that it is sent a snapshot. */
const failover = (protocol: string, cluster = {}) => ({
  cluster: { ...common, protocol, replicas: nodes(3), options: { trim: 1, keep: 0.01 }, ...cluster },
  async write({ service, send, keep }) {
    await writeAll(keep, "early");
    await service.step({ crash: 0 });
    await writeAll(keep, "missed");
    await sleep(3000);
    await pad(send, 25);
    await service.step({ restart: 0 });
    await sleep(5000);
    await writeAll(keep, "late");
    await readWithStreams(keep);
  },
});

const writeKeys = (folder: string): void => {
  mkdirSync(join(folder, "keys"));
  for (const id of [0, 1, 2, 3]) {
    const { privateKey, publicKey } = generateKeyPairSync("ed25519");
    writeFileSync(join(folder, `keys/replica-${id}.key`), privateKey.export({ type: "pkcs8", format: "pem" }));
    writeFileSync(join(folder, `keys/replica-${id}.pub`), publicKey.export({ type: "spki", format: "pem" }));
  }
};

const transfer = (id: string, conditions = []) => {
  const steps = [
    { op: "increment", key: "alice", by: -5 },
    { op: "increment", key: "zoe", by: 5 },
  ];
  return ["POST", "/v1/txn", { if: conditions, do: steps }, { "Idempotency-Key": id }];
};

const dice = `export default {
  name: "dice",
  create: () => [],
  keys: (command) => (command === "list" ? { reads: ["rolls"] } : { writes: ["rolls"] }),
  apply(rolls, command, { now, random }) {
    if (command !== "list") rolls.push({ now, numbers: Array.from({ length: command }, () => random()) });
    return rolls;
  },
  snapshot: (rolls) => rolls,
  restore: (rolls) => rolls,
  workload: { next: ({ random }) => random.below(3) || "list" },
};
`;

const pair = (key: string, value: string) => ({ key: btoa(key), value: btoa(value) });

const writeEtcd = async ({ send, keep }) => {
  for (const id of [7, 8, 9]) {
    await send("etcd", "Lease/LeaseGrant", { id, ttl: id === 9 ? 1 : 3600 });
    await send("etcd", "KV/Put", { ...pair(`leased-${id}`, "held"), lease: id });
  }
  for (const key of ["a", "b", "c", "a"]) await send("etcd", "KV/Put", pair(key, `${key}!`));
  await send("etcd", "KV/DeleteRange", { key: btoa("b") });
  await send("etcd", "KV/Txn", {
    compare: [{ ...pair("a", "a!"), target: 3, result: 0 }],
    success: [{ put: pair("d", "then") }, { range: { key: btoa("c") } }],
    failure: [{ put: pair("d", "else") }],
  });
  await send("etcd", "Lease/LeaseKeepAlive", { id: 7 });
  await send("etcd", "Lease/LeaseRevoke", { id: 8 });
  await send("etcd", "KV/Compact", { revision: 4 });
  await sleep(4000);
  await writeAll(keep, "rest");
  await readWithStreams(keep);
  for (let revision = 3; revision <= 13; revision++)
    await keep("etcd", "KV/Range", { key: btoa("\0"), end: btoa("\0"), revision });
  await keep("etcd", "Lease/LeaseLeases", {});
  await keep("etcd", "Lease/LeaseTimeToLive", { id: 7, withKeys: true });
};

const ordering = ["atlas", "curp", "epaxos", "mencius", "multipaxos", "omnipaxos", "raft", "swiftpaxos", "tempo"];
const writes = { nodes: ["replica-0"], run: "--conflict 0 --clients 3 --rate 30 --duration 1s" };

const writesOnThree = {
  ...writes,
  cluster: { ...common, replicas: nodes(3) },
  nodes: ["replica-0", "replica-1", "replica-2"],
};

const emptyLayer = `import { addLayer } from "paxbench";
import raft from "paxbench/protocols/raft";

export default addLayer(raft, { name: "empty", title: "Empty", summary: "a test", papers: [], create: () => ({}) });
`;

const appends = {
  cluster: { ...single, partitions: [{}, { from: "r001/" }], manager },
  nodes: ["replica-0", "manager-0"],
  run: "--workload list-append --set keys=3 --set crossGroup=0.5 --read-by snapshot",
};

export const scripts = {
  ...Object.fromEntries(ordering.map((protocol) => [protocol, failover(protocol)])),
  chain: failover("chain", { options: { keep: 0.01 } }),
  craq: failover("craq", { options: { keep: 0.01 } }),
  pbft: { ...failover("pbft", { replicas: nodes(4), keys: "keys", options: { checkpoint: 8 } }), prepare: writeKeys },
  service: {
    cluster: single,
    async write({ keep }) {
      await writeAll(keep, "key");
      await readAll(keep);
    },
  },
  etcd: { cluster: single, withEtcd: true, write: writeEtcd },
  // Version 0.4.0 refuses the last put although the store is almost empty.
  "full-etcd": {
    cluster: single,
    withEtcd: true,
    flags: ["--etcd-quota", "1"],
    async write({ send, keep }) {
      const all = { key: btoa("\0"), end: btoa("\0") };
      await send("etcd", "KV/Put", pair("k".repeat(600_000), ""));
      await send("etcd", "KV/Compact", await send("etcd", "KV/DeleteRange", all));
      await send("etcd", "KV/Put", pair("accepted", ""));
      await send("etcd", "KV/Put", pair("refused", "v".repeat(600_000)));
      await keep("etcd", "KV/Range", all);
      await keep("GET", "/v1/kv?limit=1000");
    },
  },
  machine: {
    cluster: { ...single, machine: "./dice.mjs" },
    prepare: (folder: string) => writeFileSync(join(folder, "dice.mjs"), dice),
    async write({ send, keep }) {
      for (const count of ["1", "2", "3", "20"]) await send("POST", "/v1/machine", count);
      await writeAll(keep, "rest");
      await keep("POST", "/v1/machine", '"list"');
      await readWithStreams(keep);
    },
  },
  ranges: {
    cluster: { ...single, partitions: [{}, { from: "m" }], manager },
    async write({ service, keep }) {
      await writeAll(keep, "apple");
      await writeAll(keep, "pear");
      await keep(...transfer("before"));
      await keep(...transfer("unmet", [{ key: "zoe", value: "0" }]));
      await service.step({ move: { range: 1, to: 0 } });
      await sleep(2000);
      await keep(...transfer("after"));
      await readAll(keep);
    },
  },
  // The cluster stops with range 1 frozen and partly copied, and with a transaction that has locked a key of range 0.
  interrupted: {
    cluster: { ...common, partitions: [{ replicas: nodes(1) }, { from: "m", replicas: nodes(1) }], manager },
    async write({ service, send, keep }) {
      await writeAll(keep, "pear");
      await keep(...transfer("done"));
      // This makes the range longer than one part of a move.
      await send("POST", "/v1/topics/news", "x".repeat(300_000));
      await readAll(keep);
      await send("POST", "/v1/cluster/steps?partition=1", { pause: { replica: 0, for: "3s" } });
      await service.step({ move: { range: 1, to: 0 } });
      // The target and the source take turns at being up, so the move advances by one step at a time.
      await sleep(1500);
      await service.step({ crash: 0 });
      await sleep(4000);
      await send("POST", "/v1/cluster/steps?partition=1", { crash: 0 });
      await service.step({ restart: 0 });
      await sleep(8000);
      // Range 1 never prepares, so this transaction must abort.
      send(...transfer("open")).catch(() => {});
      await sleep(1500);
      await service.step({ crash: 0 });
    },
  },
  writes: { cluster: single, ...writes },
  "journal-5": writesOnThree,
  "journal-6": writesOnThree,
  // In a closed loop, the clients' requests share commands, which then have as many keys as a numbered one.
  "journal-7": {
    ...writes,
    cluster: { ...single, protocol: "./empty.mjs" },
    prepare: (folder: string) => writeFileSync(join(folder, "empty.mjs"), emptyLayer),
    run: "--conflict 0 --clients 6 --duration 150ms",
  },
  abd: { cluster: { ...single, protocol: "abd", options: {} }, ...writes },
  // Only the clients of a run send to all replicas, as the fast path needs.
  "swiftpaxos-fast": {
    ...writes,
    cluster: { ...common, protocol: "swiftpaxos", replicas: nodes(3) },
    nodes: ["replica-0", "replica-1", "replica-2"],
  },
  "curp-fast": { ...writesOnThree, cluster: { ...writesOnThree.cluster, protocol: "curp" } },
  transactions: { ...appends, run: `${appends.run} --clients 2 --rate 25 --duration 1s` },
  // So many transactions overlap that some wait for a lock, and renew their tickets.
  waiting: { ...appends, run: `${appends.run} --clients 6 --set think=50 --duration 1s` },
};
