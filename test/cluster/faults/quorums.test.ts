import { firstReplicas, replicaSetOf, type Protocol } from "paxbench";
import { expect, test } from "vitest";
import { majorities, missingQuorum, quorumsOf } from "../../../src/cluster/faults/quorums.ts";

/** `groups` are the partitions of six replicas. A replica that is in none does not answer. */
const check = (before: number[], after: number[], groups: number[][], quorums = majorities): string | null => {
  const reaches = [0, 1, 2, 3, 4, 5].map((replica) => groups.find((group) => group.includes(replica)));
  const sets = reaches.map((group) => (group === undefined ? null : replicaSetOf(group)));
  return missingQuorum(quorums, replicaSetOf(before), replicaSetOf(after), sets);
};

const three = [0, 1, 2];

test("a dead member can be removed or replaced", () => {
  expect(check(three, [0, 1], [[0, 1]])).toBeNull();
  expect(check(three, [0, 1, 3], [[0, 1, 3]])).toBeNull();
});

test("the new members need a quorum", () => {
  const reason = "the new members 0,2 have no quorum (1 reachable, 2 needed): replica 2";
  expect(check(three, [0, 2], [[0, 1]])).toBe(`${reason} does not answer`);
  expect(check(three, [0, 2], [[0, 1], [2]])).toBe(`${reason} is cut off`);
});

test("the current members need a quorum", () => {
  expect(check(three, [0], [[0]])).toBe(
    "the current members 0,1,2 have no quorum (1 reachable, 2 needed): replica 1 does not answer, replica 2 does not answer",
  );
});

test("of equally large groups, those without a link to a spare or an old member are cut off", () => {
  expect(check(three, [1, 2], [[0], [1], [2, 3]])).toMatch(/: replica 0 is cut off, replica 1 is cut off$/);
  expect(check(three, [0, 2], [[0], [1, 2]])).toMatch(/^the new members .*: replica 0 is cut off$/);
});

test("the two quorums must reach each other", () => {
  expect(check(three, [3, 4, 5], [three, [3, 4, 5]])).toMatch(/^the new members 3,4,5 have no quorum \(0 reachable/);
  expect(check(three, [3, 4, 5], [[0, 1, 3, 4]])).toBeNull();
});

test("a link that works in one direction does not count", () => {
  const both = firstReplicas(2);
  expect(missingQuorum(majorities, both, firstReplicas(1), [both, replicaSetOf([1])])).toMatch(/^the current members/);
});

test("a protocol's own quorum size replaces the majority, for both sets of members", () => {
  const quorums = quorumsOf({ quorumSize: (members: number) => members - 1 } as unknown as Protocol, 6, {});
  const five = [0, 1, 2, 3, 4];
  expect(check(five, three, [three])).toBeNull();
  expect(check(five, three, [three], quorums)).toMatch(/^the current members .*3 reachable, 4 needed/);
  expect(check(three, five, [[0, 1, 3]], quorums)).toMatch(/^the new members .*3 reachable, 4 needed/);
});
