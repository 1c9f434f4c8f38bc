/** Each limit that a run names must survive the further runs that could refute it. */
// oxlint-disable vitest/valid-expect -- the second argument has the commands that replay a failure
// @module-tag simulation
import { expect, test } from "vitest";
import { planOf } from "../../../src/bench/plan/plan.ts";
import type { RunResult } from "../../../src/bench/result/result.ts";
import { briefSummary } from "../../../src/report/terminal/brief.ts";
import { drawnCluster } from "../../support/drawn-cluster.ts";
import { flagsOf } from "../../support/flags.ts";
import { simulatedResult } from "../../support/simulated-result.ts";
import { seeds } from "../../support/seeds.ts";
import { rowsWith, sampled, wide } from "../../support/wide.ts";

const measured = async (flags) => simulatedResult(await planOf(flags, "."));

const expectGain = (from: RunResult, to: RunResult) =>
  expect(to.throughputOpsPerSec / from.throughputOpsPerSec, `${from.limit?.detail}\n${from.replay}\n${to.replay}\n`);

const relief = { replica: { costs: 0.25 }, network: { bandwidth: 4 } };

/** Returns the limit that the run of a drawn cluster names. */
const expectUnrefuted = async (seed: number) => {
  const { loaded, remove } = drawnCluster(seed);
  const run = await measured(loaded());
  const by = run.limit.by;
  if (by === "latency") expectGain(run, await measured(loaded({ load: 2 }))).toBeGreaterThan(1.25);
  else if (by !== "unknown") {
    const doubled = await measured(loaded({ load: 2 }));
    expectGain(run, doubled).toBeLessThan(1.5);
    // Relief shows only if there is load to use it.
    expectGain(doubled, await measured(loaded({ load: 2, ...relief[by] }))).toBeGreaterThan(1.1);
  }
  remove();
  return by;
};

sampled(
  test,
  seeds(4, [3033]),
  rowsWith(2, 3033),
)("twice the load helps if latency is the limit, and otherwise relief does: seed %i", async (seed) => {
  await expectUnrefuted(seed);
});

test("the same holds for thirty clusters, of which most name a limit", wide, async () => {
  const verdicts = [];
  for (const seed of seeds(30)) verdicts.push(await expectUnrefuted(seed));
  // Saying nothing could not be refuted.
  expect(verdicts.filter((by) => by !== "unknown").length).toBeGreaterThanOrEqual(0.7 * verdicts.length);
  expect(verdicts).toEqual(expect.arrayContaining(["latency", "replica", "network"]));
});

test.each([
  ["raft", "5ms"],
  ["multipaxos", "1ms"],
])("requests that idle followers forward saturate the leader of %s, at think=%s", async (protocol, think) => {
  const lan = { replicas: "5", costs: "even", clients: "64", warmup: "120ms", duration: "80ms" };
  const { limit } = await measured(flagsOf({ ...lan, protocol: [protocol], set: [`think=${think}`] }));
  expect(limit?.by).toBe("replica");
});

test("a run that waits for syncs says that more clients would speed it up, and they do", async () => {
  const disk = { replicas: "1", durability: "fsync", set: ["diskSync=12ms"], warmup: "100ms", duration: "1s" };
  const run = await measured(flagsOf({ ...disk, clients: "50" }));
  expect(run.limit.by).toBe("disk");
  expect(briefSummary([run])).toMatch(/more clients would share; try more --clients/);
  expectGain(run, await measured(flagsOf({ ...disk, clients: "100" }))).toBeGreaterThan(1.9);
  // Without syncs, that limit means a disk which cannot take more writes.
  const written = { ...run, environment: { ...run.environment, durability: "wal" } };
  expect(briefSummary([written])).toContain("(limited by the disk)");
});
