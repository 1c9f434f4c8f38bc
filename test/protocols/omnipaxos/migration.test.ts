import { firstReplicas, noop, replicaSetOf, second } from "paxbench";
import { simulateProtocol } from "paxbench/testing";
import { expect, test } from "vitest";
import { lowestBallotOf } from "../../../protocols/omnipaxos/configuration.ts";
import omnipaxos from "../../../protocols/omnipaxos/index.ts";
import { LogFetch } from "../../../protocols/omnipaxos/log-fetch.ts";
import { around, namesOf, Stage, types } from "../stage.ts";

test("a part that never arrives is asked for again, though its donor goes on sending later ones", () => {
  const cluster = new Stage(omnipaxos, 4, { donors: "1", trim: "1000" }, 3);
  cluster.write(0, 3);
  const change = cluster.change(0, firstReplicas(4));
  cluster.settleLosing(types("part"));
  cluster.write(0, 200);
  expect(cluster.executed(0)).toContain(namesOf(change)[0]);
});

test("a change that is asked for during a partition completes under load once the partition heals", () => {
  const steps = [
    { at: second, fault: { type: "only", pairs: [[1, 2]] } },
    { at: 2 * second, fault: { type: "members", members: [0, 1, 2, 3] } },
    { at: 9 * second, fault: { type: "heal" } },
  ];
  const run = { replicas: 4, spares: 1, think: second, warmup: 2 * second, duration: 14 * second };
  const { changes } = simulateProtocol(omnipaxos, { ...run, scenario: { name: "partition", steps } });
  expect(changes).toMatchObject([{ done: true }]);
});

test("any member gives the log once all named donors have left", () => {
  const cluster = new Stage(omnipaxos, 5, { donors: "0" }, 3);
  cluster.write(0, 3);
  const replace = cluster.change(0, replicaSetOf([1, 2, 3]));
  cluster.run(2000);
  cluster.crash(0);
  const add = cluster.change(1, replicaSetOf([1, 2, 3, 4]));
  cluster.run(2000);
  expect(cluster.executed(4).slice(3)).toEqual(namesOf(replace, add));
});

test("a follower stops keeping the log for an invited replica when it promises a new leader", () => {
  const cluster = new Stage(omnipaxos, 4, { trim: "1" }, 3);
  cluster.crash(3);
  cluster.change(0, firstReplicas(4));
  cluster.settle();
  cluster.incarnations[2].replica.onMessage(0, { type: "succeed", ballot: cluster.statusOf(2).promised });
  cluster.settle();
  cluster.write(2, 10);
  expect(cluster.statusOf(1).trimmed).toBe(10);
});

test("a named donor that has left can be added again", () => {
  const cluster = new Stage(omnipaxos, 4, { donors: "0" }, 3);
  cluster.write(0, 3);
  cluster.change(0, replicaSetOf([1, 2, 3]));
  cluster.run(2000);
  cluster.change(1, firstReplicas(3));
  cluster.run(3000);
  cluster.write(1, 1);
  expect(cluster.executed(0)).toHaveLength(6);
});

test("a snapshot is installed even if its donor was given up meanwhile", () => {
  const cluster = new Stage(omnipaxos, 4, { donors: "1", trim: "1" }, 3);
  cluster.write(0, 10);
  cluster.change(0, firstReplicas(4));
  cluster.settle(types("snapshotPart"));
  const slow = cluster.takeOut(types("snapshotPart"));
  cluster.run(2100, around(1));
  cluster.inFlight.push(...slow);
  cluster.settleLosing(types("snapshotReceived"));
  expect(cluster.executed(3)).toHaveLength(10);
});

test("a slot that has arrived is executed although a part that a snapshot has overtaken is still in flight", () => {
  const asked = [];
  const log = { decided: 1, acceptedRound: 0, learn: (from, commands) => (log.decided = from + commands.length) };
  const effects = { send: (donor, { from, end }) => asked.push([donor, from, end]) };
  const fetch = new LogFetch({ self: 0, nearest: [0, 1, 2], now: 0 }, effects, log, {
    promise: 4,
    electionTimeout: 1000,
  });
  const offers = new Map([
    [1, { acceptedRound: 0, length: 4, decided: 4, trimmed: 1 }],
    [2, { acceptedRound: 0, length: 7, decided: 7, trimmed: 6 }],
  ]);
  const ballot = lowestBallotOf(4);
  fetch.enter(ballot);
  expect(fetch.upTo(7, ballot, offers)).toBeNull();
  expect(asked).toEqual([
    [1, 1, 4],
    [2, 6, 7],
  ]);
  fetch.onPart(2, { ballot, from: 6, commands: [noop] });
  log.decided = 6; // The snapshot is installed.
  expect([fetch.upTo(7, ballot, offers), log.decided]).toEqual([[], 7]);
});
