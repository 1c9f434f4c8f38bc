/** Changes of members: §6, thesis §4, and the schedules of what went wrong with them elsewhere. */
import { firstReplicas, membersOf, replicaSetOf, type Command, type ReplicaId } from "paxbench";
import { ScriptedCluster } from "paxbench/testing";
import { describe, expect, test } from "vitest";
import raft from "../../../protocols/raft/index.ts";
import { namesOf, plain, termsOf, type RaftCluster } from "./support.ts";

/** Replica 0 leads term 1 of `members`; the others stand by. */
const clusterOf = (members: number, replicas: number, options: Readonly<Record<string, string>> = {}): RaftCluster => {
  const cluster = new ScriptedCluster(raft, replicas, { ...plain, ...options }, firstReplicas(members));
  cluster.deliverAll();
  return cluster;
};

const isDone = (cluster: RaftCluster, at: ReplicaId, command: { readonly id: number }): boolean =>
  cluster.incarnations[at]!.executed.some(({ id }) => id === command.id);

/** The leader's heartbeats, and what comes of them. */
const beat = (cluster: RaftCluster, leader: ReplicaId, times = 3): void => {
  for (let i = 0; i < times; i++) {
    cluster.pass(100_000);
    cluster.fire(leader, "heartbeat");
    cluster.deliverAll();
  }
};

const answer = (cluster: RaftCluster, from: ReplicaId, to: ReplicaId): void => {
  cluster.deliverAll({ from, to });
  cluster.deliverAll({ from: to, to: from });
};

describe("a change", () => {
  test("adds a server once it has the log", () => {
    const cluster = clusterOf(3, 4);
    const before = cluster.request(0, 1);
    cluster.deliverAll();
    const change = cluster.change(0, firstReplicas(4));
    expect(isDone(cluster, 0, change)).toBe(false);
    cluster.deliverAll();
    beat(cluster, 0);
    expect(cluster.executed(3)).toEqual(namesOf(before, change));
    // Now two of four are not enough.
    for (const replica of [2, 3]) cluster.crash(replica);
    const after = cluster.request(0, 2);
    cluster.deliverAll();
    expect(isDone(cluster, 0, after)).toBe(false);
  });

  test("of several servers passes through a joint configuration: a majority of each is needed", () => {
    const cluster = clusterOf(3, 6);
    for (const old of [1, 2]) cluster.crash(old);
    const change = cluster.change(0, replicaSetOf([3, 4, 5]));
    cluster.deliverAll();
    // The new ones have it, and cannot commit it alone.
    expect(termsOf(cluster, 3)).toEqual([1, 1]);
    expect(isDone(cluster, 0, change)).toBe(false);
    cluster.restart(1);
    beat(cluster, 0, 1);
    expect(isDone(cluster, 0, change)).toBe(true);
  });

  test("without the leader: it leads until the change is committed, and another follows at once", () => {
    const cluster = clusterOf(3, 4);
    const change = cluster.change(0, replicaSetOf([1, 2, 3]));
    cluster.deliverAll();
    expect(isDone(cluster, 0, change)).toBe(true);
    expect(cluster.incarnations[0]!.replica.status()).toMatchObject({ role: "follower" });
    const leader = cluster.incarnations.findIndex(({ replica }) => replica.status()["role"] === "leader");
    expect([1, 2, 3]).toContain(leader);
    // Clients of the one that left turn to others.
    expect(cluster.incarnations[0]!.rejected).toEqual([]);
    const late = cluster.request(0, 1);
    expect(cluster.incarnations[0]!.rejected).toEqual([late]);
    // It does not disturb them.
    cluster.pass(5_000_000);
    cluster.fire(0, "election");
    expect(cluster.inFlight).toEqual([]);
  });

  test.each(["has the change", "lacks it"])("reaches a replica that was away when it was removed, and %s", (what) => {
    const cluster = clusterOf(3, 3);
    const change = cluster.change(0, replicaSetOf([0, 1]));
    if (what === "has the change") cluster.deliver({ to: 2, type: "appendEntries" });
    cluster.crash(2);
    cluster.deliverAll();
    cluster.restart(2);
    const waiting = cluster.request(2, 1);
    expect(isDone(cluster, 2, change)).toBe(false);
    cluster.fire(2, "election");
    // The leader need not be one of those that it asks.
    cluster.drop({ to: 0 });
    cluster.deliverAll();
    expect(isDone(cluster, 2, change)).toBe(true);
    expect(cluster.incarnations[2]!.rejected).toEqual([waiting]);
    expect(cluster.incarnations[2]!.replica.status()).toMatchObject({ role: "follower", members: "0 1" });
  });

  test("reaches a replica that was away also where all that it knows have left", () => {
    const cluster = clusterOf(2, 3);
    cluster.crash(1);
    for (const last of [0, 2]) {
      cluster.change(0, replicaSetOf([last]));
      cluster.deliverAll();
    }
    cluster.restart(1);
    cluster.fire(1, "election");
    cluster.drop({ to: 2 });
    cluster.deliverAll();
    expect(cluster.incarnations[1]!.replica.status()).toMatchObject({ role: "follower", members: "2" });
  });

  test("is rejected while another one is open, and when a learner does not answer", () => {
    const cluster = clusterOf(3, 5);
    cluster.crash(3);
    const vain = cluster.change(0, firstReplicas(4));
    cluster.deliverAll();
    const second = cluster.change(0, replicaSetOf([0, 1, 2, 4]));
    expect(cluster.incarnations[0]!.rejected).toEqual([second]);
    beat(cluster, 0, 101);
    expect(cluster.incarnations[0]!.rejected).toEqual([second, vain]);
    const third = cluster.change(0, replicaSetOf([0, 1, 2, 4]));
    cluster.deliverAll();
    beat(cluster, 0);
    expect(isDone(cluster, 4, third)).toBe(true);
  });
});

test("a replica is removed and comes back, and what it has not acknowledged was trimmed meanwhile", () => {
  const cluster = clusterOf(3, 3, { trim: "1" });
  for (let key = 1; key <= 3; key++) cluster.request(0, key);
  cluster.deliverAll({ from: 0, to: 2 });
  answer(cluster, 0, 1);
  const changeTo = (members: number): Command => {
    const change = cluster.change(0, firstReplicas(members));
    for (let i = 0; i < 3; i++) {
      answer(cluster, 0, 1);
      cluster.pass(100_000);
      cluster.fire(0, "heartbeat");
    }
    return change;
  };
  expect(isDone(cluster, 0, changeTo(2))).toBe(true);
  changeTo(3);
  expect(cluster.incarnations[0]!.replica.status()["trimmed"]).toBeGreaterThan(3);
  // Its old answers arrive first.
  cluster.deliverAll();
  beat(cluster, 0);
  expect(cluster.incarnations[2]!.replica.status()).toMatchObject({ commitIndex: 6 });
});

/** Two leaders may each begin a change of C = {0, 1, 2, 3}: Ongaro on raft-dev, 2015. */
describe("no change before the leader has committed an entry of its own term", () => {
  test.each([
    { name: "add, add", first: [0, 1, 2, 3, 4], second: [0, 1, 2, 3, 5] },
    { name: "add, remove", first: [0, 1, 2, 3, 4], second: [1, 2, 3] },
    { name: "remove, remove", first: [0, 1, 2], second: [0, 1, 3] },
  ])("$name", ({ first, second }) => {
    const cluster = clusterOf(4, 6);
    // The first leader's change reaches only a learner.
    const lost = cluster.change(0, replicaSetOf(first));
    for (let i = 0; i < 20; i++) {
      for (const old of [1, 2, 3]) cluster.drop({ to: old });
      if (cluster.inFlight.length > 0) cluster.deliver();
    }
    cluster.drop();
    // Another one is elected by the old members, and has not committed yet.
    cluster.fire(1, "election");
    cluster.deliverAll({ from: 1, to: 2 });
    cluster.deliverAll({ from: 1, to: 3 });
    cluster.deliverAll({ to: 1, type: "vote" });
    // Its followers respond, so nothing but the missing commit speaks against a change.
    for (const follower of [2, 3]) cluster.incarnations[1]!.replica.onMessage(follower, { type: "heard", term: 2 });
    const early = cluster.change(1, replicaSetOf(second));
    expect(cluster.incarnations[1]!.rejected).toEqual([early]);
    cluster.deliverAll();
    const change = cluster.change(1, replicaSetOf(second));
    cluster.deliverAll();
    beat(cluster, 1);
    expect(isDone(cluster, 1, change)).toBe(true);
    expect(isDone(cluster, 1, lost)).toBe(false);
  });
});

const leads = (cluster: RaftCluster, replica: ReplicaId): boolean =>
  cluster.incarnations[replica]!.replica.status()["role"] === "leader";

/** Mistakes that others have made: each schedule shows one. */
describe("schedules", () => {
  test("the new configuration follows the joint one when that is committed, not before", () => {
    const cluster = clusterOf(3, 3);
    const before = cluster.request(0, 1);
    const change = cluster.change(0, replicaSetOf([0]));
    // Replica 1 gets the request alone: it is committed, the change is not.
    cluster.deliver({ from: 0, to: 1, type: "appendEntries" });
    cluster.deliver({ from: 1, to: 0, type: "appended" });
    cluster.drop();
    expect(isDone(cluster, 0, before)).toBe(true);
    expect(isDone(cluster, 0, change)).toBe(false);
  });

  test("changes count for all that have them, though the leader alone knows that they are committed", () => {
    const cluster = clusterOf(3, 3);
    for (const members of [firstReplicas(2), firstReplicas(1)]) {
      const change = cluster.change(0, members);
      cluster.deliver({ from: 0, to: 1, type: "appendEntries" });
      cluster.deliver({ from: 1, to: 0, type: "appended" });
      expect(isDone(cluster, 0, change)).toBe(true);
      cluster.drop();
    }
    // It does not remember what was committed. Two of the first members could elect each other.
    cluster.restart(1);
    cluster.pass(5_000_000);
    cluster.fire(1, "election");
    cluster.deliverAll({ from: 1, to: 2 });
    cluster.deliverAll({ from: 2, to: 1 });
    expect(leads(cluster, 0)).toBe(true);
    expect(leads(cluster, 1)).toBe(false);
  });

  test("the others go on when a leader dies that alone knew of a commit", () => {
    const cluster = clusterOf(2, 3);
    const change = cluster.change(0, firstReplicas(3));
    while (!isDone(cluster, 0, change)) cluster.deliver();
    cluster.drop();
    cluster.crash(0);
    cluster.pass(5_000_000);
    cluster.fire(1, "election");
    cluster.deliverAll();
    expect(leads(cluster, 1)).toBe(true);
  });

  test("where a change is overwritten, the members before it count again", () => {
    const cluster = clusterOf(3, 4);
    cluster.change(0, firstReplicas(4));
    answer(cluster, 0, 3);
    expect(cluster.incarnations[0]!.replica.status()).toMatchObject({ members: "0 1 2 3" });
    cluster.drop();
    cluster.pass(5_000_000);
    cluster.fire(1, "election");
    answer(cluster, 1, 2);
    cluster.deliverAll();
    beat(cluster, 1);
    expect(cluster.incarnations[0]!.replica.status()).not.toHaveProperty("members");
    for (const gone of [2, 3]) cluster.crash(gone);
    cluster.pass(5_000_000);
    cluster.fire(0, "election");
    cluster.deliverAll();
    expect(leads(cluster, 0)).toBe(true);
  });

  test("a replica votes for one that its own configuration does not have", () => {
    const cluster = clusterOf(3, 4);
    const change = cluster.change(0, firstReplicas(4));
    answer(cluster, 0, 3);
    for (const member of [2, 3]) answer(cluster, 0, member);
    expect(isDone(cluster, 0, change)).toBe(true);
    cluster.drop();
    cluster.crash(0);
    cluster.pass(5_000_000);
    cluster.fire(3, "election");
    cluster.deliverAll();
    expect(leads(cluster, 3)).toBe(true);
  });

  test("a candidate gives way to one that it does not know, whose log is longer and whose term is not higher", () => {
    const cluster = clusterOf(3, 4);
    cluster.change(0, firstReplicas(4));
    for (const member of [3, 2, 3]) answer(cluster, 0, member);
    cluster.crash(0);
    cluster.fire(1, "election");
    cluster.drop();
    cluster.pass(999_999);
    cluster.fire(3, "election");
    cluster.deliver({ from: 3, to: 1 });
    const { timers, env } = cluster.incarnations[1]!;
    expect(timers.get("election")! - env.now).toBeGreaterThanOrEqual(1_000_000);
  });

  test("a replica goes by the configuration in its log, committed or not: no two lead after two changes", () => {
    const cluster = clusterOf(3, 3);
    cluster.change(0, replicaSetOf([0, 1]));
    cluster.deliver({ from: 0, to: 1, type: "appendEntries" });
    cluster.deliver({ from: 1, to: 0, type: "appended" });
    const last = cluster.change(0, replicaSetOf([0]));
    expect(isDone(cluster, 0, last)).toBe(true);
    // Replica 1 does not know that the first one is committed, and replica 2 knows of neither.
    cluster.drop();
    cluster.pass(5_000_000);
    for (const candidate of [1, 2, 1]) {
      cluster.fire(candidate, "election");
      cluster.deliverAll({ from: 1, to: 2 });
      cluster.deliverAll({ from: 2, to: 1 });
    }
    expect([0, 1, 2].filter((replica) => leads(cluster, replica))).toEqual([0]);
  });

  test("a leader that finds a joint configuration in its log commits it before the new one follows", () => {
    const cluster = clusterOf(2, 2, { change: "joint" });
    const change = cluster.change(0, replicaSetOf([0]));
    cluster.drop();
    cluster.crash(0);
    cluster.restart(0);
    cluster.fire(0, "election");
    cluster.deliver({ from: 0, to: 1, type: "requestVote" });
    cluster.deliver({ from: 1, to: 0, type: "vote" });
    expect(leads(cluster, 0)).toBe(true);
    expect(isDone(cluster, 0, change)).toBe(false);
    cluster.deliverAll();
    expect(isDone(cluster, 0, change)).toBe(true);
  });

  test("each change that is overwritten gives way to the last one that is not, after a restart too", () => {
    const cluster = clusterOf(3, 4);
    const change = cluster.change(0, firstReplicas(4));
    cluster.deliverAll();
    expect(isDone(cluster, 0, change)).toBe(true);
    for (const lost of [replicaSetOf([0, 2, 3]), replicaSetOf([0, 1, 3])]) {
      cluster.change(0, lost);
      cluster.drop();
      cluster.crash(0);
      cluster.restart(0);
      expect(cluster.incarnations[0]!.replica.status()).toMatchObject({ members: membersOf(lost).join(" ") });
      for (const leader of [1, 0]) {
        cluster.pass(5_000_000);
        cluster.fire(leader, "election");
        cluster.deliverAll();
        expect(leads(cluster, leader)).toBe(true);
        expect(cluster.incarnations[0]!.replica.status()).toMatchObject({ members: "0 1 2 3" });
      }
    }
  });

  test("a learner has no vote before it has the log", () => {
    const cluster = clusterOf(3, 4);
    cluster.crash(2);
    cluster.change(0, firstReplicas(4));
    const command = cluster.request(0, 1);
    answer(cluster, 0, 1);
    expect(isDone(cluster, 0, command)).toBe(true);
  });
});
