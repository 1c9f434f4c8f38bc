import { expect, test } from "vitest";
import { ProgressWatch } from "../../../src/hosts/exec/progress-watch.ts";

/** Returns a function that shows the watch one state of the cluster, and returns its verdict. */
const watched = () => {
  const cluster = {};
  const watch = new ProgressWatch(cluster, { from: 10, clients: 6, length: 5 });
  return (now, completed, { state = "up", writes = true, starts = 1, reads = 0 } = {}) => {
    const nodes = [
      { state: "up", starts: 1 },
      { state, starts },
    ];
    const clients = { writeSince: () => writes, writersSince: () => [0], readsInRow: [0, reads] };
    Object.assign(cluster, { completed, nodes, clients });
    watch.update(now);
    if (watch.isDone) return "enough";
    return watch.hasServedEnough ? watch.unproven : watch.hasServed ? "some" : "none";
  };
};

test("earlier replies and those in flight do not count", () => {
  const at = watched();
  expect([at(0, 0), at(10, 500), at(20, 506), at(30, 507)]).toEqual(["none", "none", "none", "some"]);
});

test("slow nodes need the operations, and fast ones the time", () => {
  const [slow, fast] = [watched(), watched()];
  expect([slow(10, 0), slow(11, 10), slow(900, 109), slow(901, 110)]).toEqual(["none", "some", "some", "enough"]);
  expect([fast(10, 0), fast(11, 10), fast(15, 900), fast(16, 901)]).toEqual(["none", "some", "some", "enough"]);
});

test.each([{ writes: false }, { state: "starting" }])("the count begins again after %j", (obstacle) => {
  const at = watched();
  at(10, 0);
  at(11, 10);
  expect([at(20, 500, obstacle), at(30, 600), at(40, 700)]).toEqual(["some", "some", "enough"]);
});

test.each([1, 2])("a node that stays down after %i starts is not waited for", (starts) => {
  const at = watched();
  expect([0, 10, 110].map((count) => at(10 + count, count, { state: "down", starts }))).toEqual([
    "none",
    "some",
    "enough",
  ]);
});

test("a restarted node is waited for until it has served ten reads, however much the others serve", () => {
  const at = watched();
  at(10, 0);
  at(11, 10);
  expect([0, 9, 10].map((reads) => at(20 + reads, 5000, { starts: 2, reads }))).toEqual([[1], [1], "enough"]);
});

test.each([
  [[], false],
  [[2], true],
])("with writes at the nodes %j before the watch began, there is data: %s", (writers, hasData) => {
  const clients = { writeSince: () => true, writersSince: (time) => (time < 10 ? writers : []) };
  const watch = new ProgressWatch({ completed: 500, nodes: [], clients }, { from: 10, clients: 6, length: 5 });
  watch.update(10);
  expect(watch.hasData).toBe(hasData);
});
