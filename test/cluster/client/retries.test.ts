/** When a load's clients repeat a request, where they go afterwards, and what they count. */
import { millisecond, second } from "paxbench";
import { simulateProtocol } from "paxbench/testing";
import { describe, expect, test } from "vitest";
import { runDefaults } from "../../../src/bench/plan/state/flags.ts";
import { planOf } from "../../../src/bench/plan/plan.ts";
import { csvOf } from "../../../src/bench/result/result-csv.ts";
import { Client } from "../../../src/cluster/client/client.ts";
import { Probes } from "../../../src/cluster/client/probes.ts";
import { AdaptiveTimeout } from "../../../src/cluster/client/retries.ts";
import { Route } from "../../../src/cluster/client/route.ts";
import { evenTopology } from "../../../src/cluster/network/topology.ts";
import { createSequencer } from "../../hosts/sim/sequencer.ts";
import { simulation } from "../../support/kinds.ts";
import { simulatedResult } from "../../support/simulated-result.ts";

const timeout = 2 * second;
const done = { ok: true, value: null };
const write = { type: "delete", key: "k" };

describe("the timeout", () => {
  // Each reply is a pair of seconds: how long it took, and when it came.
  test.each([
    ["is four times the least before any reply", [], 8],
    ["is the least after a fast reply", [[0.5, 1]], 2],
    ["is four times a slow reply", [[3, 3]], 12],
    [
      "stays while that reply is recent",
      [
        [3, 3],
        [0.1, 8.9],
      ],
      12,
    ],
    [
      "falls with the first reply after that",
      [
        [3, 3],
        [0.1, 9],
      ],
      2,
    ],
    [
      "then follows the slowest reply that is still recent",
      [
        [3, 3],
        [2.5, 8],
        [1, 8.5],
        [0.1, 9],
      ],
      10,
    ],
    [
      "rises at once",
      [
        [1, 1],
        [2, 2],
      ],
      8,
    ],
  ])("%s", (_, replies, seconds) => {
    const retries = new AdaptiveTimeout(timeout);
    for (const [waited, at] of replies) retries.replied(waited * second, at * second);
    expect(retries.remaining(0)).toBe(seconds * second);
  });

  test("of a site follows the other sites only until its own first reply", () => {
    const all = new AdaptiveTimeout(timeout);
    const [near, far] = [new AdaptiveTimeout(timeout, all), new AdaptiveTimeout(timeout, all)];
    far.replied(3 * second, 3 * second);
    expect(near.remaining(0)).toBe(12 * second);
    near.replied(millisecond, 3 * second);
    expect([near.remaining(0), far.remaining(0)]).toEqual([timeout, 12 * second]);
  });

  test.each([
    [false, timeout],
    [true, 12 * second],
  ])(
    "of a silent site forgets a slow reply when others get fast ones, unless an old case keeps it: %s",
    (keeps, left) => {
      const all = new AdaptiveTimeout(timeout);
      const [silent, served] = [new AdaptiveTimeout(timeout, all, keeps), new AdaptiveTimeout(timeout, all, keeps)];
      silent.replied(3 * second, 3 * second);
      served.replied(second, 9 * second);
      expect(silent.remaining(0)).toBe(12 * second);
      served.replied(millisecond, 9 * second);
      expect(silent.remaining(0)).toBe(left);
    },
  );
});

/** Returns two sessions of a client whose latest reply took `slowest`. `take` returns what they have sent and counted. */
const sessions = (slowest = 0, hasProbes = true) => {
  const events = [];
  const retries = new AdaptiveTimeout(timeout);
  retries.replied(slowest, 0);
  const group = { registers: false, commutative: false, learner: null };
  const route = new Route([0, 1, 2], undefined, hasProbes ? new Probes(group, timeout, retries) : null, retries);
  const host = {
    reachable: () => true,
    send: (to) => void events.push(to),
    counted: (event) => void events.push(event),
    setTimer() {},
    clearTimer() {},
    completed() {},
  };
  const [client, other] = [0, 1].map((number) => new Client(number, route, null, timeout, host));
  client.submit(write, 0);
  events.length = 0;
  return { client, other, take: () => events.splice(0) };
};

const answer = (client, from, now) => client.reply(client.sequence, done, now, undefined, 0, 0, from);

describe("a client", () => {
  test("repeats its request only after four times the slowest reply", () => {
    const { client, take } = sessions(second);
    client.timer(timeout);
    expect(take()).toEqual([]);
    client.timer(4 * second);
    expect(take()).toEqual(["timeouts", 1]);
  });

  test("counts its timeout from a broken connection, if that has moved the request", () => {
    const { client, take } = sessions(second);
    client.disconnected(0, 3 * second);
    take();
    client.timer(5 * second);
    expect(take()).toEqual([]);
  });

  test("does not move new requests to a replica that has not answered", () => {
    const { client, other, take } = sessions();
    client.timer(timeout);
    other.submit(write, timeout);
    expect(take()).toEqual(["timeouts", 1, 0]);
  });

  test.each([
    [0, false],
    [1, true],
    [2, true],
  ])("goes on with replica %i if that answers after two timeouts", (from, neededRepeat) => {
    const { client, take } = sessions();
    for (const at of [timeout, 2 * timeout]) client.timer(at);
    answer(client, from, 2 * timeout);
    expect(client.neededRepeat).toBe(neededRepeat);
    take();
    client.submit(write, 2 * timeout);
    expect([take()[0], client.neededRepeat]).toEqual([from, false]);
  });

  test("goes on with the replica that answers after a rejection, for which it has not waited", () => {
    const { client, take } = sessions(second);
    client.reply(0, null, 10);
    client.timer(10_010);
    answer(client, 1, 10_020);
    expect([take(), client.neededRepeat]).toEqual([["rejections", 1], false]);
    client.submit(write, 10_020);
    expect(take()[0]).toBe(1);
  });

  test("repeats a request where another session has been answered meanwhile", () => {
    const { client, other, take } = sessions();
    client.timer(timeout);
    other.submit(write, 1.5 * timeout);
    client.timer(2 * timeout);
    answer(client, 2, 2 * timeout);
    take();
    other.timer(2.5 * timeout);
    expect(take()).toEqual(["timeouts", 2]);
  });

  test("moves on after it has given a write up instead of repeating it", () => {
    const { client, take } = sessions(0, false);
    client.timer(timeout);
    client.abandon(timeout);
    take();
    client.submit(write, timeout);
    expect(take()).toEqual([1]);
  });
});

test("rejections are counted, and are no timeouts", simulation, () => {
  const sequencer = createSequencer("none");
  const create = (env, effects, options) => {
    const replica = sequencer.create(env, effects, options);
    if (env.self === 1) replica.onRequest = (command) => effects.reject(command);
    return replica;
  };
  const run = { topology: evenTopology(3, 20), clientsPerSite: 1, warmup: 0, duration: second };
  const { recorder } = simulateProtocol({ ...sequencer, create }, run);
  expect(recorder.counts).toMatchObject({ rejections: 1, timeouts: 0 });
});

const resultOf = async (flags) =>
  simulatedResult(
    await planOf({ ...runDefaults, protocol: ["raft"], transport: "sim", set: [], ...flags }, process.cwd()),
  );

describe("an overloaded cluster", simulation, () => {
  const overload = { costs: "chain-osdi04", clients: "60" };

  test.each([
    ["alone", {}],
    ["after a follower's crash", { scenario: "follower-crash" }],
    ["after its leader's crash", { scenario: "leader-crash", duration: "20s" }],
    ["with partitions", { partitions: "2", clients: "120" }],
    ["with transactions", { set: ["transactions=on"] }],
  ])("has the throughput that it has without timeouts, %s", async (_, { set = [], ...flags }) => {
    const run = await resultOf({ ...overload, ...flags, set });
    const without = await resultOf({ ...overload, ...flags, set: [...set, "requestTimeout=600000"] });
    expect(run.latencyMs.response.p99).toBeGreaterThan(2000);
    expect([run.timeouts, run.throughputOpsPerSec]).toEqual([0, without.throughputOpsPerSec]);
  });
});

test("only the site of an isolated leader waits for its timeout, and the result says so", simulation, async () => {
  const run = await resultOf({ topology: "even-20ms", clients: "1", scenario: "leader-isolated", duration: "8s" });
  expect(run.sites.map(({ maxIncludesTimeout = false }) => maxIncludesTimeout)).toEqual(
    run.sites.map((_, at) => at === 0),
  );
  expect([run.timeouts, run.rejections]).toEqual([1, 0]);
  expect(csvOf([run], [])).toMatch(/,timeouts,rejections\b/);
});

test("all clients have begun when a short warm-up ends", simulation, async () => {
  const short = await resultOf({ clients: "2", warmup: "10ms", duration: "20ms" });
  const long = await resultOf({ clients: "2", warmup: "110ms", duration: "20ms" });
  expect(short.throughputOpsPerSec / long.throughputOpsPerSec).toBeCloseTo(1, 1);
});
