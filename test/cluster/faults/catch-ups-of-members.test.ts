import { millisecond, replicaSetOf, second } from "paxbench";
import { evenTopology, simulateProtocol, type Fault } from "paxbench/testing";
import { expect, test } from "vitest";
import raft from "../../../protocols/raft/index.ts";
import { faultsOf } from "../../../src/bench/result/faults.ts";
import { simulation } from "../../support/kinds.ts";

/** Replicas 0 to 3 are members and 4 is a spare. Returns the rows of the table as replica, start and verdict. */
const rowsOf = (...steps: readonly (readonly [atMs: number, fault: Fault])[]) => {
  const outcome = simulateProtocol(raft, {
    replicas: 5,
    spares: 1,
    topology: evenTopology(5, 20),
    clientsPerSite: 1,
    warmup: 0,
    duration: 3 * second,
    scenario: { name: "members", steps: steps.map(([at, fault]) => ({ at: at * millisecond, fault })) },
  });
  const { catchUps } = faultsOf(outcome, { windowMs: 100, completed: outcome.recorder.timeline }, [], false, 4);
  return catchUps!.map(({ replica, fromMs, caughtUp }) => [replica, fromMs, caughtUp]);
};

const away = [
  [1000, { type: "isolate", replica: 2 }],
  [2000, { type: "heal" }],
] as const;

test("a spare has no row when links are healed", simulation, () => {
  expect(rowsOf(...away)).toEqual([[2, 2000, true]]);
});

test("a removed replica has no row", simulation, () => {
  expect(rowsOf([500, { type: "remove", replica: 3 }], ...away)).toEqual([[2, 2000, true]]);
});

test("a new member catches up from when it is added, not from an earlier heal", simulation, () => {
  expect(rowsOf(...away, [2500, { type: "add", replica: 4 }])).toEqual([
    [2, 2000, true],
    [4, 2500, true],
  ]);
});

test("a witness has no row", () => {
  const row = { from: 0, to: second, done: false, sent: [], leader: null };
  const outcome = {
    faultEvents: [],
    maintenance: [],
    changes: [],
    catchUps: [1, 2].map((replica) => ({ ...row, replica })),
  };
  const { catchUps } = faultsOf(outcome as never, { windowMs: 100, completed: [] }, [], false, 3, replicaSetOf([2]));
  expect(catchUps).toMatchObject([{ replica: 1 }]);
});
