/** Faults of partitions and of the manager, in the simulator. */
// @module-tag simulation
import { millisecond, second } from "paxbench";
import { settingsFor } from "paxbench/testing";
import { describe, expect, test } from "vitest";
import raft from "../../../protocols/raft/index.ts";
import { checkLinearizability, kv } from "../../../src/check/index.ts";
import { verdictOf } from "../../../src/check/violation.ts";
import { RecordedHistory } from "../../../src/check/recorded-history.ts";
import { faultsOf } from "../../../src/bench/result/faults.ts";
import { livenessOf } from "../../../src/bench/analysis/liveness.ts";
import { simulate } from "../../../src/hosts/sim/simulation.ts";
import { sampled } from "../../support/wide.ts";

/** The keys k0 to k5 lie in three ranges. */
const partitioning = { splits: ["k2", "k4"], spread: true, managers: 3 };
const mixed = { keys: "6", txns: "0" };
const base = { ...settingsFor(raft, { mixed, warmup: 0, duration: 8 * second }), partitioning };

/** Each client writes to one range only, so a range that is down holds up no other client. */
const ownRanges = {
  ...base.workload,
  create: ({ client }) => {
    let count = 0;
    return {
      next: () => ({
        operation: { type: "swap", key: `k${2 * (client % 3)}`, value: Uint8Array.of(client, count++) },
        shared: false,
      }),
    };
  },
};

const step = (seconds, type, fields = {}) => ({ at: Math.round(seconds * second), fault: { type, ...fields } });
const move = (at, range, to) => step(at, "move", { range, to });
const crash = (at, scope, ...replicas) => replicas.map((replica) => step(at, "crash", { replica, ...scope }));
const manager = { manager: true };

/** Fails unless all safety checks hold. */
const run = (steps, changes = {}) => {
  const history = new RecordedHistory();
  const outcome = simulate({ ...base, ...changes, scenario: { name: "steps", steps } }, { history });
  const where = JSON.stringify(steps);
  const { linearizable } = checkLinearizability(history.operations, kv);
  expect({ where, violations: outcome.violations, linearizable }).toEqual({
    where,
    violations: [],
    linearizable: true,
  });
  const evidence = livenessOf(faultsOf(outcome, { windowMs: 100, completed: [] }, [], false), history.invoked);
  const { violations } = evidence;
  const served = ["k0", "k2", "k4"].map((key) => history.operations.filter((each) => each.key === key).length);
  return {
    ...outcome,
    served,
    liveness: verdictOf("liveness", evidence),
    stuck: violations.map(({ detail }) => detail),
  };
};

const allHeld = { liveness: true, undecided: [], unknown: 0, failed: 0 };
const usual = run([], { workload: ownRanges }).served;

describe("with a minority of each group dead", () => {
  const scopes = [{ partition: 0 }, { partition: 1 }, { partition: 2 }, manager];

  test.each(["leader", "follower"])("clients join and ranges move without each %s", (replica) => {
    // Clients start after these crashes, so they get their first map from what is left of the manager.
    const outcome = run([...scopes.flatMap((scope) => crash(0, scope, replica)), move(4, 1, 0)]);
    expect(outcome).toMatchObject({ ...allHeld, owners: [0, 0, 2] });
    expect(outcome.gone).toEqual([0, 3, 6, 9].map((node) => node + Number(replica === "follower")));
    expect(Math.min(...outcome.served)).toBeGreaterThan(5);
  });

  test("on shared nodes, `leader` is the leader of the partition that is named", () => {
    const outcome = run(crash(1, { partition: 2 }, "leader"), { partitioning: { ...partitioning, spread: false } });
    expect(outcome).toMatchObject({ ...allHeld, gone: [2] });
  });
});

describe("with a majority dead", () => {
  test("of a partition, only its range stops", () => {
    const outcome = run([...crash(1, { partition: 1 }, 0, 1), move(2, 1, 0), move(2, 2, 0)], { workload: ownRanges });
    const reason = "partition 1 has no quorum (replicas 0, 1 are down)";
    expect(outcome).toMatchObject({
      liveness: "unknown",
      openRequests: [{ range: 1, requests: 2, stuck: false, cause: "noQuorum", reason }],
      moves: [{ open: { stuck: false, cause: "noQuorum", reason }, frozen: null }, { source: 2 }],
      owners: [0, 1, 0],
    });
    expect(outcome.served.map((count, range) => count > 0.8 * usual[range])).toEqual([true, false, true]);
  });

  test("of a move's target, the range stays in service at its source", () => {
    const { served, openRequests } = run([...crash(1, { partition: 0 }, 0, 1), move(2, 1, 0)], { workload: ownRanges });
    expect(openRequests).toMatchObject([{ range: 0 }]);
    expect(served[1]).toBeGreaterThan(0.8 * usual[1]);
  });

  test("of the manager, clients that have a map go on, but no range moves", () => {
    const outcome = run([...crash(1, manager, 0, 1), move(2, 1, 0)], { workload: ownRanges });
    const open = { stuck: false, reason: "the manager has no quorum (replicas 0, 1 are down)" };
    expect(outcome).toMatchObject({ liveness: "unknown", openRequests: [], moves: [{ open }] });
    expect(outcome.served.map((count, range) => count > 0.8 * usual[range])).toEqual([true, true, true]);
  });

  test("of the manager, new clients wait until it is back", () => {
    expect(run(crash(0, manager, 0, 1)).openRequests).toContainEqual(expect.objectContaining({ stuck: false }));
    expect(run([...crash(0, manager, 0, 1), step(2, "restart", { replica: "all" })])).toMatchObject(allHeld);
  });
});

describe("the liveness check fails for a group that has a quorum and elects no leader", () => {
  const options = { ...base.protocolOptions, electionTimeout: 1_000_000 };

  test("if it is the manager, and a range is to move", () => {
    const { stuck } = run([...crash(1, manager, "leader"), move(2, 1, 0)], { manager: { protocol: raft, options } });
    expect(stuck).toEqual([
      "the move of range 1 to partition 0, requested at 2 s, did not complete: all faults were healed, and a quorum was up in partition 1, partition 0, the manager",
    ]);
  });

  test("if it is a partition, although another one is dead", () => {
    const steps = [...crash(1, { partition: 1 }, 0, 1), ...crash(1, { partition: 2 }, "leader")];
    expect(run(steps, { workload: ownRanges, protocolOptions: options }).stuck).toEqual([
      "2 requests for range 2 got no reply: all faults were healed, and a quorum was up in partition 2",
    ]);
  });
});

test("a manager that is cut off from the partitions moves a range only after the heal", () => {
  const steps = [step(1, "isolate", { replica: "all", ...manager }), move(1.5, 1, 0), step(4, "heal", manager)];
  const { moves, electedByGroup, ...outcome } = run(steps);
  expect(outcome).toMatchObject(allHeld);
  expect(moves[0].frozen).toBeGreaterThan(4 * second);
  expect(electedByGroup[3].filter(({ at }) => at > second)).toEqual([]);
});

test.each([true, false])("transfers, snapshots and changes of members concern one group, with spread %s", (spread) => {
  const steps = [
    step(1, "transfer", { replica: 2, ...manager }),
    step(1, "snapshot", { replica: 0, partition: 2 }),
    step(2, "remove", { replica: 2, partition: 1 }),
    move(3, 0, 1),
  ];
  const outcome = run(steps, { partitioning: { ...partitioning, spread } });
  expect(outcome).toMatchObject({
    ...allHeld,
    maintenance: [
      { partition: 2, done: true },
      { manager: true, done: true },
    ],
    changes: [{ partition: 1, done: true }],
  });
  expect(outcome.executedInMoreGroups.map((counts) => counts[2] === null)).toEqual([true, false, false]);
});

describe("a move under load survives a crash at any step", () => {
  const settings = { duration: 4 * second, clientsPerSite: 2, partitioning: { ...partitioning, partBytes: 64 } };
  const requested = move(0.5, 1, 0);
  const [{ from, frozen, to }] = run([requested], settings).moves;
  // A run is the same as that one up to its crash. The source deletes its copy after `to`, which takes less than the move.
  const end = to + (to - from) / 2;
  const interval = (end - from) / 100;
  const times = Array.from({ length: Math.round((end - from) / interval) }, (_, n) => (from + n * interval) / second);

  test("the crashes fall before the freeze, into the copy and after it", () => {
    expect(new Set(times.map((at) => Number(at * second > frozen) + Number(at * second > to))).size).toBe(3);
  });

  test("the crashes are less than a round of consensus apart, so every step has one", () => {
    expect(interval).toBeLessThan(20 * millisecond);
  });

  describe.each([
    ["the source's leader", (at) => crash(at, { partition: 1 }, "leader")],
    ["the target's leader", (at) => crash(at, { partition: 0 }, "leader")],
    ["the node that moves it", (at) => crash(at, manager, 0)],
    ["everything", (at) => [...crash(at, { unsynced: "lost" }, "all"), step(at + 0.2, "restart", { replica: "all" })]],
  ])("of %s", (_, stepsAt) => {
    sampled(test, [0, 1, 2, 3, 4, 5])("at every sixth moment from number %i on", (first) => {
      for (const at of times.filter((_, index) => index % 6 === first))
        expect(run([requested, ...stepsAt(at)], settings), `at ${at} s`).toMatchObject({
          ...allHeld,
          owners: [0, 0, 2],
        });
    });
  });
});
