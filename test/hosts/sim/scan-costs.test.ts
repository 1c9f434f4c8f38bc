/** The records of a scan take CPU time where they do in a live run, and a run says so if they are free. */
import { expect, test } from "vitest";
import { planOf } from "../../../src/bench/plan/plan.ts";
import { costNames, loadCosts } from "../../../src/bench/plan/draft/load-costs.ts";
import { flagsOf } from "../../support/flags.ts";
import { saved } from "../../support/saved.ts";
import { simulatedResult } from "../../support/simulated-result.ts";
import { simulation } from "../../support/kinds.ts";

const resultWith = async (costs: object, { mix = "e", ...more }: Record<string, string> = {}) => {
  const flags = flagsOf({
    protocol: ["raft"],
    transport: "sim",
    topology: "even-20ms",
    replicas: "3",
    clients: "1",
    warmup: "0s",
    duration: "1s",
    workload: "ycsb",
    set: [`mix=${mix}`, "records=64", "fields=1", "maxScan=20", "ask=leader", "cores=4"],
    costs: saved(JSON.stringify({ name: "mine", source: "a test", costs, load: { scan: 3 } }), "costs.json"),
    ...more,
  });
  const { work, warnings, completed } = await simulatedResult(await planOf(flags, "."));
  const scans = work.replicas.map(({ done }) => done.scan ?? 0);
  return { ...work, scans, completed, warning: warnings.find(({ rule }) => rule === "scans")?.detail };
};

test(
  "each replica pays for a scan's records, the one that replies twice, and so does the load generator",
  simulation,
  async () => {
    const { replicas, loads, scans, completed, warning } = await resultWith({ scan: 2 });
    const received = loads[0].done.scan;
    expect(received / completed).toBeGreaterThan(5);
    expect(scans.map((records) => Math.round(records / received))).toEqual([2, 1, 1]);
    for (const { cpuMs, done } of replicas) expect(1000 * cpuMs).toBeCloseTo(2 * done.scan);
    expect(1000 * loads[0].cpuMs).toBeCloseTo(3 * received);
    expect(warning).toBeUndefined();
  },
);

test("a scan that bypasses the log costs only at the replica that answers it", simulation, async () => {
  const { loads, scans } = await resultWith({ scan: 2 }, { "read-by": "lease" });
  expect(scans.map((records) => Math.round(records / loads[0].done.scan))).toEqual([2, 0, 0]);
});

test("a missing cost causes a warning, but only in a run with scans", simulation, async () => {
  expect((await resultWith({ turn: 1 })).warning).toMatch(/^the costs mine have no scan, /);
  expect((await resultWith({ turn: 1 }, { mix: "c" })).warning).toBeUndefined();
});

test.each(costNames())("the built-in costs %s charge for scans", (name) =>
  expect(loadCosts(name).costs.scan).toBeGreaterThan(0),
);
