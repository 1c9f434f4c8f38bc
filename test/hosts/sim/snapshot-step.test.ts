import { millisecond, second } from "paxbench";
import { simulateProtocol } from "paxbench/testing";
import { expect, test } from "vitest";
import raft from "../../../protocols/raft/index.ts";
import { Journal } from "../../../src/hosts/sim/journal.ts";

/** Returns the outcome, and the types of the records that replica 1 finds when it restarts at 500 ms. */
const run = (steps, given = {}) => {
  let restored = [];
  const create = (env, effects, options) => {
    const replica = raft.create(env, effects, options);
    const restore = replica.restore.bind(replica);
    replica.restore = (journal) => {
      const records = [...journal];
      if (env.self === 1) restored = records.map(({ type }) => type);
      restore(records);
    };
    return replica;
  };
  const all = [...steps, [400, { type: "crash", replica: 1 }], [500, { type: "restart", replica: 1 }]];
  const scenario = { name: "test", steps: all.map(([ms, fault]) => ({ at: ms * millisecond, fault })) };
  const outcome = simulateProtocol({ ...raft, create }, { duration: 0.6 * second, scenario, ...given });
  expect(outcome.violations).toEqual([]);
  return { ...outcome, restored };
};
const snapshot = { type: "snapshot", replica: 1 };

test("a replica restarts from the journal that the step has compacted", () => {
  const { restored, maintenance } = run([[390, snapshot]], { sync: millisecond });
  expect(maintenance).toMatchObject([{ done: true, from: 390_000, to: 390_000 }]);
  expect(maintenance[0].bytes).toBeGreaterThan(100);
  expect(restored).toContain("snapshot");
  expect(restored.length).toBeLessThan(run([], { sync: millisecond }).restored.length / 4);
});

test("a paused replica takes the snapshot when its pause ends", () => {
  const { maintenance } = run([
    [100, { type: "pause", replica: 1, for: 200 * millisecond }],
    [150, snapshot],
  ]);
  expect(maintenance).toMatchObject([{ done: true, to: 300_000 }]);
});

test("without fsync, a power cut takes only what was written after the last compaction", () => {
  const journal = new Journal("life");
  journal.replace([1, 2, 3, 4].map((number) => Uint8Array.of(number)));
  journal.append(Uint8Array.of(5));
  journal.sync(1);
  journal.rewrite([Uint8Array.of(15)]);
  journal.append(Uint8Array.of(6));
  journal.sync(1);
  journal.crash(journal.atRisk);
  expect(journal.records.map(([number]) => number)).toEqual([15]);
});
