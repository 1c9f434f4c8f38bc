/** Tests the protocols with a log on narrow links. Most have 2 Mbit/s and 100 ms, and carry 250 kB in a second. */
import { defineWorkload, second } from "paxbench";
import { evenTopology, simulateProtocol, type TestRun } from "paxbench/testing";
import { describe, expect, test } from "vitest";
import chain from "../../protocols/chain/index.ts";
import mencius from "../../protocols/mencius/index.ts";
import multipaxos from "../../protocols/multipaxos/index.ts";
import omnipaxos from "../../protocols/omnipaxos/index.ts";
import pbft from "../../protocols/pbft/index.ts";
import raft from "../../protocols/raft/index.ts";
import { scenario } from "../support/leader-runs.ts";
import { simulation } from "../support/kinds.ts";

const value = new Uint8Array(6000);
const workload = defineWorkload({
  name: "long",
  summary: "long values",
  source: "this test",
  options: {},
  create: ({ client }) => ({ next: () => ({ operation: { type: "put", key: `k${client}`, value }, shared: false }) }),
});
const topology = { ...evenTopology(3, 100), mbps: Array.from({ length: 3 }, () => [2, 2, 2]) };

describe.each([multipaxos, omnipaxos, raft])("$name", (protocol) => {
  /** Expects that the first leader stays. */
  const run = (settings: TestRun) => {
    const leaders: number[] = [];
    const options = { ...settings.options, ...(protocol === raft && { preVote: "true", checkQuorum: "true" }) };
    const outcome = simulateProtocol(
      protocol,
      { workload, topology, warmup: 0, duration: 15 * second, ...settings, options },
      { led: (_now, replica) => void leaders.push(replica) },
    );
    expect({ leaders, violations: outcome.violations }).toEqual({ leaders: [0], violations: [] });
    return outcome;
  };

  test.each([
    ["a crash", { type: "crash", replica: 2 }, { type: "restart", replica: 2 }],
    ["isolation", { type: "isolate", replica: 2 }, { type: "heal" }],
  ])("a follower catches up under load after %s, and gets each command once", simulation, (_, leaves, returns) => {
    const { catchUps, recorder } = run({ clientsPerSite: 1, scenario: scenario([1, leaves], [7, returns]) });
    expect(catchUps).toMatchObject([{ done: true }]);
    const [{ to, sent }] = catchUps;
    const needed = (recorder.counts.completed * value.length * (to - second)) / (15 * second);
    expect(sent[0]).toBeLessThan(1.2 * needed);
  });

  test("a follower that needs more than 30 s after the load to catch up fails no check", simulation, () => {
    const { settledAfter } = run({
      clientsPerSite: 4,
      duration: 50 * second,
      scenario: scenario([1, { type: "crash", replica: 2 }], [49, { type: "restart", replica: 2 }]),
    });
    expect(settledAfter).toBeGreaterThan(30 * second);
  });

  test("a leader stays while its heartbeats queue behind its log", simulation, () => {
    const { recorder } = run({ clientsPerSite: 15, requestTimeout: 60 * second, duration: 8 * second });
    expect(recorder.counts.completed * value.length).toBeGreaterThan(0.7 * 8 * 250_000);
  });

  test("queues of several seconds in both directions cost neither the leader nor the bandwidth", simulation, () => {
    // Acceptances queue behind forwarded commands here, so the round of Omni-Paxos must be longer than the queues.
    const options = protocol === omnipaxos ? { electionTimeout: "8000" } : {};
    const { recorder } = run({ clientsPerSite: 80, requestTimeout: 60 * second, options });
    expect(recorder.counts.completed * value.length).toBeGreaterThan(0.7 * 15 * 250_000);
  });
});

test.each([
  ["entries", 0.25, 1, "1024"],
  ["a snapshot", 0.6, 15, "0.3"],
])(
  "Raft without pre-votes keeps its leader while it sends %s at %s Mbit/s",
  simulation,
  (_, mbps, clientsPerSite, keep) => {
    const { catchUps, elected } = simulateProtocol(raft, {
      workload,
      topology: { ...topology, mbps: topology.mbps.map(() => [100, 100, mbps]) },
      clientsPerSite,
      think: 1.5 * clientsPerSite * second,
      warmup: 0,
      duration: 70 * second,
      options: { keep },
      scenario: scenario([0.01, { type: "crash", replica: 2 }], [30, { type: "restart", replica: 2 }]),
    });
    expect({ catchUps, elected }).toMatchObject({ catchUps: [{ done: true }], elected: [{ replica: 0 }] });
  },
);

test.each([
  ["crash", 3_540_000],
  ["isolate", 3_040_000],
])("messages in flight at a leader's %s cost Omni-Paxos at most one more round", simulation, (type, electedAt) => {
  const elected: number[] = [];
  simulateProtocol(
    omnipaxos,
    {
      topology: evenTopology(3, 20),
      clientsPerSite: 1,
      warmup: 0,
      duration: 6 * second,
      scenario: { name: "test", steps: [{ at: 2_025_000, fault: { type, replica: 0 } }] },
    },
    { led: (now) => void elected.push(now) },
  );
  // The fault comes before the leader replies in the round from 2.02 s. An election takes two rounds. After a crash, the
  // leader's last accepts still arrive, and stand in for that reply.
  expect(elected[1]).toBe(electedAt);
});

test("a leader that sends accepts but hears nothing costs Omni-Paxos only the round in which it notices that", () => {
  const elected: number[] = [];
  simulateProtocol(
    omnipaxos,
    {
      clientsPerSite: 1,
      requestTimeout: second / 10,
      warmup: 0,
      duration: 6 * second,
      scenario: scenario(
        [2, { type: "cut", from: 1, to: 0 }],
        [2, { type: "cut", from: 2, to: 0 }],
        [5.5, { type: "heal" }],
      ),
    },
    { led: (now) => void elected.push(now) },
  );
  expect(elected.slice(1)).toEqual([3_540_000]);
});

const narrow = (replicas: number, mbps: number): TestRun => {
  const even = evenTopology(replicas, 100);
  return { workload, replicas, topology: { ...even, mbps: even.rttMs.map((row) => row.map(() => mbps)) }, warmup: 0 };
};

test("copies for ever new leaders of Omni-Paxos leave half of a full link to new commands", simulation, () => {
  const run = { ...narrow(3, 2), clientsPerSite: 80, duration: 40 * second, requestTimeout: 60 * second };
  const { recorder, violations } = simulateProtocol(omnipaxos, { ...run, options: { electionTimeout: "1000" } });
  expect(violations).toEqual([]);
  expect(recorder.counts.completed * value.length).toBeGreaterThan(0.5 * 40 * 250_000);
});

test("Omni-Paxos keeps serving while a full link of 0.25 Mbit/s deposes its leaders", () => {
  const { recorder, violations } = simulateProtocol(omnipaxos, {
    ...narrow(3, 0.25),
    clientsPerSite: 10,
    duration: 40 * second,
    requestTimeout: 60 * second,
  });
  expect(violations).toEqual([]);
  expect(recorder.counts.completed * value.length).toBeGreaterThan(0.25 * 40 * 31_250);
});

test.each([mencius, chain])(
  "a replica of $name that returns at 0.5 Mbit/s gets few commands twice",
  simulation,
  (protocol) => {
    const duration = 30 * second;
    const { catchUps, recorder } = simulateProtocol(protocol, {
      ...narrow(3, 0.5),
      clientsPerSite: 1,
      think: second,
      duration,
      scenario: scenario([1, { type: "crash", replica: 2 }], [20, { type: "restart", replica: 2 }]),
    });
    expect(catchUps).toMatchObject([{ done: true }]);
    const [{ to, sent }] = catchUps;
    const needed = (recorder.counts.completed * value.length * (to - second)) / duration;
    expect(sent[0] + sent[1]).toBeLessThan(1.3 * needed);
  },
);

test("PBFT's timeout grows until a queue of three seconds causes no further view change", simulation, () => {
  const { elected, recorder } = simulateProtocol(pbft, {
    ...narrow(4, 0.25),
    clientsPerSite: 4,
    duration: 40 * second,
  });
  expect(elected.length).toBeLessThanOrEqual(3);
  expect(recorder.counts.completed * value.length).toBeGreaterThan(0.5 * 40 * 31_250);
});

test("repeated parts of a snapshot cause no further repeats at 0.5 Mbit/s", simulation, () => {
  const { catchUps } = simulateProtocol(raft, {
    ...narrow(3, 0.5),
    clientsPerSite: 50,
    think: 40 * second,
    // With about one seed in four, the clients' own repeats fill the link until the run ends.
    seed: 2,
    duration: 80 * second,
    options: { keep: "1", preVote: "true" },
    scenario: scenario([1, { type: "isolate", replica: 2 }], [40, { type: "heal" }]),
  });
  expect(catchUps).toMatchObject([{ done: true }]);
  const [{ to, sent }] = catchUps;
  // The snapshot has a value of each client, and each writes another every 40 s.
  expect(sent[0]).toBeLessThan((1.3 * 150 * value.length * to) / (40 * second));
});
