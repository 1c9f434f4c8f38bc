/** What a later round has chosen must not reach the leader of an earlier one, which would take it for its own log. */
import { firstReplicas, replicaSetOf } from "paxbench";
import { expect, test } from "vitest";
import omnipaxos from "../../../protocols/omnipaxos/index.ts";
import { around, namesOf, outside, Stage, types } from "../stage.ts";

/** Makes `replica` the successor of the leader that it has promised. */
const elect = (cluster, replica) => {
  const { promised: ballot } = cluster.statusOf(replica);
  cluster.incarnations[replica].replica.onMessage(0, { type: "succeed", ballot });
};

/** Matches the messages on all links but these. */
const allBut =
  (...links) =>
  ({ from, to }) =>
    !links.includes([from, to].sort((a, b) => a - b).join("-"));

/** `leader` is elected by `quorum` alone, and has a command chosen. */
const chooseIn = (cluster, leader, quorum) => {
  elect(cluster, leader);
  cluster.settleLosing(outside(...quorum));
  const chosen = cluster.request(leader, 1);
  cluster.settleLosing(outside(...quorum));
  return namesOf(chosen)[0];
};

test("a preparing leader gives up its round when it installs a snapshot of a later one", () => {
  const cluster = new Stage(omnipaxos, 5, { keep: "0.01", trim: "1", promise: "1" });
  for (let i = 0; i < 10; i++) {
    cluster.request(0, 1, { bytes: 2000 });
    cluster.settleLosing(around(3));
  }
  const lost = cluster.request(0, 1);
  cluster.drop();

  elect(cluster, 3);
  cluster.settle(outside(0, 3, 4), types("fetch"));
  const questions = cluster.takeOut(types("fetch"));
  cluster.drop();
  const chosen = chooseIn(cluster, 4, [1, 2, 4]);

  cluster.inFlight.push(...questions);
  cluster.settle(types("snapshotPart"));
  expect(cluster.sent("snapshotPart")).toMatchObject([{ from: 4, to: 3 }]);
  cluster.settleLosing(outside(0, 3, 4));
  expect(cluster.executed(0)).not.toContain(namesOf(lost)[0]);
  cluster.run(8000);
  expect(cluster.orders.map((order) => order.at(-1))).toEqual([chosen]);
});

test("a preparing leader gives up its round when a removed replica sends a snapshot of the next configuration", () => {
  const cluster = new Stage(omnipaxos, 7, { keep: "0.01", trim: "1", promise: "1" });
  for (let i = 0; i < 10; i++) {
    cluster.request(0, 1, { bytes: 2000 });
    cluster.settleLosing(around(3));
  }
  const lost = cluster.request(0, 1);
  cluster.drop();

  elect(cluster, 3);
  cluster.settle(outside(0, 3, 4, 5), types("fetch"));
  const fetches = cluster.takeOut(types("fetch"));
  cluster.drop();

  // A later round chooses a StopSign for the slot of `lost`. Replica 4 executes it without having entered that round.
  const quorum = [1, 2, 5, 6];
  elect(cluster, 5);
  cluster.settleLosing(outside(...quorum));
  const change = cluster.change(5, replicaSetOf(quorum));
  cluster.settle(outside(...quorum), types("prepare"));
  cluster.drop({ to: 4 });
  cluster.fire(4, "round");
  cluster.settle(outside(4, 5));
  cluster.settleLosing(outside(...quorum));
  cluster.fire(4, "round");
  cluster.settleLosing(outside(4, 5));
  expect(cluster.executed(4).slice(10)).toEqual(namesOf(change));

  cluster.inFlight.push(...fetches);
  cluster.settleLosing(outside(0, 3, 4));
  expect(cluster.executed(3).slice(10)).toEqual(namesOf(change));
  expect(cluster.executed(0)).not.toContain(namesOf(lost)[0]);
});

test("a replica that has migrated promises no earlier round after a restart", () => {
  const cluster = new Stage(omnipaxos, 5, {}, 4);
  const change = cluster.change(0, firstReplicas(5));
  while (cluster.sent("accept").length === 0) cluster.deliver();
  cluster.settleLosing(around(4));
  cluster.request(0, 1);
  cluster.drop();
  const chosen = chooseIn(cluster, 1, [1, 2, 3]);

  cluster.fire(1, "round");
  cluster.settle(outside(1, 4), types("prepareRequest"));
  expect(cluster.executed(4)).toEqual([...namesOf(change), chosen]);
  cluster.reboot(4);
  cluster.settleLosing(outside(0, 4));
  expect(cluster.executed(0)).toEqual(namesOf(change));
  cluster.run(8000);
  expect(cluster.orders).toEqual([[...namesOf(change), chosen]]);
});

test("a migration ignores a late part that a preparing leader had asked for", () => {
  const cluster = new Stage(omnipaxos, 5, { promise: "1" });
  for (let i = 0; i < 3; i++) cluster.request(0, 1, { bytes: 2000 });
  cluster.drop();
  elect(cluster, 3);
  cluster.settle(outside(0, 3, 4), types("part"));
  const late = cluster.takeOut(types("part"));
  cluster.drop();

  const chosen = chooseIn(cluster, 4, [1, 2, 4]);
  cluster.link(0, 4, true);
  cluster.settleLosing(around(3));
  const change = cluster.change(4, replicaSetOf([0, 1, 2, 3]));
  cluster.settleLosing(around(3));

  cluster.fire(3, "round");
  cluster.settle(outside(0, 3), types("fetch"));
  cluster.inFlight.unshift(...late);
  cluster.run(5000);
  expect(cluster.executed(3)).toEqual([chosen, ...namesOf(change)]);
});

test("a hub that has missed an election goes above the round that the others have promised", () => {
  const cluster = new Stage(omnipaxos, 5);
  cluster.run(6000, around(0));
  expect(cluster.statusOf(4).role).toBe("leader");
  cluster.crash(4);
  cluster.run(3000, () => true);
  const besideHub = allBut("0-1", "0-2", "0-3");
  cluster.run(8000, besideHub);
  const write = cluster.request(0, 1);
  cluster.settleLosing(besideHub);
  expect(cluster.executed(0)).toContain(namesOf(write)[0]);
});

test("a leader that was never deposed goes above a later round whose leader is gone", () => {
  const cluster = new Stage(omnipaxos, 5);
  cluster.run(6000, allBut("0-1", "0-2", "1-4", "2-4"));
  expect([0, 4].map((replica) => cluster.statusOf(replica).role)).toEqual(["leader", "leader"]);
  const lost = allBut("0-1", "0-2");
  cluster.run(8000, lost);
  const write = cluster.request(0, 1);
  cluster.settleLosing(lost);
  expect(cluster.executed(0)).toContain(namesOf(write)[0]);
});

test("a follower that has missed its leader's Prepare asks for it", () => {
  const cluster = new Stage(omnipaxos, 3);
  elect(cluster, 1);
  cluster.settleLosing(around(2));
  cluster.run(3000);
  expect(cluster.statusOf(2)).toMatchObject({ phase: "accept", promised: cluster.statusOf(1).promised });
});
