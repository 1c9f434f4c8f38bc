/** Update processing and the failures of §3.2, message by message. */
import { describe, expect, test } from "vitest";
import { around, namesOf, types } from "../stage.ts";
import { answeredBy, chain, craq, newChain, orderAt, repair, roleOf, sentTo, write } from "./support.ts";

describe("an update", () => {
  test("passes all servers in a row; the tail executes and answers, and its ack lets the others execute", () => {
    const cluster = newChain();
    const names = namesOf(cluster.request(0, 1));
    const steps = Array.from({ length: 4 }, () => {
      const { from, to, message } = cluster.deliver();
      return `${from}→${to} ${message.type}: ${[0, 1, 2].map((replica) => cluster.executed(replica).length).join("")}`;
    });
    expect(steps).toEqual(["0→1 update: 000", "1→2 update: 001", "2→1 ack: 011", "1→0 ack: 111"]);
    expect(cluster.inFlight).toEqual([]);
    expect([0, 1, 2].map((replica) => answeredBy(cluster, replica))).toEqual([[], [], names]);
  });

  test("that comes to another server is forwarded to the head", () => {
    const cluster = newChain();
    const command = cluster.request(1, 1);
    expect(cluster.incarnations[1].forwarded).toEqual([{ to: 0, command }]);
    expect(cluster.inFlight).toEqual([]);
  });

  test.each([0, 1, 2])("goes no further than server %i until it is durable there", (server) => {
    const cluster = newChain();
    cluster.stall(server);
    const update = write(cluster, 0);
    expect(cluster.incarnations.slice(server).flatMap(({ journal }) => journal)).toEqual([]);
    expect(cluster.orders).toEqual([[]]);
    cluster.sync(server);
    cluster.settle();
    expect(cluster.orders).toEqual([namesOf(update)]);
  });

  test.each(["update", "ack"])("survives the loss of each %s on links that stand", (type) => {
    const cluster = newChain();
    const update = write(cluster, 0, 1, types(type));
    expect(cluster.executed(0)).toEqual([]);
    cluster.run(400);
    expect(cluster.orders).toEqual([namesOf(update)]);
  });

  test("that overtakes another is not appended before it", () => {
    const cluster = newChain();
    const updates = [write(cluster, 0, 1, types("update")), write(cluster, 0)];
    expect(cluster.orders).toEqual([namesOf(...updates)]);
  });
});

describe("failures", () => {
  test("of the head: its successor is the head, and what only it had is lost, also when it comes back", () => {
    const cluster = newChain();
    const passed = write(cluster, 0, 1, sentTo(2, "update"));
    write(cluster, 0, 1, around(0));
    cluster.crash(0);
    cluster.run(repair);
    expect(orderAt(cluster, 2)).toBe("1 2");
    expect(cluster.incarnations[1].directions.at(-1)).toEqual({ epoch: 1, writes: 1, reads: 2, copies: 2 });
    const later = write(cluster, 1);
    cluster.restart(0);
    cluster.run(repair);
    expect([orderAt(cluster, 0), roleOf(cluster, 0)]).toEqual(["1 2 0", "tail"]);
    expect(cluster.orders).toEqual([namesOf(passed, later)]);
  });

  test("of a middle server: its predecessor sends Sent to its successor at once", () => {
    const cluster = newChain();
    const update = write(cluster, 0, 1, sentTo(2, "update"));
    cluster.crash(1);
    cluster.run(repair, types("lack"));
    expect(orderAt(cluster, 2)).toBe("0 2");
    expect(answeredBy(cluster, 2)).toEqual(namesOf(update));
    cluster.restart(1);
    cluster.run(repair);
    expect([orderAt(cluster, 1), roleOf(cluster, 1)]).toEqual(["0 2 1", "tail"]);
    expect(cluster.orders).toEqual([namesOf(update)]);
  });

  test("of the tail: its predecessor acknowledges and answers all that it has", () => {
    const cluster = newChain();
    cluster.crash(2);
    const update = write(cluster, 0);
    cluster.run(repair);
    expect(cluster.incarnations[0].directions.at(-1)).toEqual({ epoch: 1, writes: 0, reads: 1, copies: 2 });
    expect(answeredBy(cluster, 1)).toEqual(namesOf(update));
    cluster.restart(2);
    cluster.run(repair);
    const later = write(cluster, 0);
    expect(answeredBy(cluster, 2).at(-1)).toBe(namesOf(later)[0]);
    expect(cluster.orders).toEqual([namesOf(update, later)]);
  });

  test("an update from a removed head is refused", () => {
    const cluster = newChain();
    cluster.run(repair, around(0));
    write(cluster, 0);
    const update = write(cluster, 1, 1, around(0));
    expect(cluster.executed(2)).toEqual(namesOf(update));
  });

  test("a removed head does not apply a later chain's ack to its own updates", () => {
    const cluster = newChain();
    write(cluster, 0, 1, around(0));
    cluster.run(repair, around(0));
    const update = write(cluster, 1, 1, around(0));
    cluster.run(300, types("configured"));
    expect(cluster.executed(0)).toEqual([]);
    cluster.run(repair);
    expect(cluster.orders).toEqual([namesOf(update)]);
  });

  test("if all restart before any is suspected, the chain stays the same and continues with Sent", () => {
    const cluster = newChain();
    const updates = [write(cluster, 0), write(cluster, 0, 1, sentTo(2, "update"))];
    for (const replica of [0, 1, 2]) cluster.reboot(replica);
    cluster.settle();
    expect(cluster.orders).toEqual([namesOf(...updates)]);
    expect(orderAt(cluster, 0)).toBe("0 1 2");
  });
});

describe("options", () => {
  test("order names the first chain", () => {
    const cluster = newChain(3, { order: "2,0,1" });
    expect(cluster.incarnations[0].directions).toEqual([{ epoch: 0, writes: 2, reads: 1, copies: 3 }]);
    const update = write(cluster, 2);
    expect([0, 1, 2].map((replica) => answeredBy(cluster, replica))).toEqual([[], namesOf(update), []]);
  });

  test("CRAQ directs reads nowhere", () => {
    expect(newChain(3, {}, craq).incarnations[0].directions).toEqual([{ epoch: 0, writes: 0, reads: null, copies: 3 }]);
  });

  test.each([
    [{ order: "0,1" }, "order=0,1: allowed: each of the replicas 0 to 2, once"],
    [{ order: "0,1,1" }, "order=0,1,1: allowed: each of the replicas 0 to 2, once"],
    [{ order: "0,1,2", witnesses: 1 }, "order=0,1,2: allowed: each of the replicas 0 to 1, once"],
    [{ witnesses: 2 }, "witnesses=2: with 3 replicas allowed: at most 1"],
    [{ suspect: 399 }, "suspect=399: allowed: four times heartbeat=100, or more"],
  ])("%j is refused", (given, message) => {
    const options = { order: "numbers", heartbeat: 100, suspect: 1000, witnesses: 0, ...given };
    expect(() => chain.validate(3, options)).toThrow(`chain: ${message}`);
  });
});
