/** Whom a client asks when replicas direct it, and when it repeats a write. */
import { replicaSetOf } from "paxbench";
import { describe, expect, test } from "vitest";
import { Client } from "../../../src/cluster/client/client.ts";
import { askOrder, Route } from "../../../src/cluster/client/route.ts";
import { leaderHint } from "../../../src/sdk/core/replies.ts";

const timeout = 1000;
const done = { ok: true, value: null };

/** A client whose nearest replica is 2, then 0, then 1. `take`: whom it has asked since, and "repeated". */
const started = (direction, operation = { type: "delete", key: "k" }) => {
  const lines = [];
  const route = new Route([2, 0, 1]);
  if (direction !== null) route.setHint(direction);
  const host = {
    reachable: () => true,
    send: (to) => void lines.push(to),
    repeated: () => void lines.push("repeated"),
    setTimer() {},
    clearTimer() {},
    completed() {},
    failed() {},
  };
  const client = new Client(7, route, { next: () => ({ operation, shared: false }) }, timeout, host, 0, null);
  client.start(0);
  const direct = (next) => route.setHint(next) && client.hintChanged(0);
  return { client, direct, take: () => lines.splice(0) };
};

test("no client asks a witness, also not one that was to lead", () => {
  expect(askOrder([2, 0, 1], replicaSetOf([2]))).toEqual([0, 1]);
  const route = new Route(askOrder([2, 0, 1], replicaSetOf([1])));
  route.setHint(leaderHint(1, 0));
  expect(route.replicas).toEqual([2, 0]);
});

describe("a direction", () => {
  const first = { epoch: 1, writes: 0, reads: 1 };

  test.each([
    ["a write, or a read in the log", undefined, 1, 0],
    ["a read by lease", { by: "lease" }, 1, 1],
    ["a read by lease, if any replica will do", { by: "lease" }, null, undefined],
    ["a local read", { by: "local" }, 1, undefined],
  ])("says where %s goes", (_, read, reads, replica) => {
    const route = new Route([2, 0, 1]);
    route.setHint({ ...first, reads });
    expect(route.replicas[route.hintedIndex({ read }, 0)]).toBe(replica);
  });

  test("takes an open request along, if it is later and names another replica", () => {
    const { direct, take } = started(first);
    expect(take()).toEqual([0]);
    direct({ epoch: 1, writes: 1, reads: 1 });
    direct({ epoch: 2, writes: 0, reads: 2 });
    expect(take()).toEqual([]);
    direct({ epoch: 3, writes: 1, reads: 2 });
    expect(take()).toEqual(["repeated", 1]);
  });

  test("that is the first leaves an open request where it is", () => {
    const { client, direct, take } = started(null);
    direct(first);
    client.reply(0, done, 10);
    expect(take()).toEqual([2, 0]);
  });

  test("to a replica that does not answer is left aside for ten timeouts", () => {
    const { client, take } = started(first);
    client.timer(timeout);
    client.reply(0, done, timeout);
    expect(take()).toEqual([0, "repeated", 1, 1]);
    client.reply(1, done, 11 * timeout);
    expect(take()).toEqual([0]);
  });
});

test("a write that was rejected is not repeated, nor is a read", () => {
  const writer = started(null);
  writer.client.reply(0, null, 10);
  writer.client.timer(20);
  expect(writer.take()).toEqual([2, 0]);
  const reader = started(null, { type: "get", key: "k" });
  reader.client.timer(timeout);
  expect(reader.take()).toEqual([2, 0]);
});
