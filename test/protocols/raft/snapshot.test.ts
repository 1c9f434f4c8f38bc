import { replicaSetOf } from "paxbench";
import { expect, test } from "vitest";
import raft from "../../../protocols/raft/index.ts";
import { around, namesOf, outside, Stage, types } from "../stage.ts";
import { plain } from "./support.ts";

const small = { keep: "0.01", trim: "1" };

/** Returns the snapshot that `donor` would send to `to` now. */
const snapshotOf = (cluster, donor, to) => {
  const others = cluster.takeOut(() => true);
  cluster.link(donor, to, false);
  cluster.link(donor, to, true);
  cluster.incarnations[donor].replica.onMessage(to, { type: "askSnapshot" });
  const parts = cluster.takeOut(types("snapshotPart"));
  cluster.inFlight = others;
  return parts;
};

const deliverLate = (cluster, flights) => {
  cluster.inFlight.unshift(...flights);
  for (const { from, to, message } of flights) cluster.deliver({ from, to, type: message.type });
};

test("a snapshot keeps what is behind it in the log, and an older one changes nothing", () => {
  const cluster = new Stage(raft, 3, plain);
  const commands = [1, 2, 3, 4].map((key) => cluster.request(0, key));
  cluster.deliverAll({ type: "appendEntries" });
  const [older, newer] = [1, 2].map(() => {
    cluster.deliver({ from: 2, to: 0, type: "appended" });
    return snapshotOf(cluster, 0, 1);
  });
  expect(cluster.statusOf(1)).toMatchObject({ commitIndex: 1, lastIndex: 5 });
  deliverLate(cluster, newer);
  expect(cluster.statusOf(1)).toMatchObject({ commitIndex: 3, lastIndex: 5, trimmed: 3 });
  deliverLate(cluster, older);
  expect(cluster.executed(1)).toEqual(namesOf(...commands.slice(0, 2)));
  cluster.settle();
  expect(cluster.orders).toEqual([namesOf(...commands)]);
});

test("a leader declines a late snapshot", () => {
  const cluster = new Stage(raft, 3, plain);
  const write = cluster.request(0, 1);
  cluster.settleLosing(types("commit"));
  const late = snapshotOf(cluster, 0, 1);
  cluster.crash(0);
  cluster.fire(1, "election");
  cluster.settle(types("appendEntries"));
  expect(cluster.statusOf(1)).toMatchObject({ role: "leader", commitIndex: 1 });
  deliverLate(cluster, late);
  cluster.run(200);
  expect(cluster.orders).toEqual([namesOf(write)]);
});

test("a snapshot brings its sender's term, which may be later than that of its last entry", () => {
  const cluster = new Stage(raft, 3, plain);
  cluster.request(0, 1);
  cluster.settleLosing(around(2));
  cluster.fire(1, "election");
  cluster.settleLosing(around(2), types("appendEntries"));
  deliverLate(cluster, snapshotOf(cluster, 1, 2));
  expect(cluster.statusOf(2)).toMatchObject({ term: 2, commitIndex: 2 });
});

/** Replica 3 replaces 2 and dies when the joint configuration is committed. Replica 1 needs a snapshot. */
const stuckInJointConfiguration = () => {
  const cluster = new Stage(raft, 4, { ...plain, ...small }, 3);
  cluster.crash(1);
  cluster.link(0, 1, false);
  cluster.write(0, 60);
  const joint = cluster.statusOf(0).lastIndex + 1;
  const change = cluster.change(0, replicaSetOf([0, 1, 3]));
  while (cluster.statusOf(0).commitIndex < joint) {
    if (cluster.inFlight.length === 0) cluster.fire(0, "heartbeat");
    else cluster.deliver();
  }
  cluster.crash(3);
  cluster.restart(1);
  cluster.link(0, 1, true);
  return { cluster, change, joint };
};

test("a joint configuration ends though a replica that it needs lacks a snapshot", () => {
  const { cluster, change } = stuckInJointConfiguration();
  const write = cluster.request(0, 1);
  cluster.run(3000);
  expect(cluster.executed(1).slice(-2)).toEqual(namesOf(change, write));
});

test("a snapshot of a joint configuration has both sets of members, and its receiver can end the change", () => {
  const { cluster, change, joint } = stuckInJointConfiguration();
  cluster.run(300, ({ message }) => message.type === "appendEntries" && message.entries.length > 0);
  cluster.reboot(1);
  expect(cluster.statusOf(1)).toMatchObject({
    commitIndex: joint,
    lastIndex: joint,
    members: "0 1 3",
    before: "0 1 2",
  });
  cluster.crash(0);
  cluster.restart(3);
  cluster.fire(1, "election");
  cluster.settleLosing(outside(1, 2, 3));
  expect(cluster.statusOf(1).role).toBe("leader");
  expect(cluster.executed(1).at(-1)).toBe(namesOf(change)[0]);
});
