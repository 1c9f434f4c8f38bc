import { replicaSetOf, type ReplicaId } from "paxbench";
import { expect, test } from "vitest";
import { Ledger } from "../../../../src/check/ledger.ts";
import { Membership } from "../../../../src/hosts/runtime/coordinator/membership.ts";
import { groupsOf } from "../../../../src/hosts/runtime/node/settings.ts";
import { settingsWith } from "../fixtures/settings.ts";

/** Replicas 0, 1 and 2 are members at first, and 3 stands by. */
const setUp = (keepsAll: boolean) => {
  const gone: ReplicaId[] = [];
  const ledger = new Ledger(4, { restarts: keepsAll });
  ledger.markDown = (replica) => void gone.push(replica);
  const members = new Membership(groupsOf(settingsWith({ replicas: 4, spares: 1 }))[0]!, ledger, keepsAll);
  const followed = (): ReplicaId[] => [0, 1, 2, 3].filter((replica) => members.follows(replica));
  return { members, gone, followed };
};

test("what the ledger has dropped for others cannot be held against them when they are members", () => {
  const { members, gone, followed } = setUp(false);
  members.begin();
  expect([members.all, followed()]).toEqual([
    [0, 1, 2],
    [0, 1, 2],
  ]);
  members.onReport({ members: replicaSetOf([1, 2, 3]), changes: 2 });
  members.onReport({ members: replicaSetOf([0, 1]), changes: 1 });
  expect([members.all, followed(), gone]).toEqual([
    [1, 2, 3],
    [1, 2],
    [3, 0],
  ]);
  members.onReport({ members: replicaSetOf([0, 1]), changes: 3 });
  expect([members.all, followed()]).toEqual([[0, 1], [1]]);
});

test("a ledger that keeps all follows all", () => {
  const { members, gone, followed } = setUp(true);
  members.begin();
  members.onReport({ members: replicaSetOf([3]), changes: 1 });
  expect([members.all, followed(), gone]).toEqual([[3], [0, 1, 2, 3], []]);
});

test("on a cluster that runs already those count that are members when clients begin", () => {
  const { members, followed } = setUp(false);
  members.onReport({ members: replicaSetOf([2, 3]), changes: 7 });
  members.begin();
  expect([members.all, followed()]).toEqual([
    [2, 3],
    [2, 3],
  ]);
});
