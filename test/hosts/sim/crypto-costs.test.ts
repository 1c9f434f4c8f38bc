/** Digests and signatures take a simulated replica's time, and a run says so if they are free. */
import { expect, test } from "vitest";
import { planOf } from "../../../src/bench/plan/plan.ts";
import { flagsOf } from "../../support/flags.ts";
import { saved } from "../../support/saved.ts";
import { simulatedResult } from "../../support/simulated-result.ts";
import { simulation } from "../../support/kinds.ts";

const resultWith = async (costs: object, protocol = "pbft") => {
  const flags = flagsOf({
    protocol: [protocol],
    transport: "sim",
    topology: "even-20ms",
    replicas: "4",
    clients: "1",
    warmup: "100ms",
    duration: "200ms",
    set: protocol === "pbft" ? ["signatures=true"] : [],
    costs: saved(JSON.stringify({ name: "mine", source: "a test", costs }), "costs.json"),
  });
  const { work, warnings } = await simulatedResult(await planOf(flags, "."));
  return { ...work!.replicas[1]!, warning: warnings.find(({ rule }) => rule === "crypto")?.detail };
};

test("a replica pays for each call, and for each byte of a digest", simulation, async () => {
  const { cpuMs, done, warning } = await resultWith({ sign: 100, verify: 300, digest: 7, byteDigested: 1 });
  const { sign = 0, verify = 0, digest = 0, byteDigested = 0 } = done;
  // A backup signs its prepare, and verifies the pre-prepare and the prepare that completes its quorum.
  expect([sign > 0, verify, digest, byteDigested > 16 * digest]).toEqual([true, 2 * sign, sign, true]);
  expect(1000 * cpuMs).toBeCloseTo(100 * sign + 300 * verify + 7 * digest + byteDigested);
  expect(warning).toBeUndefined();
});

test("a missing cost causes a warning, and a cost of 0 does not", simulation, async () =>
  expect((await resultWith({ sign: 0, digest: 1 })).warning).toMatch(/^the costs mine have no verify, byteDigested, /),
);

test("another protocol has neither the counts nor the warning", simulation, async () => {
  const { done, warning } = await resultWith({ turn: 1 }, "raft");
  expect([done.sign, warning]).toEqual([undefined, undefined]);
});
