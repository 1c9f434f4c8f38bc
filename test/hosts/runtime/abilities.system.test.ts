/** Who answers, whom to ask, witnesses and registers in live runs, and what their plans refuse. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { jobsOf, runExperiment } from "../../../src/bench/run/experiment.ts";
import { planOf } from "../../../src/bench/plan/plan.ts";
import { flagsOf } from "../../support/flags.ts";
import { waitFor } from "../../support/late-windows.ts";
import { wide } from "../../support/wide.ts";
import { expectUsageError } from "../../support/refusal.ts";

const planFor = (flags) => planOf(flagsOf({ transport: "inproc", warmup: "200ms", clients: "2", ...flags }), ".");

const runOnce = async (flags) => {
  const folder = mkdtempSync(join(tmpdir(), "paxbench-abilities-"));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  const results = [];
  const listener = { finished: (_, result) => void results.push(result) };
  await runExperiment(
    jobsOf(await planFor({ history: true, ...flags })),
    folder,
    listener,
    new AbortController().signal,
  );
  expect(results[0]).toMatchObject({ violations: [], unknown: 0 });
  return results[0];
};

const run = async (flags) => {
  const set = ["think=1", ...flags.set];
  waitFor({ replies: 20 });
  const result = await runOnce({ ...flags, set, duration: "300ms" }).finally(() => waitFor({}));
  expect(result.checks.linearizable).toBe(true);
  expect(result.completed).toBeGreaterThan(0);
  return result;
};

/** No client retries, and no replica is suspected, however busy the machine is. */
const patient = ["requestTimeout=60000", "suspect=60000"];

test("over TCP clients ask the head, and have their answers from the tail", wide, async () => {
  const { sites } = await run({ protocol: ["chain"], transport: "tcp", set: [...patient, "order=1,2,0"] });
  // Commit latency is that of the replica that was asked.
  expect(sites.map(({ latencyMs }) => latencyMs.commit.count > 0)).toEqual([false, true, false]);
});

test("the state of a witness is not missed", async () => {
  const { checks } = await run({ protocol: ["craq"], workload: "mixed", set: [...patient, "witnesses=1"] });
  expect(checks).toMatchObject({ ledger: true, converged: true, durable: true });
});

test("registers are checked by the history alone", async () => {
  const { checks } = await run({ protocol: ["abd"], workload: "mixed", set: ["registers=true"] });
  expect(checks).toMatchObject({ ledger: "unknown", converged: "unknown", exactlyOnce: "unknown", durable: "unknown" });
});

test.each([{ workload: "mixed" }, { workload: "ycsb", set: ["mix=e"] }])("registers refuse %j", async (flags) => {
  await expectUsageError(planFor({ protocol: ["abd"], ...flags }), `--workload ${flags.workload}`);
});
