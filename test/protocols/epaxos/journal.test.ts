/** Which records must be durable before which messages leave. */
import { ballotOf, noReplicas } from "paxbench";
import { describe, expect, test } from "vitest";
import {
  depsOf,
  fastQuorumOf,
  namesOf,
  newCluster,
  recoverBy,
  replicaWithSlowDisk,
  settle,
  emptyReply,
  sweep,
  writeOf,
} from "./support.ts";

const key = 7;

describe("what waits for the journal", () => {
  const ballot = ballotOf(0, 1);
  const instance = { leader: 1, number: 1, ballot };
  const vote = { ...instance, command: writeOf(1, key), seq: 1, deps: depsOf(5), quorum: fastQuorumOf(5, 1) };
  const own = { leader: 0, number: 1, ballot: ballotOf(0, 0), seq: 1, deps: depsOf(5) };
  /** The leader receives this once its own vote is durable. */
  const ownVote = { type: "preAcceptOk", ...own, covered: noReplicas } as const;

  test("the first PreAccept after a start waits, later ones overtake the journal, and their instances are never reused", () => {
    const { replica, takeCaused } = replicaWithSlowDisk(0, 5);
    replica.onRequest(vote.command);
    expect(takeCaused()).toEqual(["persist preAccepted", "send preAccept 1", "send preAccept 2", "send preAcceptOk 0"]);
    replica.onRequest(writeOf(2, key));
    expect(takeCaused()).toContain("send preAccept 1");
    replica.onMessage(0, ownVote);
    replica.onRequest(writeOf(3, key));
    expect(takeCaused()).toEqual([
      "persist preAccepted",
      "ahead preAccept 1",
      "ahead preAccept 2",
      "send preAcceptOk 0",
    ]);
    let proposed = 3;
    do replica.onRequest(writeOf(++proposed, key));
    while (takeCaused().includes("ahead preAccept 1"));
    expect(proposed).toBeGreaterThan(10);
    // Other replicas know every PreAccept that did not wait, and the disk has only the first.
    const next = replicaWithSlowDisk(0, 5, {}, [{ type: "preAccepted", ...vote, ...own }]);
    next.replica.onRequest(vote.command);
    expect(next.takeCaused()).toContain("send preAccept 1");
    expect(next.replica.status()["own"]).toBeGreaterThanOrEqual(proposed);
  });

  test("a command is not committed before its leader's own vote is durable", () => {
    for (const fastCommit of ["durable", "told"]) {
      const { replica, takeCaused } = replicaWithSlowDisk(0, 5, { fastCommit });
      replica.onRequest(vote.command);
      takeCaused();
      for (const peer of [1, 2]) replica.onMessage(peer, ownVote);
      expect(takeCaused()).toEqual([]);
      replica.onMessage(0, ownVote);
      expect(takeCaused()).toContain("persist committed");
    }
  });

  test("a vote waits, in either phase", () => {
    const { replica, takeCaused } = replicaWithSlowDisk(0, 5);
    replica.onMessage(1, { type: "preAccept", ...vote });
    expect(takeCaused()).toEqual(["persist preAccepted", "send preAcceptOk 1"]);
    replica.onMessage(1, { type: "accept", ...vote });
    expect(takeCaused()).toEqual(["persist accepted", "send acceptOk 1"]);
  });

  test("the leader's Accept overtakes; its own vote is one like any other", () => {
    const { replica, takeCaused } = replicaWithSlowDisk(0, 5);
    replica.onRequest(vote.command);
    for (const voter of [0, 1]) replica.onMessage(voter, ownVote);
    takeCaused();
    replica.onMessage(2, { type: "preAcceptOk", ...own, seq: 2, deps: depsOf(5, { 2: 1 }), covered: noReplicas });
    expect(takeCaused()).toEqual(["ahead accept 0", "ahead accept 1", "ahead accept 2"]);
  });

  test("fastCommit=told: a fast-path Commit overtakes, because the fast quorum's votes are durable", () => {
    const { replica, takeCaused } = replicaWithSlowDisk(0, 5, { fastCommit: "told" });
    replica.onRequest(vote.command);
    takeCaused();
    for (const voter of [0, 1, 2]) replica.onMessage(voter, ownVote);
    expect(takeCaused()).toEqual([
      "ahead commit 1",
      "ahead commit 2",
      "ahead commit 3",
      "ahead commit 4",
      "persist committed",
      `execute ${namesOf(vote.command)[0]}`,
    ]);
  });

  test("a fast-path Commit waits, the leader's own included: after a restart it must know what it has decided", () => {
    const { replica, takeCaused } = replicaWithSlowDisk(0, 5);
    replica.onRequest(vote.command);
    takeCaused();
    for (const voter of [0, 1, 2]) replica.onMessage(voter, ownVote);
    expect(takeCaused()).toEqual([
      "persist committed",
      "send commit 0",
      "send commit 1",
      "send commit 2",
      "send commit 3",
      "send commit 4",
    ]);
    // Meanwhile a replica that asks is sent the decision, once that is durable.
    replica.onMessage(3, { type: "prepare", leader: 0, number: 1, ballot: ballotOf(1, 3) });
    expect(takeCaused()).toEqual(["send commit 3"]);
    replica.onMessage(0, { type: "commit", leader: 0, number: 1, command: vote.command, seq: 1, deps: depsOf(5) });
    expect(takeCaused()).toEqual([`execute ${namesOf(vote.command)[0]}`]);
  });

  test("a slow-path Commit overtakes: a majority's votes are durable", () => {
    const { replica, takeCaused } = replicaWithSlowDisk(0, 5);
    replica.onRequest(vote.command);
    for (const voter of [0, 1]) replica.onMessage(voter, ownVote);
    replica.onMessage(2, { type: "preAcceptOk", ...own, seq: 2, deps: depsOf(5, { 2: 1 }), covered: noReplicas });
    takeCaused();
    for (const peer of [0, 1, 2])
      replica.onMessage(peer, { type: "acceptOk", leader: 0, number: 1, ballot: own.ballot });
    expect(takeCaused()).toEqual([
      "ahead commit 1",
      "ahead commit 2",
      "ahead commit 3",
      "ahead commit 4",
      "persist committed",
    ]);
  });

  test("a Prepare waits: its ballot is never used again. So do the answers", () => {
    const { replica, env, takeCaused } = replicaWithSlowDisk(0, 3);
    replica.onMessage(1, {
      type: "commit",
      leader: 1,
      number: 2,
      command: vote.command,
      seq: 2,
      deps: depsOf(3, { 1: 1 }),
    });
    takeCaused();
    for (let i = 0; i < 5; i++) {
      env.now += 1_000_000;
      replica.onTimer("sweep");
      for (const peer of [1, 2]) replica.onMessage(peer, emptyReply);
    }
    const caused = takeCaused().filter((what) => !what.includes("learn"));
    expect(caused.slice(0, 4)).toEqual(["persist joined", "send prepare 0", "send prepare 1", "send prepare 2"]);
    replica.onMessage(2, { type: "prepare", leader: 1, number: 1, ballot: ballotOf(9, 2) });
    expect(takeCaused()).toEqual(["persist joined", "send prepareOk 2"]);
    replica.onMessage(2, {
      type: "tryPreAccept",
      leader: 1,
      number: 1,
      ballot: ballotOf(10, 2),
      command: writeOf(2, key),
      seq: 1,
      deps: depsOf(3),
      quorum: fastQuorumOf(3, 1),
    });
    expect(takeCaused()).toEqual(["persist joined", "persist preAccepted", "send tryPreAcceptOk 2"]);
  });

  test("a single replica commits when its own vote is durable", () => {
    const { replica, takeCaused } = replicaWithSlowDisk(0, 1);
    replica.onRequest(vote.command);
    expect(takeCaused()).toEqual(["persist preAccepted", "send preAcceptOk 0"]);
  });
});

test("a replica starts again, and catches up, though it has accepted a no-op before what it had executed", () => {
  const cluster = newCluster(5, { trim: "1" });
  cluster.request(0, key);
  cluster.deliver({ from: 0, to: 1, type: "preAccept" }); // 0.1 is known to replica 1 alone
  cluster.drop();
  cluster.request(0, 8);
  cluster.deliverAll();
  cluster.request(1, 8);
  cluster.deliverAll(); // 1.1 comes after 0.2, and has nothing to do with 0.1
  expect(cluster.executed(1)).toHaveLength(2);

  recoverBy(cluster, 3, 0, 1);
  for (const to of [0, 1]) cluster.drop({ type: "prepare", to });
  cluster.deliverAll({ type: "prepare" });
  cluster.deliverAll({ type: "prepareOk" });
  cluster.drop({ type: "accept" });
  // This asks all replicas again, so replica 1 accepts the no-op too.
  sweep(cluster, 3);
  cluster.drop({ type: "learn" });
  cluster.deliverAll({ type: "accept" });
  cluster.deliverAll({ type: "acceptOk" });
  cluster.drop({ type: "commit", to: 1 });
  cluster.deliverAll({ type: "commit" });
  cluster.drop({ type: "preAccept" });
  // Every replica has executed 1.1.
  cluster.deliverAll({ type: "executed" });
  // The next command gets that into the journal.
  cluster.request(1, 9);
  for (const type of ["preAccept", "preAcceptOk", "commit"] as const) cluster.deliverAll({ type });

  cluster.crash(1);
  cluster.restart(1);
  settle(cluster, 2);
  expect(cluster.executed(1).toSorted()).toEqual(cluster.executed(3).toSorted());
});
