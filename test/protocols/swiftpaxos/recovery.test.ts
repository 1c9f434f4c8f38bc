/** Each case of recovery in protocols/swiftpaxos/README.md, and Figure 6 of the paper. */
import { describe, expect, test } from "vitest";
import { around, outside, types } from "../stage.ts";
import { elect, executedBy, key, learned, newCluster, recoverWith } from "./support.ts";

describe("a result that a client has accepted survives", () => {
  test("from a slow quorum, although the new leader knows nothing of it", () => {
    const cluster = newCluster(5);
    cluster.multicast([0, 3, 4], 1, key);
    cluster.settleLosing(around(1, 2));
    expect(learned(cluster, 1)).toEqual(["slow", [1]]);
    expect(recoverWith(cluster, 1, 2, 3)).toEqual([1]);
  });

  test("from a fast quorum whose leader replies, and then no other proposal is recovered", () => {
    const cluster = newCluster(3);
    cluster.multicast([0, 1], 1, key);
    cluster.multicast([1], 2, key);
    cluster.reboot(0);
    expect(recoverWith(cluster, 2, 0)).toEqual([1]);
  });

  test.each([
    ["fixed", [0, 1, 2]],
    ["any", [0, 1, 2, 3]],
  ])("%s: commands of the fast path keep their order although only proposals remain", (fastQuorum, voters) => {
    const cluster = newCluster(5, { fastQuorum });
    for (const request of [1, 2, 3]) cluster.multicast(voters, request, key);
    for (const request of [3, 2, 1]) cluster.multicast([4], request, key);
    expect(learned(cluster, 3)).toEqual(["fast", [1, 2, 3]]);
    expect(recoverWith(cluster, 4, 3, 2).slice(0, 3)).toEqual([1, 2, 3]);
  });

  test("from a fast quorum, with a dependency that only some members have accepted", () => {
    const cluster = newCluster(5);
    for (const request of [1, 2]) cluster.multicast([0, 1, 2], request, key);
    cluster.deliver({ to: 1, type: "leaderAck" });
    expect(recoverWith(cluster, 3, 1, 2)).toEqual([1, 2]);
  });

  test("for a request that is in the log already, because its first attempt may have been refused", () => {
    const cluster = newCluster(3);
    cluster.multicast([0, 1], 1, key);
    cluster.settle();
    cluster.fire(1, "slowAck");
    cluster.settleLosing(around(2));
    cluster.multicast([0, 1], 1, key);
    expect(recoverWith(cluster, 2, 1)).toEqual([1, 1]);
  });

  test("proposals survive a restart", () => {
    const cluster = newCluster(3);
    cluster.multicast([0, 1], 1, key);
    cluster.reboot(1);
    cluster.multicast([0, 1], 2, key);
    expect(learned(cluster, 2)).toEqual(["fast", [1, 2]]);
    expect(recoverWith(cluster, 2, 1)).toEqual([1, 2]);
  });
});

test("Figure 6: proposals that form a cycle have different paths, so they are all ordered anew", () => {
  const cluster = newCluster(5, { fastQuorum: "any" });
  for (const replica of [1, 2, 3])
    for (let i = 0; i < 5; i++) {
      const c = (2 * (replica - 1) + i) % 6;
      cluster.multicast([replica], c, c === 5 ? [1, 6] : [c + 1, c + 2]);
    }
  cluster.crash(0, 4);
  expect(recoverWith(cluster, 1, 2, 3)).toEqual([0, 1, 2, 3, 4]);
  cluster.run(1200);
  expect(cluster.orders).toHaveLength(1);
  expect(new Set(executedBy(cluster, 3)).size).toBe(6);
});

/** Replica 0 is alone with the requests 1 and 2, and the others have committed request 3 in a later ballot. */
const superseded = () => {
  const cluster = newCluster(3);
  for (const request of [1, 2]) cluster.multicast([0], request, key);
  elect(cluster, [1, 2]);
  cluster.multicast([1, 2], 3, key);
  cluster.settleLosing(around(0));
  cluster.reboot(0);
  return cluster;
};

describe("ballots", () => {
  test("a longer log of a lower cbal does not count", () => {
    expect(recoverWith(superseded(), 2, 0)).toEqual([3]);
  });

  test("a restart keeps cbal apart from the ballot that was joined", () => {
    const cluster = superseded();
    elect(cluster, [2, 0], types("newLeaderAck"));
    cluster.reboot(0);
    expect(recoverWith(cluster, 2, 0)).toEqual([3]);
  });

  test("a follower that has answered NewLeader votes no more in the old ballot", () => {
    const cluster = newCluster(3);
    elect(cluster, [2, 1], types("sync"));
    cluster.multicast([0, 1], 1, key);
    expect(learned(cluster, 1)).toBeNull();
  });

  test("votes of a new ballot do not confirm the old leader's result", () => {
    const cluster = newCluster(3);
    elect(cluster, [1, 2]);
    cluster.multicast([1, 2], 1, key);
    cluster.multicast([0, 1, 2], 2, key);
    cluster.settleLosing(outside(1, 2));
    expect(learned(cluster, 2)).toEqual(["fast", [1, 2]]);
  });

  test("a follower that has missed Sync joins the ballot's log only when it has fetched all of it", () => {
    const cluster = newCluster(3);
    cluster.multicast([0, 1], 1, key);
    const { synced } = cluster.statusOf(1);
    elect(cluster, [2, 1], types("sync"));
    cluster.run(300, around(0), types("fetched"));
    expect(cluster.statusOf(1)).toMatchObject({ synced, proposals: 1 });
    cluster.run(1000, around(0));
    expect(executedBy(cluster, 1)).toEqual([1]);
  });

  test("a leader ignores its own NewLeaderAck if that comes late", () => {
    const cluster = newCluster(3);
    elect(cluster, [1, 2], types("newLeaderAck"));
    cluster.fire(1, "heartbeat");
    cluster.settle(types("newLeaderAck"), around(0));
    const [{ message }] = cluster.sent("newLeaderAck");
    cluster.settleLosing(around(0));
    cluster.incarnations[1]!.replica.onMessage(1, message);
    for (const request of [1, 2]) cluster.multicast([1, 2], request, key);
    expect(learned(cluster, 2)).toEqual(["fast", [1, 2]]);
  });

  test("optimistic results include the recovered commands", () => {
    const cluster = newCluster(3);
    cluster.multicast([0], 1, key);
    cluster.deliver({ to: 1 });
    elect(cluster, [1, 2], types("slowAck"));
    cluster.multicast([1, 2], 2, key, { readOnly: true });
    expect(learned(cluster, 2)).toEqual(["fast", [1, 2]]);
  });

  test("a candidate that is far behind first gets a snapshot, and still recovers the proposals", () => {
    const cluster = newCluster(3, { trim: "1", keep: "0.01" });
    const requests = Array.from({ length: 60 }, (_, index) => index + 1);
    for (const request of requests) {
      cluster.multicast([0, 1], request, key);
      cluster.run(100, around(2));
    }
    cluster.reboot(1);
    cluster.multicast([0, 1], 61, key + 1);
    expect(cluster.statusOf(1).trimmed).toBeGreaterThan(0);
    expect(recoverWith(cluster, 2, 1)).toEqual([...requests, 61]);
  });
});
