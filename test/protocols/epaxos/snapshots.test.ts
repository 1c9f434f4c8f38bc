/** A replica that lacks compacted instances gets a snapshot from a peer, and neither loses what it has executed. */
import { describe, expect, test } from "vitest";
import { compactCommand } from "../../../src/sdk/kit/instances/commands.ts";
import { inject, messagesOf, newCluster, settle, sweep, type EPaxosCluster } from "./support.ts";

const [earlyKey, key, otherKey] = [6, 7, 8];

const write = (cluster: EPaxosCluster, replica: number, of = key): void => {
  cluster.request(replica, of);
  cluster.deliverAll();
};

/** Replica 2 was down while the others executed and compacted more than they keep for it. No sweep has run since. */
const leftBehind = (before: (cluster: EPaxosCluster) => void = () => {}, execution = "prune"): EPaxosCluster => {
  const cluster = newCluster(3, { trim: "1", keep: "0.02", execution });
  for (const replica of [0, 1, 2]) write(cluster, replica);
  before(cluster);
  cluster.crash(2);
  for (const replica of [0, 1]) cluster.link(replica, 2, false);
  for (let i = 0; i < 100; i++) write(cluster, i % 2, i < 10 ? earlyKey : key);
  cluster.restart(2);
  for (const replica of [0, 1]) cluster.link(replica, 2, true);
  cluster.deliverAll();
  expect(cluster.executed(2).length).toBeLessThan(cluster.executed(0).length);
  return cluster;
};

const expectAlike = (cluster: EPaxosCluster): void => {
  for (const replica of [1, 2]) expect(cluster.executed(replica).toSorted()).toEqual(cluster.executed(0).toSorted());
};

describe("a replica that is left behind", () => {
  test("gets a snapshot and continues like the others, also after a restart", () => {
    const cluster = leftBehind();
    settle(cluster, 4);
    expectAlike(cluster);
    for (const replica of [2, 0, 1]) write(cluster, replica);
    expectAlike(cluster);
    expect(cluster.executed(2).length).toBe(106);
    cluster.crash(2);
    cluster.restart(2);
    expectAlike(cluster);
  });

  test("gets no snapshot until the sender has executed everything that it has", () => {
    const cluster = leftBehind(undefined, "hold"); // This rule executes an instance beyond a gap in its leader's log.
    // Known to replicas 1 and 2 alone.
    cluster.link(1, 0, false);
    const own = cluster.request(1, otherKey);
    cluster.link(1, 0, true);
    cluster.deliverAll({ from: 1, to: 2 });
    cluster.deliverAll({ from: 2, to: 1 });
    cluster.deliverAll({ from: 1, to: 2 });
    expect(cluster.drop({ to: 0 })).toBeGreaterThan(0);
    expect(cluster.incarnations[2]!.executed).toContainEqual(own);
    for (let i = 0; i < 4; i++) {
      sweep(cluster, 2);
      cluster.drop({ to: 1 });
      cluster.deliverAll({ from: 2, to: 0 });
      cluster.deliverAll({ from: 0, to: 2 });
    }
    expect(cluster.incarnations[2]!.executed).toContainEqual(own);
    settle(cluster, 6);
    expectAlike(cluster);
  });

  test("with pruning, gets no snapshot from a sender that lacks a command of its own which it has executed", () => {
    const cluster = leftBehind();
    sweep(cluster, 2);
    cluster.deliverAll();
    const own = cluster.request(2, otherKey);
    cluster.deliverAll({ from: 2, to: 0 });
    cluster.deliverAll({ from: 0, to: 2 });
    expect(cluster.drop({ type: "commit" })).toBe(2);
    expect(cluster.incarnations[2]!.executed).toContainEqual(own);
    sweep(cluster, 2);
    expect(messagesOf(cluster, "askState")).not.toEqual([]);
    cluster.deliverAll({ type: "askState" });
    expect(messagesOf(cluster, "snapshotPart")).toEqual([]);
    settle(cluster, 6);
    expectAlike(cluster);
  });

  test("reports what it executes when it stops waiting for a snapshot, although no commit follows", () => {
    const cluster = leftBehind();
    for (let i = 0; i < 2; i++) {
      sweep(cluster, 2);
      cluster.drop({ type: "askState" });
      cluster.deliverAll();
    }
    const own = cluster.request(2, otherKey);
    cluster.deliverAll();
    expect(cluster.incarnations[2]!.executed).not.toContainEqual(own);
    for (const peer of [0, 1]) cluster.link(2, peer, false);
    sweep(cluster, 2);
    expect(cluster.incarnations[2]!.executed).toContainEqual(own);
    cluster.drop();
    inject(cluster, 0, 2, { type: "askExecuted" });
    expect(messagesOf(cluster, "executed").at(-1)!.counts[2]).toBe(cluster.incarnations[2]!.replica.status()["own"]);
  });

  test("makes new commands depend on those that it has only from the snapshot", () => {
    const cluster = leftBehind();
    settle(cluster, 4);
    const [, ...before] = messagesOf(cluster, "preAccept");
    expect(before).toEqual([]);
    cluster.request(2, earlyKey); // no replica still has an instance on it
    const { deps } = messagesOf(cluster, "preAccept")[0]!;
    expect(deps.slice(0, 2)).toEqual([6, 6]);
  });
});

test("two remaining replicas never each lack what the other has compacted away", () => {
  const cluster = leftBehind();
  /** Commits commands of `leader` with `voter`. No other replica learns the outcome. */
  const commit = (leader: number, voter: number, of: number, count: number, told: boolean): void => {
    for (let i = 0; i < count; i++) {
      cluster.request(leader, of);
      for (let round = 0; round < 2; round++) {
        cluster.deliverAll({ from: leader, to: voter, type: "preAccept" });
        cluster.deliverAll({ from: voter, to: leader, type: "preAcceptOk" });
      }
      if (told) cluster.deliverAll({ from: leader, to: voter, type: "commit" });
      if (told) cluster.deliverAll({ from: voter, to: leader, type: "executed" });
      cluster.drop();
    }
  };
  // Only replica 0 executes these, and it compacts them away.
  commit(0, 1, otherKey, 18, false);
  for (let i = 0; i < 4; i++) {
    sweep(cluster, 2);
    cluster.drop({ to: 1 });
    for (let round = 0; round < 9; round++) for (const from of [2, 0]) cluster.deliverAll({ from, to: 2 - from });
    cluster.drop();
  }
  // It has them from the snapshot.
  expect(cluster.executed(2)).toEqual(cluster.executed(0));
  cluster.link(1, 2, false);
  commit(1, 0, otherKey + 1, 10, true); // executed by replicas 0 and 1
  expect(cluster.executed(1).length).toBeGreaterThan(20);
  cluster.crash(0);
  for (const replica of [1, 2]) cluster.link(replica, 0, false);
  for (const replica of [1, 2]) cluster.link(replica, 3 - replica, true);
  settle(cluster, 20);
  expect(cluster.incarnations.map(({ rejected }) => rejected.length)).toEqual([0, 0, 0]);
  expect(cluster.executed(1).length).toBe(131);
  expect(cluster.executed(2).toSorted()).toEqual(cluster.executed(1).toSorted());
});

test("a replica proposes one compaction command at a time, so that what it blocks can be recovered", () => {
  const cluster = newCluster(3, { trim: "1", keep: "0.02" });
  cluster.crash(2);
  for (const replica of [0, 1]) cluster.link(replica, 2, false);
  const proposed = new Set<number>();
  for (let i = 0; i < 40; i++) {
    cluster.request(0, key);
    for (let round = 0; round < 3; round++) {
      for (const { leader, command, number } of messagesOf(cluster, "preAccept"))
        if (leader === 0 && command.id === compactCommand.id) proposed.add(number);
      cluster.inFlight = cluster.inFlight.filter(
        ({ message }) => message.type !== "preAccept" || message.command.id !== compactCommand.id,
      );
      cluster.deliverAll({ from: round % 2 });
    }
    if (i % 5 === 0) cluster.fire(0, "sweep");
  }
  expect(proposed.size).toBe(1);
});

test("a compacted journal has a fast-path commit that is not announced yet", () => {
  const cluster = newCluster(3);
  cluster.request(0, key);
  cluster.deliver({ type: "preAccept" });
  const { replica } = cluster.incarnations[0]!;
  replica.onMessage(1, messagesOf(cluster, "preAcceptOk")[0]!); // its own Commit has not come back
  expect([...replica.compacted!()].at(-1)).toMatchObject({ type: "committed", leader: 0, number: 1 });
});
