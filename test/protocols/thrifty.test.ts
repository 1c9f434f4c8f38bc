/** Tests `--set thrifty=true` on five replicas along a line. Replica r is r × 10 ms of round trip from the leader. */
import { millisecond, Reader, second } from "paxbench";
import { evenTopology, settingsFor, simulateProtocol } from "paxbench/testing";
import { describe, expect, test } from "vitest";
import multipaxos from "../../protocols/multipaxos/index.ts";
import omnipaxos from "../../protocols/omnipaxos/index.ts";
import raft from "../../protocols/raft/index.ts";
import { readFrame } from "../../src/cluster/engine/frames.ts";
import { summarize } from "../../src/cluster/measure/latency.ts";
import { simulation } from "../support/kinds.ts";

const sites = [0, 1, 2, 3, 4];
const matrix = (cell) => sites.map((a) => sites.map((b) => cell(a, b)));
const line = { ...evenTopology(5, 20), rttMs: matrix((a, b) => 10 * Math.abs(a - b)) };
const warmup = second / 2;

const run = (protocol, steps, { options = {}, ...given } = {}) => {
  const scenario = { name: "test", steps: steps.map(([ms, fault]) => ({ at: ms * millisecond, fault })) };
  const proposals = [];
  const [bytesTo, messagesFrom] = [sites.map(() => 0), sites.map(() => 0)];
  const sent = (now, from, to, frame) => {
    const { type, entries } = readFrame(protocol, new Reader(frame));
    if (from === to) return;
    bytesTo[to] += frame.length;
    messagesFrom[from]++;
    if (type === "accept" || (type === "appendEntries" && entries.length > 0))
      proposals.push({ ms: (now - warmup) / millisecond, to });
  };
  const settings = { topology: line, replicas: 5, clientsPerSite: 1, warmup, duration: second, scenario, ...given };
  const outcome = simulateProtocol(protocol, { ...settings, options: { thrifty: "true", ...options } }, { sent });
  expect([outcome.violations, outcome.failed, outcome.unknown]).toEqual([[], 0, 0]);
  /** Returns the followers that got more than the occasional proposal in that time. */
  const asked = (fromMs, toMs) => {
    const counts = sites.map(
      (site) => proposals.filter(({ ms, to }) => to === site && ms >= fromMs && ms < toMs).length,
    );
    return sites.filter((site) => counts[site] > Math.max(...counts) / 4);
  };
  const leaders = outcome.elected.map(({ replica }) => replica);
  const stallMs = outcome.recorder.counts.longestStall / millisecond;
  return { asked, bytesTo, messagesFrom, leaders, stallMs, latency: summarize(outcome.recorder.total("response")) };
};
const plain = { options: { thrifty: "false" } };

describe.each([multipaxos, raft, omnipaxos])("$name", (protocol) => {
  test("only the nearest quorum is asked and votes, and no client waits longer", simulation, () => {
    const [thrifty, usual] = [run(protocol, []), run(protocol, [], plain)];
    expect(usual.asked(0, 1000)).toEqual([1, 2, 3, 4]);
    expect(thrifty.asked(0, 1000)).toEqual([1, 2]);
    expect(thrifty.messagesFrom[4]).toBeLessThan(usual.messagesFrom[4] / 2);
    expect(thrifty.latency).toEqual(usual.latency);
  });

  const faults = [
    ["late", { type: "delay", from: 1, to: 0, extra: 300 * millisecond }, { type: "heal" }],
    ["a little late", { type: "delay", from: 1, to: 0, extra: 25 * millisecond }, { type: "heal" }],
    ["paused", { type: "pause", replica: 1, for: 1.5 * second }, { type: "heal" }],
    ["down", { type: "crash", replica: 1 }, { type: "restart", replica: 1 }],
    ["slow to sync", { type: "slowDisk", replica: 1, sync: 100 * millisecond }, { type: "heal" }],
  ];
  test.each(faults)("a follower is replaced while it is %s", simulation, (_, fault, repair) => {
    const steps = [
      [0, fault],
      [1500, repair],
    ];
    const { asked, leaders, stallMs } = run(protocol, steps, { duration: 3.5 * second });
    expect([asked(1000, 1500), asked(3000, 3500), leaders]).toEqual([[2, 3], [1, 2], [0]]);
    expect(stallMs).toBeLessThan(100);
  });

  describe("with other features", () => {
    test.each([
      ["2", [1]],
      ["4", [1, 2, 3]],
    ])("phase2Quorum=%s", simulation, (phase2Quorum, followers) => {
      expect(run(protocol, [], { options: { phase2Quorum } }).asked(0, 1000)).toEqual(followers);
    });

    test.each(["index", "lease", "quorum"])("reads by %s take no longer", simulation, (readBy) => {
      const load = { readBy, mixed: { reads: "0.5" } };
      const usual = run(protocol, [], { ...load, ...plain });
      expect(run(protocol, [], load).latency.mean).toBeLessThan(1.02 * usual.latency.mean);
    });

    test("a passive follower takes over, and chooses its own quorum", simulation, () => {
      const { asked, leaders } = run(protocol, [[100, { type: "transfer", replica: 4 }]], { duration: 2 * second });
      expect([leaders, asked(1000, 2000)]).toEqual([
        [0, 4],
        [2, 3],
      ]);
    });

    test("the quorum follows the members", simulation, () => {
      const steps = [
        [0, { type: "members", members: [0, 3, 4] }],
        [2000, { type: "add", replica: 1 }],
      ];
      const { asked } = run(protocol, steps, { duration: 6 * second });
      expect([asked(1000, 2000), asked(5000, 6000)]).toEqual([[3], [1, 3]]);
    });

    test("a near follower behind a narrow link is not asked, and gets each command once", simulation, () => {
      const topology = { ...line, mbps: matrix((_, to) => (to === 1 ? 1 : 100)) };
      const workloadOptions = { ...settingsFor(protocol).workloadOptions, valueBytes: 4000 };
      const load = { topology, think: 200 * millisecond, duration: 5 * second, workloadOptions };
      const { asked, bytesTo } = run(protocol, [], load);
      expect(asked(2000, 5000)).toEqual([2, 3]);
      expect(bytesTo[1]).toBeLessThan(1.05 * bytesTo[2]);
    });
  });
});
