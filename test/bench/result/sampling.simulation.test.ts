// @module-tag simulation
import { expect, test } from "vitest";
import { planOf } from "../../../src/bench/plan/plan.ts";
import { median } from "../../../src/bench/result/interval.ts";
import { flagsOf } from "../../support/flags.ts";
import { simulatedResult, simulatedResults } from "../../support/simulated-result.ts";

test.each([
  ["a closed loop", { clients: "30" }],
  ["an open loop", { clients: "1", rate: "400" }],
])("under packet loss in %s, the bounds of twelve seeds contain their median", async (_, load) => {
  const flags = {
    protocol: ["raft"],
    topology: undefined,
    sites: "us-east-1,eu-west-1,ap-northeast-1",
    set: ["packetLoss=0.002"],
    warmup: "1s",
    duration: "10s",
    repeat: "12",
  };
  const runs = await simulatedResults(await planOf(flagsOf({ ...flags, ...load }), "."));
  for (const statistic of ["mean", "p99"]) {
    const misses = [0, 1, 2].flatMap((site) => {
      const own = runs.map(({ sites }) => sites[site]);
      const middle = median(own.map(({ latencyMs }) => latencyMs.response[statistic]));
      return own.filter(
        ({ sampling: { [statistic]: bounds } }) => middle < bounds[0] || middle > (bounds[1] ?? Infinity),
      );
    });
    // Bounds at 95 % miss about 2 of 36.
    expect(misses.length, `misses of the ${statistic}`).toBeLessThanOrEqual(4);
  }
});

test.each([
  ["message-loss", true],
  ["message-reordering", false],
])("with the scenario %s, simultaneous requests count as one sample: %s", async (scenario, areShared) => {
  const sites = "us-east-1,eu-west-1,ap-northeast-1";
  const flags = flagsOf({ topology: undefined, sites, scenario, clients: "5", warmup: "1s", duration: "1s" });
  const run = await simulatedResult(await planOf(flags, "."));
  for (const { latencyMs, sampling } of [run, ...run.sites]) {
    const { mean } = latencyMs.response;
    // The upper bound then allows for three unseen losses among the requests that fit into the run one after another.
    const unseen = (3 * mean) / (run.durationMs / mean);
    expect(sampling!.mean[1]! - mean > 0.99 * unseen).toBe(areShared);
  }
});
