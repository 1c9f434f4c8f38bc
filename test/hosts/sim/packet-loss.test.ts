/** `packetLoss` against known answers. A round trip of 20 ms gives a trip of 10 ms and a recovery of 22.5 ms. */
import { describe, expect, test } from "vitest";
import omnipaxos from "../../../protocols/omnipaxos/index.ts";
import raft from "../../../protocols/raft/index.ts";
import { second } from "../../../src/sdk/core/ids.ts";
import { createRandom } from "../../../src/sdk/core/random.ts";
import { Layout } from "../../../src/cluster/group/layout.ts";
import { summarize } from "../../../src/cluster/measure/latency.ts";
import { takeLossyUsage } from "../../../src/cluster/network/path.ts";
import { evenTopology } from "../../../src/cluster/network/topology.ts";
import { Network } from "../../../src/hosts/sim/network.ts";
import { simulateProtocol } from "../../../src/extras/testing/simulation.ts";
import { simulation } from "../../support/kinds.ts";

const [trip, recovery] = [10_000, 22_500];

/** The third site has only clients. */
const networkOf = (packetLoss: number, isRecorded = false, random = createRandom(1, "network")): Network =>
  new Network(
    { topology: evenTopology(3, 20), jitter: 0, packetLoss },
    new Layout({ replicas: 2, initialLeader: 0 }),
    random,
    isRecorded,
  );

const betweenReplicas = (network: Network, now: number): number => {
  network.path(0, 1).copies();
  return network.path(0, 1).arrival(now, 100);
};

describe.each([
  ["between replicas", betweenReplicas],
  ["from a client", (network: Network, now: number) => network.fromSite(0, 1, now)],
  ["to a client", (network: Network, now: number) => network.toSite(1, 0, now)],
  ["from a site without a replica", (network: Network, now: number) => network.fromSite(2, 1, now)],
])("a message %s", (_, send) => {
  test.each([false, true])(
    "is lost once or more often in the expected shares (recorded: %s)",
    simulation,
    (isRecorded) => {
      const network = networkOf(0.2, isRecorded);
      const losses = Array.from(
        { length: 20_000 },
        (__, i) => (send(network, i * second) - i * second - trip) / recovery,
      );
      expect(losses.every((count) => Number.isInteger(count) && count >= 0)).toBe(true);
      for (const least of [1, 2, 3]) {
        const [count, expected] = [losses.filter((each) => each >= least).length, 20_000 * 0.2 ** least];
        expect(Math.abs(count - expected)).toBeLessThan(4 * Math.sqrt(expected));
      }
    },
  );

  test("holds up those behind it, and none overtakes", () => {
    const network = networkOf(0.01);
    const arrivals = Array.from({ length: 20_000 }, (__, i) => send(network, i * 1000));
    expect(arrivals.every((arrival, i) => arrival >= (arrivals[i - 1] ?? 0))).toBe(true);
    // A message is on time unless it or one of the 22 before it is lost.
    const onTime = arrivals.filter((arrival, i) => arrival === i * 1000 + trip);
    expect(onTime.length / 20_000).toBeCloseTo(0.99 ** 23, 1);
  });

  test("draws no random number without loss", () => {
    const random = createRandom(1, "network");
    expect(send(networkOf(0, false, random), 0)).toBe(trip);
    expect(random.unit()).toBe(createRandom(1, "network").unit());
  });
});

test.each([
  [[10, 10, 10], 1, 3],
  [[1000, 448], 1, 2],
  [[1000, 449], 2, 2],
  [[4096], 3, 1],
])("messages of %j bytes that leave together have %i packets, and had %i in revision 4", (sizes, ...packets) => {
  for (const [index, revision] of [undefined, 4].entries()) {
    const settings = { topology: evenTopology(2, 20), jitter: 0, packetLoss: 0.2, revision };
    const layout = new Layout({ replicas: 2, initialLeader: 0 });
    const path = new Network(settings, layout, createRandom(1, "network"), false).path(0, 1);
    const times = Array.from({ length: 2000 }, (_, i) => i * second);
    const onTime = times.filter((at) => sizes.map((bytes) => path.arrival(at, bytes)).at(-1) === at + trip);
    expect(onTime.length / 2000).toBeCloseTo(0.8 ** packets[index], 1);
  }
});

test("a client's large request needs several packets, although bandwidth is unlimited", () => {
  const network = networkOf(0.01);
  network.fromSite(0, 1, 0, { client: 0, sequence: 1, operation: { type: "put", key: "k", value: "v".repeat(4096) } });
  expect(takeLossyUsage(network.paths).flatMap(({ packets }) => packets || [])).toEqual([3]);
});

test("a connection counts its packets, those that are alone, and the time that TCP would need", () => {
  const path = networkOf(0.01).path(0, 1);
  // At 1 % loss, TCP sends 12.2 packets in a round trip.
  for (const at of [0, 5000, second]) path.arrival(at, 61 * 1448);
  expect(takeLossyUsage([path])).toEqual([{ packets: 183, lone: 61, needed: expect.closeTo(15 * 20_000) }]);
  expect(takeLossyUsage([path])).toEqual([{ packets: 0, lone: 0, needed: 0 }]);
});

test("the delay of a fault is no wait for a retransmission", () => {
  const network = networkOf(1e-9);
  network.impair(0, 1, { delay: 50_000 });
  for (const now of [0, 1]) {
    betweenReplicas(network, now);
    network.fromSite(0, 1, now, { client: 0, sequence: 1, operation: { type: "get", key: "k" } });
  }
  expect([network.path(0, 1).queued, network.queued]).toEqual([0, 0]);
});

test("nothing is lost within a site", () => {
  const network = networkOf(0.5);
  const times = Array.from({ length: 50 }, () => [network.fromSite(0, 0, 0), network.path(0, 0).arrival(0, 100)]);
  expect(new Set(times.flat())).toEqual(new Set([0]));
});

test.each([raft, omnipaxos])("the tail of $name shows a retransmission, and no timeout", simulation, (protocol) => {
  const run = { replicas: 2, conflict: 0, clientsPerSite: 1, duration: 30 * second, packetLoss: 0.02 };
  const { recorder, violations } = simulateProtocol(protocol, run);
  const { p50, p99, max } = summarize(recorder.latencies("response", 0));
  expect(violations).toEqual([]);
  expect(p50).toBeCloseTo(20, 0);
  expect(p99).toBeCloseTo(42.5, 0);
  expect(max).toBeLessThan(100);
});
