/** The traffic of clients meets the same conditions between two sites as that of replicas. */
import { expect, test } from "vitest";
import raft from "../../protocols/raft/index.ts";
import swiftpaxos from "../../protocols/swiftpaxos/index.ts";
import { second } from "../../src/core/ids.ts";
import { summarize } from "../../src/measure/latency.ts";
import { evenTopology } from "../../src/network/topology.ts";
import { simulate } from "../../src/sim/simulation.ts";
import { settingsFor, simulateProtocol, type AnyProtocol, type TestRun } from "../../src/testing/simulation.ts";

const medianAt = (site: number, protocol: AnyProtocol, run: TestRun): number =>
  summarize(simulateProtocol(protocol, { conflict: 0, clientsPerSite: 1, ...run }).recorder.latencies("response", site))
    .p50;

test("jitter reaches a fast path that only clients use", () => {
  expect(medianAt(1, swiftpaxos, { jitter: 20_000 })).toBeGreaterThan(35);
});

test("a delay applies to requests and to replies", () => {
  const steps = [{ at: 0, fault: { type: "delay", from: "all", to: "all", extra: 5000 } }] as const;
  const scenario = { name: "late", steps };
  expect(medianAt(1, swiftpaxos, { scenario })).toBeCloseTo(30, 0);
  expect(medianAt(1, raft, { scenario, ask: "leader" })).toBeCloseTo(60, 0);
});

/** Runs on links that carry 100 values per second. */
const narrow = (protocol: AnyProtocol, run: TestRun) => {
  const even = evenTopology(3, 20);
  const topology = { ...even, mbps: even.rttMs.map((row) => row.map(() => 3.2)) };
  const settings = settingsFor(protocol, { topology, conflict: 0, clientsPerSite: 10, duration: 5 * second, ...run });
  const { counts } = simulate({
    ...settings,
    workloadOptions: { ...settings.workloadOptions, valueBytes: 4000 },
  }).recorder;
  return { perSecond: counts.completed / 5, repeated: counts.repeated };
};

test("clients share a link's bandwidth with the replicas", () => {
  // The leader's links carry every value, and those of its own site's clients twice.
  const { perSecond } = narrow(swiftpaxos, {});
  expect(perSecond).toBeGreaterThan(60);
  expect(perSecond).toBeLessThan(85);
});

test("clients do not repeat requests that are queued on a narrow link", () => {
  const { perSecond, repeated } = narrow(raft, { requestTimeout: 50_000 });
  expect(repeated).toBe(0);
  expect(perSecond).toBeGreaterThan(90);
});
