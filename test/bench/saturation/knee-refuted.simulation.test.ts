/** A knee is the protocol's: more open requests do not move it, and a faster cluster does. */
// @module-tag simulation
import { expect, test } from "vitest";
import { conditions } from "../../../src/bench/result/conditions.ts";
import { planAt, saturate } from "../../../src/bench/saturation/saturate.ts";
import { brokenBy } from "../../../src/bench/saturation/rule.ts";
import { kneeAnswer } from "../../../src/report/tables/knees.ts";
import { saturationSummary } from "../../../src/report/terminal/saturation-summary.ts";
import { resultOf, sourceOf } from "../../report/fixture.ts";
import { drawnCluster } from "../../support/drawn-cluster.ts";
import { flagsOf } from "../../support/flags.ts";
import { simulatedResult } from "../../support/simulated-result.ts";
import { seeds } from "../../support/seeds.ts";
import { rowsWith, sampled } from "../../support/wide.ts";

const rule = { factor: 10, thresholds: [] };
const short = { clients: "1", warmup: "400ms", duration: "600ms" };

const runJobs = async ([job], finished) => {
  finished(job, await simulatedResult(job.plan, undefined, job.run), {});
  return true;
};

const ramped = async (flags, from: number, to = 1e6) => {
  const result = { ...resultOf(), runs: [], knees: [] };
  await saturate({ flags, rule, search: { from, to, confirms: false } }, ".", runJobs, ({ rate }, run, _, knees) => {
    result.runs.push({ ...run, varied: { rate } });
    result.knees = knees;
  });
  return result;
};

sampled(test, seeds(4), rowsWith(3))("the knee of drawn cluster %i", { timeout: 120_000 }, async (seed) => {
  const { unloaded, remove } = drawnCluster(seed);
  const { runs, knees } = await ramped({ ...unloaded(), ...short }, 500);
  const beyond = async (flags) =>
    simulatedResult(await planAt({ ...flags, ...short, clients: "64" }, Math.round(1.3 * knees[0].rateOpsPerSec), "."));
  const [more, faster] = [await beyond(unloaded()), await beyond(unloaded({ costs: 0.25, bandwidth: 4 }))];
  expect(brokenBy(more, runs[0], rule), `${more.replay}\n`).not.toBeNull();
  expect(brokenBy(faster, runs[0], rule), `${faster.replay}\n`).toBeNull();
  remove();
});

const distant = flagsOf({ ...short, topology: "epaxos5-aws-2020", costs: "even-serial" });

test("distant clients get the open requests that a rate needs, and the steps remain one series", async () => {
  const { runs, knees } = await ramped(distant, 1500, 2000);
  expect(knees).toMatchObject([{ rateOpsPerSec: 2000, brokeAtOpsPerSec: null }]);
  expect({ ...conditions(runs[0]), rate: 2000 }).toEqual(conditions(runs[1]));
  expect(runs[0].nonDefault).toEqual(runs[1].nonDefault);
  expect(runs[1].replay).toContain(`outstanding=${runs[1].openLoop.outstanding}`);
});

test("slow steps have enough requests, say how long they took, and remain one series", async () => {
  const flags = flagsOf({ protocol: ["raft"], costs: "even", duration: "5s", unstated: ["duration", "warmup"] });
  const result = await ramped(flags, 100, 200);
  const { runs } = result;
  for (const { completed } of runs) expect(completed).toBeGreaterThan(1850);
  expect(runs.map(({ replay }) => /--duration (\S+)/.exec(replay)[1])).toEqual(["20s", "10s"]);
  expect({ ...conditions(runs[0]), rate: 200 }).toEqual(conditions(runs[1]));
  expect(saturationSummary(result, "brief")).toContain("10 or 20 s");
  const warnings = ["timeouts", "warmup"].map((name) => ({ rule: name, detail: "" }));
  const overloaded = { ...result, runs: runs.map((run) => ({ ...run, warnings })) };
  expect(saturationSummary(overloaded, "brief")).not.toMatch(/requestTimeout|--warmup/);
});

test("a limit that the user has set stays, and is not taken for the protocol's", async () => {
  const result = await ramped({ ...distant, set: ["outstanding=16"] }, 200);
  const reason = /limit of 16 open requests \(--set run\.outstanding\), and the protocol was not saturated/;
  expect(saturationSummary(result)).toMatch(reason);
  const row = kneeAnswer([sourceOf(result)]).cells[1].join(" ");
  expect(row).toMatch(reason);
  expect(row).toContain("at least");
});

test("a knee from short steps between distant sites is sustained", { timeout: 240_000 }, async () => {
  const flags = { ...distant, warmup: "500ms", duration: "1s" };
  const [{ rateOpsPerSec: rate }] = (await ramped(flags, 6700, 8000)).knees;
  const long = await simulatedResult(await planAt({ ...flags, clients: "64", seed: "9", duration: "6s" }, rate, "."));
  expect(rate).toBeGreaterThanOrEqual(6700);
  expect(long.throughputOpsPerSec).toBeGreaterThan(0.98 * rate);
  expect(long.latencyMs.response.p50).toBeLessThan(300);
});
