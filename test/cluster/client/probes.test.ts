/** After a failover, clients return to a replica as soon as it serves, and no sooner. */
import { expect, test } from "vitest";
import abd from "../../../protocols/abd/index.ts";
import raft from "../../../protocols/raft/index.ts";
import { Client } from "../../../src/cluster/client/client.ts";
import { Probes } from "../../../src/cluster/client/probes.ts";
import { AdaptiveTimeout } from "../../../src/cluster/client/retries.ts";
import { Route } from "../../../src/cluster/client/route.ts";
import { second } from "../../../src/sdk/core/ids.ts";
import { simulateProtocol } from "../../../src/extras/testing/simulation.ts";
import { simulation } from "../../support/kinds.ts";

const timeout = 2 * second;
const done = { ok: true, value: null };
const [write, read] = [
  { type: "delete", key: "k" },
  { type: "get", key: "k" },
];

/** Returns a client whose write has timed out at replica 0. `ask` completes an operation, and returns who got it. */
const failedOver = (prepare = (_route: Route) => {}) => {
  const asked = [];
  const retries = new AdaptiveTimeout(timeout);
  retries.replied(0, 0);
  const probes = new Probes({ registers: false, commutative: false, learner: null }, timeout, retries);
  const route = new Route([0, 1, 2], undefined, probes, retries);
  prepare(route);
  const host = {
    readObservers: [{ by: "local", join: () => 0, began() {} }],
    reachable: () => true,
    send: (to) => void asked.push(to),
    setTimer() {},
    clearTimer() {},
    completed() {},
    failed: () => expect.unreachable("a request has failed"),
  };
  const client = new Client(7, route, null, timeout, host);
  const ask = (operation, seconds, timesOut = false) => {
    const end = seconds * second + (timesOut ? timeout : 0);
    client.submit(operation, seconds * second);
    if (timesOut) client.timer(end);
    client.reply(client.sequence, done, end);
    return asked.splice(0);
  };
  ask(write, 0, true);
  return {
    client,
    ask,
    answerProbe: (isServed, seconds) => probes.onReply(0, 7, client.sequence, isServed, seconds * second),
  };
};

test("a silent replica gets a copy twice a second, and no client waits for it again", () => {
  const { ask } = failedOver();
  expect([2, 2.4, 2.5, 100].map((at) => ask(write, at))).toEqual([[1, 0], [1], [1, 0], [1, 0]]);
});

test.each([
  ["a result", true, 2.1, 0],
  ["a rejection", false, 2.1, 1],
  ["a result that is later than the timeout", true, 4.1, 1],
])("the replica that a client asks after %s of a probe", (_, isServed, at, replica) => {
  const { ask, answerProbe } = failedOver();
  ask(write, 2.01);
  answerProbe(isServed, at);
  expect(ask(write, at)[0]).toBe(replica);
});

test("a local read is no probe after a write has timed out", () => {
  expect(failedOver().ask(read, 2)).toEqual([1]);
});

test("a sticky client stays", () => {
  expect(failedOver((route) => (route.sticky = "all")).ask(write, 2)).toEqual([0]);
});

test("a rejected request stays open if its copy may take effect", () => {
  const { client } = failedOver();
  client.submit(write, timeout);
  client.giveUp();
  client.reply(1, null, timeout);
  expect(client.busy).toBe(true);
});

test("a hint gets one second chance", () => {
  const { ask } = failedOver((route) => route.setHint({ epoch: 1, writes: 0, reads: 2 }));
  expect([ask(write, 2, true), ask(write, 4), ask(write, 5)]).toEqual([[0, 1], [1], [1]]);
});

test.each([raft, abd])(
  "$name has its throughput back within 3 s of the end of an isolation",
  simulation,
  (protocol) => {
    const steps = [
      { at: second, fault: { type: "isolate", replica: 0 } },
      { at: 4 * second, fault: { type: "heal" } },
    ];
    const { recorder, violations } = simulateProtocol(protocol, {
      clientsPerSite: 1,
      conflict: 0,
      duration: 7 * second,
      scenario: { name: "isolated", steps },
    });
    const inSecond = (from) => recorder.timeline.slice(10 * from, 10 * from + 10).reduce((sum, each) => sum + each);
    expect(violations).toEqual([]);
    expect(inSecond(6)).toBeGreaterThan(0.95 * inSecond(0));
  },
);
