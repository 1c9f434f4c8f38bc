import { firstReplicas, replicaSetOf, second, type Protocol } from "paxbench";
import { evenTopology, simulateProtocol, type Fault } from "paxbench/testing";
import { expect, test } from "vitest";
import raft from "../../../protocols/raft/index.ts";
import { Liveness } from "../../../src/cluster/faults/liveness.ts";
import { majorities, type Quorums } from "../../../src/cluster/faults/quorums.ts";
import { verdictOf } from "../../../src/check/violation.ts";
import { livenessOf } from "../../../src/bench/analysis/liveness.ts";
import type { Faults } from "../../../src/bench/result/result.ts";
import { delayingChanges } from "./delaying-changes.ts";
import { simulation } from "../../support/kinds.ts";

/** Three of five replicas are members. The steps come one millisecond apart, just before the load ends. */
const run = (protocol: Protocol, ...faults: Fault[]) =>
  simulateProtocol(protocol, {
    replicas: 5,
    spares: 2,
    topology: evenTopology(5, 20),
    clientsPerSite: 1,
    warmup: second / 2,
    duration: second / 2,
    scenario: { name: "changes", steps: faults.map((fault, i) => ({ at: 495_000 + i * 1000, fault })) },
  });

const plain = raft as unknown as Protocol;
const add = (replica: number): Fault => ({ type: "add", replica });
const crash = (replica: number): Fault => ({ type: "crash", replica });

test("a change that never completes is stuck, and so is the one queued behind it", simulation, () => {
  expect(run(delayingChanges(Infinity), add(3), add(4))).toMatchObject({
    unknown: 0,
    openChanges: [
      { before: firstReplicas(3), after: firstReplicas(4), since: 495_000, stuck: true },
      { after: firstReplicas(5), since: 496_000, stuck: true, reason: "it is queued behind an open change" },
    ],
  });
});

test("a change that is requested in a partition just before the end completes in the drain", () => {
  const { changes, openChanges } = run(plain, { type: "isolate", replica: 3 }, add(3));
  expect({ changes, openChanges }).toMatchObject({ changes: [{ done: false }], openChanges: [] });
});

test("each queued change has a time limit of its own", () => {
  const { openChanges, settledAfter } = run(delayingChanges(20 * second), add(3), add(4));
  expect(openChanges).toEqual([]);
  expect(settledAfter).toBeGreaterThan(40 * second);
});

test.each([
  { healedAt: 1, overdue: [{ stuck: true, reason: expect.stringContaining("it had 34 s without faults") }] },
  { healedAt: 10, overdue: [] },
])(
  "a change that outlasts the load is overdue after 30 s without faults: healed at $healedAt s",
  simulation,
  ({ healedAt, overdue }) => {
    const steps = [
      { at: 0, fault: add(3) },
      { at: 0, fault: { type: "isolate", replica: 2 } },
      { at: healedAt * second, fault: { type: "heal" } },
    ] as const;
    const { openChanges } = simulateProtocol(delayingChanges(36 * second), {
      replicas: 4,
      spares: 1,
      topology: evenTopology(4, 200),
      clientsPerSite: 1,
      warmup: second,
      duration: 35 * second,
      scenario: { name: "overdue", steps },
    });
    expect(openChanges).toMatchObject(overdue);
  },
);

test("a run without changes has no liveness check", () => {
  expect(run(plain, crash(2)).openChanges).toBeNull();
});

test.each<[string, Fault[], string]>([
  ["the new member is down", [crash(3), add(3)], "replica 3 is down"],
  ["the old members have no quorum", [crash(1), crash(2), add(3)], "replicas 1, 2 are down"],
])("a change fails the check, with the reason, if %s", simulation, (_, faults, reason) => {
  expect(run(plain, ...faults).openChanges).toMatchObject([{ stuck: true, reason }]);
});

test(
  "a change that the leader rejects for want of a quorum fails the check, while clients are served",
  simulation,
  () => {
    const steps = [
      { at: 0, fault: crash(2) },
      { at: second, fault: { type: "remove", replica: 1 } },
    ] as const;
    expect(simulateProtocol(plain, { clientsPerSite: 1, scenario: { name: "wrong", steps } })).toMatchObject({
      unknown: 0,
      openChanges: [{ stuck: true, reason: "replica 2 is down" }],
    });
  },
);

const verdict = (quorums: Quorums, interrupted = false) => {
  const liveness = new Liveness(quorums);
  liveness.requested({ before: firstReplicas(3), after: firstReplicas(4), since: 0 });
  return liveness.check({ loadEnd: 0, lastFault: 0, down: replicaSetOf([2]), interrupted })![0]!;
};

test("the protocol's own quorums decide whether a dead replica is named as the reason", () => {
  const all = [majorities, { sizes: [0, 1, 2, 3, 4], needsAll: false }, { ...majorities, needsAll: true }];
  expect(all.map((quorums) => verdict(quorums).reason === "replica 2 is down")).toEqual([false, true, true]);
});

test("an interrupted run gives no verdict", () => {
  expect(verdict(majorities, true).stuck).toBe(false);
});

const of = (faults: Partial<Faults>) => {
  const evidence = livenessOf({ changes: [{}], ...faults } as Faults, 0);
  return {
    checks: evidence ? { liveness: verdictOf("liveness", evidence) } : {},
    violations: evidence?.violations ?? [],
  };
};

test("the result has a verdict, and a violation for each stuck change", () => {
  const open = { before: [0, 1, 2], after: [0, 2], sinceMs: 2500, reason: "why" };
  expect(of({})).toEqual({ checks: {}, violations: [] });
  expect(of({ openChanges: [] })).toEqual({ checks: { liveness: true }, violations: [] });
  expect(of({ openChanges: [{ ...open, stuck: false }] })).toEqual({ checks: { liveness: "unknown" }, violations: [] });
  expect(of({ openChanges: [{ ...open, stuck: true }] })).toEqual({
    checks: { liveness: false },
    violations: [
      {
        check: "liveness",
        detail: "the change of members 0 1 2 → 0 2, requested at 2.5 s, did not complete in time: why",
      },
    ],
  });
});
