/** A new leader serves while it still learns what was chosen. These schedules delay what it learns. */
import { firstReplicas, second } from "paxbench";
import { expect, test } from "vitest";
import multipaxos from "../../../protocols/multipaxos/index.ts";
import { around, namesOf, outside, Stage, types } from "../stage.ts";

test("a snapshot from a higher ballot deposes the leader", () => {
  const cluster = new Stage(multipaxos, 5, { keep: "0.01", trim: "1", preVote: "false", checkQuorum: "false" });
  for (let i = 0; i < 60; i++) {
    cluster.request(0, 1, { bytes: 200 });
    cluster.settleLosing(around(4));
  }
  cluster.reboot(0);

  // Replica 4 leads without the log, and only replica 3 accepts its command.
  cluster.fire(4, "election");
  cluster.settle(outside(1, 3, 4), types("learn"));
  const question = cluster.takeOut(types("learn"));
  cluster.request(4, 7);
  cluster.settleLosing(outside(3, 4));

  // A higher ballot chooses another command for that slot.
  cluster.fire(1, "election");
  cluster.settleLosing(outside(0, 1, 2));
  const chosen = cluster.request(1, 7);
  cluster.settleLosing(outside(0, 1, 2));

  cluster.inFlight.push(...question.map((flight) => ({ ...flight, to: 1 })));
  cluster.settleLosing(outside(1, 4));
  expect(cluster.executed(4).at(-1)).toBe(namesOf(chosen)[0]);
  cluster.run(200, outside(3, 4));
  cluster.run(3000);
  expect(cluster.orders).toHaveLength(1);
});

test("a leader that learns both slots of a change to the same members runs phase 1 again", () => {
  const cluster = new Stage(multipaxos, 3);
  cluster.change(0, firstReplicas(3));
  cluster.settleLosing(around(2), ({ message }) => message.type === "decide" && message.upTo > 1);
  cluster.fire(0, "heartbeat");
  cluster.settle(around(1), types("learned"));
  const late = cluster.takeOut(types("learned"));
  cluster.drop();
  const acknowledged = cluster.request(0, 7);
  cluster.settleLosing(around(2), types("decide"));
  cluster.crash(0);

  cluster.pass(2 * second);
  cluster.fire(2, "election");
  cluster.settle(types("accept", "heartbeat"));
  expect(cluster.statusOf(2)).toMatchObject({ role: "leader", decided: 0 });
  cluster.inFlight.unshift(...late);
  cluster.settle();

  const read = cluster.read(2, 7, "index");
  const next = cluster.request(2, 8);
  cluster.run(1000);
  expect(cluster.seenBy(read)).toContain(namesOf(acknowledged)[0]);
  expect(cluster.executed(2).slice(1)).toEqual(namesOf(acknowledged, next));
});

test("with tellAll, votes of an earlier ballot decide nothing behind a change", () => {
  const cluster = new Stage(multipaxos, 3, { tellAll: "true", preVote: "false", checkQuorum: "false" });
  // Only replica 0 accepts the change.
  const change = cluster.change(0, firstReplicas(3));
  cluster.settleLosing(types("accept"));

  // Replica 2 proposes for that slot and the next. Replica 1 gets the second proposal alone, and counts two votes for it.
  cluster.fire(2, "election");
  cluster.settleLosing(around(0));
  cluster.request(2, 1);
  cluster.drop();
  cluster.request(2, 2);
  cluster.settleLosing(around(0));
  cluster.crash(2);

  cluster.fire(0, "heartbeat");
  cluster.settle();
  cluster.fire(0, "election");
  cluster.run(500);
  expect(cluster.orders).toEqual([namesOf(change)]);
});
