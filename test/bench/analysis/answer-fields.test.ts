/** The files of a result folder say what its answer says. */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { planOf } from "../../../src/bench/plan/plan.ts";
import { ResultFolder } from "../../../src/bench/run/result-folder.ts";
import { mean } from "../../../src/sdk/core/lists.ts";
import { flagsOf } from "../../support/flags.ts";
import { saved } from "../../support/saved.ts";
import { simulatedResult } from "../../support/simulated-result.ts";
import { simulation } from "../../support/kinds.ts";

/** Stores a run that lacks the fields, as one of an earlier release does, and returns it with its row "all" and the cells of its sites. */
const stored = async (flags: object) => {
  const short = { protocol: ["raft"], transport: "sim", clients: "1", warmup: "0s", duration: "1s" };
  const result = await simulatedResult(await planOf(flagsOf({ ...short, ...flags }), "."));
  const path = mkdtempSync(join(tmpdir(), "answer-"));
  onTestFinished(() => rmSync(path, { recursive: true }));
  const folder = ResultFolder.reopen(path, undefined);
  folder.take(0, { result, curves: [], refutation: null });
  folder.writeResults();
  const text = (name: string) => readFileSync(join(path, name), "utf8");
  const [names, all, ...sites] = text("runs.csv")
    .split("\n")
    .map((line) => line.replaceAll(/"[^"]*"/g, "").split(","));
  const row = Object.fromEntries(names.map((name, at) => [name, all[at]]));
  const ofSites = (name: string) => sites.filter(({ length }) => length > 1).map((cells) => cells[names.indexOf(name)]);
  return { run: JSON.parse(text("result.json")).runs[0], row, ofSites };
};

test("siteMean gives each site the same weight, and a run without faults has not stopped", async () => {
  const { run, row } = await stored({ topology: "epaxos5-aws-2020" });
  for (const key of ["mean", "p50"]) {
    expect(run.siteMean[key]).toBe(mean(run.sites.map(({ latencyMs }) => latencyMs.response[key])));
    expect(Number(row[`siteMean.${key}`])).toBe(run.siteMean[key]);
  }
  expect(run.siteMean.mean).toBeGreaterThan(1.05 * run.latencyMs.response.mean);
  expect([run.stopped, row.stopped]).toEqual([false, "false"]);
});

test.each([
  [[2], false],
  [[1, 2], true],
])("after the replicas %j of three have paused, stopped is %s", simulation, async (replicas, stopped) => {
  const steps = replicas.map((replica) => ({ at: "500ms", pause: { replica, for: "3s" } }));
  const scenario = saved(JSON.stringify({ name: "pauses", steps }), "pauses.json");
  const { run, row, ofSites } = await stored({ topology: "even-20ms", replicas: "3", duration: "4s", scenario });
  expect([run.stopped, row.stopped]).toEqual([stopped, String(stopped)]);
  expect(ofSites("stopped")).toEqual(["", "", ""]);
});
