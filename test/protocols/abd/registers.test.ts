/** Both phases, message by message. */
import { commandIdOf } from "paxbench";
import { expect, test } from "vitest";
import abd from "../../../protocols/abd/index.ts";
import { commandOf } from "../../cluster/engine/puppet.ts";
import { around, Stage, types } from "../stage.ts";

const get = { type: "get", key: "k" };
const put = (value) => ({ type: "put", key: "k", value: Uint8Array.of(value) });

let commands = 0;

/**
 * Submits operations together. Returns a function that gives the values of their results, or undefined before the
 * reply.
 */
const ask = (cluster, replica, ...operations) => {
  const requests = operations.map((operation, client) => ({ client, sequence: 0, operation }));
  const command = commandOf(commandIdOf(++commands, replica), requests);
  const life = cluster.incarnations[replica];
  life.replica.onRequest(command);
  return () => life.answered.find((each) => each.command === command)?.results.map(({ value }) => value?.[0] ?? null);
};

const read = (cluster, replica, ...lost) => {
  const answer = ask(cluster, replica, get);
  cluster.settleLosing(...lost);
  return answer();
};

const write = (cluster, replica, value, ...lost) => {
  const answer = ask(cluster, replica, put(value));
  cluster.settleLosing(...lost);
  return answer;
};

test("a write takes two round trips to a majority, and any majority then has it", () => {
  const cluster = new Stage(abd, 3);
  const answer = ask(cluster, 0, put(7));
  for (const type of ["query", "held", "store", "stored"]) {
    expect(answer()).toBeUndefined();
    cluster.drop({ to: 2 });
    cluster.deliver({ type });
  }
  expect(answer()).toEqual([null]);
  expect(read(cluster, 2, around(0))).toEqual([7]);
  expect(cluster.orders).toEqual([[]]);
});

test("a later write wins, also at a replica that has missed the earlier ones", () => {
  const cluster = new Stage(abd, 3);
  for (const value of [1, 2]) write(cluster, 2, value, around(0));
  write(cluster, 0, 3, around(2));
  expect(read(cluster, 2, around(0))).toEqual([3]);
});

test("all replicas order two writes with the same counter alike", () => {
  const cluster = new Stage(abd, 3);
  ask(cluster, 0, put(1));
  ask(cluster, 2, put(2));
  cluster.settle(types("store"));
  cluster.settle();
  expect([read(cluster, 0, around(2)), read(cluster, 2, around(0))]).toEqual([[2], [2]]);
});

test("a read stores what it has found, so that no later one finds less", () => {
  const cluster = new Stage(abd, 3);
  expect(write(cluster, 0, 7, types("store"))()).toBeUndefined();
  expect(read(cluster, 1, around(2))).toEqual([7]);
  expect(read(cluster, 2, around(0))).toEqual([7]);
});

test("a replica confirms a value only once it is durable, and has it after a restart", () => {
  const cluster = new Stage(abd, 3);
  cluster.stall(1);
  const answer = write(cluster, 0, 7, around(2));
  expect(answer()).toBeUndefined();
  cluster.sync(1);
  cluster.settle();
  expect(answer()).toEqual([null]);
  cluster.reboot(1);
  expect(read(cluster, 2, around(0))).toEqual([7]);
});

test("late answers of the first phase do not count in the second", () => {
  const cluster = new Stage(abd, 3);
  const answer = ask(cluster, 0, put(7));
  cluster.settle(types("store"));
  expect(answer()).toBeUndefined();
});

test.each(["query", "store"])("a %s that is lost is sent again", (type) => {
  const cluster = new Stage(abd, 3);
  const answer = write(cluster, 0, 7, types(type));
  expect(answer()).toBeUndefined();
  cluster.run(500);
  expect(answer()).toEqual([null]);
});

test("requests that arrive together see each other in their order, and a delete is a write", () => {
  const cluster = new Stage(abd, 3);
  write(cluster, 1, 1);
  const answer = ask(cluster, 0, get, put(2), get, { type: "delete", key: "k" }, get);
  cluster.settleLosing(around(2));
  expect(answer()).toEqual([1, null, 2, null, null]);
  expect(read(cluster, 2, around(0))).toEqual([null]);
});
