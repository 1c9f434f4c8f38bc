/** The sweep of 3.0.0 opens whole, and its stored plans keep their meaning. */
import { cpSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { readFolder } from "../../src/bench/read-result.ts";
import { SweepFolder } from "../../src/bench/sweep/folder.ts";
import { simulation } from "../support/kinds.ts";
import { folderWith } from "../support/saved.ts";
import { simulatedResult } from "../support/simulated-result.ts";

const stored = join(import.meta.dirname, "3.0.0/sweep");

it("is read whole, with the histograms of its sites", () => {
  const { result, curves } = readFolder(stored, stored);
  expect(result).toMatchObject(JSON.parse(readFileSync(join(stored, "result.json"), "utf8")));
  expect(curves.filter(({ kind }) => kind === "sites")).toHaveLength(2);
});

it(
  "has plans with shares, a number of requests that is enough, and members that are named by words",
  simulation,
  async () => {
    const folder = folderWith();
    cpSync(stored, folder, { recursive: true });
    const [plain, changing] = (await SweepFolder.resume(folder)).plan.points.map(({ plan }) => plan);
    expect(plain.enough.measure.requests).toBe(200_000);
    const { sites, faults } = await simulatedResult(changing);
    expect(sites.flatMap(({ site, clients }) => (clients ? [[site, clients]] : []))).toEqual([
      ["us-east-1", 2],
      ["us-west-2", 1],
    ]);
    expect(faults.changes).toHaveLength(1);
  },
);
