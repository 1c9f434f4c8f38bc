import { describe, expect, test } from "vitest";
import { healthy } from "../../../../src/cluster/network/condition.ts";
import type { Topology } from "../../../../src/cluster/network/topology.ts";
import { phase } from "../../../../src/hosts/runtime/node/phase.ts";
import { Shaping, shapingLimit } from "../../../../src/hosts/runtime/node/shaping.ts";
import { FrameQueue, headerBytes } from "../../../../src/hosts/transport/frames.ts";
import { settingsWith } from "../fixtures/settings.ts";

const topology: Topology = {
  name: "skewed",
  sites: ["A", "B", "C"],
  rttMs: [
    [0, 10, 40],
    [20, 0, 60],
    [40, 60, 0],
  ],
};
/** After the replicas. */
const clients = 3;

const neverLost = (): never => expect.unreachable("a link was given up");

/**
 * Sends one byte at time 0 to `to`, for a client of `site`; when it is handed on, µs. Null: at once, past the shaping.
 */
const handedOn = (self: number, to: number, site = 0): number | null => {
  const shaping = new Shaping(self, settingsWith({ topology }));
  const frames = shaping.frames(to, site);
  if (frames === undefined) return null;
  frames.push(new Uint8Array(1), 1);
  const out = new FrameQueue();
  shaping.flush(0, () => out, neverLost);
  const { next } = shaping;
  expect(out.empty).toBe(true);
  shaping.flush(next, () => out, neverLost);
  expect([out.length, shaping.next]).toEqual([5, Infinity]);
  return next;
};

describe("what a node sends on a topology takes half a round trip of its row", () => {
  test.each([
    ["between replicas", 0, 1, 0, 5000],
    ["and back", 1, 0, 0, 10_000],
    ["from a client to the replica beside it", clients, 1, 1, null],
    ["from a client to another replica", clients, 2, 1, 30_000],
    ["to a client beside the replica", 2, clients, 2, null],
    ["to a client of another site", 2, clients, 0, 20_000],
  ])("%s", (_, self, to, site, expected) => expect(handedOn(self, to, site)).toBe(expected));
});

describe("a node's shaping", () => {
  test("without topology is there only where something is wrong, and tells when a cut ends", () => {
    const shaping = new Shaping(0, settingsWith({}));
    expect([shaping.frames(1, 0), shaping.frames(clients, 1)]).toEqual([undefined, undefined]);
    const ended = [{ ...healthy, cut: true }, { ...healthy, cut: true, loss: 1 }, { ...healthy, loss: 1 }, healthy];
    expect(ended.map((condition) => shaping.impose({ to: 1, condition }))).toEqual([false, false, true, false]);
    expect(shaping.frames(1, 0)).toBeDefined();
    expect(shaping.frames(2, 0)).toBeUndefined();
  });

  test("reports how long a limited link needs for the frames of the measured window", () => {
    const mbps = topology.rttMs.map((row) => row.map(() => 8));
    const shaping = new Shaping(0, settingsWith({ topology: { ...topology, mbps } }));
    for (const entered of [phase.warmUp, phase.measure, phase.drain]) {
      shaping.enter(entered);
      shaping.frames(1, 0)!.push(new Uint8Array(1000), 1000);
      shaping.flush(0, () => new FrameQueue(), neverLost);
    }
    expect(shaping.report()).toMatchObject({ transmitting: [0, 1000 + headerBytes, 0] });
  });

  test("gives up a link that holds too much", () => {
    const shaping = new Shaping(0, settingsWith({ topology }));
    const out = new FrameQueue();
    const lost: string[] = [];
    const half = new Uint8Array(shapingLimit / 2);
    for (let sent = 0; sent < 2; sent++) {
      shaping.frames(1, 0)!.push(half, half.length);
      shaping.flush(
        0,
        () => out,
        (to, reason) => lost.push(`${to}: ${reason}`),
      );
    }
    expect(lost).toEqual(["1: 64 MiB under way"]);
    expect([shaping.next, out.length]).toEqual([Infinity, 0]);
  });

  test("hands on all that is under way when it is to end, and nothing of a link that broke", () => {
    const shaping = new Shaping(0, settingsWith({ topology }));
    const out = [new FrameQueue(), new FrameQueue(), new FrameQueue()];
    for (const to of [1, 2]) shaping.frames(to, 0)!.push(new Uint8Array(1), 1);
    shaping.flush(0, (to) => out[to]!, neverLost);
    shaping.clear(1);
    shaping.finish((to) => out[to]!);
    expect(out.map(({ length }) => length)).toEqual([0, 0, 5]);
  });
});

/** Sends 1,000 bytes at time 0, and returns when they are passed on. */
const send = (shaping: Shaping, to: number, site: number): number => {
  shaping.frames(to, site)!.push(new Uint8Array(1000), 1000 - headerBytes);
  shaping.flush(0, () => new FrameQueue(), neverLost);
  const { next } = shaping;
  shaping.finish(() => new FrameQueue());
  return next;
};

describe("packet loss", () => {
  const lossy = settingsWith({ topology, packetLoss: 0.25 });

  test.each([
    ["between replicas", 0, 1, 0, 5000, 16_875],
    ["from a client to another replica", clients, 2, 1, 30_000, 67_500],
    ["to a client of another site", 2, clients, 0, 20_000, 45_000],
  ])("delays its share of frames %s by whole recoveries", (_, self, to, site, trip, recovery) => {
    const shaping = new Shaping(self, lossy);
    const losses = Array.from({ length: 1000 }, () => {
      shaping.clear(to);
      return (send(shaping, to, site) - trip) / recovery;
    });
    expect(losses.filter((count) => !Number.isInteger(count) || count < 0)).toEqual([]);
    expect(losses.filter((count) => count > 0).length / 1000).toBeCloseTo(0.25, 1);
  });

  test("is drawn once for the small frames of a turn, which stay in order", () => {
    const shaping = new Shaping(0, lossy);
    let onTime = 0;
    for (let turn = 0; turn < 1000; turn++) {
      const [sent, out] = [new FrameQueue(), new FrameQueue()];
      for (const queue of [sent, shaping.frames(1, 0)!])
        for (const byte of [1, 2, 3]) queue.push(Uint8Array.of(byte), 1);
      for (const after of [0, 5000]) shaping.flush(turn * 1e6 + after, () => out, neverLost);
      if (out.length === sent.length) onTime++;
      shaping.finish(() => out);
      expect(out.takeAll()).toEqual(sent.takeAll());
    }
    expect(onTime / 1000).toBeCloseTo(0.75, 1);
  });

  test("reports the packets of the measured window", () => {
    const shaping = new Shaping(0, lossy);
    send(shaping, 1, 0);
    shaping.clear(1);
    shaping.enter(phase.measure);
    for (let sent = 0; sent < 3; sent++) send(shaping, 1, 0);
    for (const entered of [phase.drain, phase.stop]) shaping.enter(entered);
    expect(shaping.report().lossy.flatMap(({ packets }) => packets || [])).toEqual([3]);
  });

  test("spares the clients beside a replica", () => {
    expect([new Shaping(clients, lossy).frames(1, 1), new Shaping(1, lossy).frames(clients, 1)]).toEqual([
      undefined,
      undefined,
    ]);
  });
});

describe("the traffic of clients", () => {
  const narrow = settingsWith({ topology: { ...topology, mbps: topology.rttMs.map((row) => row.map(() => 8)) } });
  const late = { to: 1, condition: { ...healthy, delay: 700, loss: 1 } };

  test("queues behind a node's frames to the same site", () => {
    const shaping = new Shaping(0, narrow);
    expect([send(shaping, 1, 0), send(shaping, clients, 1), send(shaping, 1, 0)]).toEqual([6000, 7000, 8000]);
  });

  test("is limited and counted at the load", () => {
    const shaping = new Shaping(clients, narrow);
    shaping.enter(phase.measure);
    expect([send(shaping, 1, 0), send(shaping, 1, 0)]).toEqual([6000, 7000]);
    shaping.enter(phase.drain);
    expect(shaping.report()).toMatchObject({ transmitting: [], requests: [{ from: 0, to: 1, time: 2000 }] });
  });

  test("has the delay of a scenario until it heals, but not its loss", () => {
    const [node, load] = [new Shaping(0, settingsWith({})), new Shaping(clients, settingsWith({}))];
    node.impose(late);
    load.delayRequests(0, [late]);
    expect([send(node, clients, 1), send(load, 1, 0)]).toEqual([700, 700]);
    load.delayRequests(0, [{ to: 1, condition: healthy }]);
    load.clear(1);
    expect(send(load, 1, 0)).toBe(Infinity);
  });
});
