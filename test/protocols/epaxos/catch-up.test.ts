/** What a replica restores from its journal, and how it fetches what it has missed. */
import { ballotOf, noReplicas } from "paxbench";
import { describe, expect, test } from "vitest";
import {
  commitAt,
  committed,
  depsOf,
  fastQuorumOf,
  inject,
  messagesOf,
  namesOf,
  newCluster,
  notesOf,
  preAcceptAt,
  receivers,
  settle,
  sweep,
  writeOf,
  type EPaxosCluster,
} from "./support.ts";
import type { MessageOf } from "../../../protocols/epaxos/messages.ts";
import { simulation } from "../../support/kinds.ts";

const key = 7;

describe("restart", () => {
  test("a replica executes again what its journal says, in the same order, and asks for what it missed", () => {
    const cluster = newCluster(3);
    for (let i = 0; i < 4; i++) for (const replica of [0, 1, 2]) cluster.request(replica, key);
    cluster.deliverAll();
    const before = cluster.executed(2);
    expect(before.length).toBe(12);
    cluster.crash(2);
    for (let i = 0; i < 4; i++) cluster.request(0, key);
    cluster.deliverAll();
    cluster.restart(2);
    expect(cluster.executed(2)).toEqual(before);
    expect(receivers(cluster, "learn")).toEqual([0, 1]);
    cluster.deliverAll();
    expect(cluster.executed(2)).toEqual(cluster.executed(0));
    expect(cluster.executed(2).length).toBe(16);
  });

  test("so does a replica that crashed before anything was durable", () => {
    const cluster = newCluster(3);
    cluster.crash(2);
    cluster.request(0, key);
    cluster.deliverAll();
    cluster.restart(2);
    cluster.deliverAll();
    expect(cluster.executed(2)).toEqual(cluster.executed(0));
  });

  test("a leader reuses no instance, and recovers those that it left open", () => {
    const cluster = newCluster(3);
    const first = cluster.request(0, key);
    cluster.drop();
    cluster.crash(0);
    cluster.restart(0);
    const second = cluster.request(0, key);
    // Between the two it may have proposed others, and have forgotten them.
    const { number, deps } = messagesOf(cluster, "preAccept")[0]!;
    expect(number).toBeGreaterThan(2);
    expect(deps).toEqual(depsOf(3, { 0: number - 1 }));
    const finished = new Set(messagesOf(cluster, "prepare").map((prepare) => prepare.number));
    expect([...finished]).toEqual(Array.from({ length: number - 1 }, (_, i) => i + 1));
    cluster.deliverAll();
    // The two were in flight together, so either may come first, but the order is the same everywhere.
    for (const replica of [0, 1, 2]) expect(cluster.executed(replica)).toEqual(cluster.executed(0));
    expect(cluster.executed(0).toSorted()).toEqual(namesOf(first, second));
  });

  test.each(["preAccept", "accept"] as const)(
    "a vote survives: asked for a lower ballot's %s after it, the replica does not vote",
    (type) => {
      const vote = { leader: 0, number: 1, command: writeOf(1, key), seq: 1, deps: depsOf(3), quorum: noReplicas };
      for (const voted of ["preAccept", "accept"] as const) {
        const cluster = newCluster(3);
        inject(cluster, 2, 1, { type: voted, ...vote, ballot: ballotOf(1, 2) });
        cluster.crash(1);
        cluster.restart(1);
        cluster.drop();
        inject(cluster, 0, 1, { type, ...vote, ballot: ballotOf(0, 0) });
        expect(cluster.inFlight).toEqual([
          { from: 1, to: 0, message: { type: "overtaken", leader: 0, number: 1, ballot: ballotOf(1, 2) } },
        ]);
      }
    },
  );

  test("what was pre-accepted before the crash is a dependency after it, and is answered with the same attributes", () => {
    const cluster = newCluster(5);
    preAcceptAt(cluster, [1], { leader: 3, number: 1, command: writeOf(1, key), seq: 5 });
    cluster.request(0, key);
    cluster.deliver({ to: 1, type: "preAccept" });
    const attributes = { seq: 6, deps: depsOf(5, { 3: 1 }) };
    expect(messagesOf(cluster, "preAcceptOk")).toMatchObject([attributes]);
    cluster.drop();
    cluster.crash(1);
    cluster.restart(1);
    cluster.drop();
    sweep(cluster, 0);
    cluster.deliver({ to: 1, type: "preAccept" });
    expect(messagesOf(cluster, "preAcceptOk")).toMatchObject([attributes]);
  });

  test("a command behind one with a seq of 31 bits is executed, also by a replica that has it in its journal", () => {
    const cluster = newCluster(3);
    commitAt(cluster, [0, 1, 2], { leader: 1, number: 1, command: writeOf(1, key), seq: 2 ** 31 - 1 });
    const next = cluster.request(0, key);
    cluster.deliverAll();
    cluster.crash(0);
    cluster.restart(0);
    for (const replica of [0, 1, 2]) expect(cluster.executed(replica)).toEqual(namesOf(writeOf(1, key), next));
    cluster.request(0, key);
    const [{ number, seq, deps }] = messagesOf(cluster, "preAccept") as [MessageOf<"preAccept">];
    expect({ seq, deps }).toEqual({ seq: 2 ** 31 + 1, deps: depsOf(3, { 0: number - 1, 1: 1 }) });
  });

  test("after an Accept in the same ballot, a PreAccept is still refused", () => {
    const vote = {
      leader: 0,
      number: 1,
      ballot: ballotOf(0, 0),
      command: writeOf(1, key),
      seq: 1,
      deps: depsOf(3),
      quorum: fastQuorumOf(3, 0),
    };
    const cluster = newCluster(3);
    inject(cluster, 0, 1, { type: "accept", ...vote });
    cluster.crash(1);
    cluster.restart(1);
    cluster.drop();
    inject(cluster, 0, 1, { type: "preAccept", ...vote });
    expect(cluster.inFlight).toEqual([]);
  });

  test("a replica that returns joins fast quorums once it has caught up, or if no other is reachable", () => {
    const cluster = newCluster(3);
    const asked = (): readonly number[] => {
      cluster.request(0, key);
      const peers = receivers(cluster, "preAccept");
      cluster.deliverAll();
      return peers;
    };
    expect(asked()).toEqual([1]);
    cluster.crash(1);
    cluster.link(0, 1, false);
    expect(asked()).toEqual([2]);
    cluster.restart(1);
    cluster.link(0, 1, true);
    expect(asked()).toEqual([2]); // it has not answered
    expect(asked()).toEqual([2]); // its answer lacked a commit
    cluster.link(0, 2, false);
    expect(asked()).toEqual([1]);
    cluster.link(0, 2, true);
    sweep(cluster, 0);
    cluster.deliverAll();
    expect(asked()).toEqual([1]);
  });
});

/** A replica knows these instances of replica 2 as committed. */
const commitMany = (cluster: EPaxosCluster, replica: number, numbers: Iterable<number>): void => {
  for (const number of numbers) {
    commitAt(cluster, [replica], {
      leader: 2,
      number,
      command: writeOf(number, key),
      seq: number,
      deps: { 2: number - 1 },
    });
  }
};

const range = (first: number, last: number): number[] => Array.from({ length: last - first + 1 }, (_, i) => first + i);

/** The last replica has missed this many commits, which all others have, and has reconnected. */
const laggard = (replicas: number, missing: number): EPaxosCluster => {
  const cluster = newCluster(replicas, { trim: "1000000" });
  const last = replicas - 1;
  for (let number = 1; number <= missing; number++) {
    commitAt(cluster, range(0, last - 1), { leader: 0, number, command: writeOf(number, number) });
  }
  for (let peer = 0; peer < last; peer++) cluster.link(last, peer, true);
  return cluster;
};

/**
 * Delivers everything in flight, five times per sweep. Returns how many commits arrived, and the largest number of
 * requests that were open at once.
 */
const catchUp = (cluster: EPaxosCluster, underWay: () => void = () => {}): { commits: number; open: number } => {
  const last = cluster.incarnations.length - 1;
  let commits = 0;
  let open = 0;
  for (let rounds = 1; cluster.inFlight.length > 0; rounds++) {
    expect(rounds).toBeLessThan(100);
    const questions = new Set<string>();
    for (const { from, to, message } of cluster.inFlight) {
      if (message.type === "learn") questions.add(`${to} ${message.question}`);
      else if (message.type === "learned") questions.add(`${from} ${message.question}`);
    }
    open = Math.max(open, questions.size);
    underWay();
    for (let count = cluster.inFlight.length; count > 0; count--) {
      const { message } = cluster.deliver();
      if (message.type === "learned") commits += message.commits.length;
    }
    cluster.pass(200_000);
    if (rounds % 5 === 0) cluster.fire(last, "sweep");
  }
  return { commits, open };
};

describe("learn", () => {
  test("after a reconnect, the replica asks for the peer's progress, and then for exactly what it lacks", () => {
    const cluster = newCluster(3);
    commitMany(cluster, 0, range(1, 9));
    preAcceptAt(cluster, [1], { leader: 2, number: 3, command: writeOf(3, key) });
    commitMany(cluster, 1, [1, 2, 5, 7]);
    cluster.link(1, 0, true);
    expect(messagesOf(cluster, "learn")).toMatchObject([{ spans: [] }]);
    cluster.deliver();
    cluster.deliver();
    expect(cluster.inFlight).toMatchObject([
      {
        from: 1,
        to: 0,
        message: {
          type: "learn",
          spans: [
            [3, 4],
            [6, 6],
            [8, 9],
          ].map(([first, last]) => ({ leader: 2, first, last })),
        },
      },
    ]);
    cluster.deliver();
    expect(messagesOf(cluster, "learned")[0]!.commits.map(({ number }) => number)).toEqual([3, 4, 6, 8, 9]);
    cluster.deliverAll();
    expect(cluster.executed(1)).toEqual(cluster.executed(0));
  });

  test("an instance that is only pre-accepted here is missing too", () => {
    const cluster = newCluster(3);
    commitMany(cluster, 0, [1]);
    preAcceptAt(cluster, [1], { leader: 2, number: 1, command: writeOf(1, key) });
    cluster.link(1, 0, true);
    cluster.deliverAll();
    expect(cluster.executed(1)).toEqual(cluster.executed(0));
  });

  test("a peer's commits beyond instances that are committed nowhere are learned a sweep later", () => {
    const cluster = newCluster(3);
    commitMany(cluster, 0, [...range(2, 500), ...range(502, 1000)]);
    cluster.link(1, 0, true);
    cluster.deliverAll();
    sweep(cluster, 1);
    cluster.deliverAll();
    sweep(cluster, 1);
    cluster.deliverAll({ type: "learn" });
    expect(messagesOf(cluster, "learned").flatMap(({ commits }) => commits)).toHaveLength(998);
    cluster.deliverAll({ type: "learned" });
    expect(committed(cluster, 1)).toHaveLength(998);
  });

  test.each([3, 5])(
    "of %i replicas all help one to catch up: each commit is sent once, with one open request per peer",
    simulation,
    (replicas) => {
      const cluster = laggard(replicas, 8000);
      expect(catchUp(cluster)).toEqual({ commits: 8000, open: replicas - 1 });
      expect(cluster.executed(replicas - 1)).toHaveLength(8000);
    },
  );

  test("duplicated messages do not duplicate requests", simulation, () => {
    const cluster = laggard(3, 5000);
    let doubled = 0;
    const { open } = catchUp(cluster, () => {
      if (doubled++ < 10) cluster.inFlight = cluster.inFlight.flatMap((flight) => [flight, flight]);
    });
    expect(open).toBe(2);
    expect(cluster.executed(2)).toHaveLength(5000);
  });

  test("a replica asks again if a reply is lost, and gets a silent peer's share from the others", simulation, () => {
    const cluster = laggard(3, 5000);
    cluster.deliverAll({ type: "learn" });
    cluster.deliver({ from: 0, type: "learned" });
    cluster.deliver({ from: 1, type: "learned" });
    expect(receivers(cluster, "learn")).toEqual([0, 1]); // by now both are asked for commits
    for (let sweeps = 0; sweeps < 3; sweeps++) {
      while (cluster.inFlight.length > 0) if (cluster.drop({ to: 0 }) === 0) cluster.deliver();
      sweep(cluster, 2);
    }
    cluster.drop({ to: 0 });
    cluster.deliverAll();
    expect(cluster.executed(2)).toHaveLength(5000);
  });

  test("a replica that has lost its journal does not ask forever for what all others have compacted away", () => {
    const cluster = newCluster(3, { trim: "1" });
    for (let i = 0; i < 5; i++) cluster.request(0, i);
    cluster.deliverAll();
    expect(cluster.incarnations[0]!.replica.status()).toMatchObject({ trimmed: "5,0,0" });
    cluster.crash(2);
    cluster.incarnations[2]!.journal.length = 0;
    cluster.restart(2);
    cluster.deliverAll();
    expect(cluster.executed(2)).toEqual([]);
  });

  test("a peer that has no commits to send still replies", () => {
    const cluster = newCluster(3);
    preAcceptAt(cluster, [0], { leader: 2, number: 1, command: writeOf(1, key) });
    cluster.link(1, 0, true);
    cluster.deliver({ type: "learn" });
    const nothing = { commits: [], committed: [0, 0, 0], known: [0, 0, 1], last: true };
    expect(cluster.inFlight).toMatchObject([{ from: 0, to: 1, message: nothing }]);
  });

  test("a Commit that was lost with its leader: when execution still waits for it at the next sweep, the others are asked", () => {
    const cluster = newCluster(5);
    const lost = cluster.request(0, key);
    cluster.deliverAll({ type: "preAccept" });
    cluster.deliverAll({ type: "preAcceptOk" });
    cluster.deliver({ to: 1, type: "commit" });
    cluster.drop();
    cluster.crash(0);
    const next = cluster.request(1, key);
    cluster.deliverAll();
    expect(notesOf(cluster, 1)).toEqual(["fast"]);
    expect(committed(cluster, 4)).toEqual(namesOf(next));
    expect(cluster.executed(4)).toEqual([]);
    sweep(cluster, 4);
    cluster.deliverAll();
    expect(cluster.executed(4)).toEqual([]);
    sweep(cluster, 4);
    cluster.deliverAll();
    expect(cluster.executed(4)).toEqual(namesOf(lost, next));
  });

  test("a lost Commit on which nothing depends is noticed when others report what they have executed", () => {
    const cluster = newCluster(5, { trim: "2" });
    const lost = cluster.request(0, 1);
    cluster.deliverAll({ type: "preAccept" });
    cluster.deliverAll({ type: "preAcceptOk" });
    cluster.drop({ to: 4, type: "commit" });
    cluster.deliverAll();
    cluster.request(1, 2);
    cluster.deliverAll();
    expect(cluster.executed(4)).not.toContain(namesOf(lost)[0]);
    for (let i = 0; i < 2; i++) sweep(cluster, 4);
    cluster.deliverAll();
    expect(cluster.executed(4)).toContain(namesOf(lost)[0]);
  });

  test.each([3, 5])("of %i replicas one that missed everything has it before the others keep too much", (replicas) => {
    const cluster = newCluster(replicas, { trim: "1", keep: "0.02" });
    const last = replicas - 1;
    for (let i = 0; i < 200; i++) {
      cluster.request(0, i % 3);
      while (cluster.inFlight.some(({ to }) => to !== last)) {
        cluster.drop({ to: last });
        cluster.deliver();
      }
    }
    expect(cluster.incarnations[0]!.rejected.length).toBeGreaterThan(0);
    settle(cluster, 10);
    const before = cluster.executed(last).length;
    const next = cluster.request(0, 7);
    cluster.deliverAll();
    expect(before).toBeGreaterThan(0);
    expect(cluster.executed(last).at(-1)).toBe(namesOf(next)[0]);
  });

  test("an idle replica notices that it has lost its majority, because its probes time out", () => {
    const cluster = newCluster(3);
    const rejected = (): number => {
      cluster.request(0, key + 1);
      cluster.drop();
      return cluster.incarnations[0]!.rejected.length;
    };
    sweep(cluster, 0); // Both peers have been quiet, so they are asked.
    cluster.drop();
    expect(rejected()).toBe(0);
    sweep(cluster, 0);
    expect(rejected()).toBe(1);
    cluster.deliverAll();
    sweep(cluster, 0);
    cluster.deliverAll();
    expect(rejected()).toBe(1);
  });
});

test("a commit that reached one replica before its command leader died reaches the other, too", () => {
  const cluster = newCluster(3);
  const command = cluster.request(1, key);
  for (const from of [1, 2, 1]) cluster.deliverAll({ from, to: 3 - from });
  cluster.drop();
  cluster.crash(1);
  for (const replica of [0, 2]) cluster.link(replica, 1, false);
  expect([cluster.executed(0), cluster.executed(2)]).toEqual([[], namesOf(command)]);
  settle(cluster, 3);
  expect(cluster.executed(0)).toEqual(namesOf(command));
});
