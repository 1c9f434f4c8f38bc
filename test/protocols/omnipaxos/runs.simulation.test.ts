/** Whole runs in virtual time. */
// @module-tag simulation
import { defineWorkload, millisecond, second, type Micros } from "paxbench";
import { describe, expect, test } from "vitest";
import omnipaxos from "../../../protocols/omnipaxos/index.ts";
import type { MessageOf } from "../../../protocols/omnipaxos/messages.ts";
import { Reader } from "../../../src/sdk/core/bytes.ts";
import { readFrame } from "../../../src/cluster/engine/frames.ts";
import type { Fault, Scenario } from "../../../src/cluster/faults/scenario.ts";
import { evenTopology, simulateProtocol, traceOf, type TestRun } from "paxbench/testing";
import { seeds } from "../../support/seeds.ts";

const electionTimeout = 100;
const options = { electionTimeout: String(electionTimeout) };

const scenario = (...steps: readonly (readonly [at: Micros, fault: Fault])[]): Scenario => ({
  name: "test",
  summary: "",
  steps: steps.map(([at, fault]) => ({ at, fault })),
});

const faults: Readonly<Record<string, (replicas: number) => Scenario | null>> = {
  "no faults": () => null,
  "the leader crashes and restarts": () =>
    scenario(
      [300 * millisecond, { type: "crash", replica: "leader" }],
      [900 * millisecond, { type: "restart", replica: "all" }],
    ),
  "the leader restarts within a round": () =>
    scenario(
      [300 * millisecond, { type: "crash", replica: "leader" }],
      [310 * millisecond, { type: "restart", replica: "all" }],
    ),
  "the leader and a follower cannot reach each other for a second": () =>
    scenario(
      [300 * millisecond, { type: "cut", from: 0, to: 1 }],
      [300 * millisecond, { type: "cut", from: 1, to: 0 }],
      [1300 * millisecond, { type: "heal" }],
    ),
  "all crash and restart": (replicas) =>
    scenario(
      ...Array.from({ length: replicas }, (_, replica) => [300 * millisecond, { type: "crash", replica }] as const),
      [500 * millisecond, { type: "restart", replica: "all" }],
    ),
};

describe("agreement, progress and equal execution", () => {
  for (const [name, given] of Object.entries(faults)) {
    for (const replicas of [3, 5, 7]) {
      test.each(seeds(3))(`${replicas} replicas, ${name}, seed %i`, (seed) => {
        const run: TestRun = { replicas, seed, options, jitter: 5 * millisecond, sync: 500, scenario: given(replicas) };
        const { violations, unknown, executedCommands, recorder } = simulateProtocol(omnipaxos, run);
        expect(violations).toEqual([]);
        expect(unknown).toBe(0);
        expect(new Set(executedCommands).size).toBe(1);
        expect(recorder.counts.completed).toBeGreaterThan(40);
        // Rounds are not aligned: who raises its ballot first may lead until a higher one of the same n is heard.
        expect(recorder.counts.leaderChanges).toBeGreaterThanOrEqual(run.scenario === null ? 0 : 1);
        expect(recorder.counts.leaderChanges).toBeLessThanOrEqual(run.scenario === null ? 0 : 2);
      });
    }
  }
});

test("a replica that missed some 100,000 commands leads within six rounds of the crash of the old leader", () => {
  const leaders: number[] = [];
  const { violations, unknown, recorder } = simulateProtocol(
    omnipaxos,
    {
      options,
      topology: evenTopology(3, 50),
      clientsPerSite: 400,
      conflict: 0,
      batch: 1,
      duration: 8 * second,
      requestTimeout: electionTimeout * millisecond,
      scenario: scenario(
        [0, { type: "isolate", replica: 2 }],
        [6 * second, { type: "heal" }],
        [6.05 * second, { type: "crash", replica: "leader" }],
        [7.5 * second, { type: "restart", replica: "all" }],
      ),
    },
    { led: (_now, replica) => void leaders.push(replica) },
  );
  expect({ violations, unknown }).toEqual({ violations: [], unknown: 0 });
  expect(leaders[1]).toBe(2);
  expect(recorder.counts.longestStall).toBeLessThan(6 * electionTimeout * millisecond);
});

test("a new leader is sent what it lacks once, by all who have it, and keeps its place meanwhile", () => {
  const value = new Uint8Array(20_000);
  const workload = defineWorkload({
    name: "large",
    summary: "large values",
    source: "this test",
    options: {},
    create: ({ client }) => ({
      next: () => ({ operation: { type: "put", key: `k${client}`, value }, shared: true }),
    }),
  });
  const back = 3 * second;
  const leaders: number[] = [];
  const donors = new Set<number>();
  const slots: number[] = [];
  const { violations, failed } = simulateProtocol(
    omnipaxos,
    {
      workload,
      replicas: 5,
      topology: { ...evenTopology(5, 20), mbps: Array.from({ length: 5 }, () => [16, 16, 16, 16, 16]) },
      clientsPerSite: 1,
      think: second / 10,
      duration: 8 * second,
      scenario: scenario(
        [0, { type: "isolate", replica: 4 }],
        [back, { type: "heal" }],
        [back, { type: "crash", replica: "leader" }],
        [7.5 * second, { type: "restart", replica: "all" }],
      ),
    },
    {
      led: (_now, replica) => void leaders.push(replica),
      sent(_now, from, to, frame) {
        const message = readFrame(omnipaxos, new Reader(frame));
        if (message.type !== "part" || to !== 4) return;
        const part = message as MessageOf<"part">;
        donors.add(from);
        slots.push(...part.commands.map((_, i) => part.from + i));
      },
    },
  );
  expect({ violations, failed }).toEqual({ violations: [], failed: 0 });
  expect(leaders).toEqual([0, 4]);
  expect(donors).toEqual(new Set([1, 2, 3]));
  expect(slots.length).toBeGreaterThan(50);
  expect(new Set(slots).size).toBe(slots.length);
});

test("a new leader is there within four rounds of the crash of the old one", () => {
  const run: TestRun = {
    replicas: 5,
    options,
    requestTimeout: (electionTimeout * millisecond) / 2,
    scenario: scenario(
      [500 * millisecond, { type: "crash", replica: "leader" }],
      [1500 * millisecond, { type: "restart", replica: "all" }],
    ),
  };
  const { recorder } = simulateProtocol(omnipaxos, run);
  expect(recorder.counts.longestStall).toBeLessThan(4 * electionTimeout * millisecond);
});

/** When replica 0's prepare phase ended. */
const firstLed = (run: TestRun): Micros => {
  const led: Micros[] = [];
  simulateProtocol(
    omnipaxos,
    { topology: evenTopology(3, 400), warmup: 2 * second, duration: second, ...run },
    {
      sent(now, from, _to, frame) {
        if (from === 0 && readFrame(omnipaxos, new Reader(frame)).type === "acceptSync") led.push(now);
      },
    },
  );
  return led[0]!;
};

test("a leader is there after two round trips, long before the first round would end", () => {
  expect(firstLed({})).toBe(800 * millisecond);
});

test("a round is durable at the leader before its prepare leaves, and at a follower before its promise does", () => {
  expect(firstLed({ sync: 100 * millisecond })).toBe(1000 * millisecond);
});

test.each([1, 3])("%i replicas: no acceptance counts before it is durable, the leader's own neither", (replicas) => {
  const sync = 50 * millisecond;
  const { recorder, unknown } = simulateProtocol(omnipaxos, { replicas, sync, clientsPerSite: 1 });
  const median = recorder.histogram("response", 0).getValueAtPercentile(50);
  expect(unknown).toBe(0);
  expect(median).toBeGreaterThan(0.99 * (sync + (replicas === 1 ? 0 : 20 * millisecond)));
});

test("the story of a start and one command", () => {
  const lines = traceOf(omnipaxos, { clientsPerSite: 1, topology: evenTopology(3, 2) }, 44);
  expect(lines).toMatchInlineSnapshot(`
    [
      "0 0→1 prepareRequest {}",
      "0 0→2 prepareRequest {}",
      "0 0→1 heartbeat {"round":1,"configuration":0,"quorumConnected":true}",
      "0 0→2 heartbeat {"round":1,"configuration":0,"quorumConnected":true}",
      "0 1→0 prepareRequest {}",
      "0 1→2 prepareRequest {}",
      "0 1→0 heartbeat {"round":1,"configuration":0,"quorumConnected":true}",
      "0 1→2 heartbeat {"round":1,"configuration":0,"quorumConnected":true}",
      "0 2→0 prepareRequest {}",
      "0 2→1 prepareRequest {}",
      "0 2→0 heartbeat {"round":1,"configuration":0,"quorumConnected":true}",
      "0 2→1 heartbeat {"round":1,"configuration":0,"quorumConnected":true}",
      "1000 1→0 heartbeatReply {"round":1,"ballot":33,"quorumConnected":true,"lostLeader":0}",
      "1000 2→0 heartbeatReply {"round":1,"ballot":34,"quorumConnected":true,"lostLeader":0}",
      "1000 0→1 heartbeatReply {"round":1,"ballot":64,"quorumConnected":true,"lostLeader":0}",
      "1000 2→1 heartbeatReply {"round":1,"ballot":34,"quorumConnected":true,"lostLeader":0}",
      "1000 0→2 heartbeatReply {"round":1,"ballot":64,"quorumConnected":true,"lostLeader":0}",
      "1000 1→2 heartbeatReply {"round":1,"ballot":33,"quorumConnected":true,"lostLeader":0}",
      "2000 0→1 prepare {"ballot":64,"acceptedRound":0,"length":0,"decided":0}",
      "2000 0→2 prepare {"ballot":64,"acceptedRound":0,"length":0,"decided":0}",
      "2000 0→1 heartbeat {"round":2,"configuration":0,"quorumConnected":true}",
      "2000 0→2 heartbeat {"round":2,"configuration":0,"quorumConnected":true}",
      "2000 1→0 heartbeat {"round":2,"configuration":0,"quorumConnected":true}",
      "2000 1→2 heartbeat {"round":2,"configuration":0,"quorumConnected":true}",
      "2000 2→0 heartbeat {"round":2,"configuration":0,"quorumConnected":true}",
      "2000 2→1 heartbeat {"round":2,"configuration":0,"quorumConnected":true}",
      "3000 1→0 promise {"ballot":64,"acceptedRound":0,"length":0,"decided":0,"trimmed":0,"suffix":[]}",
      "3000 2→0 promise {"ballot":64,"acceptedRound":0,"length":0,"decided":0,"trimmed":0,"suffix":[]}",
      "3000 1→0 heartbeatReply {"round":2,"ballot":33,"quorumConnected":true,"lostLeader":0}",
      "3000 2→0 heartbeatReply {"round":2,"ballot":34,"quorumConnected":true,"lostLeader":0}",
      "3000 0→1 heartbeatReply {"round":2,"ballot":64,"quorumConnected":true,"lostLeader":0}",
      "3000 2→1 heartbeatReply {"round":2,"ballot":34,"quorumConnected":true,"lostLeader":0}",
      "3000 0→2 heartbeatReply {"round":2,"ballot":64,"quorumConnected":true,"lostLeader":0}",
      "3000 1→2 heartbeatReply {"round":2,"ballot":33,"quorumConnected":true,"lostLeader":0}",
      "4000 0→1 acceptSync {"ballot":64,"from":0,"suffix":[],"decided":0}",
      "4000 0→2 acceptSync {"ballot":64,"from":0,"suffix":[],"decided":0}",
      "5000 1→0 accepted {"ballot":64,"length":0}",
      "5000 2→0 accepted {"ballot":64,"length":0}",
      "57833 0→1 accept {"ballot":64,"slot":0,"command":{"id":32,"readOnly":false}}",
      "57833 0→2 accept {"ballot":64,"slot":0,"command":{"id":32,"readOnly":false}}",
      "58833 1→0 accepted {"ballot":64,"length":1}",
      "58833 2→0 accepted {"ballot":64,"length":1}",
      "59833 0→1 decide {"ballot":64,"upTo":1}",
      "59833 0→2 decide {"ballot":64,"upTo":1}",
    ]
  `);
});
