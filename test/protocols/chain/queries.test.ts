/** Queries at the tail, CRAQ's queries at any server, and the leases on which both depend. */
import { millisecond } from "paxbench";
import { describe, expect, test } from "vitest";
import { around, namesOf, types } from "../stage.ts";
import { allBut, craq, newChain, orderAt, repair, runUntil, sentTo, takeLease, write } from "./support.ts";

describe("chain", () => {
  test("a tail with a lease answers without a message", () => {
    const cluster = newChain();
    takeLease(cluster, 2);
    const update = write(cluster, 0);
    expect(cluster.seenBy(cluster.read(2, 1, "lease"))).toEqual(namesOf(update));
    expect(cluster.inFlight).toEqual([]);
  });

  test("by index it asks a majority, whatever lease it has; answers to an earlier round do not count", () => {
    const cluster = newChain();
    takeLease(cluster, 2);
    const first = cluster.read(2, 1, "index");
    cluster.settle(types("confirmed"));
    const second = cluster.read(2, 1, "index");
    cluster.settle(types("confirm"));
    expect([cluster.seenBy(first), cluster.seenBy(second)]).toEqual([[], null]);
    cluster.settle();
    expect(cluster.seenBy(second)).toEqual([]);
  });

  test("another server asks the tail, and answers with all that it has acknowledged", () => {
    const cluster = newChain();
    const update = write(cluster, 0, 1, types("ack"));
    const query = cluster.read(0, 1, "lease");
    expect(cluster.seenBy(query)).toBeNull();
    cluster.settle();
    expect(cluster.seenBy(query)).toEqual(namesOf(update));
  });

  test.each([
    ["a tail that was cut off and taken out answers no more by its lease", "lease"],
    ["nor by index", "index"],
  ])("%s", (_, path) => {
    const cluster = newChain();
    takeLease(cluster, 2);
    runUntil(cluster, () => orderAt(cluster, 0) === "0 1", around(2));
    const update = write(cluster, 0, 1, around(2));
    expect(cluster.executed(1)).toEqual(namesOf(update));
    const query = cluster.read(2, 1, path);
    cluster.settle();
    expect(cluster.seenBy(query)).toBeNull();
    cluster.run(repair);
    expect(cluster.seenBy(query)).toEqual(namesOf(update));
  });

  test("a tail that restarts answers only when it has executed all that it had", () => {
    const cluster = newChain();
    const update = write(cluster, 0, 1, types("ack"));
    cluster.crash(2);
    const query = cluster.read(0, 1, "lease");
    cluster.restart(2);
    cluster.settle();
    expect(cluster.seenBy(query)).toEqual(namesOf(update));
  });

  test("a new tail whose disk is slow does not answer without what the old one has acknowledged", () => {
    const cluster = newChain();
    const update = write(cluster, 0, 1, types("ack"));
    cluster.crash(2);
    runUntil(cluster, () => orderAt(cluster, 0) === "0 1", types("configured"));
    cluster.stall(1);
    cluster.run(100);
    expect(orderAt(cluster, 1)).toBe("0 1");
    const query = cluster.read(1, 1, "lease");
    cluster.settle();
    expect(cluster.seenBy(query)).toBeNull();
    cluster.sync(1);
    cluster.settle();
    expect(cluster.seenBy(query)).toEqual(namesOf(update));
  });

  test("a new tail has a lease when the first query comes", () => {
    const cluster = newChain();
    cluster.crash(2);
    runUntil(cluster, () => orderAt(cluster, 1) === "0 1");
    expect(cluster.seenBy(cluster.read(1, 1, "lease"))).toEqual([]);
  });
});

test("a server that returns with a single link does not become the tail, where it could answer no query", () => {
  const cluster = newChain(5);
  cluster.run(repair, around(4));
  cluster.run(3 * repair, allBut("01", "02", "03", "12", "13", "23", "34"));
  expect(orderAt(cluster, 4)).toBe("0 1 2 3");
});

describe("a lease", () => {
  /** The tail has lost its predecessor. It goes on to get leases from 0, and never hears of the next chain. */
  const lost = [allBut("01", "02"), sentTo(2, "configured")];

  test("is over before the master takes its holder out", () => {
    const cluster = newChain();
    takeLease(cluster, 2);
    runUntil(cluster, () => orderAt(cluster, 0) === "0 1", ...lost);
    expect(cluster.seenBy(cluster.read(2, 1, "lease"))).toBeNull();
  });

  test("also if the holder's connections break, which does not prove that it has crashed", () => {
    const cluster = newChain();
    cluster.run(repair);
    takeLease(cluster, 2);
    for (const replica of [0, 1]) cluster.link(replica, 2, false);
    cluster.run(600, around(2));
    expect([orderAt(cluster, 0), cluster.seenBy(cluster.read(2, 1, "lease"))]).toEqual(["0 1 2", []]);
    cluster.run(200, around(2));
    expect([orderAt(cluster, 0), cluster.seenBy(cluster.read(2, 1, "lease"))]).toEqual(["0 1", null]);
  });

  test("is kept by an acceptor that has restarted since it granted it", () => {
    const cluster = newChain();
    takeLease(cluster, 2);
    cluster.run(500, ...lost);
    expect(cluster.seenBy(cluster.read(2, 1, "lease"))).toEqual([]);
    cluster.reboot(0);
    const configuration = { epoch: 1, order: [0, 1], learners: 0 };
    const votes = (): number => {
      cluster.inFlight.push({ from: 1, to: 0, message: { type: "accept", epoch: 0, ballot: 999, configuration } });
      cluster.deliver({ type: "accept" });
      return cluster.sent("accepted").length;
    };
    expect(votes()).toBe(0);
    cluster.pass(750 * millisecond);
    expect(votes()).toBe(1);
  });

  test("is not granted by an acceptor that has voted its holder out, though it knows of no decision", () => {
    const cluster = newChain();
    const unheard = [around(2), types("configured")];
    runUntil(cluster, () => orderAt(cluster, 0) === "0 1", ...unheard);
    cluster.reboot(1);
    const query = cluster.read(2, 1, "index");
    cluster.settle(around(0));
    expect([orderAt(cluster, 1), cluster.seenBy(query)]).toEqual(["0 1 2", null]);
  });

  test("counts from the request, not from the reply", () => {
    const cluster = newChain();
    cluster.read(2, 1, "lease");
    cluster.settle(types("confirmed"));
    cluster.pass(750 * millisecond);
    cluster.settle();
    expect(cluster.seenBy(cluster.read(2, 1, "lease"))).toBeNull();
  });
});

const leased = () => {
  const cluster = newChain(3, {}, craq);
  for (const server of [0, 1, 2]) takeLease(cluster, server);
  return cluster;
};

describe("CRAQ", () => {
  test("any server answers a clean key by itself, while another key is dirty", () => {
    const cluster = leased();
    const update = write(cluster, 0, 1);
    write(cluster, 0, 2, sentTo(2, "update"));
    for (const server of [0, 1, 2]) expect(cluster.seenBy(cluster.read(server, 1, "lease"))).toEqual(namesOf(update));
    expect(cluster.inFlight).toEqual([]);
  });

  test("a dirty key is answered with the tail's version, not with an older or a newer one", () => {
    const cluster = leased();
    const acknowledged = write(cluster, 0, 1, types("ack"));
    write(cluster, 0, 1, sentTo(2, "update"));
    const query = cluster.read(0, 1, "lease");
    expect(cluster.inFlight.map(({ to, message }) => [to, message.type])).toEqual([[2, "askVersion"]]);
    cluster.settle();
    expect(cluster.seenBy(query)).toEqual(namesOf(acknowledged));
  });

  test("a query of several keys asks the tail if one of them is dirty", () => {
    const cluster = leased();
    write(cluster, 0, 2, sentTo(2, "update"));
    cluster.read(0, [1, 2], "lease");
    expect(cluster.inFlight.map(({ to, message }) => [to, message.type])).toEqual([[2, "askVersion"]]);
  });

  test("a removed server does not treat its keys as clean", () => {
    const cluster = leased();
    runUntil(cluster, () => orderAt(cluster, 0) === "0 2", around(1));
    write(cluster, 0, 1, around(1));
    expect(cluster.seenBy(cluster.read(1, 1, "lease"))).toBeNull();
  });
});
