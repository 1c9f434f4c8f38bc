/** The protocols with a leader on links of 2 Mbit/s and 100 ms, which carry 250 kB in a second. */
import { defineWorkload, second } from "paxbench";
import { evenTopology, simulateProtocol, type TestRun } from "paxbench/testing";
import { describe, expect, test } from "vitest";
import multipaxos from "../../protocols/multipaxos/index.ts";
import omnipaxos from "../../protocols/omnipaxos/index.ts";
import raft from "../../protocols/raft/index.ts";
import { scenario } from "../support/leader-runs.ts";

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
  ])("a follower catches up under load after %s, and gets each command once", (_, leaves, returns) => {
    const { catchUps, recorder } = run({ clientsPerSite: 1, scenario: scenario([1, leaves], [7, returns]) });
    expect(catchUps).toMatchObject([{ done: true }]);
    const [{ to, sent }] = catchUps;
    const needed = (recorder.counts.completed * value.length * (to - second)) / (15 * second);
    expect(sent[0]).toBeLessThan(1.2 * needed);
  });

  test("a follower that needs more than 30 s after the load to catch up fails no check", () => {
    const { settledAfter } = run({
      clientsPerSite: 4,
      duration: 50 * second,
      scenario: scenario([1, { type: "crash", replica: 2 }], [49, { type: "restart", replica: 2 }]),
    });
    expect(settledAfter).toBeGreaterThan(30 * second);
  });

  test("queues of several seconds in both directions cost neither the leader nor the bandwidth", () => {
    const { recorder } = run({ clientsPerSite: 80, requestTimeout: 60 * second });
    expect(recorder.counts.completed * value.length).toBeGreaterThan(0.7 * 15 * 250_000);
  });
});

test.each([
  ["entries", 0.25, 1, "1024"],
  ["a snapshot", 0.6, 15, "0.3"],
])("Raft without pre-votes keeps its leader while it sends %s at %s Mbit/s", (_, mbps, clientsPerSite, keep) => {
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
});

test.each(["crash", "isolate"])("messages in flight at a leader's %s do not cost Omni-Paxos another round", (type) => {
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
  // The fault comes before the leader replies in the round from 2.02 s, and the election takes that round and the next.
  expect(elected[1]).toBe(4_040_000);
});
