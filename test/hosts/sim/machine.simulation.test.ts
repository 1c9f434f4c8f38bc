/** Whole runs with network cards and with syncs that block are compared with what arithmetic predicts. */
// @module-tag simulation
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { planOf } from "../../../src/bench/plan/plan.ts";
import { notesOn } from "../../../src/report/notes/table.ts";
import { flagsOf } from "../../support/flags.ts";
import { folderWith, saved } from "../../support/saved.ts";
import { simulatedResult } from "../../support/simulated-result.ts";
import { sampled } from "../../support/wide.ts";

const files = {
  "slow-disk.yaml": "name: slow\nsteps:\n  - { at: warmup, slowDisk: { replica: 0, sync: 50ms } }\n",
  "slow-node.yaml": "name: slow\nsteps:\n  - { at: warmup, slow: { replica: 1, each: 20ms } }\n",
  "restart.yaml":
    "name: restart\nsteps:\n  - { at: 105ms, crash: 1 }\n  - { at: 200ms, restart: 1 }\n  - { at: 1s, crash: 2 }\n",
};
const resultOf = async ({ file, ...flags }) =>
  simulatedResult(await planOf(flagsOf({ ...(file && { scenario: join(folderWith(files), file) }), ...flags }), "."));

describe("network cards", () => {
  const large = { topology: "lan", replicas: "5", clients: "4", conflict: "0", warmup: "1s", duration: "3s" };
  const withCards = (flags, ...set: string[]) =>
    resultOf({ ...large, ...flags, set: ["valueBytes=4KiB", "nicMbps=20", ...set] });
  /** This many values pass one card in a second. */
  const perCard = ((20e6 / 8) * (1448 / 1514)) / 4096;

  test.each([
    ["raft", "3", 2],
    ["raft", "7", 6],
    ["epaxos", "5", 1],
    ["chain", "5", 1],
  ])("%s with %s replicas passes each value %d times through its busiest card", async (name, replicas, times) => {
    const { throughputOpsPerSec, limit, options } = await withCards({ protocol: [name], replicas });
    expect((throughputOpsPerSec * times) / perCard).toBeCloseTo(0.98, 1);
    expect(limit).toEqual({ by: "network", detail: expect.stringContaining("network card of replica") });
    expect(options).toMatchObject({ nicMbps: 20 });
  });

  test("an idle card is not the limit", async () => {
    const { limit, cards } = await withCards({ rate: "30" });
    expect(limit!.by).toBe("latency");
    expect(cards![0]!.sending).toBeCloseTo((4 * 30) / perCard, 1);
    expect(cards![0]!.receiving).toBeCloseTo(30 / perCard, 1);
  });

  test("a card that is still busy with the requests of the warm-up is the limit", async () => {
    const { limit, cards } = await withCards({ rate: "1000", clients: "10", warmup: "2s" });
    expect(limit!.detail).toContain("sending side of the network card of replica 0");
    expect(cards![0]!.sending).toBeGreaterThan(0.99);
  });

  test("a leader sends nothing through its card to a replica that is down", async () => {
    const { throughputOpsPerSec, cards } = await withCards({
      protocol: ["multipaxos"],
      replicas: "3",
      scenario: "down@S2",
    });
    expect((cards![0]!.sending * perCard) / throughputOpsPerSec).toBeCloseTo(1, 1);
  });

  test("Omni-Paxos keeps its leader while its full card delays a request by less than a heartbeat round", async () => {
    const { leaderChanges, cards } = await withCards({ protocol: ["omnipaxos"], clients: "10", duration: "10s" });
    expect([leaderChanges, cards![0]!.sending > 0.95]).toEqual([0, true]);
  });

  sampled(test, ["raft", "multipaxos"])(
    "%s keeps its leader, and its clients repeat nothing, if requests queue for longer than all timeouts",
    async (name) => {
      const run = await withCards({ protocol: [name], clients: "150", warmup: "10s", duration: "20s" });
      expect(run.latencyMs.response.mean).toBeGreaterThan(4000);
      expect([run.leaderChanges, run.violations, run.warnings.map(({ rule }) => rule)]).toEqual([
        0,
        [],
        expect.not.arrayContaining(["timeouts"]),
      ]);
      expect((4 * run.throughputOpsPerSec) / perCard).toBeGreaterThan(0.85);
    },
  );

  test("an explanation counts the wait of a replica's own clients", async () => {
    const { explanation, latencyMs } = await withCards({ replicas: "1", explain: true });
    expect(explanation!.meanMs.links / latencyMs.response.mean).toBeCloseTo(1, 1);
  });

  test.each([
    ["raft", [], true],
    ["chain", [], false],
    ["raft", ["nicMbps=1000"], false],
  ])("whether %s with %j relies on separate links is %s", async (name, set, relies) => {
    const rttMs = [0, 1, 2, 3, 4].map((from) => [0, 1, 2, 3, 4].map((to) => (from === to ? 0 : 0.427)));
    const links = saved(JSON.stringify({ sites: ["A", "B", "C", "D", "E"], rttMs, mbps: 100 }));
    const flags = { ...large, protocol: [name], topology: links, duration: "500ms", warmup: "200ms" };
    const run = await resultOf({ ...flags, set: ["valueBytes=16KiB", ...set] });
    expect(run.limit!.by).toBe("network");
    expect(notesOn([{ name, runs: [run] }], [], ["separateLinks"])).toHaveLength(+relies);
  });
});

// With exact times, these seeds differ by 33 % and by 7 %.
test.each([
  ["busy disks", { protocol: ["epaxos"], topology: "even-1ms", durability: "fsync", duration: "1s" }, "diskSync=5ms"],
  ["a batching leader", { protocol: ["raft"], topology: "lan", costs: "even", clients: "4" }, "ask=leader"],
])("the seed does not choose the latency of %s", async (_, flags, option) => {
  const means: number[] = [];
  for (const seed of "123456") {
    const run = await resultOf({ replicas: "3", warmup: "100ms", duration: "300ms", ...flags, seed, set: [option] });
    means.push(run.latencyMs.response.mean);
  }
  expect(Math.max(...means) / Math.min(...means)).toBeLessThan(1.05);
});

const inSyncs = ({ latencyMs }) => latencyMs.response.mean / 20;

describe("syncs that block", () => {
  const synced = {
    topology: "even-1ms",
    replicas: "3",
    durability: "fsync",
    rate: "300",
    warmup: "1s",
    duration: "3s",
  };
  const blocking = (flags, ...set: string[]) =>
    resultOf({ ...synced, ...flags, set: ["diskSync=20ms", "syncBlocks=true", ...set] });

  // A write waits half a sync for the leader, then for a follower's sync and the leader's next one, and often once more at its own replica.
  test.each([undefined, "measured", "even-serial"])(
    "with costs %s, a write on busy disks takes about three syncs",
    async (costs) => {
      const run = await blocking({ costs });
      expect(inSyncs(run)).toBeGreaterThan(2.7);
      expect(inSyncs(run)).toBeLessThan(4);
      expect(run.disks!.map(({ busy }) => busy > 0.9)).toEqual([true, true, true]);
    },
  );

  test("without the option it takes less than two", async () => {
    expect(inSyncs(await resultOf({ ...synced, set: ["diskSync=20ms"] }))).toBeLessThan(2);
  });

  test("the slow disk of a leader holds up the writes only with the option", async () => {
    const flags = { ...synced, durability: "none", file: "slow-disk.yaml" };
    expect((await resultOf(flags)).latencyMs.response.mean).toBeLessThan(3);
    expect((await resultOf({ ...flags, set: ["syncBlocks=true"] })).latencyMs.response.mean).toBeGreaterThan(50);
  });

  test("a replica that never empties its inbox still syncs", async () => {
    const { disks } = await blocking({ file: "slow-node.yaml", warmup: "0s" });
    expect(disks!.map(({ replica }) => replica)).toContain(1);
  });

  test("a replica that crashes during a sync takes inputs again after its restart", async () => {
    const { timeline, violations } = await blocking({ file: "restart.yaml" });
    expect(violations).toEqual([]);
    expect(timeline.completed.slice(-5).reduce((a, b) => a + b)).toBeGreaterThan(0);
  });

  test.each([undefined, "even"])(
    "with costs %s, an explanation blames the disks, and changes nothing",
    async (costs) => {
      const flags = { costs, "read-by": "index" };
      const [plain, run] = [
        await blocking(flags, "reads=0.5"),
        await blocking({ ...flags, explain: true }, "reads=0.5"),
      ];
      expect(run.latencyMs).toEqual(plain.latencyMs);
      expect(run.explanation!.meanMs.disks / run.latencyMs.response.mean).toBeGreaterThan(0.9);
    },
  );
});
