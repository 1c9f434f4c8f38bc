/** Extending a chain: a server copies updates or a snapshot while the chain serves, and then joins it. */
import { describe, expect, test } from "vitest";
import { around, namesOf, types } from "../stage.ts";
import { epochAt, newChain, orderAt, repair, roleOf, runUntil, sentTo, statusOf, write } from "./support.ts";

/** The chain is 0 1. Replica 2 was cut off, and lacks an update. With `keep=0.01` the others have compacted it away. */
const withoutTwo = (options = {}) => {
  const cluster = newChain(3, options);
  cluster.run(repair, around(2));
  const missed = cluster.request(0, 1, { bytes: 10_000 });
  cluster.run(200, around(2));
  return { cluster, missed };
};

/** Until it learns of a later epoch, it also believes that it is the tail. */
const isBack = (cluster) => epochAt(cluster, 2) > 0 && roleOf(cluster, 2) === "tail";

/** Replica 2 has its copy and is in the chain, but lacks an update that came since. */
const withLearner = () => {
  const { cluster, missed } = withoutTwo();
  runUntil(cluster, () => cluster.executed(2).length > 0, types("prepare"));
  const starved = sentTo(2, "copy", "update");
  cluster.run(200, types("prepare"));
  const late = write(cluster, 0);
  runUntil(cluster, () => roleOf(cluster, 2) === "learner", starved);
  return { cluster, starved, names: namesOf(missed, late) };
};

describe("a server that comes back stays outside while it copies, and the chain serves", () => {
  test.each([
    ["updates", {}, "copy"],
    ["a snapshot", { keep: "0.01" }, "snapshotPart"],
  ])("%s", (_, options, type) => {
    const { cluster, missed } = withoutTwo(options);
    cluster.run(repair, types(type));
    const meanwhile = write(cluster, 0, 1, types(type));
    expect([orderAt(cluster, 0), cluster.executed(0)]).toEqual(["0 1", namesOf(missed, meanwhile)]);
    expect(cluster.executed(2)).toEqual([]);
    runUntil(cluster, () => isBack(cluster));
    expect(cluster.orders).toEqual([namesOf(missed, meanwhile)]);
    cluster.reboot(2);
    expect([roleOf(cluster, 2), cluster.executed(2)]).toEqual(["tail", namesOf(missed, meanwhile)]);
  });

  test("also if it has been outside for a while, with no server to copy from", () => {
    const { cluster } = withoutTwo();
    runUntil(cluster, () => roleOf(cluster, 2) === "outside", types("copy", "prepare"));
    cluster.run(2 * repair, around(2));
    cluster.run(repair, types("copy"));
    expect(orderAt(cluster, 0)).toBe("0 1");
  });

  test("also the second time", () => {
    const { cluster } = withoutTwo();
    runUntil(cluster, () => isBack(cluster));
    cluster.run(repair, around(2));
    write(cluster, 0, 1, around(2));
    cluster.run(repair, types("copy"));
    expect(orderAt(cluster, 0)).toBe("0 1");
  });
});

test("a server outside fetches consecutive parts from both others, and appends them in order", () => {
  const { cluster } = withoutTwo({ snapshotPart: "64" }); // Small parts of snapshots must not slow the copy down.
  for (let i = 0; i < 80; i++) cluster.request(0, 1);
  cluster.run(100, around(2));
  const held = [];
  const hold = (flight) => flight.message.type === "copy" && (held.includes(flight) || held.push(flight) > 0);
  runUntil(cluster, () => held.length > 0, hold);
  expect(held.map(({ from, message }) => [from, message.from])).toEqual([
    [1, 0],
    [0, 55],
  ]);
  cluster.inFlight.push(...held.toReversed());
  cluster.settle();
  expect(cluster.executed(2)).toEqual(cluster.executed(0));
});

test("a duplicated part does not make it ask once more", () => {
  const { cluster } = withoutTwo();
  for (let i = 0; i < 12; i++) cluster.request(0, 1, { bytes: 65_536 });
  cluster.run(100, around(2));
  const held = new Set();
  runUntil(
    cluster,
    () => held.size > 0,
    (flight) => flight.message.type === "copy" && held.add(flight).size > 0,
  );
  cluster.inFlight.push(...held, ...held);
  cluster.settle(types("fetch"));
  expect(cluster.sent("fetch").map(({ to }) => to)).toEqual([1, 0]);
});

describe("a learner", () => {
  test("is not complete by the first part of what it lacks", () => {
    const { cluster } = withoutTwo({ snapshotPart: "64" });
    runUntil(cluster, () => cluster.executed(2).length > 0, types("prepare"));
    cluster.run(200, types("prepare"));
    for (let i = 0; i < 2; i++) write(cluster, 0);
    runUntil(
      cluster,
      () => statusOf(cluster, 2)["length"] === 2,
      sentTo(2, "copy"),
      ({ message }) => message.from === 2,
    );
    expect(roleOf(cluster, 2)).toBe("learner");
  });

  test("answers no query until it is complete, and the old tail none from then on", () => {
    const { cluster, starved, names } = withLearner();
    const queries = [1, 2].map((server) => cluster.read(server, 1, "lease"));
    cluster.run(300, starved);
    expect(queries.map((query) => cluster.seenBy(query))).toEqual([null, null]);
    cluster.run(repair);
    expect(queries.map((query) => cluster.seenBy(query))).toEqual([names, names]);
  });

  test("is not complete by an update that leaves a gap", () => {
    const { cluster } = withLearner();
    write(cluster, 0, 1, types("lack"));
    expect(roleOf(cluster, 2)).toBe("learner");
  });

  test("is a learner again if it restarts before its journal is complete", () => {
    const { cluster, names } = withLearner();
    cluster.stall(2);
    // Its own requests wait for its disk.
    for (const from of [1, 2]) cluster.inFlight.push({ from: 2, to: 1, message: { type: "lack", epoch: 2, from } });
    cluster.run(200);
    expect(roleOf(cluster, 2)).toBe("tail");
    cluster.reboot(2);
    cluster.crash(1);
    expect(roleOf(cluster, 2)).toBe("learner");
    cluster.run(3 * repair);
    expect([orderAt(cluster, 0), cluster.orders]).toEqual(["0 2", [names]]);
  });

  test("does not take over from a server that fails before the learner is complete", () => {
    const cluster = newChain(3, { witnesses: "1" });
    cluster.run(repair, around(1));
    cluster.run(300, types("prepare"));
    const update = write(cluster, 0);
    runUntil(cluster, () => roleOf(cluster, 1) === "learner", sentTo(1, "copy", "update"));
    cluster.crash(0);
    cluster.run(3 * repair);
    expect(statusOf(cluster, 1)).toMatchObject({ role: "learner", order: "0 1" });
    cluster.restart(0);
    cluster.run(repair);
    expect(cluster.executed(1)).toEqual(namesOf(update));
  });

  test("gets past a tail that fails while it joins", () => {
    const { cluster, names } = withLearner();
    cluster.crash(1);
    cluster.run(3 * repair);
    const update = write(cluster, 0);
    expect([orderAt(cluster, 0), cluster.orders]).toEqual(["0 2", [[...names, ...namesOf(update)]]]);
  });
});

test.each([
  ["copy", {}],
  ["snapshotPart", { keep: "0.01" }],
])("a %s that comes again much later changes nothing", (type, options) => {
  const { cluster, missed } = withoutTwo(options);
  const seen = [];
  const noted = (flight) => void (flight.message.type === type && seen.push(flight));
  runUntil(cluster, () => isBack(cluster), noted);
  const later = write(cluster, 0);
  expect(seen).not.toEqual([]);
  cluster.inFlight.push(...seen);
  cluster.settle();
  expect([epochAt(cluster, 2), cluster.orders]).toEqual([2, [namesOf(missed, later)]]);
});

const partsToTwo = ({ to, message }) => to === 2 && message.type === "snapshotPart";

test("a slow snapshot does not delay the copying that follows it", () => {
  const cluster = newChain(3, { keep: "0.01" });
  const load = (): void => {
    for (let i = 0; i < 4; i++) {
      cluster.request(0, 1, { bytes: 3000 });
      cluster.run(25, partsToTwo);
    }
  };
  cluster.run(200);
  cluster.crash(2);
  cluster.run(3000);
  load();
  cluster.run(300);
  cluster.restart(2);
  cluster.run(7500, partsToTwo);
  load();
  cluster.run(4000);
  expect(orderAt(cluster, 0)).toBe("0 1 2");
});
