import { expect, test } from "vitest";
import { leadOf, sampleOf } from "../../../src/bench/result/lead.ts";
import { metricNamed } from "../../../src/bench/result/metric.ts";
import { throughputMeasure } from "../../../src/report/series/measures.ts";
import { run } from "../../report/fixture.ts";

const mirrored = { ahead: "behind", behind: "ahead" };

test.each([
  ["a tie", {}, ["level", "behind"]],
  ["slowed cores", { replicaCpu: 0.5 }, ["level", "slowCores", "behind"]],
  [
    "calibrated costs",
    { costs: { offBy: 0.15, micros: { inputs: 1 } }, limit: { by: "replica" } },
    ["level", "costs", "behind"],
  ],
])("swapping two series mirrors their lead across the margin of %s", (_, conditions, verdicts) => {
  const templates = [0, 1].map((id) => run(id, conditions));
  const sample = (id: number, throughputOpsPerSec: number) =>
    sampleOf(
      throughputMeasure,
      [0, 1, 2].map((seed) => ({ ...templates[id], seed, throughputOpsPerSec })),
    );
  const seen = new Set();
  for (let rate = 1000.5; rate < 1300; rate++) {
    const [a, b] = [sample(0, 1000), sample(1, rate)];
    const [forward, backward] = [leadOf(a, b), leadOf(b, a)].map(({ kind, reason }) => reason ?? kind);
    expect(backward, `1000 against ${rate}`).toBe(mirrored[forward] ?? forward);
    seen.add(forward);
  }
  expect([...seen]).toEqual(verdicts);
});

const liveSample = (id: number, mean: number) => {
  const { latencyMs, ...rest } = run(id, { simulated: false, transport: "tcp" });
  const response = { ...latencyMs.response, mean };
  return sampleOf(metricNamed("response.mean"), [{ ...rest, latencyMs: { ...latencyMs, response } }]);
};

test.each([
  [46, 53, "noise"],
  [46, 58, "ahead"],
  [51, 56, "noise"],
  [51, 58, "ahead"],
])("a live run needs to lead by a fifth, or a tenth if both reach 50 ms: %d against %d is %s", (a, b, verdict) => {
  const { kind, reason } = leadOf(liveSample(0, a), liveSample(1, b));
  expect(reason ?? kind).toBe(verdict);
});

test.each([
  [350, "noise"],
  [344, "level"],
])("single simulations whose longest latencies are 344 and %i ms: %s", (other, verdict) => {
  const [a, b] = [344, other].map((max, id) => {
    const { latencyMs, ...rest } = run(0);
    const response = { ...latencyMs.response, max };
    return sampleOf(metricNamed("response.max"), [
      { ...rest, protocol: `${id}`, latencyMs: { ...latencyMs, response } },
    ]);
  });
  const { kind, reason } = leadOf(a, b);
  expect(reason ?? kind).toBe(verdict);
});

test.each([
  [1, "level"],
  [1.5, "undecided"],
])(
  "equal percentiles of few requests make a tie only if the means agree too; with %d times the mean: %s",
  (factor, kind) => {
    const { latencyMs } = run(0);
    const [a, b] = [1, factor].map((times) => {
      const response = { ...latencyMs.response, mean: times * latencyMs.response.mean };
      const sampling = { p99: [response.p99 / 2, 2 * response.p99] };
      return sampleOf(metricNamed("response.p99"), [run(0, { latencyMs: { ...latencyMs, response }, sampling })]);
    });
    expect(leadOf(a, b).kind).toBe(kind);
  },
);
