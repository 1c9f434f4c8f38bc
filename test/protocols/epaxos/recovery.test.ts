/**
 * Recovery (Figure 3, §4.4): the conclusions from a majority's replies, and the schedules in which other
 * implementations went wrong.
 */
import { ballotOf, noop, type ReplicaId } from "paxbench";
import { describe, expect, test } from "vitest";
import type { JournalRecord } from "../../../protocols/epaxos/messages.ts";
import {
  commitAt,
  committed,
  contradictionsOf,
  depsOf,
  fastQuorumOf,
  inject,
  messagesOf,
  namesOf,
  newCluster,
  notesOf,
  preAcceptAt,
  recordsOf,
  recoverBy,
  settle,
  sweep,
  writeOf,
  type EPaxosCluster,
} from "./support.ts";
import { simulation } from "../../support/kinds.ts";
import { sampled } from "../../support/wide.ts";

const key = 7;

/** Makes this replica wait for L.number, by committing a command that depends on it. */
const makeWait = (
  cluster: EPaxosCluster,
  replica: ReplicaId,
  leader: ReplicaId,
  number: number,
  own: ReplicaId,
  waitingKey = key,
): void =>
  commitAt(cluster, [replica], {
    leader: own,
    number: 1,
    command: writeOf(90 + own, waitingKey),
    seq: 50,
    deps: { [leader]: number },
  });

/** Delivers the requests of `replica` to `peers` and their replies, one message type after the other. */
const ask = (
  cluster: EPaxosCluster,
  replica: ReplicaId,
  peers: readonly ReplicaId[],
  ...types: readonly ("prepare" | "tryPreAccept" | "preAccept" | "accept")[]
): void => {
  for (const type of types) {
    for (const peer of peers) cluster.deliver({ from: replica, to: peer, type });
    for (const peer of peers) cluster.deliverAll({ from: peer, to: replica });
  }
};

/** Only the replicas that are up count. */
const outcomeOf = (cluster: EPaxosCluster): { contradictions: string[]; alike: boolean; executed: number } => {
  const executed = cluster.incarnations.flatMap(({ up }, replica) => (up ? [cluster.executed(replica)] : []));
  return {
    contradictions: contradictionsOf(cluster),
    alike: executed.every((names) => names.join() === executed[0]!.join()),
    executed: executed[0]!.length,
  };
};

describe("schedules in which implementations went wrong", () => {
  test("a higher ballot joined is not the ballot of the vote (Sutra 2019)", () => {
    for (const voted of ["preAccept", "accept"] as const) {
      const cluster = newCluster(3);
      const vote = {
        leader: 0,
        number: 1,
        ballot: ballotOf(0, 0),
        command: writeOf(1, key),
        seq: 1,
        deps: depsOf(3),
        quorum: fastQuorumOf(3, 0),
      };
      inject(cluster, 0, 1, { type: voted, ...vote });
      for (const round of [1, 2]) {
        cluster.drop();
        inject(cluster, 2, 1, { type: "prepare", leader: 0, number: 1, ballot: ballotOf(round, 2) });
        expect(messagesOf(cluster, "prepareOk")).toMatchObject([
          { ballot: ballotOf(round, 2), vote: { votedBallot: ballotOf(0, 0), accepted: voted === "accept" } },
        ]);
        cluster.crash(1);
        cluster.restart(1);
      }
    }
  });

  test("three ballots of one instance, votes of two of them left (Sutra's counter-example)", () => {
    const cluster = newCluster(3);
    cluster.request(2, key);
    cluster.drop();
    cluster.link(0, 1, false);
    cluster.incarnations[0]!.replica.onRequest(writeOf(1, key, key + 1));
    cluster.deliver({ from: 0, to: 2, type: "preAccept" });
    cluster.drop();
    // 2 recovers 0.1 with 1, and itself accepts what it had replied; its Accept to 1 is held.
    makeWait(cluster, 2, 0, 1, 1, key + 1);
    recoverBy(cluster, 2, 0, 1);
    ask(cluster, 2, [1], "prepare");
    sweep(cluster, 2);
    cluster.drop({ type: "learn" });
    ask(cluster, 2, [1], "tryPreAccept");
    expect(cluster.incarnations[2]!.journal.at(-1)).toMatchObject({
      type: "accepted",
      leader: 0,
      deps: depsOf(3, { 2: 1 }),
    });
    cluster.drop();
    // 1 recovers it with 0, the command leader.
    makeWait(cluster, 1, 0, 1, 1, key + 1);
    cluster.link(1, 2, false);
    recoverBy(cluster, 1, 0, 1);
    ask(cluster, 1, [0], "prepare", "preAccept");
    cluster.deliver({ from: 1, to: 0, type: "accept" });
    const [held] = messagesOf(cluster, "acceptOk");
    const chosen = cluster.incarnations[0]!.journal.at(-1)!;
    expect(chosen).toMatchObject({ type: "accepted", leader: 0, number: 1 });
    cluster.drop();
    // 0 asks 2 twice, in two ballots: what it accepted itself is the later vote.
    for (let i = 0; i < 2; i++) {
      recoverBy(cluster, 0, 0, 1);
      if (i === 0) {
        cluster.deliver({ from: 0, to: 2, type: "prepare" });
        cluster.drop();
      }
    }
    ask(cluster, 0, [2], "prepare", "accept");
    inject(cluster, 0, 1, held!);
    settle(cluster);
    expect(contradictionsOf(cluster)).toEqual([]);
    expect(recordsOf(cluster, 1).find(({ type, leader }) => type === "committed" && leader === 0)).toMatchObject({
      deps: (chosen as Extract<JournalRecord, { type: "accepted" }>).deps,
    });
  });

  test("two interfering commands each have one surviving vote: both are recovered, and one depends on the other", () => {
    const cluster = newCluster(5);
    for (const peer of [0, 1]) cluster.link(4, peer, false);
    cluster.request(0, key);
    cluster.deliver({ to: 1, type: "preAccept" });
    cluster.request(4, key);
    cluster.deliver({ to: 3, type: "preAccept" });
    cluster.drop();
    cluster.crash(0);
    cluster.crash(4);
    cluster.request(2, key);
    settle(cluster);
    expect(outcomeOf(cluster)).toEqual({ contradictions: [], alike: true, executed: 3 });
  });

  test("a committed rival that the rest of the fast quorum would have known makes recovery give up the reply that it found", () => {
    const cluster = newCluster(5);
    cluster.request(0, key);
    cluster.deliver({ to: 1, type: "preAccept" });
    cluster.drop();
    cluster.crash(0);
    for (const peer of [0, 1]) cluster.link(3, peer, false);
    cluster.request(3, key);
    cluster.deliverAll();
    expect(notesOf(cluster, 3)).toEqual(["fast"]);
    cluster.crash(2);
    for (const replica of [1, 3, 4]) for (const peer of [0, 2]) cluster.link(replica, peer, false);
    cluster.request(1, key);
    settle(cluster);
    expect(outcomeOf(cluster)).toEqual({ contradictions: [], alike: true, executed: 3 });
  });

  test("with three replicas and different replies, recovery finds the one that the leader counted", () => {
    const cluster = newCluster(3);
    for (const replica of [0, 1, 2]) cluster.request(replica, key);
    // Only one peer is asked, so only one reply can have been counted.
    expect(cluster.inFlight.map(({ from, to }) => [from, to])).toEqual([
      [0, 1],
      [1, 2],
      [2, 0],
    ]);
    cluster.deliver({ from: 0, to: 1 });
    cluster.deliver({ from: 1, to: 0, type: "preAcceptOk" });
    expect(notesOf(cluster, 0)).toEqual(["fast"]);
    cluster.drop({ from: 0 });
    cluster.crash(0);
    settle(cluster);
    cluster.restart(0);
    settle(cluster);
    expect(outcomeOf(cluster)).toEqual({ contradictions: [], alike: true, executed: 3 });
  });

  test("a ballot joined for an instance that is not known keeps its leader's PreAccept out; the command gets another instance", () => {
    for (const restarts of [false, true]) {
      const cluster = newCluster(3);
      cluster.link(2, 0, false);
      const command = cluster.request(0, key);
      const [preAccept] = messagesOf(cluster, "preAccept");
      cluster.drop();
      commitAt(cluster, [2], { leader: 1, number: 1, command: writeOf(91, key + 1), deps: { 0: 1 } });
      recoverBy(cluster, 2, 0, 1);
      cluster.deliver({ from: 2, to: 1, type: "prepare" });
      cluster.deliver({ from: 1, to: 2, type: "prepareOk" });
      expect(messagesOf(cluster, "accept")[0]!.command!.keys).toEqual([]);
      if (restarts) {
        cluster.crash(1);
        cluster.restart(1);
      }
      inject(cluster, 0, 1, preAccept!);
      expect(messagesOf(cluster, "preAcceptOk")).toEqual([]);
      cluster.deliverAll({ from: 1, to: 0 });
      expect(committed(cluster, 0)).toEqual([]);
      // The no-op is accepted by the leader too, and still its client's command is not forgotten.
      const [accept] = messagesOf(cluster, "accept");
      inject(cluster, 2, 0, accept!);
      settle(cluster);
      expect(contradictionsOf(cluster)).toEqual([]);
      for (const replica of [0, 1, 2])
        expect(cluster.executed(replica).filter((name) => name === namesOf(command)[0])).toHaveLength(1);
    }
  });

  test("a command leader that answered a Prepare counts no more replies", () => {
    const cluster = newCluster(3);
    preAcceptAt(cluster, [2], { leader: 1, number: 1, command: writeOf(2, key) });
    cluster.request(0, key);
    cluster.deliver({ to: 1, type: "preAccept" });
    const [held] = messagesOf(cluster, "preAcceptOk");
    cluster.drop();
    commitAt(cluster, [2], { leader: 1, number: 2, command: writeOf(3, key), seq: 9, deps: { 0: 1, 1: 1 } });
    recoverBy(cluster, 2, 0, 1);
    cluster.link(2, 1, false);
    ask(cluster, 2, [0], "prepare");
    inject(cluster, 1, 0, held!);
    expect(notesOf(cluster, 0)).toEqual([]);
    ask(cluster, 2, [0], "preAccept");
    inject(cluster, 1, 0, held!);
    expect(notesOf(cluster, 0)).toEqual([]);
    expect(cluster.incarnations[0]!.journal.some(({ type }) => type === "committed")).toBe(false);
  });

  test("a repeated phase 1 never takes the fast path, even if the replies are equal", () => {
    const cluster = newCluster(3);
    cluster.request(0, key);
    cluster.drop();
    makeWait(cluster, 2, 0, 1, 1);
    recoverBy(cluster, 2, 0, 1);
    ask(cluster, 2, [0], "prepare");
    expect(messagesOf(cluster, "preAccept")).toHaveLength(2);
    ask(cluster, 2, [0], "preAccept");
    expect(messagesOf(cluster, "commit")).toEqual([]);
    expect(messagesOf(cluster, "accept").length).toBeGreaterThan(0);
    expect(recordsOf(cluster, 2).some(({ type, leader }) => type === "committed" && leader === 0)).toBe(false);
  });

  test("replies that arrive after a higher ballot was joined start nothing, and the vote in that ballot stays", () => {
    const cluster = newCluster(5);
    cluster.request(0, key);
    cluster.drop();
    makeWait(cluster, 1, 0, 1, 3);
    recoverBy(cluster, 1, 0, 1);
    for (const peer of [0, 4]) cluster.deliver({ to: peer, type: "prepare" });
    cluster.deliver({ from: 0, to: 1, type: "prepareOk" });
    const late = messagesOf(cluster, "prepareOk")[0]!;
    cluster.drop();
    // Two of three have answered replica 1. Meanwhile replica 2 has a no-op chosen by 1, 2, 3.
    const noop = { leader: 0, number: 1, ballot: ballotOf(7, 2), command: writeOf(5), seq: 0, deps: depsOf(5) };
    for (const peer of [1, 3]) inject(cluster, 2, peer, { type: "prepare", leader: 0, number: 1, ballot: noop.ballot });
    inject(cluster, 2, 1, { type: "accept", ...noop });
    cluster.drop();
    inject(cluster, 4, 1, late);
    expect(cluster.inFlight).toEqual([]);
    expect(cluster.incarnations[1]!.journal.at(-1)).toMatchObject({ type: "accepted", ballot: noop.ballot });
    for (let i = 0; i < 2; i++) {
      sweep(cluster, 1);
      expect(messagesOf(cluster, "preAccept")).toEqual([]);
    }
  });

  test("a leader takes back an instance whose recovery another replica abandoned, although nothing depends on it", () => {
    for (const told of [true, false]) {
      const cluster = newCluster(3);
      const command = cluster.request(0, key);
      cluster.drop();
      for (const peer of told ? [0, 1] : [1])
        inject(cluster, 2, peer, { type: "prepare", leader: 0, number: 1, ballot: ballotOf(1, 2) });
      cluster.drop();
      cluster.crash(2);
      settle(cluster, 30);
      for (const replica of [0, 1]) expect(cluster.executed(replica)).toEqual(namesOf(command));
    }
  });
});

describe("the command leader crashes after any number of messages", () => {
  interface Row {
    readonly replicas: number;
    readonly slow: boolean;
    readonly lost: boolean;
    readonly linkDown: boolean;
  }
  const rows = [3, 5].flatMap((replicas) =>
    [false, true].flatMap((slow) =>
      [false, true].flatMap((lost) => [false, true].map((linkDown): Row => ({ replicas, slow, lost, linkDown }))),
    ),
  );

  sampled(test, rows, (_, index) => index % 3 === 0)("%o", simulation, ({ replicas, slow, lost, linkDown }) => {
    for (let delivered = 0; delivered < 40; delivered++) {
      const cluster = newCluster(replicas);
      if (slow) preAcceptAt(cluster, [1, replicas - 1], { leader: replicas - 1, number: 1, command: writeOf(60, key) });
      cluster.request(0, key);
      const rivals = [cluster.request(replicas - 1, key)];
      for (let i = 0; i < delivered && cluster.inFlight.length > 0; i++) cluster.deliver();
      const finished = cluster.inFlight.length === 0;
      if (lost) cluster.drop({ from: 0 });
      cluster.crash(0);
      if (linkDown) for (let replica = 1; replica < replicas; replica++) cluster.link(replica, 0, false);
      rivals.push(cluster.request(1, key));
      settle(cluster, 25);
      expect(contradictionsOf(cluster)).toEqual([]);
      for (let replica = 1; replica < replicas; replica++) {
        expect(cluster.executed(replica), `replica ${replica} after ${delivered}`).toEqual(cluster.executed(1));
        expect(cluster.executed(replica)).toEqual(expect.arrayContaining(namesOf(...rivals)));
      }
      cluster.restart(0);
      settle(cluster, 25);
      expect(contradictionsOf(cluster)).toEqual([]);
      for (let replica = 0; replica < replicas; replica++)
        expect(cluster.executed(replica)).toEqual(cluster.executed(1));
      expect(cluster.executed(1).filter((name) => name !== namesOf(writeOf(60))[0])).toHaveLength(3);
      if (finished) return;
    }
    expect.unreachable("the messages end");
  });
});

test("execution waits for a proposed no-op until it is committed, because the command may still win", () => {
  const cluster = newCluster(5);
  const first = cluster.request(0, key);
  // No other replica has heard of 0.1.
  cluster.drop();
  // Replicas 2, 3 and 4 know nothing of it, so 4 proposes a no-op, which reaches 3 and no other acceptor before 4
  // crashes.
  inject(cluster, 4, 3, {
    type: "accept",
    leader: 0,
    number: 1,
    ballot: ballotOf(1, 4),
    command: noop,
    seq: 0,
    deps: depsOf(5),
  });
  cluster.crash(4);
  // Replica 1 asks 0 and 2 next; 0 has the command, which then is committed, and comes before one of 2's.
  commitAt(cluster, [0, 1, 2], { leader: 0, number: 1, command: first });
  const second = { leader: 2, number: 1, command: writeOf(2, key), seq: 2, deps: { 0: 1 } };
  commitAt(cluster, [0, 1, 2, 3], second);
  expect(cluster.executed(2)).toEqual(namesOf(first, second.command));
  expect(cluster.executed(3)).toEqual([]);
  commitAt(cluster, [3], { leader: 0, number: 1, command: first });
  expect(cluster.executed(3)).toEqual(cluster.executed(2));
});

test("recovery resends in the same ballot, because a higher one would make slow disks start over", () => {
  const cluster = newCluster(3);
  preAcceptAt(cluster, [1], { leader: 0, number: 1, command: writeOf(1, key) });
  cluster.crash(0);
  cluster.request(1, key); // waits for 0.1
  cluster.deliverAll();
  const { ballot } = recoverBy(cluster, 1, 0, 1);
  for (let sweeps = 0; sweeps < 20; sweeps++) {
    cluster.drop({ type: "prepare" });
    sweep(cluster, 1);
    expect(messagesOf(cluster, "prepare").map((prepare) => prepare.ballot)).toEqual(expect.arrayContaining([ballot]));
  }
  settle(cluster, 5);
  expect(cluster.executed(1)).toHaveLength(2);
});
