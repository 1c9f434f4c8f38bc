import { expect, test } from "vitest";
import { leadOf, sampleOf } from "../../../src/bench/analysis/lead.ts";
import { metricNamed } from "../../../src/bench/result/metric.ts";
import { throughputMeasure } from "../../../src/report/series/measures.ts";
import { doubtsAboutKnees } from "../../../src/report/tables/knees.ts";
import { run } from "../../report/fixture.ts";
import { simulation } from "../../support/kinds.ts";

const mirrored = { ahead: "behind", behind: "ahead" };

test.each([
  ["a tie", {}, ["level", "behind"]],
  ["slowed cores", { replicaCpu: 0.5 }, ["level", "slowCores", "behind"]],
  [
    "calibrated costs",
    { costs: { offBy: 0.15, micros: { inputs: 1 } }, limit: { by: "replica" } },
    ["level", "costs", "behind"],
  ],
])("swapping two series mirrors their lead across the margin of %s", simulation, (_, conditions, verdicts) => {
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

const costs = { offBy: 0.3, micros: { inputs: 0 } };

/** A replica is busy for the share `cpu` of the time, and has `turns` turns while a request is under way. */
const working = (id: number, by: string, cpu: number, turns: number) => {
  const template = run(id, { costs, limit: { by } });
  const turn = (turns * template.durationMs) / template.latencyMs.response.mean;
  return { ...template, work: { replicas: [{ cpu, done: { turn } }], loads: [] } };
};

const verdictAt = (metric: string, a, b, ratio: number) => {
  const [ours, theirs] = [a, b].map((one) => sampleOf(metricNamed(metric), [one]));
  const { kind, reason } = leadOf(ours!, theirs!, 0, { ratio, low: ratio, high: ratio });
  return reason ?? kind;
};

test.each([
  ["busy with batches that can grow", "latency", 0.95, 4, 1.25, "costs"],
  ["busy, but the lead exceeds the error", "latency", 0.95, 4, 1.35, "ahead"],
  ["half idle, but its turns are most of a request", "latency", 0.5, 3, 1.2, "costs"],
  ["half idle, and the lead exceeds its part of the error", "latency", 0.5, 3, 1.25, "ahead"],
  ["busy, but distances take far longer than its turns", "latency", 0.95, 500, 1.02, "ahead"],
  ["busy behind a full link", "network", 0.95, 4, 1.02, "ahead"],
  ["busy behind a slow disk", "disk", 0.95, 4, 1.02, "ahead"],
])("with costs that are off by 0.3, a replica is %s", (_, by, cpu, turns, ratio, verdict) => {
  const [a, b] = [0, 1].map((id) => working(id, by, cpu, turns));
  expect(verdictAt("throughput", a, b, ratio)).toBe(verdict);
  expect(verdictAt("response.p50", a, b, 1 / ratio)).toBe(verdict);
});

test("timers decide the longest stall, however busy a replica is", () => {
  const [a, b] = [0, 1].map((id) => working(id, "latency", 0.95, 4));
  expect(verdictAt("longestStall", a, b, 0.9)).toBe("ahead");
});

test.each([
  ["throughput", false, 0, 1, "pipes"],
  ["response.p50", false, 0, 1, "pipes"],
  ["throughput", false, 50, 100, "ahead"],
  ["throughput", false, 50, 300, "pipes"],
  ["throughput", true, 0, 1, "ahead"],
  ["longestStall", false, 0, 1, "behind"],
])(
  "twice the %s of a node of exec: (both are: %s), with round trips of %d ms and a latency of %d ms, is %s",
  (metric, areBoth, floorMs, mean, verdict) => {
    const [a, b] = [areBoth, true].map((exec, id) => {
      const { sites, latencyMs, ...rest } = run(id, { simulated: false, limit: null, ...(exec && { exec }) });
      const response = { ...latencyMs.response, mean };
      return { ...rest, sites: sites.map((site) => ({ ...site, floorMs })), latencyMs: { ...latencyMs, response } };
    });
    expect(verdictAt(metric, a, b, 2)).toBe(verdict);
  },
);

test.each([
  [1250, ["the difference is within the 30 % error of the CPU cost model"]],
  [1350, []],
])("a knee of %d ops/s beside one of 1,000 has the doubts %j", (rate, doubts) => {
  const rates = [1000, rate];
  // Only the step that broke the rule was limited by a CPU.
  const runs = rates.flatMap((held, id) =>
    [held, 2 * held].map((rateOpsPerSec) => ({
      ...working(id, rateOpsPerSec === held ? "latency" : "replica", 0.1, 500),
      openLoop: { rateOpsPerSec },
    })),
  );
  const knees = rates.map((held, id) => ({
    protocol: run(id).protocol,
    rateOpsPerSec: held,
    brokeAtOpsPerSec: 2 * held,
  }));
  expect(doubtsAboutKnees([{ runs, knees }])).toEqual(doubts.map((text) => expect.stringContaining(text)));
});

test.each([
  [0, 2500, "ahead"],
  [1, 1900, "ahead"],
  [1, 2500, "timeouts"],
])("with %i timeouts of 2 s, a latency of 1,000 against %i ms is %s", (timeouts, other, verdict) => {
  const [a, b] = [1000, other].map((mean, id) => {
    const { latencyMs, options, ...rest } = run(id);
    const own = { ...rest, timeouts, options: { ...options, requestTimeout: 2000 } };
    const runs = [0, 1, 2].map((seed) => ({
      ...own,
      seed,
      latencyMs: { ...latencyMs, response: { ...latencyMs.response, mean } },
    }));
    return sampleOf(metricNamed("response.mean"), runs);
  });
  const { kind, reason } = leadOf(a, b);
  expect(reason ?? kind).toBe(verdict);
});

const repeated = (id, own) =>
  sampleOf(
    throughputMeasure,
    [0, 1, 2].map((seed) => run(id, { seed, ...own })),
  );

test.each([
  ["few rejections", { rejections: 100 }, "behind"],
  ["many rejections", { rejections: 101 }, "rejections"],
])("a slower series with %s", (_, changes, expected) => {
  const slow = repeated(0, { throughputOpsPerSec: 100, completed: 1000, ...changes });
  const { kind, reason } = leadOf(slow, repeated(1, { throughputOpsPerSec: 200 }));
  expect(reason ?? kind).toBe(expected);
});
