import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { membersOf, replicaSetOf, type ReplicaSet } from "paxbench";
import type { Fault } from "../../../../src/cluster/faults/scenario.ts";
import type { Cluster, Machines } from "../../../../src/hosts/runtime/coordinator/cluster.ts";
import { Layout } from "../../../../src/cluster/group/layout.ts";
import { LiveFaults } from "../../../../src/hosts/runtime/coordinator/live-faults.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const ms = 1000;

/** Runs steps, with times in ms, on a cluster of three that records its calls. Replica 0 is the first leader. */
const run = (...steps: readonly (readonly [ms: number, fault: Fault])[]) => {
  const calls: string[] = [];
  const machine = (what: string) => (replica: number) => void calls.push(`${what} ${replica}`);
  const machines: Machines = {
    kill: machine("kill"),
    restart: machine("restart"),
    pause: machine("pause"),
    resume: machine("resume"),
  };
  const cluster: Cluster = {
    running: 4,
    completed: 0,
    machines,
    enter: () => {},
    impose: (from, links) =>
      calls.push(...links.map(({ to, condition: { cut, delay } }) => `${from}→${to}${cut ? " cut" : ""} +${delay}`)),
    setHealthy: (healthy) => calls.push(healthy ? "healthy" : "broken"),
    terminate: () => Promise.resolve(),
  };
  const operator = {
    wanted: replicaSetOf([0, 1, 2]),
    want: (members: ReplicaSet) => void calls.push(`want ${membersOf(members).join(" ")}`),
  };
  const faults = new LiveFaults(
    { steps: steps.map(([at, fault]) => ({ at: at * ms, fault })) },
    new Layout({ replicas: 3, initialLeader: 0 }),
    cluster,
    () => operator,
  );
  faults.begin();
  return {
    faults,
    /** Returns the calls that the cluster gets in this many ms. */
    after: (time: number): string[] => {
      vi.advanceTimersByTime(time);
      return calls.splice(0);
    },
    callsDuring: (act: () => void): string[] => {
      act();
      return calls.splice(0);
    },
  };
};

const pause = (time: number): Fault => ({ type: "pause", replica: 1, for: time * ms });

test("each step comes at its time, aimed at the leader of that time", () => {
  const { after, faults } = run(
    [10, { type: "pause", replica: "leader", for: 100 * ms }],
    [30, { type: "crash", replica: "leader" }],
  );
  expect(after(9)).toEqual([]);
  expect(after(1)).toEqual(["pause 0", "broken"]);
  faults.led(2);
  expect(after(20)).toEqual(["kill 2", "broken"]);
  expect(faults.outcome).toEqual({
    faults: { pause: 1, crash: 1 },
    maintenance: [],
    excluded: {},
    faultEvents: [
      { at: 10 * ms, fault: { type: "pause", replica: 0, for: 100 * ms } },
      { at: 30 * ms, fault: { type: "crash", replica: 2 } },
    ],
    catchUps: [],
    changes: [],
  });
});

test("a pause ends by itself; a longer one takes the place of a shorter one, not the other way round", () => {
  const { after } = run([0, pause(10)], [5, pause(20)], [6, pause(3)]);
  expect(after(24)).toEqual(["pause 1", "broken", "pause 1", "broken", "broken"]);
  expect(after(1)).toEqual(["resume 1", "healthy"]);
  expect(after(100)).toEqual([]);
});

describe("a restart", () => {
  const crash: Fault = { type: "crash", replica: 1 };
  const restart: Fault = { type: "restart", replica: "all" };

  test("is over when the replica is there, and not before", () => {
    const { after, faults, callsDuring } = run([10, crash], [20, restart]);
    expect(after(10)).toEqual(["kill 1", "broken"]);
    expect(faults.isUp(1)).toBe(false);
    expect(after(20)).toEqual(["restart 1", "broken"]);
    expect(faults.isUp(1)).toBe(true);
    expect(callsDuring(() => faults.restarted(1))).toEqual(["healthy"]);
    expect(faults.outcome.faultEvents.at(-1)).toEqual({ at: 30 * ms, fault: { type: "restart", replica: 1 } });
  });

  test("may be crashed in its turn", () => {
    const { after, faults, callsDuring } = run([10, crash], [20, restart], [30, crash]);
    expect(after(30)).toEqual(["kill 1", "broken", "restart 1", "broken", "kill 1", "broken"]);
    expect(faults.isUp(1)).toBe(false);
    expect(callsDuring(() => faults.restarted(1))).toEqual([]);
  });

  test("ends a pause for good", () => {
    const { after } = run([0, pause(50)], [10, crash], [20, restart]);
    expect(after(100)).toEqual(["pause 1", "broken", "kill 1", "broken", "restart 1", "broken"]);
  });
});

test("a replica that was cut off catches up; bytes that are reported later count if they were sent before", () => {
  const { after, faults } = run([2000, { type: "isolate", replica: 1 }], [4000, { type: "heal" }]);
  const reached = (replica: number, executedCommands: number, bytes: number): void =>
    faults.reached(replica, { executedCommands, sent: [0, bytes, 0] });
  faults.led(2);
  after(2000);
  for (const replica of [0, 1, 2]) reached(replica, 100, 1);
  after(1000);
  for (const replica of [0, 2]) reached(replica, 300, 10);
  after(1050);
  reached(1, 300, 0);
  after(10);
  reached(2, 400, 5000);
  after(50);
  reached(2, 500, 70_000);
  expect(faults.outcome.catchUps).toEqual([
    { replica: 1, from: 4000 * ms, to: 4050 * ms, done: true, sent: [0, 0, 5000], leader: 2 },
  ]);
});

test("conditions of a link add up until they are healed", () => {
  const { after } = run(
    [1, { type: "cut", from: 0, to: 2 }],
    [2, { type: "delay", from: 0, to: 2, extra: 7 }],
    [3, { type: "heal", from: 0, to: 2 }],
    [4, { type: "heal" }],
  );
  expect(after(2)).toEqual(["0→2 cut +0", "broken", "0→2 cut +7", "broken"]);
  expect(after(1)).toEqual(["0→2 +0", "healthy"]);
  expect(after(1)).toEqual(["healthy"]);
});

test("steps for members go to the operator", () => {
  const { after } = run([10, { type: "replace", old: "leader", new: 3 }]);
  expect(after(10)).toEqual(["want 1 2 3", "healthy"]);
});

test("when the load ends all is healed but what is down, and later steps do not come", () => {
  const { after, faults, callsDuring } = run(
    [0, { type: "crash", replica: 2 }],
    [1, pause(500)],
    [2, { type: "cut", from: 0, to: 1 }],
    [50, { type: "restart", replica: 2 }],
  );
  after(10);
  expect(callsDuring(() => faults.end())).toEqual(["0→1 +0", "resume 1", "broken"]);
  expect(after(1000)).toEqual([]);
  expect([faults.isUp(2), faults.outcome.faultEvents.at(-1)!.fault]).toEqual([false, { type: "heal" }]);
});

test("when the load ends and nothing but a machine is down, there is nothing to heal", () => {
  const { after, faults, callsDuring } = run([0, { type: "crash", replica: 2 }]);
  after(10);
  expect(callsDuring(() => faults.end())).toEqual([]);
});

test("nothing is left to come when the run stops", () => {
  const { after, faults } = run([0, pause(50)], [20, { type: "crash", replica: 0 }]);
  after(10);
  faults.stop();
  expect(after(1000)).toEqual([]);
});
