/** Bursts of long reads, at a gateway and at a replica. */
import { expect, onTestFinished, test, vi } from "vitest";
import { call } from "../../../src/cluster/machines/etcd/calls.ts";
import { EtcdState } from "../../../src/cluster/machines/etcd/state.ts";
import { ServiceMachine } from "../../../src/cluster/machines/service/machine.ts";
import { EtcdStore } from "../../../src/extras/serve/etcd/store.ts";
import { decodeMessage } from "../../../src/hosts/runtime/node/gateway-codec.ts";
import { GatewayHandler } from "../../../src/hosts/runtime/node/gateway-handler.ts";
import { encode } from "../../../src/sdk/core/codec.ts";
import { simulation } from "../../support/kinds.ts";

const count = { type: "range", key: "k", end: "l", order: 0, target: 0, countOnly: true };
const tooMany = "etcdserver: too many requests";

/** Returns a function that reads with a request of that size. `takes` says how many ms an answer takes, or null to decline it. */
const newReader = (takes) => {
  let now = 0;
  const ask = async (query) => {
    const ms = takes();
    now += ms ?? 0;
    return ms === null ? null : new EtcdState().answer(query);
  };
  const env = { now: () => now, sleep: async (ms) => void (now += ms) };
  const store = new EtcdStore({ ask, submit: async () => ({ value: null }) }, { timeout: 10_000 }, env);
  return (bytes, reading) =>
    store.execute(count, bytes, reading).then(
      ({ type }) => type,
      ({ message }) => message,
    );
};

test("wide reads take turns, and are refused after half of the timeout", async () => {
  const read = newReader(() => 3000);
  expect(await Promise.all([read(3e6), read(3e6), read(3e6)])).toEqual(["range", "range", tooMany]);
});

test.each([
  [10, "range", 2],
  [Infinity, tooMany, 1],
])(
  "a declined read is asked again only when its client is ready, after %d polls",
  async (polls, outcome, questions) => {
    let asked = 0;
    const read = newReader(() => (asked++ === 0 ? null : 0));
    expect([await read(0, { isReady: () => polls-- <= 0 }), asked]).toEqual([outcome, questions]);
  },
);

test.each([
  ["a burst that fits is answered", 50, 0, [0, 50]],
  ["so is one that waits for the end of an outage", 50, 4000, [0, 50]],
  [
    "most of one that does not fit is refused in the first second",
    500,
    0,
    [expect.closeTo(350, -2), expect.closeTo(100, -1)],
  ],
])("at ten answers a second, %s", simulation, async (_, reads, outage, expected) => {
  vi.useFakeTimers({ now: 0 });
  onTestFinished(() => void vi.useRealTimers());
  let freeAt = outage;
  const ask = async (query) => (Date.now() < freeAt ? null : ((freeAt += 100), new EtcdState().answer(query)));
  const env = { now: () => Date.now(), sleep: (ms) => new Promise((resolve) => setTimeout(resolve, ms)) };
  const store = new EtcdStore({ ask, submit: async () => ({ value: null }) }, { timeout: 10_000 }, env);
  const [answers, refusals] = [[], []];
  for (let read = 0; read < reads; read++)
    store.execute(count).then(
      (answer) => answers.push(answer),
      ({ message }) => refusals.push(message),
    );
  await vi.advanceTimersByTimeAsync(1000);
  const early = refusals.length;
  await vi.advanceTimersByTimeAsync(10_000);
  expect([early, answers.length]).toEqual(expected);
  expect(refusals).toEqual(Array(reads - answers.length).fill(tooMany));
});

test("a replica answers only some long scans in one turn, but all short reads", simulation, () => {
  const machine = new ServiceMachine();
  const put = {
    type: "put",
    value: new Uint8Array(0),
    lease: "0",
    previous: false,
    keepsValue: false,
    keepsLease: false,
  };
  const requests = Array.from({ length: 1000 }, (_, index) => ({ ...put, key: `k${index}` }));
  machine.etcd = new EtcdState();
  machine.etcd.execute(encode(call, { quota: 2 ** 30, requests }));
  const counts = [];
  const frames = () => ({ length: 0, push: (bytes) => counts.push(decodeMessage(bytes).found?.found.count) });
  const handler = new GatewayHandler({ now: 0, frames }, { engines: [{ machineOf: () => machine }] });
  const turn = (...reads) => {
    for (const asked of reads)
      handler.take(0, { type: "question", etcd: { name: "read", asked }, position: 0, revision: 0 });
    handler.endTurn();
    return [...new Set(counts.splice(0))];
  };
  expect(turn(...Array.from({ length: 300 }, () => count), { ...count, key: "k99" })).toEqual([1000, undefined, 11]);
  expect(turn(count)).toEqual([1000]);
});
