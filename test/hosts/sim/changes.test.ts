import { firstReplicas, millisecond, replicaSetOf } from "paxbench";
import { evenTopology, simulateProtocol, type Fault } from "paxbench/testing";
import { expect, test } from "vitest";
import raft from "../../../protocols/raft/index.ts";
import { simulation } from "../../support/kinds.ts";

/** Any two replicas are 10 ms apart; three of five are members. */
const changing = (steps: readonly Fault[], measured = true) =>
  simulateProtocol(raft, {
    replicas: 5,
    spares: 2,
    topology: evenTopology(5, 20),
    clientsPerSite: 1,
    warmup: 0,
    duration: 900 * millisecond,
    measured,
    scenario: { name: "members", steps: steps.map((fault) => ({ at: 700 * millisecond, fault })) },
  });

test("requests of one moment are changes one after the other, each with what the leader sent", () => {
  const { changes, catchUps } = changing([
    { type: "remove", replica: 2 },
    { type: "add", replica: 3 },
  ]);
  const [three, two, all] = [firstReplicas(3), firstReplicas(2), replicaSetOf([0, 1, 3])];
  // The operator is beside the leader, which commits after one round trip.
  const [first, second] = changes;
  expect(first).toMatchObject({ before: three, after: two, from: 700_000, to: 720_000, done: true, leader: 0 });
  expect(second).toMatchObject({ before: two, after: all, from: 720_000, done: true, leader: 0 });
  expect(first!.sent[0]).toBeGreaterThan(first!.sent[1]!);
  expect(first!.sent.slice(3)).toEqual([0, 0]);
  expect(catchUps).toMatchObject([{ replica: 3, from: 720_000, done: true }]);
});

test("one that cannot be carried out lasts to the end of the load", simulation, () => {
  const { changes } = changing([
    { type: "crash", replica: 3 },
    { type: "add", replica: 3 },
  ]);
  expect(changes).toMatchObject([{ after: firstReplicas(4), from: 700_000, to: 900_000, done: false }]);
});

test("nobody takes them down where nothing is measured", () => {
  expect(changing([{ type: "add", replica: 3 }], false).changes).toEqual([]);
});
