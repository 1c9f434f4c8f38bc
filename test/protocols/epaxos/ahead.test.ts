/**
 * PreAccepts overtake their leader's journal, so after a crash other replicas may know a command that its leader has
 * lost.
 */
import { noop } from "paxbench";
import { describe, expect, test } from "vitest";
import { commitAt, messagesOf, namesOf, newCluster, notesOf, receivers, recordsOf, writeOf } from "./support.ts";
import { Stage } from "./stage.ts";

/** Replica 1 has proposed y, and lost it in a crash. Only the last replica knows it. */
const forgotten = (replicas: number): Stage => {
  const stage = new Stage(replicas);
  const others = [...stage.cluster.incarnations.keys()].filter((replica) => replica !== 1);
  stage.propose(1, others, { peers: others }, writeOf(100, 99));
  const y = stage.propose(1, others.slice(-2), { peers: [], until: "preAccept", last: others.slice(-1) });
  expect(y).toBe("1.2");
  stage.forget(1, y);
  expect(recordsOf(stage.cluster, 1).some(({ type, number }) => type !== "joined" && number === 2)).toBe(false);
  return stage;
};

describe("a command leader has forgotten y, and is in the fast quorum of x", () => {
  test("of three replicas: x is recovered as it was committed, though the third one knows y", () => {
    const stage = forgotten(3);
    const x = stage.propose(0, [1], { peers: [1], until: "commit" });
    expect(notesOf(stage.cluster, 0)).toEqual(["fast"]);
    stage.recover(1, x, { peers: [2] });
    expect(stage.finish([0])).toBe(null);
    expect(stage.finish()).toBe(null);
  });

  test("of five, with it down again", () => {
    const stage = forgotten(5);
    const x = stage.propose(0, [1, 2], { peers: [1, 2], until: "commit" });
    stage.recover(2, x, { peers: [3, 4] });
    expect(stage.finish([0, 1])).toBe(null);
    expect(stage.finish()).toBe(null);
  });
});

describe("a command leader that restarts", () => {
  test("finishes what it may have forgotten at once; then fast quorums with it agree again, though another replica is down", () => {
    const cluster = newCluster(5);
    cluster.request(1, 1);
    cluster.deliverAll();
    cluster.crash(4);
    cluster.crash(1);
    cluster.restart(1);
    cluster.deliverAll();
    for (const replica of [0, 1, 2, 3]) {
      const { known, committed } = cluster.incarnations[replica]!.replica.status();
      expect(known).toBe(committed);
    }
    for (const [leader, key] of [
      [0, 2],
      [1, 3],
    ] as const) {
      const command = cluster.request(leader, key);
      expect(receivers(cluster, "preAccept")).toEqual([leader + 1, leader + 2]);
      cluster.deliverAll();
      expect(notesOf(cluster, leader)).toEqual(["fast"]);
      expect(cluster.executed(3)).toContain(namesOf(command)[0]);
    }
  });

  test("does not propose a command again that has lost its instance: it may have done so, and have forgotten it", () => {
    const cluster = newCluster(3);
    cluster.request(0, 1);
    cluster.crash(0);
    cluster.restart(0);
    cluster.drop();
    commitAt(cluster, [0], { leader: 0, number: 1, command: noop, seq: 0 });
    expect(messagesOf(cluster, "preAccept")).toEqual([]);
  });

  test("has nothing to finish where it has proposed nothing", () => {
    const cluster = newCluster(3);
    cluster.request(0, 1);
    cluster.deliverAll();
    cluster.crash(1);
    cluster.restart(1);
    expect(messagesOf(cluster, "prepare")).toEqual([]);
  });
});

describe("a leader does not wait for messages that a broken link has lost", () => {
  test("others are asked instead of the peer", () => {
    const cluster = newCluster(3);
    const command = cluster.request(0, 1);
    expect(receivers(cluster, "preAccept")).toEqual([1]);
    cluster.drop();
    cluster.link(0, 1, false);
    cluster.deliverAll({ from: 0, to: 2 });
    cluster.deliverAll({ from: 2, to: 0 });
    cluster.deliverAll({ from: 0, to: 2 });
    cluster.deliverAll({ from: 2, to: 0 });
    expect(cluster.executed(0)).toEqual(namesOf(command));
  });

  test("a peer that reconnects is asked again, and the fast path stays possible", () => {
    const cluster = newCluster(3);
    cluster.request(0, 1);
    cluster.drop();
    cluster.link(0, 1, true);
    expect(receivers(cluster, "preAccept")).toEqual([1]);
    cluster.deliverAll();
    expect(notesOf(cluster, 0)).toEqual(["fast"]);
  });
});
