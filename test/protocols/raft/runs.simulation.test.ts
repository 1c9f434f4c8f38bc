/** Simulated runs of Raft under faults. ../leaders.simulation.test.ts has the cases that it shares with MultiPaxos. */
// @module-tag simulation
import { second } from "paxbench";
import { describe, expect, test } from "vitest";
import raft from "../../../protocols/raft/index.ts";
import type { Scenario, Step, Target } from "../../../src/cluster/faults/scenario.ts";
import { settingsFor, simulateProtocol, type TestRun } from "paxbench/testing";
import { expectCorrect } from "../../support/leader-runs.ts";
import { plain } from "./support.ts";

const scenario = (...steps: readonly Step[]): Scenario => ({ name: "test", steps });
const cut = (at: number, pairs: readonly (readonly [number, number])[]): Step[] =>
  pairs.flatMap(([a, b]) => [
    { at, fault: { type: "cut", from: a, to: b } },
    { at, fault: { type: "cut", from: b, to: a } },
  ]);
const isolate = (at: number, replica: Target): Step => ({ at, fault: { type: "isolate", replica } });
const heal = (at: number): Step => ({ at, fault: { type: "heal" } });

const both = { preVote: "true", checkQuorum: "true" };

test.each([plain, { preVote: "false" }, both])(
  "a majority's disks take longer than an election timeout: slow, and no more (%o)",
  (options) => {
    const sync = 1.1 * second;
    const steps = [1, 2].map((replica): Step => ({ at: second, fault: { type: "slowDisk", replica, sync } }));
    const outcome = simulateProtocol(raft, {
      options,
      duration: 20 * second,
      requestTimeout: 5 * second,
      scenario: scenario(...steps),
    });
    expectCorrect(outcome);
    expect(outcome.recorder.counts.leaderChanges).toBe(0);
    expect(outcome.recorder.counts.longestStall).toBeLessThan(2 * sync);
  },
);

describe("cut links", () => {
  test.each([
    { options: plain, disturbed: true },
    { options: both, disturbed: false },
  ])(
    "a follower is cut off for ten election timeouts: its return costs an election only without PreVote ($options)",
    ({ options, disturbed }) => {
      const outcome = simulateProtocol(raft, {
        options,
        replicas: 5,
        duration: 15 * second,
        scenario: scenario(isolate(second, 4), heal(11 * second)),
      });
      expectCorrect(outcome);
      expect(outcome.recorder.counts.leaderChanges > 0).toBe(disturbed);
    },
  );

  test.each([
    { options: plain, stall: [17 * second, 20 * second] },
    { options: { preVote: "false" }, stall: [second, 6 * second] },
  ] as const)(
    "a leader that sends but does not hear is replaced only with CheckQuorum ($options)",
    ({ options, stall }) => {
      const deaf = [1, 2, 3, 4].map((from): Step => ({ at: second, fault: { type: "cut", from, to: 0 } }));
      const outcome = simulateProtocol(raft, {
        options,
        replicas: 5,
        duration: 20 * second,
        scenario: scenario(...deaf, heal(19 * second)),
      });
      expectCorrect(outcome);
      const [least, most] = stall;
      expect(outcome.recorder.counts.longestStall).toBeGreaterThan(least);
      expect(outcome.recorder.counts.longestStall).toBeLessThan(most);
    },
  );

  test("quorum loss: when all links but a hub's are cut, the hub comes to lead", () => {
    const hub = 1;
    const pairs = [
      [0, 2],
      [0, 3],
      [0, 4],
      [2, 3],
      [2, 4],
      [3, 4],
    ] as const;
    const run: TestRun = {
      options: both,
      replicas: 5,
      duration: 15 * second,
      scenario: scenario(...cut(second, pairs), heal(14 * second)),
    };
    const leaders: number[] = [];
    const outcome = simulateProtocol(raft, run, {
      sent(now, from, _to, frame) {
        if (frame[0] !== appendEntriesTag || now < settingsFor(raft, run).warmup + 6 * second || now > 14 * second)
          return;
        leaders.push(from);
      },
    });
    expectCorrect(outcome);
    expect(new Set(leaders)).toEqual(new Set([hub]));
    expect(outcome.recorder.counts.longestStall).toBeLessThan(6 * second);
  });

  test("constrained election: when that hub lacks committed entries, there is no leader until the links are back (§5.4.1)", () => {
    const pairs = [
      [0, 2],
      [0, 3],
      [0, 4],
      [2, 3],
      [2, 4],
      [3, 4],
    ] as const;
    const outcome = simulateProtocol(raft, {
      options: both,
      replicas: 5,
      duration: 15 * second,
      scenario: scenario(...cut(second, [[0, 1]]), ...cut(1.5 * second, pairs), heal(14 * second)),
    });
    expectCorrect(outcome);
    expect(outcome.recorder.counts.longestStall).toBeGreaterThan(12 * second);
  });

  test("chained: when only the link from the leader to one of two followers is cut, PreVote and CheckQuorum keep the leader", () => {
    const outcome = simulateProtocol(raft, {
      options: both,
      duration: 15 * second,
      scenario: scenario(...cut(second, [[0, 2]]), heal(14 * second)),
    });
    expectCorrect(outcome);
    expect(outcome.recorder.counts.leaderChanges).toBe(0);
  });
});

/** The index of `appendEntries` in the table of messages. */
const appendEntriesTag = 2;
