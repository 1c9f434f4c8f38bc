/** Simulated runs of MultiPaxos. ../leaders.simulation.test.ts has the cases that it shares with Raft. */
// @module-tag simulation
import { millisecond, second } from "paxbench";
import { describe, expect, test } from "vitest";
import multipaxos from "../../../protocols/multipaxos/index.ts";
import { simulateProtocol, traceOf, type TestRun } from "paxbench/testing";
import { expectCorrect, scenario } from "../../support/leader-runs.ts";
import { seeds } from "../../support/seeds.ts";
import { sampled } from "../../support/wide.ts";

const cutBoth = (at: number, pairs: readonly (readonly [number, number])[]) =>
  pairs.flatMap(
    ([a, b]) =>
      [
        [at, { type: "cut", from: a, to: b }],
        [at, { type: "cut", from: b, to: a }],
      ] as const,
  );

const rough = { jitter: 5 * millisecond, sync: 500 };

test("a command costs an accept, a vote and a decision a follower, and a forward where it arrived elsewhere", () => {
  const { recorder } = simulateProtocol(multipaxos, { replicas: 3, clientsPerSite: 10, duration: 5 * second });
  const { messages, completed } = recorder.counts;
  const heartbeats = 2 * 2 * 50; // and their answers
  // A decision may cover several slots: at most 3 messages for each of two followers, and 2/3 of a forward.
  expect((messages - heartbeats) / completed).toBeLessThanOrEqual(6.67);
  expect((messages - heartbeats) / completed).toBeGreaterThan(4.6);
});

describe("a follower crashes and returns without stalling the others", () => {
  sampled(test, seeds(3))("seed %i", (seed) => {
    const outcome = simulateProtocol(multipaxos, {
      seed,
      ...rough,
      replicas: 5,
      duration: 8 * second,
      scenario: scenario([1, { type: "crash", replica: "follower" }], [4, { type: "restart", replica: "all" }]),
    });
    expectCorrect(outcome);
    expect(outcome.recorder.counts.leaderChanges).toBe(0);
    expect(outcome.recorder.counts.longestStall).toBeLessThan(200 * millisecond);
  });
});

describe("links are cut and healed", () => {
  sampled(test, seeds(3))("around a follower, which catches up (seed %i)", (seed) => {
    const outcome = simulateProtocol(multipaxos, {
      seed,
      ...rough,
      replicas: 5,
      duration: 10 * second,
      clientsPerSite: 20,
      scenario: scenario([1, { type: "isolate", replica: "follower" }], [6, { type: "heal" }]),
    });
    expectCorrect(outcome);
    expect(outcome.recorder.counts.leaderChanges).toBe(0);
  });

  sampled(test, seeds(3))("between a minority with the leader and a majority without (seed %i)", (seed) => {
    const outcome = simulateProtocol(multipaxos, {
      seed,
      ...rough,
      replicas: 5,
      duration: 10 * second,
      clientsPerSite: 5,
      conflict: 1,
      scenario: scenario(
        ...cutBoth(1, [
          [0, 2],
          [0, 3],
          [0, 4],
          [1, 2],
          [1, 3],
          [1, 4],
        ]),
        [5, { type: "heal" }],
      ),
    });
    expectCorrect(outcome);
    expect(outcome.recorder.counts.leaderChanges).toBeGreaterThanOrEqual(1);
  });

  sampled(test, seeds(3))("one way, from the leader to a follower (seed %i)", (seed) => {
    const outcome = simulateProtocol(multipaxos, {
      seed,
      ...rough,
      replicas: 3,
      duration: 10 * second,
      scenario: scenario([1, { type: "cut", from: "leader", to: "follower" }], [5, { type: "heal" }]),
    });
    expectCorrect(outcome);
    expect(outcome.recorder.counts.leaderChanges).toBe(0); // though the follower hears no leader
  });

  sampled(test, seeds(3))("one way, from all to the leader: another one leads (seed %i)", (seed) => {
    const outcome = simulateProtocol(multipaxos, {
      seed,
      ...rough,
      replicas: 3,
      duration: 10 * second,
      scenario: scenario([1, { type: "cut", from: "all", to: "leader" }], [6, { type: "heal" }]),
    });
    expectCorrect(outcome);
    expect(outcome.recorder.counts.leaderChanges).toBe(1);
    expect(outcome.recorder.counts.longestStall).toBeLessThan(4 * second);
  });

  sampled(test, seeds(3))("one way, from all to a follower: the leader stays (seed %i)", (seed) => {
    const outcome = simulateProtocol(multipaxos, {
      seed,
      ...rough,
      replicas: 3,
      duration: 30 * second,
      scenario: scenario([1, { type: "cut", from: "all", to: "follower" }], [28, { type: "heal" }]),
    });
    expectCorrect(outcome);
    expect(outcome.recorder.counts.leaderChanges).toBe(0);
    expect(outcome.recorder.counts.longestStall).toBeLessThan(200 * millisecond);
  });
});

const eventful = (seed: number): TestRun => ({
  ...rough,
  seed,
  duration: 4 * second,
  scenario: scenario([1, { type: "crash", replica: "leader" }], [2.5, { type: "restart", replica: "all" }]),
});

const countsOf = (seed: number) => {
  const { recorder, executedCommands, events } = simulateProtocol(multipaxos, eventful(seed));
  return { counts: recorder.counts, executedCommands, events };
};

describe("a run with crashes, jitter and slow disks", () => {
  test("is the same with the same seed: every message, every count; and another with another", () => {
    const trace = traceOf(multipaxos, eventful(1));
    expect(trace.length).toBeGreaterThan(500);
    expect(traceOf(multipaxos, eventful(1))).toEqual(trace);
    expect(traceOf(multipaxos, eventful(2))).not.toEqual(trace);
    expect(countsOf(1)).toEqual(countsOf(1));
    expect(countsOf(2)).not.toEqual(countsOf(1));
  });
});
