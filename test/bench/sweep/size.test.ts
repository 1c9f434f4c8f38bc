/** A sweep that is accepted has a result that can be written and read. */
import { existsSync, writeFileSync } from "node:fs";
import { createHash } from "node:crypto";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { resultText } from "../../../src/bench/result/result-text.ts";
import { releaseFolders } from "../../../src/bench/run/claims.ts";
import { SweepFolder } from "../../../src/bench/sweep/folder.ts";
import { planSweep } from "../../../src/bench/sweep/plan.ts";
import { excessOf, plannedBytes } from "../../../src/bench/sweep/size.ts";
import { flagsOf } from "../../support/flags.ts";
import { expectUsageError } from "../../support/refusal.ts";
import { folderWith } from "../../support/saved.ts";
import { simulation } from "../../support/kinds.ts";

afterAll(releaseFolders);

/** Plans `thousands` × 1,000 runs of two protocols. */
const planned = (thousands, more) => {
  const typed = { protocol: ["raft", "multipaxos"], transport: "sim", repeat: String((100 * thousands) / 2), ...more };
  const given = { flags: flagsOf(typed), typed: new Set(Object.keys(typed)), vary: ["conflict=0..0.9:0.1"] };
  return planSweep(given, ".");
};

const thirteen = { topology: "atlas-gcp-13" };

it.each([
  [20, { topology: "epaxos5-aws-2020" }, true],
  [11, thirteen, true],
  [13, thirteen, false],
  [2, { duration: "3600s" }, false],
  [7, { ...thirteen, explain: true }, false],
])("%i thousand runs with %j fit: %s", simulation, async (thousands, flags, fits) => {
  expect(excessOf(await planned(thousands, flags), plannedBytes) === null).toBe(fits);
});

it("points whose plans are larger than their results count with those", async () => {
  const sweep = await planned(0.02, {});
  const points = sweep.points.map((point) => ({ ...point, plan: { ...point.plan, replay: "x".repeat(100_000) } }));
  expect(excessOf(sweep, 500_000)).toBeNull();
  expect(excessOf({ ...sweep, points }, 500_000)).toContain("20 runs");
});

it("a larger sweep is refused before it has a folder, even as a shard", async () => {
  const cwd = folderWith();
  const sweep = { ...(await planned(16, thirteen)), shard: { part: 1, of: 4 } };
  await expectUsageError(SweepFolder.create("out", sweep, [], cwd), "16000 runs");
  expect(existsSync(join(cwd, "out"))).toBe(false);
});

it("a stored sweep that could never end opens, but is not resumed", simulation, async () => {
  const folder = folderWith();
  const content = await planned(4, { duration: "3600s" });
  const sha256 = createHash("sha256").update(JSON.stringify(content)).digest("hex");
  writeFileSync(join(folder, "sweep.json"), JSON.stringify({ sha256, content }));
  expect(SweepFolder.open(folder).jobs).toHaveLength(4000);
  await expectUsageError(SweepFolder.resume(folder), "4000 runs");
});

it("a large result has a line for each run, and a small one is indented", simulation, () => {
  const run = { replay: "x".repeat(2 ** 20), sites: [{ site: "A" }] };
  const [small, large] = [1, 33].map((count) => ({
    schema: "paxbench.result/1",
    runs: Array.from({ length: count }, () => run),
  }));
  expect(resultText(small)).toBe(JSON.stringify(small, null, 2));
  const text = resultText(large);
  expect(text.split("\n")).toHaveLength(35);
  expect(JSON.parse(text)).toEqual(large);
});
