/** EPaxos, Atlas and Tempo leave a slow replica out of their quorums, and only a slow one. */
import { millisecond, Reader, second } from "paxbench";
import { evenTopology, simulateProtocol, type AnyProtocol, type TestRun } from "paxbench/testing";
import { expect, test } from "vitest";
import atlas from "../../protocols/atlas/index.ts";
import epaxos from "../../protocols/epaxos/index.ts";
import tempo from "../../protocols/tempo/index.ts";
import { RecordedHistory } from "../../src/check/recorded-history.ts";
import { readFrame } from "../../src/cluster/engine/frames.ts";
import type { Fault } from "../../src/cluster/faults/scenario.ts";
import { isProbe } from "../../src/sdk/kit/instances/probe.ts";
import { roundTrip } from "../../src/cluster/network/topology.ts";
import { topologyFor } from "../../src/bench/plan/draft/topology.ts";
import { simulation } from "../support/kinds.ts";

const { topology } = topologyFor("epaxos5-aws-2020", 5);
const sites = [0, 1, 2, 3, 4];

/** Returns when each site has proposed and with which fast quorum, and the share of probes among all messages. */
const run = (protocol: AnyProtocol, settings: TestRun) => {
  const proposals = sites.map((): { at: number; quorum: number }[] => []);
  let probes = 0;
  const { violations, recorder } = simulateProtocol(
    protocol,
    { replicas: 5, topology, clientsPerSite: 1, conflict: 0, warmup: 0, requestTimeout: 60 * second, ...settings },
    {
      sent(at, from, _to, frame) {
        const message = readFrame(protocol, new Reader(frame)) as ReturnType<AnyProtocol["messages"]["read"]>;
        if (isProbe(message)) probes++;
        if (["preAccept", "collect", "propose"].includes(message.type) && message.leader === from)
          proposals[from]![message.number - 1] ??= { at, quorum: (message.payload ?? message).quorum };
      },
    },
  );
  expect(violations).toEqual([]);
  const changes = proposals.map((own) => own.filter(({ quorum }, i) => i > 0 && quorum !== own[i - 1]!.quorum).length);
  return { proposals, changes, probeShare: probes / recorder.counts.messages };
};

const secondNearest = (site: number, among: readonly number[]): number =>
  among
    .filter((peer) => peer !== site)
    .map((peer) => roundTrip(topology, site, peer))
    .sort((a, b) => a - b)[1]!;

test.each<[string, AnyProtocol, number, Fault, Record<string, string>?]>([
  ["EPaxos avoids a late sender", epaxos, 1, { type: "delay", from: 1, to: "all", extra: 1500 * millisecond }],
  ["EPaxos avoids a slow disk", epaxos, 0, { type: "slowDisk", replica: 0, sync: 60 * millisecond }],
  ["Atlas avoids a very slow CPU", atlas, 3, { type: "slow", replica: 3, each: 50 * millisecond }],
  ["Tempo avoids a mildly slow CPU", tempo, 0, { type: "slow", replica: 0, each: 5 * millisecond }],
  [
    "Atlas with a long `retry` avoids a late receiver",
    atlas,
    0,
    { type: "delay", from: "all", to: 0, extra: 100 * millisecond },
    { retry: "20000" },
  ],
])("%s, and returns to it", simulation, (_, protocol, slow, fault, options = {}) => {
  const steps = [
    { at: second, fault },
    { at: 9 * second, fault: { type: "heal" } as const },
  ];
  const { proposals, changes } = run(protocol, { options, duration: 15 * second, scenario: { name: "slow", steps } });
  const healthy = sites.filter((site) => site !== slow);
  for (const site of healthy) {
    // A site's only client sends each request when the one before has been answered.
    const own = proposals[site]!;
    const latency = (3 * second) / own.filter(({ at }) => at >= 6 * second && at < 9 * second).length;
    expect(latency).toBeLessThan(1.1 * secondNearest(site, healthy));
    expect(own.at(-1)!.quorum).toBe(own[0]!.quorum);
    expect(changes[site]).toBeLessThanOrEqual(4);
  }
});

test.each<[string, AnyProtocol]>([
  ["EPaxos", epaxos],
  ["Atlas", atlas],
  ["Tempo", tempo],
])("in %s, clients that leave a slow replica do not delay those of other sites", simulation, (_, protocol) => {
  const [clientsPerSite, from, duration] = [3, 6 * second, 20 * second];
  const steps = [
    { at: second, fault: { type: "delay", from: 1, to: "all", extra: 3 * second } as const },
    { at: duration, fault: { type: "heal" } as const },
  ];
  const load = { clientsPerSite, conflict: 0, gather: 5 * millisecond, warmup: 0, duration };
  const history = new RecordedHistory();
  const { violations } = simulateProtocol(
    protocol,
    { ...load, replicas: 5, topology: evenTopology(5, 100), scenario: { name: "late", steps } },
    { history },
  );
  expect(violations).toEqual([]);
  const answered = history.operations.filter(({ returnedAt: ns }) => ns! >= 1000 * from && ns! < 1000 * duration);
  for (const site of [0, 2, 3, 4]) {
    const { length } = answered.filter(({ client }) => client % 5 === site);
    expect((clientsPerSite * (duration - from)) / length).toBeLessThan(110 * millisecond);
  }
});

test("a replica that is late from the start is avoided", simulation, () => {
  const steps = [{ at: 0, fault: { type: "delay", from: 1, to: "all", extra: 15 * millisecond } as const }];
  const { proposals } = run(epaxos, { topology: evenTopology(5, 100), scenario: { name: "late", steps } });
  expect([proposals[0]![0]!.quorum, proposals[0]!.at(-1)!.quorum]).toEqual([0b00111, 0b01101]);
});

test("without a fault, quorums stay and probes are rare", simulation, () => {
  const { changes, probeShare } = run(epaxos, { duration: 15 * second });
  expect(changes).toEqual([0, 0, 0, 0, 0]);
  expect(probeShare).toBeLessThan(0.01);
});

test("jitter between equally distant replicas changes no quorum", simulation, () => {
  const { changes } = run(atlas, { topology: evenTopology(5, 100), jitter: 20 * millisecond, duration: 10 * second });
  expect(changes).toEqual([0, 0, 0, 0, 0]);
});
