/** What a power cut takes from replicas whose records nobody syncs, and what the verdicts make of it. */
import { second } from "paxbench";
import { simulateProtocol } from "paxbench/testing";
import { describe, expect, test } from "vitest";
import multipaxos from "../../../protocols/multipaxos/index.ts";
import raft from "../../../protocols/raft/index.ts";
import type { Fault, Unsynced } from "../../../src/cluster/faults/scenario.ts";
import type { LostWithPower } from "../../../src/hosts/sim/journal.ts";
import { simulation } from "../../support/kinds.ts";

const run = (lostWithPower: LostWithPower, crash: Fault, protocol: typeof raft | typeof multipaxos = raft) => {
  const steps = [
    { at: second / 2, fault: crash },
    { at: second, fault: { type: "restart", replica: "all" } },
  ] as const;
  return simulateProtocol(protocol, { lostWithPower, scenario: { name: "test", steps } });
};

const crashOfAll = (unsynced?: Unsynced): Fault => ({ type: "crash", replica: "all", ...(unsynced && { unsynced }) });

describe("a power cut of all", () => {
  test.each<[string, LostWithPower, Unsynced, RegExp]>([
    [
      "of records that no sync covered",
      "life",
      "lost",
      /^acknowledged writes were lost: with --durability wal they survive the end of a process, not a power cut \(first seen: request \d+\.\d+\)$/,
    ],
    ["of some of them", "life", "torn", /^acknowledged writes were lost: with --durability wal /],
    [
      "of all records",
      "journal",
      "lost",
      /^acknowledged writes were lost: with --durability none they survive no power cut \(/,
    ],
  ])("%s is told once, as what it is", simulation, (_, lostWithPower, unsynced, detail) => {
    for (const protocol of [raft, multipaxos]) {
      const { violations, undecided } = run(lostWithPower, crashOfAll(unsynced), protocol);
      expect(violations).toEqual([{ check: "durable", detail: expect.stringMatching(detail) }]);
      expect(undecided).toContain("agreement");
    }
  });

  test("loses nothing that was synced, nor what a disk had by chance", simulation, () => {
    expect(run("unsynced", crashOfAll("lost"))).toMatchObject({ violations: [], undecided: [] });
    expect(run("life", crashOfAll("kept"))).toMatchObject({ violations: [], undecided: [] });
  });
});

test("the end of all processes leaves what was written", () => {
  for (const kind of ["life", "journal"] as const)
    expect(run(kind, crashOfAll())).toMatchObject({ violations: [], undecided: [] });
});

test("a replica whose journal is damaged says where and stays down; the others serve", () => {
  const steps = [
    { at: second / 2, fault: { type: "damage", replica: 1 } },
    { at: second, fault: { type: "restart", replica: "all" } },
  ] as const;
  const { violations, lost, executedCommands, unknown } = simulateProtocol(raft, {
    sync: 200,
    scenario: { name: "test", steps },
  });
  expect({ violations, unknown, lost }).toEqual({
    violations: [],
    unknown: 0,
    lost: [{ replica: 1, reason: expect.stringMatching(/^does not start: its journal is damaged at byte \d+$/) }],
  });
  expect(executedCommands.map((count) => count !== null)).toEqual([true, false, true]);
});

test("a single replica that lost what it answered for is named", () => {
  const { violations } = run("life", { type: "crash", replica: 0, unsynced: "lost" });
  expect(violations.map(({ detail }) => detail)).toEqual([
    expect.stringMatching(/^replica 0 lost acknowledged writes, and did not get them back: with --durability wal /),
  ]);
});

test("what was broken before a power cut stays what it was", () => {
  const usurped = {
    ...raft,
    create: (
      env: Parameters<typeof raft.create>[0],
      effects: Parameters<typeof raft.create>[1],
      options: Parameters<typeof raft.create>[2],
    ) => {
      const replica = raft.create(env, effects, options);
      const start = replica.start.bind(replica);
      replica.start = () => {
        start();
        effects.note("leader", 1);
      };
      return replica;
    },
  };
  const { violations } = run("life", crashOfAll("lost"), usurped);
  expect(new Set(violations.map(({ check }) => check))).toEqual(new Set(["leaders", "durable"]));
});
