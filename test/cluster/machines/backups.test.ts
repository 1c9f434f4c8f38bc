/** How a replica executes the calls of `paxbench snapshot`. */
import { fileURLToPath } from "node:url";
import { describe, expect, test } from "vitest";
import { Reader, Writer } from "../../../src/sdk/core/bytes.ts";
import { decode, encode } from "../../../src/sdk/core/codec.ts";
import { writeOperation } from "../../../src/sdk/core/operation.ts";
import { OutOfMemoryError } from "../../../src/sdk/core/thrown.ts";
import { deliverUntrusted } from "../../../src/cluster/engine/untrusted.ts";
import * as etcdCalls from "../../../src/cluster/machines/etcd/calls.ts";
import { backupAnswer, backupCall, operationOf } from "../../../src/cluster/machines/service/backup-calls.ts";
import { machineIn } from "../../../src/cluster/machines/service/backups.ts";
import { call, decodeLatest, reply, serviceKey } from "../../../src/cluster/machines/service/calls.ts";
import { rosterKey, ServiceMachine } from "../../../src/cluster/machines/service/machine.ts";
import * as machineCalls from "../../../src/cluster/machines/user/calls.ts";
import { replicated } from "../../../src/cluster/machines/user/replicated.ts";
import { readSnapshotFile } from "../../../src/extras/serve/backup/file.ts";
import dice from "../../released/0.4.0/stores/machine/dice.mjs";
import { simulation } from "../../support/kinds.ts";

const { bytesOf, textOf } = machineCalls;
const time = 1.8e15;

class Replica {
  constructor(create = () => new ServiceMachine()) {
    this.create = create;
    this.machine = create();
  }

  apply(operation) {
    const writer = new Writer();
    writeOperation(writer, operation);
    return this.machine.apply(new Reader(writer.bytes, 0, writer.length), { accessed() {} }).value;
  }

  call(steps, more = {}) {
    const value = encode(call, { store: 7, idempotency: null, conditions: [], steps, ...more });
    return decode(reply, this.apply({ type: "swap", key: serviceKey, value }));
  }

  put = (key, value, more) => this.call([{ type: "put", key, value: bytesOf(value) }], more);

  etcd(request) {
    const value = encode(etcdCalls.call, { version: 2, quota: 2 ** 20, requests: [request] });
    return decode(etcdCalls.reply, this.apply({ type: "swap", key: etcdCalls.etcdKey, value })).responses[0];
  }

  etcdPut = (key, value, lease = "0") => this.etcd({ type: "put", key, value: bytesOf(value), lease });
  roll = (command) => machineCalls.replyIn(textOf(this.apply(machineCalls.operationOf(dice, [1, 2, command]))))[1];
  backupCall = (asked) => decode(backupAnswer, this.apply(operationOf(asked)));

  /** Executes the calls, and returns the types of their answers. */
  send = (calls) => calls.map((each) => this.backupCall(each).type);

  restore = (backup, more) => this.send(callsOf(backup, more)).at(-1);

  /** Continues from a snapshot, as a new member does. */
  reinstall() {
    const reader = new Reader(this.machine.backups.take());
    this.machine = this.create();
    this.machine.install(reader, reader.byte());
    this.machine.extension.install(reader);
  }

  get keys() {
    const { entries } = this.machine.extension.find({
      type: "range",
      prefix: "",
      from: "",
      to: null,
      limit: 99,
      values: true,
    });
    return entries.map(({ key, value, revision }) => `${key}=${textOf(value)}@${revision}`);
  }

  get parts() {
    return Buffer.from(this.machine.backups.take()).toString("latin1").split("\0backup/").length - 1;
  }

  etcdRead(revision = 0) {
    const bounds = { minModified: 0, maxModified: 0, minCreated: 0, maxCreated: 0, limit: 0, order: 0, target: 0 };
    const { found, name } = this.machine.etcd.read({ type: "range", key: "\0", end: "\0", revision, ...bounds });
    return name ?? found.map(({ key, value, modified }) => `${key}=${textOf(value)}@${modified}`);
  }
}

/** Returns three parts, and the call that installs them. */
const callsOf = (backup, { file = "f", ...more } = {}) => {
  const size = Math.ceil(backup.length / 3);
  return [
    ...[0, 1, 2].map((index) => ({
      type: "part",
      file,
      index,
      bytes: backup.subarray(index * size, (index + 1) * size),
    })),
    { type: "restore", file, parts: 3, store: 8, time, ...more },
  ];
};

const ifMatch = (store) => ({ conditions: [{ type: "oneOf", key: "a", cursors: [{ revision: 1, store }] }] });
const once = { idempotency: { key: "once", digest: "1:d" } };

const backupOf = (create) => {
  const source = new Replica(create);
  source.put("a", "1");
  source.put("b", "2", once);
  source.call([{ type: "publish", key: "news", value: bytesOf("m") }]);
  source.etcd({ type: "grant", id: "5", ttl: 60 });
  for (const [key, value] of ["x1", "x2", "y3"]) source.etcdPut(key, value);
  source.etcd({ type: "deleteRange", key: "y", end: "" });
  source.etcdPut("z", "4", "5");
  if (create !== undefined) source.roll(2);
  return source.machine.backups.take();
};

describe.each([
  ["at once", () => {}],
  ["after a snapshot", (replica) => replica.reinstall()],
])("a restored store, %s,", (_, prepare) => {
  const restored = () => {
    const target = new Replica();
    expect(target.restore(backupOf())).toBe("done");
    prepare(target);
    return target;
  };

  test("has the keys, revisions, topics and idempotency keys, under a new identity", () => {
    const target = restored();
    expect(target.keys).toEqual(["a=1@1", "b=2@2"]);
    expect(target.machine.extension.find({ type: "changes", after: 2 }).changes).toMatchObject([{ key: "news" }]);
    expect(decodeLatest(target.apply({ type: "get", key: serviceKey }))).toEqual({ revision: 3, store: 8 });
    expect(target.put("b", "2", once)).toMatchObject({ repeated: true, revision: 2, store: 8 });
    expect([7, 8].map((store) => target.put("a", "3", ifMatch(store)).type)).toEqual(["unmet", "done"]);
    expect(target.parts).toBe(0);
  });

  test("has etcd's keys, at a later revision up to which all is compacted", () => {
    const target = restored();
    const status = etcdCalls.decodeStatus(target.apply({ type: "get", key: etcdCalls.etcdKey }));
    expect(status).toEqual({ ...target.machine.etcd.status, revision: time, compacted: time });
    expect([target.etcdRead(), target.etcdRead(6)]).toEqual([["x=2@3", "z=4@6"], "compacted"]);
    expect(target.machine.etcd.recentEvents({ key: "\0", end: "\0", first: 7 })).toBeNull();
    expect(target.etcdPut("x", "5").revision).toBe(time + 1);
    expect(target.etcdRead(time)).toEqual(["x=2@3", "z=4@6"]);
  });

  test("has leases that a gateway of the former store cannot expire", () => {
    const target = restored();
    const [{ stamp }] = target.machine.etcd.leases(1e6);
    target.etcd({ type: "expire", id: "5", stamp: 1 });
    expect(target.etcdRead()).toHaveLength(2);
    target.etcd({ type: "expire", id: "5", stamp });
    expect(target.etcdRead()).toEqual(["x=2@3"]);
  });
});

test("etcd's revision jumps ahead even if the clock is behind", () => {
  const target = new Replica();
  target.restore(backupOf(), { time: 0 });
  expect(target.machine.etcd.status.revision).toBe(1e9 + 6);
});

test("what gateways have done in an empty store neither blocks a restore nor falls back", () => {
  const [source, target] = [new Replica(), new Replica()];
  source.apply({ type: "put", key: rosterKey, value: bytesOf("old") });
  target.apply({ type: "put", key: rosterKey, value: bytesOf("new") });
  target.call([]);
  for (let calls = 0; calls < 5; calls++) target.etcd({ type: "keepAlive", id: "1" });
  expect(target.restore(source.machine.backups.take())).toBe("done");
  expect([textOf(target.machine.reserved(rosterKey)), target.machine.etcd.status.position]).toEqual(["new", 6]);
  expect(target.put("a", "1").store).toBe(7);
});

describe.each([
  ["a key", (replica) => replica.put("c", "3"), 0],
  [
    "a key that is deleted again",
    (replica) => [replica.put("c", "3"), replica.call([{ type: "delete", key: "c" }])],
    0,
  ],
  ["a key of etcd", (replica) => replica.etcdPut("c", "3"), 0],
  ["a lease", (replica) => replica.etcd({ type: "grant", id: "1", ttl: 5 }), 0],
  ["a command of the machine", (replica) => replica.roll(1), 0],
  ["a key of a run", (replica) => replica.apply({ type: "put", key: "c", value: bytesOf("3") }), 3],
])("after %s", (_, write, partsLeft) => {
  test("a restore is refused, and changes nothing", () => {
    const target = new Replica(replicated(dice));
    write(target);
    const before = target.machine.backups.take();
    expect(new Set(target.send(callsOf(backupOf(target.create))))).toEqual(new Set(["notEmpty"]));
    expect(target.machine.backups.take()).toEqual(before);
  });

  test("a restore that has sent all its parts is refused, and they are discarded", () => {
    const target = new Replica(replicated(dice));
    const calls = callsOf(backupOf(target.create));
    target.send(calls.slice(0, 3));
    target.reinstall();
    write(target);
    expect([target.parts, target.send(calls.slice(3)), target.parts]).toEqual([partsLeft, ["notEmpty"], 0]);
    expect(target.keys).not.toContain("a=1@1");
  });
});

test.each([1, 2, 3])("a restore that ends after %i parts shows nothing, and can be repeated", (sent) => {
  const [target, backup] = [new Replica(), backupOf()];
  target.send(callsOf(backup).slice(0, sent));
  target.reinstall();
  expect([target.keys, target.parts]).toEqual([[], sent]);
  expect([target.restore(backup), target.keys]).toEqual(["done", ["a=1@1", "b=2@2"]]);
  target.reinstall();
  expect([target.restore(backup), target.restore(backup, { file: "g" })]).toEqual(["restoredBefore", "notEmpty"]);
});

test("of two simultaneous restores, the later one wins", () => {
  const target = new Replica();
  const [first, second] = [callsOf(new Replica().machine.backups.take(), { file: "g" }), callsOf(backupOf())];
  target.send([...first.slice(0, 2), second[0]]);
  expect([target.send(first.slice(2)), target.parts]).toEqual([["displaced", "displaced"], 1]);
  expect([target.send(second.slice(1)).at(-1), target.keys.length]).toEqual(["done", 2]);
});

test("a backup that was taken during a restore brings no parts along", () => {
  const [source, target] = [new Replica(), new Replica()];
  source.send(callsOf(backupOf()).slice(0, 2));
  expect([target.restore(source.machine.backups.take(), { file: "g" }), target.parts]).toEqual(["done", 0]);
});

test.each([
  ["is cut short", () => backupOf(replicated(dice)).subarray(0, -1), dice, /./],
  ["has no machine", backupOf, dice, /without --machine/],
  ["has another machine", () => backupOf(replicated(dice)), { ...dice, name: "cards" }, /of the machine dice/],
  [
    "makes the machine throw",
    () => backupOf(replicated(dice)),
    { ...dice, restore: (rolls) => (rolls.length > 0 ? rolls.a.b : rolls) },
    /restore failed/,
  ],
])("a backup that %s leaves the store empty", (_, backup, machine, reason) => {
  const target = new Replica(replicated(machine));
  const calls = callsOf(backup());
  target.send(calls.slice(0, 3));
  expect(target.backupCall(calls[3])).toEqual({ type: "invalid", reason: expect.stringMatching(reason) });
  expect([target.machine.isEmpty, target.parts, target.roll("list")]).toEqual([true, 0, { result: [] }]);
});

test.each([
  ["an array", () => new Uint8Array(2 ** 50)],
  ["a Buffer", () => Buffer.allocUnsafe(2 ** 50)],
])(
  "a replica that cannot allocate %s during a restore stops, also with a Byzantine protocol",
  simulation,
  (_, allocate) => {
    const target = new Replica(replicated({ ...dice, restore: (rolls) => (rolls.length > 0 ? allocate() : rolls) }));
    const replica = { onMessage: () => target.restore(backupOf(replicated(dice))) };
    const deliver = () =>
      deliverUntrusted({ messages: { read() {} } }, replica, 1, new Reader(bytesOf("")), {}, () => 0);
    expect(deliver).toThrow(OutOfMemoryError);
  },
);

test.each([
  ["keys of the service", (replica, key, value) => replica.put(key, value)],
  ["keys of etcd", (replica, key, value) => replica.etcdPut(key, value)],
  ["keys of a run", (replica, key, value) => replica.apply({ type: "put", key, value: bytesOf(value) })],
  ["parts", (replica, _, value, index) => replica.send([{ type: "part", file: "f", index, bytes: bytesOf(value) }])],
])("the size of a backup with %s is known beforehand, and its buffer need not grow", (_, write) => {
  const replica = new Replica();
  for (let index = 0; index < 20; index++) write(replica, `key ${index}`, "x".repeat(2000), index);
  const [estimate, backup] = [replica.machine.snapshotBytes(), replica.machine.backups.take()];
  expect(estimate / backup.length).toBeCloseTo(1, 1);
  expect(backup.buffer.byteLength).toBeLessThan(1.2 * backup.length);
});

test("a mark calls only its own listener, and changes nothing", () => {
  const replica = new Replica();
  const [before, called] = [replica.machine.backups.take(), []];
  for (const mark of [1, 2]) replica.machine.backups.onMarks.set(mark, () => called.push(mark));
  replica.send([{ type: "mark", mark: 2 }]);
  expect([called, replica.machine.backups.take()]).toEqual([[2], before]);
});

describe("version 1", () => {
  test("of a snapshot file has all that its store had", () => {
    const { backup } = readSnapshotFile(fileURLToPath(new URL("../../released/backups/1.snapshot", import.meta.url)));
    const target = new Replica(replicated(dice));
    expect([machineIn(backup), target.restore(backup)]).toEqual(["dice", "done"]);
    expect([target.keys, target.etcdRead()]).toEqual([
      ["a=1@1", "b=2@2"],
      ["x=2@3", "z=4@4"],
    ]);
    expect(target.machine.extension.find({ type: "changes", after: 2 }).changes).toMatchObject([{ key: "news" }]);
    expect(target.put("b", "3", once).type).toBe("keyReused");
    expect(target.machine.etcd.lease({ id: target.machine.etcd.leases(0)[0].id, withKeys: true }).keys).toEqual(["z"]);
    expect(target.roll("list").result).toMatchObject([{ numbers: { length: 2 } }]);
  });

  test("of the calls in journals keeps its meaning", () => {
    const stored = ["0005", "0101660202aabb", "0201660308e807"].map((hex) => new Uint8Array(Buffer.from(hex, "hex")));
    expect(stored.map((bytes) => decode(backupCall, bytes))).toEqual([
      { type: "mark", mark: 5 },
      { type: "part", file: "f", index: 2, bytes: Uint8Array.of(0xaa, 0xbb) },
      { type: "restore", file: "f", parts: 3, store: 8, time: 1000 },
    ]);
  });
});
