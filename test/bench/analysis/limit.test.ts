import { describe, expect, test } from "vitest";
import { WorkCounter } from "../../../src/cluster/measure/work.ts";
import { limitOf, type Setup } from "../../../src/bench/analysis/limit.ts";
import type { RunResult } from "../../../src/bench/result/result.ts";
import { noLatency, run } from "../../report/fixture.ts";

type Changes = Partial<RunResult>;

const base = run(0, { siteCount: 3, baseMs: 0.3 });
const responseOf = (mean: number): Changes => ({
  latencyMs: { ...base.latencyMs, response: { ...noLatency, mean } },
});

/** Ten seconds in threads on two cores. Each node takes `turns` turns per second, with `perTurn` requests each. */
const live = (turns: number, perTurn: number, cpu: { replica: number; load: number; judge?: number }): Changes => {
  const node = (share: number, kind: "execute" | "receive") => ({
    cpu: share,
    cpuMs: share * 10_000,
    done: { ...new WorkCounter(3).snapshot(), turn: turns * 10, [kind]: turns * 10 * perTurn },
  });
  return {
    ...responseOf(3000 / turns),
    simulated: false,
    transport: "inproc",
    machine: { cores: 2, usedCores: 2, ownCores: 2 },
    nodes: ["replica 0", "replica 1", "replica 2", "load 0"].map((name) => busy(name, 0.98)),
    work: {
      replicas: [0.3, cpu.replica, 0.3].map((share, replica) => ({ replica, ...node(share, "execute") })),
      loads: [node(cpu.load, "receive")],
      judge: { cpu: cpu.judge ?? 0, cpuMs: (cpu.judge ?? 0) * 10_000 },
    },
  };
};
const busy = (node: string, share: number) => ({
  node,
  busy: share,
  cpu: null,
  pauses: { count: 0, totalMs: 0, longestMs: 0 },
});
const fullTurns = live(2000, 400, { replica: 0.7, load: 0.6 });
const shortTurns = live(40_000, 1, { replica: 0.7, load: 0.6 });

/** On separate machines, these replicas together send or receive 94 Mbit/s. */
const streaming = (direction: "byteIn" | "byteOut", changes: Changes, replicas = [1]): Changes => ({
  ...changes,
  transport: "tcp",
  machine: null,
  nodes: [],
  work: {
    ...changes.work!,
    replicas: changes.work!.replicas.map((node) =>
      replicas.includes(node.replica)
        ? { ...node, done: { ...node.done, [direction]: (10 * 94e6) / 8 / replicas.length } }
        : node,
    ),
  },
});
const twoLeaders = [0, 1].map((replica) => ({ replica, fromMs: 5000 * replica }));
const idleCpus = live(40_000, 1, { replica: 0.16, load: 0.1 });
const inTurn = live(2000, 400, { replica: 0.4, load: 0.3 });

const card = (sending: number, receiving: number): Changes => ({
  ...responseOf(5),
  cards: [{ replica: 0, sending, receiving }],
});
const halfUsed: Changes = { cards: [0, 1].map((replica) => ({ replica, sending: 0.5, receiving: 0.1 })) };
const link = (utilization: number): Changes => ({ ...responseOf(5), links: [{ from: 0, to: 2, utilization }] });
const disks = (durability: string, ...syncs: number[]): Changes => ({
  environment: { ...base.environment, durability },
  disks: syncs.map((syncMs, replica) => ({ replica, busy: 1, syncMs })),
});
const offered = (rate: number): Changes => ({
  throughputOpsPerSec: 1000,
  timeline: { windowMs: 100, completed: Array.from({ length: 100 }, () => 100) },
  openLoop: {
    rateOpsPerSec: rate,
    arrivals: "poisson",
    outstanding: 64,
    arrived: 10 * rate,
    offeredOpsPerSec: rate,
    dropped: 0,
    lateMs: noLatency,
    coordinatedMs: noLatency,
  },
});
const crash: Changes = {
  faults: {
    injected: {},
    excluded: {},
    events: [{ atMs: 1, fault: { type: "crash", replica: 0 } }],
    recoveredAfterMs: 1,
  },
};

const limit = (changes: Changes, setup: Partial<Setup> = {}) =>
  limitOf(
    { ...base, ...changes },
    { cores: changes.machine?.cores ?? Infinity, batch: 1024, loadCosts: null, thinkMs: 0, ...setup },
  );

describe("the limit of a run", () => {
  test.each<[string, Changes, string | null]>([
    ["a simulation without costs", {}, "latency"],
    ["busy nodes with full turns", fullTurns, "replica"],
    ["busy nodes with one request per turn", shortTurns, "latency"],
    ["a protocol that is slow for each request", live(500, 2, { replica: 0.9, load: 0.1 }), "replica"],
    ["a load generator that uses most CPU time", live(2000, 400, { replica: 0.6, load: 0.7 }), "generator"],
    ["one that does so with the checker", live(2000, 400, { replica: 0.6, load: 0.5, judge: 0.2 }), "generator"],
    ["one that does so with short turns", live(40_000, 1, { replica: 0.6, load: 0.7 }), "latency"],
    ["nodes that work on the same batches in turn", { ...fullTurns, nodes: [], machine: null }, "replica"],
    ["a cluster whose replica sends enough to fill a card", streaming("byteOut", idleCpus), null],
    ["one whose replica receives that much", streaming("byteIn", idleCpus), null],
    ["one in which two replicas each send half as much", streaming("byteOut", idleCpus, [0, 1]), "latency"],
    [
      "one in which two leaders do so in turn",
      { ...streaming("byteOut", idleCpus, [0, 1]), leaders: twoLeaders },
      null,
    ],
    ["one whose CPUs work in turn, but are mostly idle", streaming("byteIn", inTurn), null],
    ["the same with few bytes", { ...inTurn, nodes: [], machine: null }, "replica"],
    ["one whose CPU is saturated too", streaming("byteIn", fullTurns), "replica"],
    ["a card that is full in sending", card(1, 0.2), "network"],
    ["a card that is full in receiving", card(0.2, 1), "network"],
    ["a card that is nearly full", card(0.65, 0.2), "unknown"],
    ["cards that are half used", halfUsed, "latency"],
    ["the same under two leaders in turn", { ...halfUsed, leaders: twoLeaders }, null],
    ["a card with room", card(0.5, 0.5), "latency"],
    ["a full link", link(1), "network"],
    ["a link with room", link(0.5), "latency"],
    ["an overloaded link that no quorum waits for", link(3), "latency"],
    ["an open loop that keeps up on a busy link", { ...link(0.8), ...offered(1000) }, "unknown"],
    ["one that keeps up on a link with room", { ...link(0.65), ...offered(1000) }, "latency"],
    ["a closed loop on that link", link(0.65), "unknown"],
    ["an open loop that falls behind for no visible reason", offered(2000), "unknown"],
    ["one that falls behind on a busy link", { ...link(0.8), ...offered(2000) }, "network"],
    ["slow syncs", { ...disks("fsync", 5, 5, 5), ...responseOf(15) }, "disk"],
    ["slow syncs under an open loop that keeps up", { ...disks("fsync", 5, 5, 5), ...offered(1000) }, "latency"],
    ["busy disks with short syncs", { ...disks("fsync", 0.1, 0.1, 0.1), ...responseOf(0.6) }, "latency"],
    ["one slow disk of three", { ...disks("fsync", 0.1, 5, 0.1), ...responseOf(0.6) }, "latency"],
    ["writes that block", { ...fullTurns, ...disks("wal", 5) }, "disk"],
    ["faults and no saturation", crash, null],
    ["faults and saturation", { ...fullTurns, ...crash }, "replica"],
    ["no replies", { completed: 0 }, null],
    ["an external system with a busy load generator", { external: true, nodes: [busy("load 0", 0.97)] }, "generator"],
    ["one with an idle load generator", { external: true, nodes: [busy("load 0", 0.5)] }, null],
  ])("%s", (_, changes, by) => expect(limit(changes)?.by ?? null).toBe(by));

  test("is latency if clients pause for much longer than they wait for syncs", () => {
    expect(limit({ ...disks("fsync", 5, 5, 5), ...responseOf(15) }, { thinkMs: 500 })?.by).toBe("latency");
  });

  test("names the node or link, its utilization, and shared cores", () => {
    expect(limit(fullTurns)?.detail).toBe(
      "replica 1 used 70 % of a core, the load generator and the checker 60 %; 4 nodes share 2 cores",
    );
    const machine = { cores: 2, usedCores: 2, ownCores: 0.5 };
    expect(limit({ ...fullTurns, machine })?.detail).toMatch(/share 2 cores with other programs$/);
    expect(limit(link(0.96))?.detail).toBe("the link from replica 0 to replica 2 was 96 % utilized");
  });
});

const withRequests = (perTurn: number, connections: string) => {
  const measured = live(400, 5 * perTurn, { replica: 0.195, load: 0.4 });
  const replicas = measured.work!.replicas.map((one) => ({
    ...one,
    cpu: 0.195,
    cpuMs: 1950,
    done: { ...one.done, request: one.done.turn * perTurn },
  }));
  const work = { ...measured.work!, replicas };
  return limit({ ...measured, ...responseOf(15), work, transport: "tcp", replicaCpu: 0.2, connections })?.by;
};

describe("the limit of slowed live replicas", () => {
  test("compares a replica with its share", () => {
    const measured = live(2000, 400, { replica: 0.31, load: 0.5 });
    expect(limit(measured)?.by).toBe("generator");
    expect(limit({ ...measured, replicaCpu: 0.32 })).toEqual({
      by: "replica",
      detail: "replica 1 used 97 % of its share (0.32 CPU), the load generator 50 % of a core",
    });
  });

  test("is a busy replica with a dozen requests in a turn, if each has come on its own connection", () => {
    expect(withRequests(12, "per-client")).toBe("replica");
    expect(withRequests(1, "per-client")).toBe("latency");
    expect(withRequests(12, "shared")).toBe("latency");
  });

  test("is not the disk if long turns delay the ends of syncs", () => {
    const measured = { ...live(40_000, 1, { replica: 0.3, load: 0.1 }), ...disks("fsync", 5, 5, 5) };
    expect(limit({ ...measured, replicaCpu: 0.6 })?.by).toBe("disk");
    expect(limit({ ...measured, replicaCpu: 0.32 })?.by).toBe("latency");
  });

  test("is the leader if the step slow keeps it busy, and never the idle generator", () => {
    const measured = live(100, 170, { replica: 0.05, load: 0.1 });
    const { work } = measured;
    const replicas = work!.replicas.map((one) => ({
      ...one,
      cpu: 0.05,
      cpuMs: 500,
      done: { ...one.done, request: 170_000 },
    }));
    const ledBy = (replica: number) =>
      limit({
        ...measured,
        work: { ...work!, replicas },
        nodes: [busy("replica 0", 0.95)],
        leaders: [{ atMs: 0, replica, site: "a" }],
        faults: { ...crash.faults!, events: [{ atMs: 3, fault: { type: "slow", replica: 0, each: 50 } }] },
      });
    expect(ledBy(0)?.detail).toBe("replica 0, which the scenario slowed down, was busy 90 % of the time");
    expect(ledBy(1)).toBeNull();
  });
});
