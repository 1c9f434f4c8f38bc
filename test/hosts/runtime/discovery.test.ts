/** The decisions of discovery, without an etcd. test/programs/discovery.test.ts has whole clusters. */
import { describe, expect, test } from "vitest";
import { replicaSetOf } from "../../../src/sdk/core/ids.ts";
import { majorities } from "../../../src/cluster/faults/quorums.ts";
import { discoveryOf, ownAddressOf } from "../../../src/bench/plan/cluster/discovery.ts";
import { Detector } from "../../../src/hosts/runtime/discovery/detector.ts";
import { Entries } from "../../../src/hosts/runtime/discovery/entries.ts";
import { dueReplacement } from "../../../src/hosts/runtime/discovery/replacement.ts";

const start = (given) => {
  const peer = { time: 0, isRegistered: false, answers: false, ...given };
  const hints = [];
  const host = {
    now: () => peer.time,
    isRegistered: () => peer.isRegistered,
    answers: () => Promise.resolve(peer.answers),
    down: () => hints.push(peer.time),
  };
  const detector = new Detector(host, 2000);
  const checkUntil = async (end: number) => {
    for (; peer.time <= end; peer.time += 500) await detector.check(1);
  };
  return { peer, hints, detector, checkUntil };
};

describe("the detector", () => {
  test.each([{ isRegistered: true }, { isRegistered: null }, { answers: true }])("is silent with %j", async (given) => {
    const { hints, detector, checkUntil } = start(given);
    await checkUntil(5000);
    expect([hints, detector.downFor(1)]).toEqual([[], null]);
  });

  test("repeats its hint less and less often", async () => {
    const { hints, detector, checkUntil } = start({});
    await checkUntil(5000);
    expect([hints, detector.downFor(1)]).toEqual([[0, 500, 1000, 2000, 4000], 5000]);
  });

  test("does not count the time in which it could not check", async () => {
    const { peer, detector, checkUntil } = start({});
    await checkUntil(1000);
    peer.time = 60_000;
    await checkUntil(60_500);
    expect(detector.downFor(1)).toBe(500);
  });
});

/** Replicas 0, 1 and 2 are members, and 0 is dead. `changes` alters the registrations of the others, and null removes one. */
const dueWith = (changes, first = [0, 1, 2]) => {
  const sound = {
    fingerprint: "0".repeat(32),
    groups: { 0: { members: [0, 1, 2], changes: 0 } },
    linked: [1, 2, 3, 4],
    dead: [0],
  };
  const registered = [1, 2, 3, 4].filter((node) => changes[node] !== null);
  const keys = registered.map((node) => [
    `replicas/${node}`,
    { value: JSON.stringify({ ...sound, ...changes[node] }), lease: 1 },
  ]);
  const placement = { nodes: [0, 1, 2, 3, 4], members: replicaSetOf(first) };
  const current = { members: replicaSetOf([0, 1, 2]), changes: 0 };
  return dueReplacement({ group: 0, placement, current, quorums: majorities }, new Entries(1, new Map(keys)));
};

describe("a replacement", () => {
  test("takes the first spare that all members reach, and prefers one that has never been a member", () => {
    expect(dueWith({})).toEqual({ members: [1, 2, 3], old: 0, new: 3, after: 0 });
    expect(dueWith({ 2: { linked: [1, 4] } }).new).toBe(4);
    expect(dueWith({}, [1, 2, 3]).new).toBe(4);
  });

  test.each([
    ["a member disagrees", { 2: { dead: [] } }],
    ["a member knows of a later change", { 2: { groups: { 0: { members: [1, 2, 4], changes: 1 } } } }],
    ["there is no quorum", { 2: null }],
    ["the other members are cut off from each other", { 1: { linked: [3, 4] } }],
    ["no spare has started", { 3: null, 4: { groups: {} } }],
  ])("is not due if %s", (_, changes) => expect(dueWith(changes)).toBeUndefined());
});

describe("the flags", () => {
  const config = { secure: null, replicas: [{ host: "unknown", port: 0 }] };
  const discovery = "http://127.0.0.1:2379";

  test.each([
    [{ discovery: "127.0.0.1:2379" }, /allowed: URLs/],
    [{ discovery: `${discovery},` }, /allowed: URLs/],
    [{ discovery: "http://root:secret@127.0.0.1:2379" }, /^--discovery http:\/\/…@127.0.0.1:2379: allowed/],
    [{ discovery, "discovery-ttl": "2500ms" }, /whole seconds/],
    [{ discovery, "replace-after": "soon" }, /or never/],
    [{ "replace-after": "1m" }, /allowed with --discovery/],
    [{ discovery, address: "0.0.0.0:7000" }, /at which the other nodes reach/],
    [{ discovery, address: "node.example" }, /in the clear/],
  ])("refuse %j", (flags, message) => {
    expect(() => [discoveryOf(flags, config), ownAddressOf(flags, config, 0)]).toThrow(message);
  });
});
