import { describe, expect, test } from "vitest";
import { replicaSetOf } from "../../../src/sdk/core/ids.ts";
import { lastFaultOf } from "../../../src/cluster/faults/liveness.ts";
import { Maintenance } from "../../../src/cluster/faults/maintenance.ts";

/** Replica 0 leads, 3 is down, 4 is a witness and 5 is a spare. A transfer has 2 ms. */
const setUp = (supported = ["transfer", "snapshot"]) => {
  const orders = [];
  const host = {
    now: 0,
    wantedMembers: replicaSetOf([0, 1, 2, 3, 4]),
    isRunning: (replica) => replica !== 3,
    order: (replica, order) => orders.push([replica, order.to ?? order.type]),
  };
  const maintenance = new Maintenance(host, { supported, witnesses: replicaSetOf([4]), timeout: 2000 });
  maintenance.led(0);
  const outcomes = () => {
    maintenance.end();
    return maintenance.all.map(({ done, note, to }) => [done, note, to]);
  };
  return { host, maintenance, orders, outcomes };
};

describe("a transfer", () => {
  test("goes to the leader, and is done when its successor leads", () => {
    const { host, maintenance, orders, outcomes } = setUp();
    maintenance.request("transfer", 2);
    host.now = 500;
    maintenance.led(2);
    expect([orders, outcomes()]).toEqual([[[0, 2]], [[true, null, 500]]]);
  });

  test.each([
    [0, true, "replica 0 was the leader already"],
    [3, false, "replica 3 is down"],
    [4, false, "replica 4 is a witness"],
    [5, false, "replica 5 is not a member"],
  ])("to replica %i does not disturb the leader", (replica, done, note) => {
    const { maintenance, orders, outcomes } = setUp();
    maintenance.request("transfer", replica);
    expect([orders, outcomes()]).toEqual([[], [[done, note, 0]]]);
  });

  test.each([
    ["replica 1 was elected instead", (maintenance) => maintenance.led(1)],
    ["replica 2 crashed", (maintenance) => maintenance.crashed(2)],
    ["a later transfer replaced it", (maintenance) => maintenance.request("transfer", 1)],
    ["the load ended first", () => {}],
  ])("fails if %s", (note, happen) => {
    const { maintenance, outcomes } = setUp();
    maintenance.request("transfer", 2);
    happen(maintenance);
    expect(outcomes()[0]).toEqual([false, note, 0]);
  });

  test("is ordered again if the same leader is elected again", () => {
    const { maintenance, orders, outcomes } = setUp();
    maintenance.request("transfer", 2);
    maintenance.led(0);
    maintenance.led(2);
    expect([orders.length, outcomes()]).toEqual([2, [[true, null, 0]]]);
  });

  test("to the leader is done if the transfer that it replaced elects nobody", () => {
    const { host, maintenance, outcomes } = setUp();
    maintenance.request("transfer", 2);
    maintenance.request("transfer", 0);
    host.now = 5000;
    expect(outcomes()[1]).toEqual([true, "replica 0 was the leader already", 0]);
  });

  test("is not credited with an election after its deadline", () => {
    const { host, maintenance, outcomes } = setUp();
    maintenance.request("transfer", 2);
    host.now = 2001;
    maintenance.led(2);
    expect(outcomes()).toEqual([[false, "replica 2 was not elected within 2 ms", 2000]]);
  });

  test("waits for the next leader after a crash, and its deadline counts from then", () => {
    const { host, maintenance, orders, outcomes } = setUp();
    maintenance.crashed(0);
    maintenance.request("transfer", 2);
    host.now = 5000;
    maintenance.led(1);
    host.now = 6000;
    maintenance.led(2);
    expect([orders, outcomes()]).toEqual([[[1, 2]], [[true, null, 6000]]]);
  });
});

test("each snapshot has an outcome of its own", () => {
  const { maintenance, outcomes } = setUp();
  for (const replica of [0, 0, 1, 2, 3, 5]) maintenance.request("snapshot", replica);
  maintenance.snapshotTaken(0, { bytes: 7, journal: "compacted" });
  maintenance.snapshotTaken(0, { bytes: 7, journal: "failed" });
  maintenance.snapshotTaken(1, { bytes: 7, journal: "none" });
  maintenance.crashed(2);
  expect(outcomes().map(([done, note]) => [done, note])).toEqual([
    [true, null],
    [false, "the compacted journal could not be written"],
    [true, "there is no journal to compact"],
    [false, "replica 2 crashed"],
    [false, "replica 3 is down"],
    [false, "the load ended first"],
  ]);
});

test("a protocol without snapshots is not asked for one", () => {
  const { maintenance, orders, outcomes } = setUp([]);
  maintenance.request("snapshot", 0);
  expect([orders, outcomes()]).toEqual([[], [[false, "the protocol takes no snapshots", 0]]]);
});

test("transfers and snapshots do not extend the deadline of a change of members", () => {
  const events = ["isolate", "transfer", "snapshot"].map((type, at) => ({ at: at + 1, fault: { type, replica: 0 } }));
  expect(lastFaultOf(events)).toBe(1);
});
