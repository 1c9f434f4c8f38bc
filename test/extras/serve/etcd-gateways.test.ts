/** Several gateways of etcd's API on one store, whose links the tests hold up and cut. */
import { setImmediate as turn } from "node:timers/promises";
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { encodeStatus } from "../../../src/cluster/machines/etcd/calls.ts";
import { EtcdState } from "../../../src/cluster/machines/etcd/state.ts";
import { deletionOf, Elections } from "../../../src/extras/serve/etcd/elections.ts";
import { RpcError } from "../../../src/extras/serve/etcd/errors.ts";
import { Feed } from "../../../src/extras/serve/etcd/feed.ts";
import { LeaseTimers } from "../../../src/extras/serve/etcd/leases.ts";
import { servicesOf } from "../../../src/extras/serve/etcd/services.ts";
import { EtcdStore } from "../../../src/extras/serve/etcd/store.ts";
import { WatchStream } from "../../../src/extras/serve/etcd/watch-stream.ts";
import { liveEnv } from "../../../src/extras/serve/gateway/env.ts";

/** The gateways' time passes only while a test lets it. */
const env = { ...liveEnv, now: () => Date.now(), sleep: (ms) => new Promise((resolve) => setTimeout(resolve, ms)) };
beforeEach(() => void vi.useFakeTimers({ toFake: ["Date", "setTimeout", "clearTimeout"] }));
afterEach(() => void vi.useRealTimers());

const until = async (holds) => {
  while (!holds()) await vi.advanceTimersByTimeAsync(10);
};

/** Lets time pass until the promise has settled. */
const eventually = async (promise) => {
  let isSettled = false;
  return (await Promise.all([promise.finally(() => (isSettled = true)), until(() => isSettled)]))[0];
};

const value = new Uint8Array(0);
const put = (key) => ({ type: "put", key, value, lease: "0", previous: false, keepsValue: false, keepsLease: false });

class Gateway {
  /** A gateway that is cut off gets no answers. */
  isCut = false;
  /** While this is set, calls wait here before they are executed, and reads of the status after it. */
  held = null;
  refused = 0;

  constructor(world, quota = 2 ** 30) {
    const submit = async (call) => {
      if (this.isCut) return (this.refused++, null);
      const status = encodeStatus(world.state.status);
      if (this.held !== null) await new Promise((resolve) => this.held.push(resolve));
      return { value: call === null ? status : world.state.execute(call) };
    };
    const ask = async (query, { revision = 0 }) => {
      while (!this.isCut && world.state.status.revision < revision) await turn();
      return this.isCut ? (this.refused++, null) : world.state.answer(query);
    };
    this.store = new EtcdStore({ submit, ask }, { quota, timeout: 60_000 }, env);
    this.feed = new Feed(this.store);
    this.elections = new Elections(this.store, this.feed);
    onTestFinished(() => void (this.isCut = true));
  }

  release() {
    for (const resolve of this.held) resolve();
    this.held = null;
  }

  lock(lease) {
    const controller = new AbortController();
    const call = { isHeld: false, cancel: () => controller.abort(new RpcError("cancelled", "cancelled")) };
    call.ended = this.elections.campaign("lock", lease, value, controller.signal).then(
      () => (call.isHeld = true),
      (error) => error.message,
    );
    return call;
  }

  watch(start, key = "a", end = "z") {
    const responses = [];
    const outlet = { send: (each) => responses.push(each), takes: () => true, drained: () => turn(), fail() {} };
    const shared = {
      store: this.store,
      feed: this.feed,
      header: (revision) => revision,
      used: { watches: 0, bytes: 0 },
    };
    const stream = new WatchStream(shared, outlet);
    const request = (fields) => stream.request({ create: null, cancel: null, progress: null, ...fields });
    onTestFinished(() => stream.close());
    return {
      responses,
      outlet,
      request,
      created: request({ create: { key: Buffer.from(key), end: Buffer.from(end), start, id: 0, filters: [] } }),
      revisions: () => responses.flatMap(({ events = [] }) => events.map(({ change }) => change.modified)),
    };
  }

  timeLeases() {
    const stopped = new AbortController();
    const timers = new LeaseTimers(this.store);
    onTestFinished(() => stopped.abort());
    void timers.run(stopped.signal);
    return timers;
  }
}

const newWorld = async (ttl = 600) => {
  const world = { state: new EtcdState() };
  const [a, b] = [new Gateway(world), new Gateway(world)];
  for (const id of ["1", "2", "3"]) await b.store.write({ type: "grant", id, ttl: id === "1" ? ttl : 600 });
  const contenders = () => ["1", "2", "3"].filter((id) => world.state.lease({ id, withKeys: true })?.keys.length > 0);
  const write = async (...keys) => {
    for (const key of keys) await b.store.write(put(key));
  };
  const unlock = (lease) => b.store.write(deletionOf(`lock/${lease}`));
  return { world, a, b, contenders, write, unlock };
};

/** Lease 1 holds the lock. Lease 2 has cancelled its call at gateway `a`, whose clean-up is still on its way. */
const withLateCleanUp = async () => {
  const all = await newWorld();
  await all.b.lock("1").ended;
  const first = all.a.lock("2");
  await until(() => all.a.feed.revision > 0);
  all.a.held = [];
  first.cancel();
  await until(() => all.a.held.length > 0);
  return { ...all, cleanUp: () => (all.a.release(), first.ended) };
};

describe("a lock", () => {
  test("is not given to a call that was cancelled", async () => {
    const { contenders, cleanUp } = await withLateCleanUp();
    expect([await cleanUp(), contenders()]).toEqual(["cancelled", ["1"]]);
  });

  test("stays with a retry at another gateway when the first call cleans up late", async () => {
    const { b, contenders, unlock, cleanUp } = await withLateCleanUp();
    await unlock("1");
    expect(await b.lock("2").ended).toBe(true);
    await cleanUp();
    expect(contenders()).toEqual(["2"]);
  });

  test("is given to a retry that still waited when the first call cleaned up", async () => {
    const { b, contenders, unlock, cleanUp } = await withLateCleanUp();
    const retry = b.lock("2");
    await until(() => b.feed.revision > 0);
    await cleanUp();
    await unlock("1");
    expect([await retry.ended, contenders()]).toEqual([true, ["2"]]);
  });

  test("is not given to a waiter whose lease ended while its gateway was cut off", async () => {
    const { a, b, unlock } = await newWorld();
    await b.lock("1").ended;
    const waiter = a.lock("2");
    await until(() => a.feed.revision > 0);
    a.isCut = true;
    await b.store.write({ type: "revoke", id: "2" });
    await unlock("1");
    expect(await b.lock("3").ended).toBe(true);
    a.isCut = false;
    expect(await eventually(waiter.ended)).toBe("mutex: session is expired");
  });

  test("is refused while the waiting calls are too large, until one of them ends", async () => {
    const { a, b } = await newWorld();
    await b.lock("1").ended;
    const controller = new AbortController();
    const observer = a.elections.observe("x".repeat(2 ** 24), controller.signal).next();
    expect(await a.lock("1").ended).toBe("etcdserver: too many requests");
    controller.abort(new RpcError("cancelled", "cancelled"));
    await expect(observer).rejects.toThrow("cancelled");
    expect(await a.lock("1").ended).toBe(true);
  });

  test("passes on when its holder is cut off, but not before the lease's time", async () => {
    const { a, b, contenders } = await newWorld(1);
    await a.lock("1").ended;
    for (const gateway of [a, b]) gateway.timeLeases();
    const waiter = b.lock("2");
    await vi.advanceTimersByTimeAsync(600);
    const renewedAt = env.now();
    const { ttl } = await a.store.write({ type: "keepAlive", id: "1" });
    a.isCut = true;
    await eventually(waiter.ended);
    expect([ttl, waiter.isHeld]).toEqual([1, true]);
    expect(env.now() - renewedAt).toBeGreaterThanOrEqual(1000);
    a.isCut = false;
    expect([(await a.store.write({ type: "keepAlive", id: "1" })).ttl, contenders()]).toEqual([0, ["2"]]);
  });
});

test("observers are refused when their copies of the leader's value are too large together", async () => {
  const { a } = await newWorld();
  const { signal } = new AbortController();
  await a.elections.campaign("e", "1", new Uint8Array(2 ** 23), signal);
  await a.elections.observe("e", signal).next();
  await expect(a.elections.observe("e", signal).next()).rejects.toThrow("too many requests");
});

test("an observer of an election goes on after a compaction", async () => {
  const { a, b, write, unlock } = await newWorld();
  await b.lock("1").ended;
  const leaders = a.elections.observe("lock", new AbortController().signal);
  await leaders.next();
  await unlock("1");
  await b.lock("2").ended;
  await write("b");
  await b.store.write({ type: "compact", revision: 5 });
  expect((await leaders.next()).value.found.key).toBe("lock/2");
});

describe("a watch", () => {
  test("that is cut off resumes at another gateway, and also goes on by itself", async () => {
    const { a, b, write } = await newWorld();
    const first = a.watch(0);
    await first.created;
    await write("b", "~", "c");
    await until(() => first.revisions().length === 2);
    a.isCut = true;
    await write("d", "~", "e");
    const second = b.watch(first.responses.at(-1).header + 1);
    await write("f");
    await until(() => second.revisions().includes(8) && a.refused > 0);
    expect([first.revisions(), second.revisions()]).toEqual([
      [2, 4],
      [5, 7, 8],
    ]);
    a.isCut = false;
    await until(() => first.revisions().includes(8));
    expect(first.revisions()).toEqual([2, 4, 5, 7, 8]);
  });

  test("gets the events of its own range, whatever prefix that has in common with others", async () => {
    const { a, write } = await newWorld();
    const long = "p".repeat(200);
    const spans = [
      ["\0", "\0"],
      ["a/", "a0"],
      ["a", "a/b"],
      ["a/b", ""],
      [`${long}1`, `${long}2`],
    ];
    const watches = spans.map(([key, end]) => a.watch(0, key, end));
    await Promise.all(watches.map(({ created }) => created));
    await write("a", "a/a", "a/b", "a0", `${long}1x`, `${long}2`);
    await until(() => watches[0].revisions().includes(7));
    expect(watches.map(({ revisions }) => revisions().join(""))).toEqual(["234567", "34", "23", "4", "6"]);
  });

  test("shares its queries with others that are equally far behind, and many take turns", async () => {
    const { a, write } = await newWorld();
    await write("b");
    const query = vi.spyOn(a.store, "query");
    const watches = Array.from({ length: 100 }, (_, index) => a.watch(2, "a", `z${index % 50}`));
    await Promise.all(watches.map(({ created }) => created));
    a.isCut = true;
    await until(() => a.refused > 0);
    await turn();
    expect(query).toHaveBeenCalledTimes(16);
    a.isCut = false;
    await until(() => watches.every(({ revisions }) => revisions().length === 1));
    expect(query.mock.calls.filter(([, { first }]) => first === 2)).toHaveLength(50);
  });

  test("is not overtaken by compactions, but a new one cannot begin before them", async () => {
    const { a, b, write } = await newWorld();
    const running = a.watch(0);
    await running.created;
    a.isCut = true;
    await write("b", "~", "c", "d", "e");
    for (const revision of [4, 6]) await b.store.write({ type: "compact", revision });
    a.isCut = false;
    const late = a.watch(5);
    await until(() => running.responses.at(-1).canceled || running.revisions().includes(6));
    await until(() => late.responses.length > 1);
    expect([running.revisions(), late.responses[1]]).toMatchObject([
      [2, 4, 5, 6],
      { header: 0, canceled: true, compacted: 6 },
    ]);
  });

  test("is cancelled if it has missed many bytes that were compacted", async () => {
    const { a, b, write } = await newWorld();
    const [early, late] = [a.watch(0), a.watch(4)];
    await Promise.all([early.created, late.created]);
    a.isCut = true;
    for (const key of ["b", "c"]) await b.store.write({ ...put(key), value: new Uint8Array(2 ** 21) });
    await write("d");
    await b.store.write({ type: "compact", revision: 4 });
    a.isCut = false;
    await until(() => early.responses.length > 1 && late.responses.length > 1);
    expect([early.responses[1], late.revisions()]).toMatchObject([{ header: 0, canceled: true, compacted: 4 }, [4]]);
  });

  test("is told no progress before an event that it has got, or before its start", async () => {
    const { a, write } = await newWorld();
    const [watch, future] = [a.watch(0), a.watch(100)];
    await Promise.all([watch.created, future.created]);
    a.held = [];
    const asked = [watch, future].map(({ request }) => request({ progress: {} }));
    await write("b");
    await until(() => watch.revisions().length > 0);
    a.release();
    await Promise.all(asked);
    expect([watch.responses.at(-1), future.responses.length]).toEqual([{ header: 2, id: -1 }, 1]);
  });

  // Kubernetes infers this from the version 3.5.13.
  test.each([
    ["after the events that it has missed", "b", [[], [2], []]],
    ["although it has never had an event", "~", [[], []]],
  ])("that begins in the past is told the progress %s", async (_, key, expected) => {
    const { a, write } = await newWorld();
    await write(key, "~");
    const { request, responses } = a.watch(2);
    await request({ progress: {} });
    expect(responses.map(({ events = [] }) => events.map(({ change }) => change.modified))).toEqual(expected);
    expect(responses.at(-1)).toEqual({ header: 3, id: -1 });
    await write("~");
    await request({ progress: {} });
    expect(responses.at(-1)).toEqual({ header: 4, id: -1 });
  });

  test("works after the store was lost, although another waits for a revision of the old one", async () => {
    const { world, a, write } = await newWorld();
    await write("b", "c", "d");
    await a.watch(0).created;
    world.state = new EtcdState();
    await a.store.status();
    await a.watch(5).created;
    const watch = a.watch(0);
    await watch.created;
    await write("b");
    await until(() => watch.revisions().length > 0);
    expect(watch.revisions()).toEqual([2]);
  });
});

test("a gateway forgets the timers of revoked leases", async () => {
  const { a, b } = await newWorld();
  const ids = Array.from({ length: 1000 }, (_, index) => String(10 + index));
  await Promise.all(ids.map((id) => b.store.write({ type: "grant", id, ttl: 9000 })));
  const query = vi.spyOn(a.store, "query");
  const timers = a.timeLeases();
  await until(() => query.mock.settledResults[0]?.type === "fulfilled");
  await Promise.all(ids.map((id) => b.store.write({ type: "revoke", id })));
  // Without a timer, the answer comes from the given TTL.
  await until(() => timers.left({ id: "10", ttl: 1, stamp: 4 }) === 0);
  expect(timers.left({ id: "1", ttl: 1, stamp: 1 })).toBeGreaterThan(0);
});

test("a full store raises an alarm and fails the health check, until a client disarms it", async () => {
  const { store } = new Gateway({ state: new EtcdState() }, 100);
  const services = servicesOf(store, { header() {} });
  const [list, disarm] = [0, 2];
  const alarmsAndHealth = async (action) => [
    (await services.unary.Alarm({ action })).alarms.length,
    (await services.page("/health")).status,
  ];
  await expect(store.execute(put("a"))).rejects.toThrow("database space exceeded");
  await services.unary.Defragment({});
  expect(await alarmsAndHealth(list)).toEqual([1, 503]);
  expect(await alarmsAndHealth(disarm)).toEqual([1, 200]);
  expect(await alarmsAndHealth(list)).toEqual([0, 200]);
});
