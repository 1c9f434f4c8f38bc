/** The sweeps of 3.0.0 and 4.0.0 open whole, and their stored plans keep their meaning. */
import { cpSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { readFolder } from "../../src/bench/read-result.ts";
import { SweepFolder } from "../../src/bench/sweep/folder.ts";
import { simulation } from "../support/kinds.ts";
import { folderWith } from "../support/saved.ts";
import { simulatedResult } from "../support/simulated-result.ts";

const sweepOf = (release: string) => join(import.meta.dirname, release, "sweep");

const plansOf = async (release: string) => {
  const folder = folderWith();
  cpSync(sweepOf(release), folder, { recursive: true });
  return (await SweepFolder.resume(folder)).plan.points.map(({ plan }) => plan);
};

it.each(["3.0.0", "4.0.0"])("reads the sweep of %s whole, with the histograms of its sites", (release) => {
  const stored = sweepOf(release);
  const { result, curves } = readFolder(stored, stored);
  expect(result).toMatchObject(JSON.parse(readFileSync(join(stored, "result.json"), "utf8")));
  expect(curves.filter(({ kind }) => kind === "sites")).toHaveLength(2);
});

it(
  "keeps plans with shares, a number of requests that is enough, and members that are named by words",
  simulation,
  async () => {
    const [plain, changing] = await plansOf("3.0.0");
    expect(plain.enough.measure.requests).toBe(200_000);
    const { sites, faults } = await simulatedResult(changing);
    expect(sites.flatMap(({ site, clients }) => (clients ? [[site, clients]] : []))).toEqual([
      ["us-east-1", 2],
      ["us-west-2", 1],
    ]);
    expect(faults.changes).toHaveLength(1);
  },
);

it("keeps a duration that is only an upper bound", simulation, async () => {
  const [bounded] = await plansOf("4.0.0");
  const { durationMs } = await simulatedResult(bounded);
  expect(durationMs).toBeGreaterThan(10_000);
  expect(durationMs).toBeLessThan(120_000);
});
