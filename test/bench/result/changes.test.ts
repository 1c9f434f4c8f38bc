import { firstReplicas, replicaSetOf } from "paxbench";
import { expect, test } from "vitest";
import type { Change } from "../../../src/cluster/faults/changes.ts";
import { changesOf } from "../../../src/bench/result/changes.ts";

const ms = 1000;
const change: Change = {
  before: firstReplicas(3),
  after: replicaSetOf([0, 1, 3]),
  from: 1000 * ms,
  to: 1250 * ms,
  done: true,
  sent: [900, 20, 0, 7],
  leader: 0,
};
const replace = { type: "replace", old: 2, new: 3 } as const;
const events = [{ atMs: 1000, fault: replace }];
/** Ten operations a window, now and then nine. */
const usual = [10, 10, 9, 10, 10, 10, 9, 10, 10, 10];
const course = (...later: readonly number[]) => ({ windowMs: 100, completed: [...usual, ...later] });
const none = Array.from({ length: 40 }, () => 0);

test("members, times and bytes are told as they are", () => {
  expect(changesOf([change], events, course(...usual), none)).toEqual([
    {
      before: [0, 1, 2],
      after: [0, 1, 3],
      fromMs: 1000,
      toMs: 1250,
      carriedOut: true,
      sent: [
        { replica: 0, bytes: 900, leads: true },
        { replica: 1, bytes: 20, leads: false },
        { replica: 3, bytes: 7, leads: false },
      ],
      longestStallMs: 0,
      reducedMs: 0,
      throughputOpsPerSec: { before: 98, reduced: null },
    },
  ]);
});

test.each<readonly [string, readonly number[], number, number | null]>([
  ["from the first window that lacks much to the last one", [10, 2, 0, 4, 10, 10, 10], 300, 20],
  ["with a regular window in between", [0, 0, 10, 0, 0, 10, 10, 10], 500, 20],
  ["not for a few operations", [10, 9, 9, 10, 10, 8, 10], 0, null],
  ["to the end, if it never is as before", [10, 5, 5, 5, 5], 400, 50],
])("throughput is reduced %s", (_, later, reducedMs, reduced) => {
  const [{ reducedMs: found, throughputOpsPerSec }] = changesOf([change], events, course(...later), none) as [
    ReturnType<typeof changesOf>[number],
  ];
  expect([found, throughputOpsPerSec.reduced]).toEqual([reducedMs, reduced]);
});

test("a change answers for the time until the next change or fault", () => {
  const next = { ...change, from: 1500 * ms, to: 1600 * ms };
  const completed = course(10, 10, 10, 10, 10, 0, 0, 10, 0, 0, 0, 0);
  const stalls = [...none];
  [stalls[12], stalls[16], stalls[21]] = [30 * ms, 210 * ms, 400 * ms];
  const costs = (faults: typeof events) =>
    changesOf([change, next], faults, completed, stalls).map((each) => [each.longestStallMs, each.reducedMs]);
  expect(costs([...events, { atMs: 1500, fault: replace }])).toEqual([
    [30, 0],
    [400, 700],
  ]);
  const crash = { atMs: 1800, fault: { type: "crash", replica: 1 } } as never;
  expect(costs([...events, { atMs: 1500, fault: replace }, crash])[1]).toEqual([210, 200]);
});

test("without a window before the first fault nobody knows what is regular", () => {
  const early = { ...change, from: 0, to: 10 * ms };
  expect(changesOf([early], [{ atMs: 0, fault: replace }], course(0, 0), none)).toMatchObject([
    { reducedMs: null, throughputOpsPerSec: { before: null, reduced: null } },
  ]);
});

test("a stall that lasts to the end of the load is the longest one", () => {
  const open = { ...change, to: 1500 * ms, done: false };
  const stalls = [...none.slice(0, 15), 480 * ms];
  const healed = [...events, { atMs: 1500, fault: { type: "heal" } } as never];
  for (const faults of [events, healed])
    expect(changesOf([open], faults, course(1, 0, 0, 0, 0), stalls)).toMatchObject([{ longestStallMs: 480 }]);
});

test("a stall that a later step ends counts up to that step", () => {
  const stalls = none.with(20, 1050 * ms);
  const restart = { atMs: 1800, fault: { type: "restart", replica: 1 } } as never;
  const timeline = course(1, ...none.slice(0, 9), 10, 10);
  expect(changesOf([change], [...events, restart], timeline, stalls)).toMatchObject([{ longestStallMs: 750 }]);
});
