/** The limit that a simulated run names must be the one whose relief raises its throughput. */
// @module-tag simulation
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import type { RunFlags } from "../../../src/bench/plan/state/flags.ts";
import { planOf } from "../../../src/bench/plan/plan.ts";
import type { RunResult } from "../../../src/bench/result/result.ts";
import { flagsOf } from "../../support/flags.ts";
import { simulatedResult } from "../../support/simulated-result.ts";

const folder = mkdtempSync(join(tmpdir(), "paxbench-limit-"));
afterAll(() => rmSync(folder, { recursive: true }));

writeFileSync(
  join(folder, "slow-load.json"),
  JSON.stringify({ name: "slow-load", source: "test", costs: { request: 10 }, load: { receive: 200 } }),
);
writeFileSync(
  join(folder, "long-turns.json"),
  JSON.stringify({ name: "long-turns", source: "test", costs: { turn: 1000, request: 1 } }),
);

const slow = (replica: number, each: string): Partial<RunFlags> => {
  const name = `slow-${replica}-${each}`;
  writeFileSync(join(folder, `${name}.json`), JSON.stringify({ name, steps: [{ at: "0s", slow: { replica, each } }] }));
  return { costs: "even-serial", scenario: join(folder, `${name}.json`) };
};

const measured = async (flags: Partial<RunFlags>, clients: number): Promise<RunResult> => {
  const plan = await planOf(
    flagsOf({ duration: "300ms", warmup: "200ms", clients: String(clients), ...flags }),
    folder,
  );
  const result = await simulatedResult(plan);
  expect(result.violations).toEqual([]);
  return result;
};

/** Without a limit, a run has so many requests that a short one suffices. */
const brief = { warmup: "10ms", duration: "30ms" };

const gain = (from: RunResult, to: RunResult): number => to.throughputOpsPerSec / from.throughputOpsPerSec;

test.each([
  ["replica", { costs: "ppm" }, { topology: "lan" }],
  ["replica", slow(0, "100us"), slow(0, "10us")],
  ["generator", { costs: join(folder, "slow-load.json"), set: ["cores=8"] }, { costs: join(folder, "slow-load.json") }],
  [
    "network",
    { topology: "lan-100mbps", costs: "none", set: ["valueBytes=1024"] },
    { topology: "lan-10gbps", costs: "none", set: ["valueBytes=1024"], ...brief },
  ],
])("a saturated %s yields to relief, but not to more clients", async (by, flags, relieved) => {
  const run = await measured(flags, 16);
  expect(run.limit?.by).toBe(by);
  expect(run.warnings.some(({ rule }) => rule === "generator")).toBe(by === "generator");
  expect(gain(run, await measured(flags, 32))).toBeLessThan(1.1);
  expect(gain(run, await measured(relieved, 16))).toBeGreaterThan(2);
});

test("a run that waits for syncs yields to a faster disk", async () => {
  const run = await measured({ durability: "fsync", set: ["diskSync=5000"] }, 4);
  expect(run.limit?.by).toBe("disk");
  expect(run.disks?.[0]).toMatchObject({ busy: expect.closeTo(1, 1), syncMs: expect.closeTo(5, 0.5) });
  expect(gain(run, await measured({ durability: "fsync", set: ["diskSync=2500"] }, 4))).toBeGreaterThan(1.5);
});

test("a replica that is always busy with small batches yields to more clients", async () => {
  const run = await measured({ costs: join(folder, "long-turns.json") }, 4);
  expect(run.work?.replicas[0]?.cpu).toBeGreaterThan(0.9);
  expect(run.limit?.by).toBe("latency");
  expect(gain(run, await measured({ costs: join(folder, "long-turns.json") }, 8))).toBeGreaterThan(1.5);
});

test("a slow follower is not named as the limit", async () => {
  expect((await measured(slow(1, "1ms"), 1)).limit).toBeNull();
});
