import { expect, test } from "vitest";
import type { Fault } from "../../../src/cluster/faults/scenario.ts";
import { fixedMembersConflict, refuseNoMembers } from "../../../src/bench/plan/check/member-steps.ts";
import type { SystemUnderTest } from "../../../src/bench/plan/draft/system-under-test.ts";

const refusal = (replicas: number, ...faults: readonly Fault[]): string => {
  try {
    refuseNoMembers({ name: "s", steps: faults.map((fault, i) => ({ at: i * 1000, fault })) }, replicas);
    return "none";
  } catch (error) {
    return (error as Error).message;
  }
};

test.each<readonly [string, number, readonly Fault[]]>([
  ["none", 2, [{ type: "remove", replica: "leader" }]],
  ["none", 1, [{ type: "replace", old: 0, new: 1 }]],
  [
    "none",
    1,
    [
      { type: "add", replica: 1 },
      { type: "remove", replica: 0 },
    ],
  ],
  ["none", 3, [{ type: "members", members: [4] }]],
  [
    "remove at 1ms",
    2,
    [
      { type: "remove", replica: "leader" },
      { type: "remove", replica: 0 },
    ],
  ],
  [
    "remove at 1ms",
    3,
    [
      { type: "members", members: [4] },
      { type: "remove", replica: 4 },
    ],
  ],
])("refused: %s", (refused, replicas, faults) => {
  const expected =
    refused === "none" ? refused : `--scenario s: ${refused} leaves no member; replace the last member instead`;
  expect(refusal(replicas, ...faults)).toBe(expected);
});

const subject = (name: string): SystemUnderTest => ({
  spec: name,
  name,
  title: name,
  url: new URL(`../../../protocols/${name}/index.ts`, import.meta.url).href,
  source: null,
  options: {},
  external: null,
  orders: true,
});

test("a protocol whose members do not change is refused with its reason, where they are to", async () => {
  const [raft, epaxos] = [subject("raft"), subject("epaxos")];
  const remove = { name: "s", steps: [{ at: 0, fault: { type: "remove", replica: 0 } as const }] };
  expect(await fixedMembersConflict(epaxos, null, 0)).toBeUndefined();
  expect(await fixedMembersConflict(raft, remove, 1)).toBeUndefined();
  const refused = "--protocol epaxos: its members do not change, because every replica leads instances, ";
  expect((await fixedMembersConflict(epaxos, null, 1))?.message).toContain(refused);
  expect((await fixedMembersConflict(epaxos, remove, 0))?.message).toContain(refused);
});
