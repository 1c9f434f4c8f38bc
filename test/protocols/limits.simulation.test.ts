/** A protocol's bound on its commands in flight must not decide a comparison unseen. */
// @module-tag simulation
import { expect, test } from "vitest";
import { planOf } from "../../src/bench/plan/plan.ts";
import { sentencesIn } from "../../src/report/findings/answer.ts";
import { answersOf } from "../../src/report/terminal/answer.ts";
import { leadOf, sampleOf } from "../../src/bench/analysis/lead.ts";
import { flagsOf } from "../support/flags.ts";
import { simulatedResult } from "../support/simulated-result.ts";
import { sampled } from "../support/wide.ts";

const resultOf = async (protocol, flags) => {
  const common = { transport: "sim", topology: "even-200ms", conflict: "0", warmup: "1500ms", duration: "800ms" };
  return simulatedResult(await planOf(flagsOf({ protocol: [protocol], ...common, ...flags }), "."));
};

sampled(test, [
  ["raft", 400],
  ["curp", 200],
  ["multipaxos", 400],
  ["omnipaxos", 400],
])("%s has the latency of theory with 5,000 clients", async (protocol, longest) => {
  const { limit, latencyMs } = await resultOf(protocol, { clients: "1000", warmup: "2s", duration: "400ms" });
  expect(limit.by).toBe("latency");
  expect(latencyMs.response.max / longest).toBeCloseTo(1, 2);
});

/** These values exceed the 16 MiB that a replica may have in flight. */
const large = { replicas: "3", clients: "20", warmup: "800ms", duration: "600ms", set: ["valueBytes=1MiB"] };

sampled(test, [
  ["raft", large],
  ["multipaxos", large],
  ["omnipaxos", large],
  ["epaxos", { ...large, warmup: "200ms" }],
  ["mencius", { ...large, warmup: "200ms" }],
  ["chain", large],
  ["swiftpaxos", large],
  ["curp", { set: ["witnessSlots=2"] }],
  ["pbft", { set: ["checkpoint=2"] }],
])("%s names the bound that it meets, and none under a light load", async (protocol, flags) => {
  expect((await resultOf(protocol, flags)).limit.by).toBe("protocol");
  expect((await resultOf(protocol, {})).limit.by).toBe("latency");
});

test("a run that meets a bound is not behind, unlike one whose fast path is turned off", async () => {
  const measure = { name: "response.mean", unit: "ms", better: "less", of: (run) => run.latencyMs.response.mean };
  const sampleWith = async (slots) => sampleOf(measure, [await resultOf("curp", { set: [`witnessSlots=${slots}`] })]);
  const free = await sampleWith(1000);
  expect(leadOf(free, await sampleWith(2))).toMatchObject({ kind: "undecided", reason: "bound" });
  expect(leadOf(free, await sampleWith(0))).toMatchObject({ kind: "ahead" });
});

test("a run that meets a bound does not take the verdict from the others, and the answer says why it may be the best", async () => {
  const flags = [
    [1000, "Free"],
    [2, "Bound"],
    [0, "Off"],
  ];
  const runs = [];
  for (const [slots, title] of flags)
    runs.push({ ...(await resultOf("curp", { set: [`witnessSlots=${slots}`] })), protocol: title, title });
  const [{ text }] = answersOf({ schema: "paxbench.result/1", runs }).flatMap(sentencesIn);
  expect(text).toMatch(/^Free or Bound has the lowest mean latency.* less than Off; .* met its bound/);
});
