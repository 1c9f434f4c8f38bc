/** What replicas keep for gateways is bounded, and requests still take effect once. Time is virtual. */
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { keptGenerations } from "../../../src/cluster/engine/generations.ts";
import { Shard } from "../../../src/cluster/engine/shard.ts";
import { EtcdState } from "../../../src/cluster/machines/etcd/state.ts";
import { createKvMachine } from "../../../src/cluster/machines/kv/machine.ts";
import { rangeOf } from "../../../src/extras/fuzz/etcd-load.ts";
import { EtcdStore } from "../../../src/extras/serve/etcd/store.ts";
import { Links } from "../../../src/extras/serve/gateway/links.ts";
import { generationLength } from "../../../src/extras/serve/gateway/renewals.ts";
import { Sessions } from "../../../src/extras/serve/gateway/sessions.ts";
import { Reader, Writer } from "../../../src/sdk/core/bytes.ts";
import { mebibyte } from "../../../src/sdk/core/option.ts";
import { createRandom } from "../../../src/sdk/core/random.ts";
import { writeRequest } from "../../../src/sdk/core/request.ts";
import { simulation } from "../../support/kinds.ts";

const lifetime = (keptGenerations + 1) * generationLength;
const pass = (time: number) => vi.advanceTimersByTimeAsync(time);
const append = { type: "append", key: "count", value: Uint8Array.of(1) };
const get = (key: string) => ({ type: "get", key });
const put = (key, bytes) => ({ type: "put", key, value: new Uint8Array(bytes), lease: "0", previous: false });

let random, gateways: Gateway[], replica: Replica;

class Replica {
  log = [];
  shard = new Shard(createKvMachine(), {
    replier: {
      respond(client, sequence, result) {
        for (const { links, hears } of gateways)
          if (hears) links.emit("received", 0, { type: "reply", group: 0, client, sequence, result });
      },
    },
    observer: { applied() {} },
    contention: null,
    progress: {},
  });

  execute(request, replies = true) {
    const writer = new Writer();
    writeRequest(writer, { ...request, exclusive: undefined });
    this.log.push(request);
    this.shard.executeAll(new Reader(writer.copy()), replies);
  }

  get sessions() {
    const writer = new Writer();
    this.shard.writeRest(writer);
    return writer.bytes.subarray(0, writer.length);
  }

  get count() {
    return this.shard.machine.read(get("count")).value?.length ?? 0;
  }
}

const envWith = (skew = 0) => ({
  now: () => Date.now(),
  timeOfDay: () => Date.now() + skew,
  after(delay, action: () => void) {
    const timer = setTimeout(action, delay);
    return () => clearTimeout(timer);
  },
  every: () => () => {},
  sleep: (delay) => new Promise((resolve) => setTimeout(resolve, delay)),
  soon: (action: () => void) => setTimeout(action),
  below: (limit) => Math.floor(random.unit() * limit),
  connect: () => ({ dial() {} }),
});

class Gateway {
  hears = true;
  isHeard = true;

  constructor(skew = 0) {
    this.links = new Links({ replicas: [{}], loads: [], spares: 0, initialLeader: 0 }, envWith(skew));
    this.links.send = (_, { request }) => this.isHeard && setTimeout(() => replica.execute(request), 1);
    this.sessions = new Sessions(this.links, 0, "log");
    gateways.push(this);
  }

  submit(operation, timeout = 500) {
    return this.sessions.submit(operation, 0, Date.now() + timeout);
  }

  /** Submits the operation so many times at once, and returns how many were answered. */
  async run(operation, length = 1) {
    const all = Promise.all(Array.from({ length }, () => this.submit(operation)));
    await pass(500);
    return (await all).filter((answered) => answered !== null).length;
  }

  connect(isUp: boolean) {
    this.hears = this.isHeard = isUp;
  }
}

beforeEach(() => {
  vi.useFakeTimers({ now: 1e12 });
  [random, gateways, replica] = [createRandom(1, "memory"), [], new Replica()];
});
afterEach(() => void vi.useRealTimers());

test(
  "gateways that come and go leave a bounded state, and late copies of their requests have no effect",
  simulation,
  async () => {
    const sizes = [];
    for (let start = 0; start < 2 * keptGenerations; start++) {
      const gateway = new Gateway();
      expect(await gateway.run(append, 10)).toBe(10);
      gateway.connect(false);
      sizes.push(new Reader(replica.sessions, 4).uint());
      await pass(generationLength);
    }
    expect(Math.max(...sizes)).toBe(10 * keptGenerations);
    replica.shard.installRest(new Reader(replica.sessions));
    for (const request of replica.log.splice(0)) replica.execute(request);
    expect(replica.count).toBe(20 * keptGenerations);
  },
);

test.each([0, 1e11, -1e11])(
  "sessions expire after a gateway whose clock is off by %i ms, and writes pass",
  simulation,
  async (skew) => {
    const [wrong, right] = [new Gateway(skew), new Gateway()];
    for (let round = 0; round < 2; round++, await pass(lifetime))
      expect([await wrong.run(append, 50), await right.run(append)]).toEqual([50, 1]);
    await wrong.run(append, 50);
    wrong.connect(false);
    await pass(lifetime);
    expect(replica.sessions.length).toBeLessThan(200);
  },
);

test("after a long cut, the open write has an unknown outcome, and all other requests pass", async () => {
  const [cut, other] = [new Gateway(), new Gateway()];
  for (const gateway of [cut, other]) await gateway.run(append);
  const open = [append, get("count")].map((operation) => cut.submit(operation, 2 * lifetime));
  cut.connect(false);
  await pass(lifetime);
  cut.connect(true);
  open.push(cut.submit(append, lifetime));
  await pass(2000);
  expect((await Promise.all(open)).map((answered) => answered?.result.ok)).toEqual([undefined, true, true]);
  expect(replica.count).toBe(4);
});

test("replicas have the same sessions in any order between renewals, and after any snapshot", async () => {
  const [all, other, lagging] = [[new Gateway(), new Gateway(), new Gateway()], new Replica(), new Replica()];
  for (let round = 0; round < 12; round++, await pass(random.below(2 * generationLength))) {
    all[2].connect(round < 3);
    for (const gateway of [...all, ...all]) await gateway.run(append, 1 + random.below(5));
    const unordered = [];
    const drain = () => unordered.splice(0).forEach((request) => other.execute(request, false));
    for (const request of replica.log.splice(0)) {
      if (request.exclusive) drain();
      unordered.splice(random.below(unordered.length + 1), 0, request);
      if (request.exclusive) drain();
    }
    drain();
    lagging.shard.installRest(new Reader(replica.sessions));
    expect([other.sessions, lagging.sessions]).toEqual([replica.sessions, replica.sessions]);
  }
});

test("long replies are released at once, and those that nobody has received are capped", simulation, async () => {
  const gateway = new Gateway();
  await gateway.run({ type: "put", key: "long", value: new Uint8Array(8 * mebibyte) });
  expect(await gateway.run(get("long"), 2)).toBe(2);
  expect(replica.sessions.length).toBeLessThan(200);
  gateway.hears = false;
  await gateway.run(get("long"), 10);
  await new Gateway().run(append);
  expect(Math.round(replica.sessions.length / mebibyte)).toBe(64);
});

test(
  "etcd's writes wait for room for their responses, and those that are refused have no effect",
  simulation,
  async () => {
    const [state, env] = [new EtcdState(), envWith()];
    let [kept, most] = [0, 0];
    const submit = async (call) => {
      const value = state.execute(call);
      most = Math.max(most, (kept += value.length));
      await env.sleep(100);
      kept -= value.length;
      return { value };
    };
    const store = new EtcdStore({ submit }, { quota: 2 ** 30, timeout: 250 }, env);
    void store.execute(put("long", mebibyte));
    const txn = { type: "txn", compare: [], success: [put("a", 0), rangeOf({ key: "long", end: "" })], failure: [] };
    const outcomes = Promise.allSettled(Array.from({ length: 30 }, () => store.execute(txn)));
    await pass(1000);
    const { fulfilled, rejected } = Object.groupBy(await outcomes, ({ status }) => status);
    expect([fulfilled.length, state.status.revision]).toEqual([24, 26]);
    expect(rejected.map(({ reason }) => reason.message)).toEqual(Array(6).fill("etcdserver: too many requests"));
    expect(most).toBeLessThan(16 * mebibyte);
  },
);
