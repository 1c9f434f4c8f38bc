/**
 * Closed forms that the simulator must meet, one client a site: medians within 1 %. Where every command conflicts, 2 %.
 */
// @module-tag simulation
import { describe, expect, it } from "vitest";
import { createRandom, parseOptions, second } from "paxbench";
import abd from "../protocols/abd/index.ts";
import chain from "../protocols/chain/index.ts";
import craq from "../protocols/chain/craq/index.ts";
import atlas from "../protocols/atlas/index.ts";
import mencius from "../protocols/mencius/index.ts";
import curp from "../protocols/curp/index.ts";
import epaxos from "../protocols/epaxos/index.ts";
import multipaxos from "../protocols/multipaxos/index.ts";
import omnipaxos from "../protocols/omnipaxos/index.ts";
import pbft from "../protocols/pbft/index.ts";
import raft from "../protocols/raft/index.ts";
import swiftpaxos from "../protocols/swiftpaxos/index.ts";
import tempo from "../protocols/tempo/index.ts";
import { summarize } from "../src/cluster/measure/latency.ts";
import { clientTrip, distancesFrom, type Spread } from "../src/cluster/network/closed-forms.ts";
import { evenTopology, nearestMajority, type Topology } from "../src/cluster/network/topology.ts";
import { costsOf } from "../src/bench/plan/draft/cost-file.ts";
import { loadCosts } from "../src/bench/plan/draft/load-costs.ts";
import { topologyFor } from "../src/bench/plan/draft/topology.ts";
import { noCosts } from "../src/hosts/sim/costs.ts";
import { simulateProtocol, type AnyProtocol, type TestRun } from "paxbench/testing";
import { rowsWith, sampled } from "./support/wide.ts";

/**
 * Round trips of 10 to 300 ms, each direction drawn for itself if `asymmetric`. `clients`: sites that have some, of
 * more than replicas.
 */
const drawn = (sites: number, seed: number, asymmetric: boolean, clients?: readonly number[]): Topology => {
  const random = createRandom(seed, "topology");
  const rttMs = Array.from({ length: sites }, () =>
    Array.from({ length: sites }, () => 10 + random.below(290_000) / 1000),
  );
  const symmetric = rttMs.map((row, a) => row.map((_, b) => rttMs[Math.min(a, b)]![Math.max(a, b)]!));
  return {
    name: `drawn-${seed}`,
    sites: rttMs.map((_, site) => `S${site}`),
    rttMs: asymmetric ? rttMs : symmetric,
    ...(clients && { clients }),
  };
};

/** `mean`: ms over the sites of epaxos5-aws-2020, led by CA. */
const theories: readonly { protocol: AnyProtocol; options: Record<string, string>; mean: number }[] = [
  ...[multipaxos, raft, omnipaxos].flatMap((protocol) => [
    { protocol, options: {}, mean: 126.7 },
    { protocol, options: { phase2Quorum: "2" }, mean: 87.9 },
  ]),
  { protocol: multipaxos, options: { tellAll: "true" }, mean: 94.3 },
  { protocol: epaxos, options: {}, mean: 88.4 },
  { protocol: atlas, options: {}, mean: 88.4 },
  { protocol: atlas, options: { f: "2" }, mean: 115.7 },
  { protocol: tempo, options: {}, mean: 88.4 },
  { protocol: tempo, options: { f: "2" }, mean: 115.7 },
  { protocol: swiftpaxos, options: {}, mean: 92.6 },
  { protocol: swiftpaxos, options: { fastQuorum: "any" }, mean: 93.4 },
  { protocol: curp, options: {}, mean: 101.4 },
  { protocol: curp, options: { witnessSlots: "0" }, mean: 126.7 },
  { protocol: mencius, options: {}, mean: 165.9 },
  { protocol: chain, options: {}, mean: 269.6 },
  { protocol: craq, options: {}, mean: 269.6 },
  { protocol: abd, options: {}, mean: 2 * 88.4 },
];

const formOf = (protocol: AnyProtocol, options: Record<string, string>, spread: Spread, site: number) =>
  protocol.closedForm!(
    distancesFrom(spread, site),
    parseOptions(protocol.name, protocol.options, new Map(Object.entries(options))),
  );

const everywhere = (topology: Topology, leader: number): Spread => ({
  topology,
  replicas: topology.sites.length,
  leader,
  ask: "nearest",
});

const epaxos5 = topologyFor("epaxos5-aws-2020", null).topology;

const spreads: readonly Spread[] = [
  everywhere(epaxos5, 0),
  everywhere(drawn(3, 1, false), 1),
  everywhere(drawn(3, 2, true), 0),
  everywhere(drawn(5, 3, false), 4),
  everywhere(drawn(5, 4, true), 2),
  everywhere(drawn(7, 5, false), 3),
  everywhere(drawn(7, 6, true), 6),
  // Clients at some of the replicas' sites, and at sites of their own.
  { topology: drawn(8, 7, false, [1, 7, 4, 5]), replicas: 5, leader: 3, ask: "nearest" },
  { topology: drawn(8, 8, true, [1, 7, 4, 5]), replicas: 5, leader: 3, ask: "leader" },
  { topology: drawn(6, 9, true, [3, 4, 5]), replicas: 3, leader: 0, ask: "nearest" },
];

describe.each(theories)("$protocol.name $options", (subject) => {
  const { protocol, options, mean } = subject;
  const possible = spreads.filter(({ replicas }) => replicas > 2 * Number(options["f"] ?? 0));

  it("has the mean that was calculated by hand for five regions", () => {
    const sites = epaxos5.sites.map((_, site) => formOf(protocol, options, everywhere(epaxos5, 0), site).log);
    expect(sites.reduce((a, b) => a + b) / 5000).toBeCloseTo(mean, 0);
  });

  sampled(
    it,
    possible.map((spread) => [spread.topology.name, spread.replicas, spread.topology.sites.length, spread] as const),
    (row, index) => index === 0 || row[3] === spreads[8],
  )("answers on %s, %i replicas, %i sites, as theory says", (_name, _replicas, _sites, spread) => {
    const { topology, replicas, leader, ask } = spread;
    const run = {
      topology,
      replicas,
      initialLeader: leader,
      ask,
      options,
      conflict: 0,
      clientsPerSite: 1,
      warmup: 2 * second,
      duration: 8 * second,
    };
    const together = simulateProtocol(protocol, run);
    for (const site of topology.sites.keys()) {
      // In Mencius a command waits for those of other sites, so its form is that of one site at a time.
      const isAlone = protocol.name === "mencius" && (topology.clients?.includes(site) ?? true);
      const { recorder } = isAlone
        ? simulateProtocol(protocol, { ...run, topology: { ...topology, clients: [site] } })
        : together;
      const { p50, count } = summarize(recorder.histogram("response", site));
      expect([site, count > 5]).toEqual([site, topology.clients?.includes(site) ?? true]);
      if (count === 0) continue;
      const theory = (clientTrip(spread, site) + formOf(protocol, options, spread, site).log) / 1000;
      // Where distances are drawn, a way round through several replicas may be shorter than any round trip.
      const asksMajority =
        Object.keys(options).length === 0 && !["chain", "craq", "swiftpaxos", "curp"].includes(protocol.name);
      const least = asksMajority ? nearestMajority(topology, replicas, site) / 1000 : 0;
      expect(p50, `site ${site}`).toBeGreaterThan(least * 0.99);
      expect([site, Math.abs(p50 / theory - 1) < 0.01, p50, theory]).toEqual([site, true, p50, theory]);
    }
  });
});

it.each([...new Set(theories.map(({ protocol }) => protocol))])(
  "$name alone answers from the start: there is nobody to wait for",
  (protocol) => {
    const { recorder } = simulateProtocol(protocol, { replicas: 1, warmup: 0, duration: second / 5 });
    expect(recorder.counts.completed).toBeGreaterThan(500);
  },
);

/**
 * Returns 3, 5 or 7 replicas, and two more sites with clients. Every second matrix has only three different round
 * trips, so that replicas tie.
 */
const drawnSpread = (seed: number): Spread => {
  const replicas = 3 + 2 * (seed % 3);
  const topology = drawn(replicas + 2, seed, seed % 4 < 2, [...Array(replicas + 2).keys()]);
  const rttMs = topology.rttMs.map((row) => row.map((ms) => (seed % 2 === 0 ? ms : 100 * Math.ceil(ms / 100))));
  return { topology: { ...topology, rttMs }, replicas, leader: seed % replicas, ask: "nearest" };
};

describe.each<{ protocol: AnyProtocol; options: Record<string, string>; conflict: number }>([
  { protocol: tempo, options: {}, conflict: 0 },
  { protocol: tempo, options: { f: "2" }, conflict: 0 },
  { protocol: swiftpaxos, options: {}, conflict: 0 },
  { protocol: swiftpaxos, options: { fastQuorum: "any" }, conflict: 0 },
  { protocol: swiftpaxos, options: { fastMembers: "1+2" }, conflict: 0 },
  { protocol: curp, options: {}, conflict: 0 },
  { protocol: curp, options: {}, conflict: 1 },
  { protocol: swiftpaxos, options: {}, conflict: 1 },
  { protocol: swiftpaxos, options: { fastQuorum: "any" }, conflict: 1 },
])("$protocol.name $options at conflict $conflict", ({ protocol, options, conflict }) => {
  // On 114 a follower's first proposal is wrong, and its later ones overlap. On 121 the leader's nearest followers tie.
  const seeds = [114, 121, 100, 101, 103, 110].filter(
    (seed) => drawnSpread(seed).replicas > 2 * Number(options["f"] ?? 0),
  );
  sampled(
    it,
    seeds,
    rowsWith(114, 121),
  )("has the medians of its closed form on matrix %i", (seed) => {
    const spread = drawnSpread(seed);
    const { recorder, violations } = simulateProtocol(protocol, {
      ...spread,
      initialLeader: spread.leader,
      options,
      conflict,
      clientsPerSite: conflict === 0 ? 1 : 3,
      warmup: 2 * second,
      duration: 4 * second,
    });
    expect(violations).toEqual([]);
    for (const site of spread.topology.sites.keys()) {
      const form = formOf(protocol, options, spread, site)[conflict === 0 ? "log" : "conflicting"]!;
      const theory = (clientTrip(spread, site) + form) / 1000;
      // Clients that count the votes themselves also measure the commit.
      for (const kind of protocol === swiftpaxos ? (["response", "commit"] as const) : (["response"] as const)) {
        const { p50 } = summarize(recorder.histogram(kind, site));
        expect(Math.abs(p50 / theory - 1), `${kind} at site ${site}: ${p50} ms beside ${theory}`).toBeLessThan(0.01);
      }
    }
  });
});

describe.each(["false", "true"])("pbft with tentative=%s", (tentative) => {
  const cases = [4, 5, 7].flatMap((replicas) => [0, 1, 2].map((seed) => [replicas, seed] as const));
  sampled(
    it,
    cases,
    (_, index) => index % 4 === 0,
  )("has the medians of its closed form with %i replicas on matrix %i", (replicas, seed) => {
    const topology = drawn(replicas + 1, seed, seed !== 1);
    const spread: Spread = { topology, replicas, leader: (seed + 2) % replicas, ask: "nearest" };
    // Slots execute in order. Without the triangle inequality some take longer than others, so one site asks at a time.
    for (const site of topology.sites.keys()) {
      const { recorder } = simulateProtocol(pbft, {
        topology: { ...topology, clients: [site] },
        replicas,
        initialLeader: spread.leader,
        options: { tentative },
        clientsPerSite: 1,
        warmup: second,
        duration: 2 * second,
      });
      const { p50 } = summarize(recorder.histogram("response", site));
      const theory = (clientTrip(spread, site) + formOf(pbft, { tentative }, spread, site).log) / 1000;
      expect(Math.abs(p50 / theory - 1), `site ${site}: ${p50} ms beside ${theory}`).toBeLessThan(0.01);
    }
  });
});

/** 2,1,0 or 2,4,1,3,0: another head, another tail, other hops. */
const shuffled = (replicas: number): string =>
  Array.from({ length: replicas }, (_, place) => (2 * place + 2) % replicas).join(",");

describe.each([
  { protocol: chain, readBy: "lease", reads: 0 },
  { protocol: craq, readBy: "lease", reads: 0 },
  { protocol: chain, readBy: "lease", reads: 1 },
  { protocol: chain, readBy: "index", reads: 1 },
  // Nothing is written: a key that its client has just written is dirty until the tail's ack has come back.
  { protocol: craq, readBy: "lease", reads: 1 },
  { protocol: craq, readBy: "index", reads: 1 },
  { protocol: abd, readBy: "log", reads: 1 },
] as const)("$protocol.name, reads $reads, by $readBy", ({ protocol, readBy, reads }) => {
  const orders = (replicas: number) => (protocol === abd ? [{}] : [{}, { order: shuffled(replicas) }]);
  const cases = spreads.flatMap((spread) =>
    orders(spread.replicas).map((options) => [spread.topology.name, options, spread] as const),
  );
  sampled(
    it,
    cases,
    (_, index) => index % 5 === 0,
  )("answers on %s, %j, as theory says", (_name, options, spread) => {
    const { topology, replicas, leader, ask } = spread;
    const { recorder, violations } = simulateProtocol(protocol, {
      topology,
      replicas,
      initialLeader: leader,
      ask,
      options,
      readBy,
      mixed: { registers: "true", reads: String(reads), keys: "1000" },
      clientsPerSite: 1,
      think: second / 10, // else a read that is answered at once is asked ten thousand times a second
      warmup: 2 * second,
      duration: 10 * second,
    });
    expect(violations).toEqual([]);
    for (const site of topology.clients ?? topology.sites.keys()) {
      const { p50, count } = summarize(recorder.histogram("response", site));
      const form = formOf(protocol, options, spread, site)[reads === 0 ? "log" : readBy]!;
      // No simulated answer comes sooner than after 0.1 ms.
      const theory = Math.max(0.1, (clientTrip(spread, site) + form) / 1000);
      expect(count).toBeGreaterThan(5);
      expect(Math.abs(p50 / theory - 1), `site ${site}: ${p50} ms beside ${theory}`).toBeLessThan(0.01);
    }
  });
});

it.each([
  ["an update", 94, 0],
  ["a query", 7, 1],
])("with the costs of Chain Replication's own simulation %s takes %i ms, as in its §5.1", (_, ms, reads) => {
  const { recorder } = simulateProtocol(chain, {
    ...topologyFor("chain-osdi04", null),
    costs: costsOf(loadCosts("chain-osdi04"), chain, "wal"),
    options: { heartbeat: "60000", suspect: "600000" },
    readBy: "lease",
    mixed: { registers: "true", reads: String(reads) },
    clientsPerSite: 1,
  });
  expect(summarize(recorder.total("response")).p50 / ms).toBeCloseTo(1, 2);
});

const p50At = (protocol: AnyProtocol, kind: "commit" | "response", site: number, run: TestRun): number =>
  summarize(
    simulateProtocol(protocol, { warmup: 2 * second, duration: 8 * second, ...run }).recorder.histogram(kind, site),
  ).p50;

describe("closed forms beyond those of a single round", () => {
  sampled(
    it,
    [
      [3, 0],
      [3, 2],
      [5, 0],
      [5, 4],
    ],
    (_, index) => index % 2 === 0,
  )("%i sites where every command conflicts: a second round, if more than one answers; site %i", (sites, site) => {
    const topology = drawn(sites, 11, false);
    const run = { topology, replicas: sites, conflict: 1, clientsPerSite: 10, duration: 20 * second };
    const ratio =
      p50At(epaxos, "commit", site, run) / (formOf(epaxos, {}, everywhere(topology, 0), site).conflicting! / 1000);
    expect(Math.abs(ratio - 1), `${ratio}`).toBeLessThan(0.02);
  });
});

describe("a leader whose core is busy all the time decides one request in the time that its own messages and replies take", () => {
  const costs = { ...noCosts, inputs: 1, request: 26, receive: 25, send: 1 };
  const trim = 64;
  const cases = ([multipaxos, raft, omnipaxos] as readonly AnyProtocol[]).flatMap((protocol) =>
    [3, 5].map((replicas) => ({ protocol, replicas })),
  );
  it.each(cases)("$protocol.name, $replicas replicas", ({ protocol, replicas }) => {
    const duration = second / 5;
    const { recorder } = simulateProtocol(protocol, {
      topology: evenTopology(replicas, 0.4),
      replicas,
      ask: "leader",
      clientsPerSite: 8,
      conflict: 0,
      warmup: second / 5,
      duration,
      shortestTurn: 1,
      costs,
      options: { trim: String(trim) },
    });
    // A proposal and a decision go to each of the others, an acknowledgement comes back. All tell all what they have
    // executed.
    const oneRequest =
      costs.request + (replicas - 1) * (2 * costs.send + costs.receive + (costs.send + costs.receive) / trim);
    expect(Math.abs((recorder.counts.completed * oneRequest) / duration - 1)).toBeLessThan(0.01);
  });
});

describe("the figures that the wide-area check names, epaxos5-aws-2020, leader CA", () => {
  const named: readonly (readonly [AnyProtocol, readonly number[], TestRun?])[] = [
    [epaxos, [59.9, 70.5, 127.3, 72.5, 111.7]],
    [multipaxos, [59.9, 119.8, 201.1, 81.0, 171.6]],
    [raft, [59.9, 119.8, 201.1, 81.0, 171.6]],
    [omnipaxos, [59.9, 119.8, 201.1, 81.0, 171.6]],
    [tempo, [59.9, 70.5, 127.3, 72.5, 111.7]],
    [tempo, [111.7, 72.5, 141.1, 100.9, 152.4], { options: { f: "2" } }],
    [swiftpaxos, [59.9, 72.5, 141.1, 72.5, 116.8]],
    [swiftpaxos, [59.9, 72.5, 141.1, 76.8, 116.8], { options: { fastQuorum: "any" } }],
    [swiftpaxos, [59.9, 76.8, 141.1, 76.8, 116.8], { conflict: 1 }],
  ];
  it.each(named.map(([protocol, medians, run = {}]) => ({ protocol, medians, run })))(
    "$protocol.name $run",
    ({ protocol, medians, run }) => {
      const { recorder } = simulateProtocol(protocol, {
        topology: epaxos5,
        replicas: 5,
        conflict: 0,
        clientsPerSite: 1,
        warmup: 2 * second,
        duration: 10 * second,
        ...run,
      });
      for (const [site, median] of medians.entries()) {
        const { p50 } = summarize(recorder.histogram("response", site));
        expect(Math.abs(p50 / median - 1), `site ${site}: ${p50} ms`).toBeLessThan(0.01);
      }
    },
  );
});
