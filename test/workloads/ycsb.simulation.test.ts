/** Runs a YCSB file with deletes. */
// @module-tag simulation
import { expect, test } from "vitest";
import type { RunFlags } from "../../src/bench/plan/state/flags.ts";
import { planOf } from "../../src/bench/plan/plan.ts";
import { kindRows } from "../../src/bench/result/kinds.ts";
import { header } from "../../src/report/terminal/header.ts";
import { flagsOf } from "../support/flags.ts";
import { saved } from "../support/saved.ts";
import { simulatedResult } from "../support/simulated-result.ts";

const deletes = "recordcount=50\nfieldcount=1\nreadproportion=0.5\nupdateproportion=0\ndeleteproportion=0.5";

const resultWith = async (content: string, flags: Partial<RunFlags> = {}) => {
  const usual = { topology: "even-20ms", replicas: "3", clients: "2", warmup: "0s", duration: "1s" };
  return simulatedResult(await planOf(flagsOf({ ...usual, workload: saved(content), ...flags }), "."));
};

test.each<Partial<RunFlags>>([{}, { protocol: ["epaxos"], history: true }, { partitions: "2", history: true }])(
  "deletes are measured and checked with %j, and are not called YCSB C",
  async (flags) => {
    const run = await resultWith(deletes, flags);
    expect(kindRows(run).map(({ title }) => title)).toEqual(["READ", "DELETE"]);
    expect(run.latencyMs.byOperation!.delete!.count).toBe(run.latencyMs.byOperation!.write.count);
    expect(run).toMatchObject({ violations: [], checks: { linearizable: true, ledger: true } });
    expect(header([run], [], "brief")).toContain("read:0.5+delete:0.5");
    expect(run.workloadTitles).toBeUndefined();
  },
);

test("the result keeps the names of the properties that were passed over, but not their values", async () => {
  const run = await resultWith(`${deletes}\nredis.password=secret\noperationcount=9`, { set: ["threadcount=4"] });
  expect(run.propertiesPassedOver).toEqual(["redis.password", "operationcount", "threadcount"]);
  expect(JSON.stringify(run)).not.toContain("secret");
});
