/** Every stored format opens with all that its clients were told, as a plain journal and after compaction. */
import { cpSync, existsSync, globSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { records as abdRecords } from "../../protocols/abd/messages.ts";
import { decode } from "../../src/sdk/core/codec.ts";
import { expiryIn, Generations } from "../../src/cluster/engine/generations.ts";
import { decodeMap, mapKey } from "../../src/cluster/group/range-map.ts";
import { etcdOf, serviceOf } from "../../src/cluster/machines/service/machine.ts";
import { operationOf, replyIn, textOf } from "../../src/cluster/machines/user/calls.ts";
import { Roster } from "../../src/extras/serve/etcd/roster.ts";
import { folderWith } from "../support/saved.ts";
import dice from "./0.4.0/stores/machine/dice.mjs";
import { journalsIn, restore } from "./restore.ts";
import { gunzipJournals, unpack, linesOf } from "./stores.ts";
import { simulation } from "../support/kinds.ts";

const released = fileURLToPath(new URL(".", import.meta.url));
const all = (kind: string, names: string): string[] => names.split(" ").map((name) => `${kind} ${name}`);
const withRecords = (names: string) => ({ plain: all("record", names), compacted: ["snapshot 3"] });

/** These are the encodings that each store stands for. */
const stores = {
  "formats/snapshot-1": { plain: ["journal 2"], compacted: ["snapshot 1"] },
  "formats/snapshot-2": { plain: ["journal 2"], compacted: ["snapshot 2"] },
  "formats/call-2": { plain: ["call 2", "digest prefixed"], compacted: ["snapshot 3"] },
  "formats/journal-5": { plain: ["journal 5"], compacted: ["journal 5"] },
  "formats/journal-6": { plain: ["journal 6"], compacted: ["journal 6"] },
  "formats/journal-7": { plain: ["journal 7"], compacted: ["journal 7"] },
  "formats/curp": withRecords("reported promised appended synchronized decided snapshot"),
  "formats/curp-fast": withRecords("witnessed"),
  "0.4.0/stores/abd": { plain: ["record stored"], compacted: ["record stored"] },
  "0.4.0/stores/atlas": withRecords("preAccepted committed executedByAll snapshot"),
  "0.4.0/stores/chain": withRecords("promised accepted configured joined appended executed snapshot"),
  "0.4.0/stores/craq": withRecords("promised accepted configured joined appended executed snapshot"),
  "0.4.0/stores/epaxos": withRecords("preAccepted accepted committed joined executedByAll snapshot"),
  "0.4.0/stores/mencius": withRecords("suggest promise propose learn chosen leftBehind snapshot"),
  "0.4.0/stores/multipaxos": withRecords("promised accepted decided leftBehind snapshot"),
  "0.4.0/stores/omnipaxos": withRecords("promised appended synchronized decided decidedRound leftBehind snapshot"),
  "0.4.0/stores/raft": withRecords("term entries commit leftBehind installed"),
  "0.4.0/stores/swiftpaxos": withRecords("joined accepted synced executed leftBehind snapshot"),
  "0.4.0/stores/swiftpaxos-fast": withRecords("preAccepted"),
  "0.4.0/stores/tempo": withRecords("preAccepted committed executedInOrder executedByAll snapshot"),
  "0.4.0/stores/pbft": {
    plain: [
      "header keys",
      ...all("record", "created prePrepared prepared stable viewChange newView executed installed"),
    ],
    compacted: ["header keys", "snapshot 3"],
  },
  "0.4.0/stores/etcd": {
    plain: ["call 3", "etcd call 1", ...all("etcd", "put deleteRange txn compact grant revoke keepAlive expire")],
    compacted: ["snapshot 5"],
  },
  "0.4.0/stores/full-etcd": { plain: all("etcd", "put deleteRange compact"), compacted: ["snapshot 5"] },
  "0.4.0/stores/machine": { plain: ["machine command"], compacted: ["snapshot 6"] },
  "0.4.0/stores/ranges": {
    plain: ["journal 3", ...all("move", "probe freeze fetch load drop"), ...all("phase", "prepare decide resolve")],
    compacted: ["journal 3", "snapshot 4"],
  },
  "0.4.0/stores/interrupted": {
    plain: all("move", "probe freeze fetch load"),
    compacted: ["frozen range restored from a snapshot", "partly copied range restored from a snapshot"],
  },
  "0.4.0/stores/transactions": {
    plain: all("transaction", "writeV1 prepareV1 decide resolve close"),
    compacted: ["snapshot 4"],
  },
  "0.6.0/stores/etcd": {
    plain: ["journal 4", "etcd call 2", "renewal of sessions", "list of gateways"],
    compacted: ["journal 4", "snapshot 5"],
  },
  "0.6.0/stores/waiting": {
    plain: ["journal 4", "renewal of a lock", ...all("transaction", "write prepare")],
    compacted: ["journal 4", "snapshot 4"],
  },
};

const having = (file: string) => Object.keys(stores).filter((name) => existsSync(join(released, name, file)));
const toldAt = (name: string, path: string) =>
  linesOf(name, "told.jsonl").find(({ request }) => request[1] === path).response.json;

/** Returns, for each replica of the partitions, the state machines of the ranges in their order. */
const machinesOf = (groups) => {
  const partitions = groups.length === 1 ? groups : groups.slice(0, -1);
  return groups[0].map((_, replica) =>
    [...partitions.keys()].flatMap((range) => partitions.flatMap((engines) => engines[replica].machineOf(range) ?? [])),
  );
};

const asObject = (entries) => Object.fromEntries(entries.map(({ key, value }) => [key, textOf(value)]));
/** Reserved keys begin with a zero, so the scan starts after them. */
const contentOf = (machines) =>
  asObject(machines.flatMap((machine) => machine.read({ type: "scan", key: "\x01", limit: 1000 }).entries));
const acknowledged = (name: string) => linesOf(name, "history.jsonl").filter(({ type }) => type === "ok");
/** No two writes of a key overlap in these histories. */
const lastWrites = (name: string) => Object.fromEntries(acknowledged(name).map(({ key, value }) => [key, value]));

it("every store is listed", () => {
  expect(globSync("{formats,*/stores}/*/", { cwd: released }).sort()).toEqual(Object.keys(stores).sort());
});

it.each([
  ["0.2.0/journals/raft", ["journal 1"]],
  ["0.3.0/services/raft", ["journal 2", "snapshot 3", "call 1", "digest bare"]],
  ["partitions", ["journal 3"]],
])("%s, whose content other tests compare, contains %j", simulation, async (name, expected) => {
  const folder = folderWith();
  cpSync(join(released, name), folder, { recursive: true });
  gunzipJournals(folder);
  expect([...(await restore(folder)).encodings]).toEqual(expect.arrayContaining(expected));
});

describe.each(["plain", "compacted"] as const)("%s", simulation, (form) => {
  const unpacked = (name: string): string => {
    const folder = folderWith();
    unpack(join(released, name), form, folder);
    return folder;
  };
  const cache = {};
  const restored = (name: string) => (cache[name] ??= restore(unpacked(name)));

  it.each(Object.keys(stores))("%s contains its encodings", async (name) => {
    expect([...(await restored(name)).encodings]).toEqual(expect.arrayContaining(stores[name][form]));
  });

  // A frozen range can be read only after a running cluster has completed its move.
  it.each(having("told.jsonl").filter((name) => !name.endsWith("interrupted")))(
    "%s: every replica has the keys that were listed",
    async (name) => {
      const everything = { type: "range", prefix: "", from: "", to: null, limit: 1000, values: true };
      for (const machines of machinesOf((await restored(name)).groups)) {
        const entries = machines.flatMap((machine) => serviceOf(machine).find(everything).entries);
        expect(entries.map((entry) => ({ ...entry, value: textOf(entry.value) }))).toEqual(
          toldAt(name, "/v1/kv?limit=1000").entries,
        );
      }
    },
  );

  it.each([
    "formats/snapshot-1",
    "formats/snapshot-2",
    "formats/journal-5",
    "formats/journal-6",
    "formats/journal-7",
    "formats/curp-fast",
    "0.4.0/stores/swiftpaxos-fast",
  ])("%s: every replica has the acknowledged writes", async (name) => {
    for (const machines of machinesOf((await restored(name)).groups))
      expect(contentOf(machines)).toEqual(lastWrites(name));
  });

  it("journal-5: each replica remembers the first start of both others", async () => {
    const all = (await journalsIn(unpacked("formats/journal-5"))).journals.map(({ starts }) => starts);
    const firsts = all.map((starts) => starts.all[0].number);
    expect(new Set([0, ...firsts]).size).toBe(4);
    for (const [self, starts] of all.entries())
      expect(firsts.map((first, peer) => (peer === self ? first : starts.latestOf(peer).number))).toEqual(firsts);
  });

  it("journal-6: each replica remembers the origin and the progress of both others", async () => {
    const all = (await journalsIn(unpacked("formats/journal-6"))).journals.map(({ starts }) => starts);
    for (const [self, starts] of all.entries()) {
      const [first] = starts.all;
      expect(first.progress).toBeGreaterThan(0);
      for (const other of all.toSpliced(self, 1))
        expect(other.latestOf(self)).toEqual({ ...first, origin: first.number });
    }
  });

  it("full-etcd: the put that was refused stays refused, and the deleted key is outside the quota", async () => {
    const name = "0.4.0/stores/full-etcd";
    const [{ response }] = linesOf(name, "told.jsonl");
    const { status } = etcdOf((await restored(name)).groups[0][0].machine);
    expect(status).toMatchObject({ revision: response.revision, isFull: true, size: 300 + "accepted".length });
  });

  it("etcd's calls of version 2 have left the changes that clients read", async () => {
    const name = "0.6.0/stores/etcd";
    const { response } = linesOf(name, "told.jsonl").findLast(({ response: { found } }) => found !== undefined);
    const etcd = (await restored(name)).groups[0][0].machine.etcd;
    const bounds = { minModified: 0, maxModified: 0, minCreated: 0, maxCreated: 0 };
    const asked = { key: "\0", end: "\0", limit: 0, revision: 0, order: 0, target: 0, ...bounds };
    const { revision, found } = etcd.read({ type: "range", ...asked });
    expect([revision, etcd.status.compacted]).toEqual([response.revision, 4]);
    expect(found.map((each) => ({ ...each, value: textOf(each.value), lease: Number(each.lease) }))).toMatchObject(
      response.found,
    );
  });

  it("the list of gateways names the one that wrote the store", async () => {
    const { machine } = (await restored("0.6.0/stores/etcd")).groups[0][0];
    const roster = new Roster((operation) => Promise.resolve(machine.read(operation)));
    await roster.update((entries) => entries, 0);
    expect(roster.entries).toEqual([{ url: "http://127.0.0.1:23001", homes: [0] }]);
  });

  it("the sessions are in the generation that the gateway began", async () => {
    const spy = vi.spyOn(Generations.prototype, form === "plain" ? "apply" : "install");
    onTestFinished(() => spy.mockRestore());
    await restore(unpacked("0.6.0/stores/etcd"));
    expect(expiryIn(spy.mock.contexts.at(-1).expiry)).toBe(1);
  });

  it("ABD's registers have the acknowledged writes", async () => {
    const [record] = (await restored("0.4.0/stores/abd")).groups[0][0].compacted();
    expect(asObject(decode(abdRecords, record).registers)).toEqual(lastWrites("0.4.0/stores/abd"));
  });

  it.each(["0.4.0/stores/transactions", "0.6.0/stores/waiting"])(
    "%s: lists have exactly the appends that committed, in the order that readers saw",
    async (name) => {
      const lists = contentOf(machinesOf((await restored(name)).groups)[0]);
      const { append, r: reads } = Object.groupBy(
        acknowledged(name).flatMap(({ value }) => value),
        ([f]) => f,
      );
      const elements: string[] = Object.entries(lists).flatMap(([key, list]) =>
        list.match(/\S+ /g).map((each) => `${key} ${each}`),
      );
      expect(elements.sort()).toEqual(append.map(([, key, element]) => `${key} ${element}`).sort());
      expect(reads.filter(([, key, seen]) => seen !== null && !lists[key].startsWith(seen))).toEqual([]);
    },
  );

  it("a user's machine has the times and random numbers that it replied with", async () => {
    const name = "0.4.0/stores/machine";
    const { value } = (await restored(name)).groups[0][0].machine.read(operationOf(dice, [0, 0, "list"]));
    expect(replyIn(textOf(value))[1]).toEqual(toldAt(name, "/v1/machine"));
  });

  it.each([
    ["ranges", { owner: 0, epoch: 1, to: null, from: null }],
    ["interrupted", { owner: 1, epoch: 1, to: 0, from: null }],
  ])("%s: the manager knows how far the move has come", async (name, moved) => {
    const [manager] = (await restored(`0.4.0/stores/${name}`)).groups.at(-1);
    const { ranges } = decodeMap(manager.machine.read({ type: "get", key: mapKey }).value, 2);
    expect(ranges).toEqual([{ owner: 0, epoch: 0, to: null, from: null }, moved]);
  });

  it("interrupted: the open transaction still locks its key", async () => {
    const range = serviceOf((await restored("0.4.0/stores/interrupted")).groups[0][0].machineOf(0));
    expect(range.find({ type: "get", keys: ["alice"] }).attempts).toHaveLength(1);
  });
});
