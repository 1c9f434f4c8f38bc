import { firstReplicas, replicaSetOf } from "paxbench";
import { expect, test } from "vitest";
import { CatchUps } from "../../../src/cluster/faults/catch-ups.ts";
import { Changes } from "../../../src/cluster/faults/changes.ts";

const ms = 1000;
const three = firstReplicas(3);
const four = firstReplicas(4);

/** Replicas 0, 1 and 2 have executed a command a millisecond for two seconds; replica 3 stands by. */
const cluster = () => {
  const catchUps = new CatchUps(4, () => false);
  for (let at = 0; at <= 2000; at += 10) for (const replica of [0, 1, 2]) catchUps.executed(replica, at, at * ms);
  return { catchUps, changes: new Changes(catchUps) };
};

test("a change lasts from the request to the reply: what was sent meanwhile counts, by the leader that it began with", () => {
  const { catchUps, changes } = cluster();
  catchUps.leader = 1;
  catchUps.sent(1, 0, 1000, 1990 * ms);
  changes.requested(three, four, 2000 * ms);
  catchUps.sent(1, 3, 500, 2001 * ms);
  catchUps.sent(1, 0, 7, 2002 * ms);
  catchUps.sent(0, 1, 20, 2002 * ms);
  catchUps.leader = 2;
  expect(changes.all).toEqual([]);
  changes.completed(2100 * ms);
  catchUps.sent(1, 0, 1000, 2101 * ms);
  expect(changes.all).toEqual([
    { before: three, after: four, from: 2000 * ms, to: 2100 * ms, done: true, sent: [20, 507, 0, 0], leader: 1 },
  ]);
});

test("its new members catch up, those who stay do not", () => {
  const { catchUps, changes } = cluster();
  changes.requested(three, replicaSetOf([1, 2, 3]), 2000 * ms);
  catchUps.executed(3, 2000, 2300 * ms);
  expect(catchUps.all).toMatchObject([{ replica: 3, from: 2000 * ms, to: 2300 * ms, done: true }]);
});

test("one that is open when the load ends was not carried out, and later ones do not count", () => {
  const { changes } = cluster();
  changes.requested(three, four, 2000 * ms);
  changes.end(3000 * ms);
  changes.completed(3100 * ms);
  changes.requested(four, three, 3100 * ms);
  changes.completed(3200 * ms);
  expect(changes.all).toMatchObject([{ after: four, to: 3000 * ms, done: false }]);
});
