/** On saturated links without a fault, the protocols whose clients send to all replicas keep serving, and repeat no values. */
import { defineWorkload, second } from "paxbench";
import { evenTopology, simulateProtocol } from "paxbench/testing";
import { expect, test } from "vitest";
import pbft from "../../protocols/pbft/index.ts";
import swiftpaxos from "../../protocols/swiftpaxos/index.ts";
import { simulation } from "../support/kinds.ts";

const value = new Uint8Array(6000);
const workload = defineWorkload({
  name: "large",
  summary: "large values",
  source: "this test",
  options: {},
  create: ({ client }) => ({ next: () => ({ operation: { type: "put", key: `k${client}`, value }, shared: true }) }),
});

// The open requests take longer on a link than the protocols' timeouts.
test.each([
  { name: "pbft", protocol: pbft, replicas: 4, clientsPerSite: 2, mbps: 0.2, seconds: 30, leaders: 3, relays: true },
  {
    name: "swiftpaxos",
    protocol: swiftpaxos,
    replicas: 3,
    clientsPerSite: 14,
    mbps: 0.5,
    seconds: 15,
    leaders: 1,
    relays: false,
  },
])("$name", simulation, ({ protocol, replicas, clientsPerSite, mbps, seconds, leaders, relays }) => {
  const even = evenTopology(replicas, 100);
  const topology = { ...even, mbps: even.sites.map(() => even.sites.map(() => mbps)) };
  let [led, bytes] = [0, 0];
  const { violations, recorder } = simulateProtocol(
    protocol,
    { workload, topology, replicas, clientsPerSite, duration: seconds * second },
    { led: () => led++, sent: (_now, _from, _to, frame) => (bytes += frame.length) },
  );
  const { completed } = recorder.counts;
  // A link carries the values of one site's clients, and if the leader relays values, its links carry all of them too.
  const capacity = (seconds * mbps * 1e6) / 8 / value.length / (Number(relays) + 1 / replicas);
  expect(violations).toEqual([]);
  expect(led).toBeLessThanOrEqual(leaders);
  expect(completed).toBeGreaterThan(0.75 * capacity);
  expect(bytes).toBeLessThan((Number(relays) + 0.5) * completed * (replicas - 1) * value.length);
});
