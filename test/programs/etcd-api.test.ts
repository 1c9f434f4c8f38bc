/** Sends the same calls to a real etcd and to `serve --etcd-listen`, and expects the same answers. */
/* oxlint-disable vitest/expect-expect -- `same` has the assertion */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import etcd from "../../protocols/external/etcd/index.ts";
import { createRandom } from "../../src/sdk/core/random.ts";
import { localMembers, untilReady } from "../../src/hosts/external/members.ts";
import { startPrograms } from "../../src/hosts/external/programs.ts";
import { freePorts } from "../../src/hosts/runtime/processes/ports.ts";
import { folderWith } from "../support/saved.ts";
import { Service } from "../support/service.ts";
import { bytes, EtcdClient } from "./etcd-client.ts";
import { Requests } from "./etcd-requests.ts";
import { sampled, wide } from "../support/wide.ts";

const startEtcd = async (): Promise<string> => {
  const members = await localMembers(etcd.program!, { file: "etcd", version: "unknown" }, 1, folderWith());
  const programs = startPrograms(members, () => {});
  const connection = etcd.connect(members[0]!.endpoint, "");
  onTestFinished(async () => {
    connection.close();
    await programs.end();
  });
  const deadline = performance.now() + 60_000;
  expect(await untilReady(connection, () => performance.now() > deadline)).toBeNull();
  return members[0]!.endpoint;
};

const startOurs = async (protocol: string, spares = 0): Promise<string> => {
  const [port] = await freePorts(1);
  const flags = `-p ${protocol} --spares ${spares} --etcd-listen ${port} --data data --timeout 60s`;
  const service = await Service.start(flags.split(" "), folderWith());
  onTestFinished(() => service.stop());
  return `http://127.0.0.1:${port}`;
};

/** Starts both servers with empty stores. `same` runs an action on each, and returns the result that they must share. */
const startBoth = async (protocol: string) => {
  const clients = (await Promise.all([startEtcd(), startOurs(protocol)])).map((url) => new EtcdClient(url));
  onTestFinished(() => clients.forEach((client) => client.close()));
  return async (about: string, action) => {
    const [real, ours] = await Promise.all(clients.map(action));
    // oxlint-disable-next-line vitest/valid-expect -- the second argument is the message of a failure
    expect(ours, about).toEqual(real);
    return real;
  };
};

/** Leaves out what depends on the time, and sorts the lists that have no promised order. */
const answerOf = async (client: EtcdClient, method: string, request) => {
  if (method === "Lease/LeaseKeepAlive") {
    const stream = client.open(method);
    stream.send(request);
    return stream.next().finally(stream.close);
  }
  const answer = await client.call(method, request);
  if (method === "Lease/LeaseTimeToLive") return { ...answer, left: Math.sign(answer.left), keys: answer.keys.sort() };
  if (method === "Lease/LeaseLeases") return { ...answer, leases: answer.leases.map(({ id }) => id).sort() };
  return answer;
};

const everything = { key: bytes("\0"), end: bytes("\0") };
const deletion = 1;

const asText = (_: string, value) => (value?.type === "Buffer" ? String.fromCharCode(...value.data) : value);

/**
 * Returns what a watch sees, up to a put and a deletion that are made while it runs. Servers group events into responses
 * as they like, so the result has one list of them.
 */
const watch = async (client: EtcdClient, create, compacted: number) => {
  const stream = client.open("Watch/Watch");
  try {
    stream.send({ create });
    const created = await stream.next();
    if (created.canceled) return { created };
    const key = create.key.length === 0 ? bytes("\0") : create.key;
    const put = await client.call("KV/Put", { key });
    const deleted = await client.call("KV/DeleteRange", { key });
    const last = (create.filters.includes(deletion) ? put : deleted).revision;
    const events = [];
    while (Number(events.at(-1)?.change.modified) !== last) {
      const response = await stream.next();
      if (response.canceled) return { created, response };
      events.push(...response.events);
    }
    // etcd 3.4 loses a deletion at the revision of a compaction.
    return { created, events: events.filter(({ type, change }) => type !== deletion || change.modified > compacted) };
  } finally {
    stream.close();
  }
};

/** ETCD_API_SEED repeats a sequence that has failed. */
const seed = Number(process.env.ETCD_API_SEED ?? Math.floor(Math.random() * 2 ** 32));

sampled(test, [240, 600])("%i random calls get etcd's answers", async (calls) => {
  const same = await startBoth("raft");
  const requests = new Requests(createRandom(seed, "requests"));
  let compacted = 0;
  for (let step = 1; step <= calls; step++) {
    const about = (method, request) =>
      `ETCD_API_SEED=${seed}, step ${step}: ${method} ${JSON.stringify(request, asText)}`;
    const [method, request] = requests.next();
    const { revision } = await same(about(method, request), (client) => answerOf(client, method, request));
    requests.revision = revision ?? requests.revision;
    if (method === "KV/Compact" && revision !== undefined) compacted = request.revision;
    if (step % 40 !== 0) continue;
    const create = requests.watch();
    await same(about("Watch", create), (client) => watch(client, create, compacted));
    requests.revision = (await same(about("all keys", {}), (client) => client.call("KV/Range", everything))).revision;
  }
});

const puts = (count: number) => Array.from({ length: count }, (_, index) => ({ put: { key: bytes(`k${index}`) } }));

test("calls at the limits get etcd's answers", async () => {
  const same = await startBoth("epaxos");
  const key = bytes("k");
  const leader = { name: bytes("e"), key: bytes("e/5"), lease: 5 };
  const calls: [string, object][] = [
    ["KV/Compact", { revision: 0 }],
    ["KV/Txn", {}],
    ["KV/Txn", { success: [{}] }],
    ["KV/Txn", { success: puts(128) }],
    ["KV/Txn", { failure: puts(129) }],
    ["KV/Txn", { success: [{ txn: { success: puts(127) } }] }],
    ["KV/Txn", { success: [{ txn: { success: puts(128) } }] }],
    ["KV/Txn", { success: [{ put: { key } }, { deleteRange: everything }] }],
    ["KV/Txn", { success: [{ deleteRange: everything }, { put: { key } }] }],
    ["KV/Put", { key, value: Buffer.alloc(1_500_000) }],
    ["KV/Put", { key, value: Buffer.alloc(1_600_000) }],
    ["KV/Range", { key, revision: "9223372036854775807" }],
    ["KV/Range", { ...everything, limit: "9223372036854775806", keysOnly: true }],
    ["Lease/LeaseGrant", { id: -5, ttl: -1 }],
    ["Lease/LeaseRevoke", { id: 0 }],
    ["Lease/LeaseTimeToLive", { id: 0 }],
    ["Lease/LeaseGrant", { id: 5, ttl: 1000 }],
    ["KV/Txn", { success: [{ put: { key, lease: 5 } }, { deleteRange: { key, end: bytes("\0") } }] }],
    ["Lease/LeaseTimeToLive", { id: 5, withKeys: true }],
    ["KV/Put", { key, lease: 6, keepsValue: true }],
    ["Lock/Lock", { name: bytes("l"), lease: 6 }],
    ["Lock/Lock", { name: bytes("l"), lease: 5 }],
    ["Lock/Lock", { name: bytes("l"), lease: 5 }],
    ["Lock/Unlock", { name: bytes("l/5") }],
    ["Election/Leader", { name: leader.name }],
    ["Election/Campaign", { name: leader.name, lease: 5, value: bytes("1") }],
    ["Election/Campaign", { name: leader.name, lease: 5, value: bytes("1") }],
    ["Election/Proclaim", { leader: { ...leader, created: 10 }, value: bytes("2") }],
    ["Election/Leader", { name: leader.name }],
    ["Election/Proclaim", { leader: { ...leader, created: 2 }, value: bytes("3") }],
    ["Election/Proclaim", {}],
    ["Election/Resign", { leader: { ...leader, created: 2 } }],
    ["Election/Resign", { leader: { ...leader, created: 10 } }],
    ["Lease/LeaseRevoke", { id: 5 }],
    ["Election/Leader", { name: leader.name }],
  ];
  for (const [index, [method, request]] of calls.entries())
    await same(`call ${index}: ${method}`, (client) => answerOf(client, method, request));
});

/** Starts etcdctl. `ended` resolves to its exit code and its output. */
const etcdctl = ({ url }: EtcdClient, words: string, input = "") => {
  // Version 3.4 would send a whole URL as the authority of some calls, which Node's HTTP/2 refuses.
  const child = spawn("etcdctl", ["--endpoints", new URL(url).host, "--command-timeout", "60s", ...words.split(" ")], {
    env: { PATH: process.env.PATH },
  });
  onTestFinished(() => void child.kill("SIGKILL"));
  let output = "";
  child.stdout.setEncoding("utf8").on("data", (text) => (output += text));
  child.stderr.setEncoding("utf8").on("data", (text) => (output += text));
  child.stdin.on("error", () => {}).end(input);
  // The client's own log has times and addresses.
  const printed = () => output.replaceAll(/^\{"level".*\n/gm, "");
  return {
    printed,
    ended: once(child, "close").then(([code]) => ({ code, output: printed() })),
    prints: (pattern: RegExp) => vi.waitFor(() => expect(printed()).toMatch(pattern), 60_000),
    interrupt: () => child.kill("SIGINT"),
  };
};

describe("etcdctl", () => {
  test("prints the same for keys, transactions, leases and watches", async () => {
    const same = await startBoth("raft");
    await same("grant", (client) => client.call("Lease/LeaseGrant", { id: 0xab, ttl: 1000 }));
    const commands = [
      ["put a 1"],
      ["put a 2 --prev-kv"],
      ["put ab 3 --lease ab"],
      ["put b 4 --lease cd"],
      ["get a --prefix --sort-by MODIFY --order DESCEND"],
      ["get a --rev 2"],
      ["get a --rev 99"],
      ["txn", 'value("a") = "2"\n\nput c 5\nget c\n\nget a\n\n'],
      ["txn", 'mod("a") > "99"\n\nput c 6\n\ndel c\n\n'],
      ["lease list"],
      ["lease keep-alive --once ab"],
      ["lease revoke ab"],
      ["lease timetolive ab"],
      ["del a --from-key --prev-kv"],
      ["compaction 3"],
      ["get a --rev 2"],
      ["watch a --rev 2"],
      ["alarm list"],
    ];
    for (const [words, input] of commands) await same(words, (client) => etcdctl(client, words, input).ended);
    await same("watch", async (client) => {
      const watching = etcdctl(client, "watch a --prefix --rev 3 --prev-kv");
      await client.call("KV/Put", { key: bytes("az"), value: bytes("last") });
      await watching.prints(/last\n/);
      return watching.printed();
    });
  });

  test("takes turns at a lock and in an election, and describes the cluster", wide, async () => {
    const client = new EtcdClient(await startOurs("raft", 1));
    onTestFinished(() => client.close());
    for (const [name, words] of [
      ["l", "lock l"],
      ["e", "elect e proposal"],
    ]) {
      const contenders = { key: bytes(`${name}/`), end: bytes(`${name}0`) };
      const holds = new RegExp(`^${name}/[0-9a-f]+\n`);
      const first = etcdctl(client, words);
      await first.prints(holds);
      const second = etcdctl(client, words);
      await vi.waitFor(async () => expect((await client.call("KV/Range", contenders)).count).toBe("2"), 60_000);
      expect(second.printed()).toBe("");
      first.interrupt();
      await second.prints(holds);
      expect((await first.ended).code).toBe(0);
    }
    await etcdctl(client, "elect -l e").prints(/\nproposal\n/);
    for (const [words, pattern] of [
      ["lease grant 100", /^lease [0-9a-f]{16} granted with TTL\(100s\)\n$/],
      ["endpoint health", /is healthy/],
      ["endpoint status", /^\S+, [0-9a-f]+, 3\.5\.13, .*, true, false, /],
      ["member list", /^([0-9a-f]+, started, replica-\d, .*\n){3}$/],
    ])
      expect(await etcdctl(client, words).ended).toEqual({ code: 0, output: expect.stringMatching(pattern) });
  });
});
