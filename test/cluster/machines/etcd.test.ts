/** The state machine behind etcd's API. test/programs/etcd-api.test.ts compares its answers with those of a real etcd. */
import { createRandom } from "paxbench";
import { expect, test } from "vitest";
import { Reader, Writer } from "../../../src/sdk/core/bytes.ts";
import { decode, encode } from "../../../src/sdk/core/codec.ts";
import { writeOperation } from "../../../src/sdk/core/operation.ts";
import { call, callVersion, etcdKey, reply } from "../../../src/cluster/machines/etcd/calls.ts";
import { etcdOf, ServiceMachine } from "../../../src/cluster/machines/service/machine.ts";
import { seeds } from "../../support/seeds.ts";
import { simulation } from "../../support/kinds.ts";
import { sampled } from "../../support/wide.ts";

class Replica {
  machine = new ServiceMachine();
  quota = 2 ** 20;
  version = callVersion;

  run(request) {
    const writer = new Writer();
    writeOperation(writer, {
      type: "swap",
      key: etcdKey,
      value: encode(call, { version: this.version, quota: this.quota, requests: [request] }),
    });
    const { value } = this.machine.apply(new Reader(writer.bytes, 0, writer.length), { accessed() {} });
    return decode(reply, value).responses[0];
  }

  ask(name, asked) {
    return etcdOf(this.machine).answer({ name, asked }).found;
  }

  restart() {
    const [writer, format] = [new Writer(), this.machine.snapshotFormat];
    this.machine.snapshot(writer);
    this.machine = new ServiceMachine();
    this.machine.install(new Reader(writer.bytes, 0, writer.length), format);
  }
}

const put = (key, lease = "0", bytes = 1) => {
  return {
    type: "put",
    key,
    value: new Uint8Array(bytes),
    lease,
    previous: true,
    keepsValue: false,
    keepsLease: false,
  };
};
const remove = (key, end = "") => ({ type: "deleteRange", key, end, previous: true });
const txn = (...success) => ({ type: "txn", compare: [], success, failure: [] });
const everything = { key: "\0", end: "\0" };
const keysAt = (replica, revision) => {
  const bounds = { minModified: 0, maxModified: 0, minCreated: 0, maxCreated: 0 };
  return replica.ask("read", { type: "range", ...everything, limit: 0, revision, order: 0, target: 0, ...bounds })
    .found;
};

test("a lease expires only by its latest stamp, and takes its keys with it in one revision", () => {
  const replica = new Replica();
  for (const request of [{ type: "grant", id: "7", ttl: 5 }, put("b", "7"), put("a", "7"), put("c", "7"), put("c")])
    replica.run(request);
  const [{ stamp }] = replica.ask("leases", 0);
  replica.run({ type: "keepAlive", id: "7" });
  replica.restart();
  replica.run({ type: "expire", id: "7", stamp });
  expect(keysAt(replica, 0)).toHaveLength(3);
  replica.run({ type: "expire", id: "7", stamp: replica.ask("leases", stamp)[0].stamp });
  const { events } = replica.ask("events", { ...everything, first: 6 });
  expect(events.map(({ change }) => `${change.key} ${change.modified} ${change.version}`)).toEqual(["a 6 0", "b 6 0"]);
});

test("a late expiry does not end a new lease with the same ID", () => {
  const replica = new Replica();
  replica.run({ type: "grant", id: "7", ttl: 5 });
  const [{ stamp }] = replica.ask("leases", 0);
  replica.run({ type: "revoke", id: "7" });
  replica.restart();
  replica.run({ type: "grant", id: "7", ttl: 5 });
  replica.run({ type: "expire", id: "7", stamp });
  expect(replica.ask("leases", 0)).toHaveLength(1);
});

test("a full store refuses puts without effect, and takes them again after a deletion and a compaction", () => {
  const replica = new Replica();
  replica.run(put("a", "0", 600_000));
  expect(replica.run(txn(remove("a"), put("b", "0", 600_000)))).toEqual({ type: "error", name: "noSpace" });
  expect(keysAt(replica, 0).map(({ key }) => key)).toEqual(["a"]);
  replica.run({ type: "compact", revision: replica.run(remove("a")).revision });
  expect(replica.run(put("b", "0", 600_000))).toMatchObject({ type: "put", revision: 4 });
});

sampled(test, seeds(100), (_, index) => index < 30)(
  "snapshots change no answer, and compactions no later revision, seed %i",
  simulation,
  (seed) => {
    const random = createRandom(seed, "etcd");
    const [steady, restarted] = [new Replica(), new Replica()];
    const [states, changes] = [[], []];
    const key = () => "abcde"[random.below(5)];
    const id = () => String(1 + random.below(2));
    const draws = [
      () => put(key(), random.below(2) === 0 ? "0" : id()),
      () => put(key()),
      () => remove(key(), random.below(2) === 0 ? "" : key()),
      () => txn(put("a"), remove("b", "d"), put("e", id())),
      () => ({ type: "grant", id: id(), ttl: 5 }),
      () => ({ type: "revoke", id: id() }),
      () => ({ type: "compact", revision: random.below(states.length + 1) }),
    ];
    for (let step = 0; step < 150; step++) {
      const request = draws[random.below(draws.length)]();
      expect(restarted.run(request)).toEqual(steady.run(request));
      if (random.below(3) === 0) restarted.restart();
      const { status } = etcdOf(steady.machine);
      expect([etcdOf(restarted.machine).status, restarted.machine.etcd.digest()]).toEqual([
        status,
        steady.machine.etcd.digest(),
      ]);
      states[status.revision] ??= keysAt(steady, 0);
      const changesFrom = (first) => {
        if (first > status.revision) return [];
        const { events, last } = steady.ask("recentEvents", { ...everything, first });
        return [...events.map(({ change }) => change), ...changesFrom(last + 1)];
      };
      changes.push(...changesFrom((changes.at(-1)?.modified ?? 1) + 1));
      expect(changesFrom(1)).toEqual(changes);
      const past = status.compacted + random.below(status.revision - status.compacted + 1);
      if (past <= 1) continue;
      expect(keysAt(restarted, past)).toEqual(states[past]);
    }
    expect(etcdOf(steady.machine).status.compacted).toBeGreaterThan(1);
  },
);

test("deleting and compacting frees the quota, except for the calls in old journals", () => {
  const replica = Object.assign(new Replica(), { quota: 1000, version: undefined });
  for (const key of "abc") replica.run(put(key));
  const { revision } = replica.run(remove("a", "z"));
  replica.run({ type: "compact", revision });
  replica.restart();
  expect(replica.run(put("a"))).toEqual({ type: "error", name: "noSpace" });
  replica.version = callVersion;
  replica.run({ type: "disarm" });
  expect(etcdOf(replica.machine).status).toMatchObject({ size: 0, isFull: false });
  expect(replica.ask("events", { ...everything, first: revision }).events).toHaveLength(3);
  expect(["a", "b", "c", "d"].map((key) => replica.run(put(key)).type)).toEqual(["put", "put", "put", "error"]);
});
