/** The scenario step `transfer` in the protocols that have it, on five replicas 20 ms apart. */
import { millisecond, second } from "paxbench";
import { evenTopology, simulateProtocol } from "paxbench/testing";
import { describe, expect, test } from "vitest";
import epaxos from "../../protocols/epaxos/index.ts";
import multipaxos from "../../protocols/multipaxos/index.ts";
import omnipaxos from "../../protocols/omnipaxos/index.ts";
import raft from "../../protocols/raft/index.ts";
import { simulation } from "../support/kinds.ts";

const run = (protocol, steps, given = {}) => {
  const scenario = { name: "test", steps: steps.map(([ms, fault]) => ({ at: ms * millisecond, fault })) };
  const settings = { replicas: 5, clientsPerSite: 1, think: 20 * millisecond, duration: 3.5 * second, scenario };
  const outcome = simulateProtocol(protocol, { ...settings, ...given });
  expect([outcome.violations, outcome.failed, outcome.unknown]).toEqual([[], 0, 0]);
  const leaders = outcome.elected.map(({ replica }) => replica);
  return { ...outcome, leaders, stallMs: outcome.recorder.counts.longestStall / millisecond };
};
const to = (replica) => ({ type: "transfer", replica });

describe.each([multipaxos, raft, omnipaxos])("$name", (protocol) => {
  // Omni-Paxos elects in rounds of a second, so the transfer comes in every part of one.
  const times = [0, 100, 300, 460, 470, 480, 490, 500, 510, 520, 700, 900];

  test.each(times)("the successor leads after a few round trips, and stays; at %i ms", simulation, (ms) => {
    const { maintenance, leaders, stallMs, recoveredAfter } = run(protocol, [[ms, to(3)]]);
    expect(maintenance).toMatchObject([{ type: "transfer", replica: 3, done: true, note: null }]);
    expect(leaders).toEqual([0, 3]);
    expect(stallMs).toBeLessThan(100);
    expect(recoveredAfter).toBe(null);
  });

  test("a transfer back that comes before the successor is elected happens after it", simulation, () => {
    const steps = [
      [300, to(3)],
      [305, to(0)],
    ];
    const { maintenance, leaders } = run(protocol, steps, { duration: second / 2 });
    expect(maintenance).toMatchObject([{ done: false }, { done: true, note: null }]);
    expect(leaders).toEqual([0, 3, 0]);
  });

  test("a lease does not delay it, also with slow disks", simulation, () => {
    const given = { readBy: "lease", mixed: { reads: "0.5" }, sync: 5 * millisecond };
    const { leaders, stallMs } = run(
      protocol,
      [
        [300, to(3)],
        [800, to(1)],
        [1300, to(0)],
      ],
      given,
    );
    expect(leaders).toEqual([0, 3, 1, 0]);
    expect(stallMs).toBeLessThan(150);
  });

  test("a successor that has just restarted catches up first", simulation, () => {
    const away = [
      [0, { type: "crash", replica: 3 }],
      [1000, { type: "restart", replica: 3 }],
    ];
    expect(run(protocol, [...away, [1001, to(3)]]).leaders).toEqual([0, 3]);
  });

  test("a successor behind a narrow link catches up first", simulation, () => {
    const mbps = Array.from({ length: 5 }, () => [100, 100, 100, 0.5, 100]);
    const topology = { ...evenTopology(5, 20), mbps };
    expect(run(protocol, [[300, to(3)]], { topology, clientsPerSite: 10, think: 0 }).leaders).toEqual([0, 3]);
  });

  test("the leader serves again if its successor is cut off", simulation, () => {
    const { maintenance, leaders, stallMs } = run(protocol, [
      [200, { type: "isolate", replica: 3 }],
      [300, to(3)],
    ]);
    expect(maintenance).toMatchObject([{ done: false, note: "replica 3 was not elected within 2000 ms" }]);
    expect(leaders).toEqual([0]);
    expect(stallMs).toBeLessThan(2000);
  });

  test("a transfer after the leader's crash waits for the next leader", simulation, () => {
    const { maintenance, leaders } = run(protocol, [
      [0, { type: "crash", replica: 0 }],
      [100, to(2)],
    ]);
    expect(maintenance).toMatchObject([{ done: true }]);
    expect(leaders.at(-1)).toBe(2);
  });
});

test("a protocol without a leader goes on, and the outcome says why nothing happened", () => {
  const { maintenance, excluded, leaders } = run(epaxos, [[0, to(1)]], { duration: second / 10 });
  expect(maintenance).toMatchObject([{ done: false, note: "the protocol has no leadership transfer" }]);
  expect([excluded, leaders]).toEqual([{ transfer: 1 }, []]);
});
