import { expect, test } from "vitest";
import { byPoint } from "../../src/bench/analysis/comparison.ts";
import { leadOf, sampleOf, slowCoreError } from "../../src/bench/analysis/lead.ts";
import { csvOf } from "../../src/bench/result/result-csv.ts";
import { warningsOf } from "../../src/bench/analysis/warnings.ts";
import { throughputMeasure } from "../../src/report/series/measures.ts";
import { captionPhrases } from "../../src/report/series/phrases.ts";
import { header } from "../../src/report/terminal/header.ts";
import { simulation } from "../support/kinds.ts";
import { resultOf, run, sectionsOf, sourceOf } from "./fixture.ts";

const at = (replicaCpu, changes = {}) => run(0, { simulated: false, transport: "tcp", replicaCpu, ...changes });

test("outputs state the share", () => {
  expect(header([at(0.125)])).toContain("each replica limited to 0.125 CPU cores");
  expect(captionPhrases([at(0.125)])).toContain("each replica limited to 0.125 CPU cores");
  expect(csvOf([at(0.125)], [])).toMatch(/,replicaCpu\b.*,0\.125\b/s);
});

test("different shares are never pooled, and an older result has none", simulation, () => {
  const runs = [0.1, 0.2, null, undefined].map((share) => at(share));
  expect(byPoint(runs, []).size).toBe(3);
  expect(sectionsOf(sourceOf(resultOf(...runs), []))).toHaveLength(3);
});

test.each([
  [0.2, 1.01 - slowCoreError, "slowCores"],
  [0.2, 0.99 - slowCoreError, "behind"],
  [1, 1.01 - slowCoreError, "behind"],
])("at a share of %d, a paired ratio of %d is %s", (share, ratio, verdict) => {
  const sample = sampleOf(throughputMeasure, [at(share)]);
  const { kind, reason } = leadOf(sample, { ...sample }, 0, { ratio, low: ratio, high: ratio });
  expect(reason ?? kind).toBe(verdict);
});

const paused = (replica) => ({ faults: { events: [{ atMs: 0, fault: { type: "pause", replica } }] } });

test.each([
  [0.1, {}, true],
  [0.04, {}, false],
  [0.1, paused(0), false],
  [0.1, paused(1), true],
  [0.1, { environment: { durability: "wal" }, disks: [{ replica: 0, busy: 0.08 }] }, false],
])("a replica that lost %d of its time, with %j, causes a warning: %s", (denied, changes, warns) => {
  const measured = at(0.2, {
    nodes: [{ node: "replica 0", denied }],
    work: { replicas: [{ replica: 0 }] },
    ...changes,
  });
  const warnings = warningsOf({ ...measured, profiled: false, undecided: null, lagging: false });
  expect(warnings.some(({ rule }) => rule === "share")).toBe(warns);
});

test.each([
  ["replica", "other", 0.8, "costs"],
  ["replica", "other", 0.75, "behind"],
  ["latency", "other", 0.8, "behind"],
  ["replica", "own", 0.8, "behind"],
])(
  "with costs that are off by 0.3 and the limit %s, a ratio to the %s protocol of %d is %s",
  (by, name, ratio, verdict) => {
    const of = (protocol) =>
      sampleOf(throughputMeasure, [
        { ...at(null), protocol, costs: { offBy: 0.3, micros: { inputs: 1 } }, limit: { by } },
      ]);
    const { kind, reason } = leadOf(of("own"), of(name), 0, { ratio, low: ratio, high: ratio });
    expect(reason ?? kind).toBe(verdict);
  },
);

test.each([
  [{ implied: true, unmeasured: true }, "replica", 1, "unmeasured"],
  [{ implied: true, unmeasured: true }, "unknown", 1, "unmeasured"],
  [{ implied: true, unmeasured: true }, "unknown", 0.5, "behind"],
  [{ implied: true, unmeasured: true }, "network", 1, "behind"],
  [{ implied: true }, "replica", 1, "behind"],
  [{ unmeasured: true }, "replica", 1, "unmeasured"],
])("with the costs %j, the limit %s and a CPU at %d, a fifth of the throughput is %s", (costs, by, cpu, verdict) => {
  const of = (protocol, marks) =>
    sampleOf(throughputMeasure, [
      {
        ...at(null),
        protocol,
        costs: { ...marks, micros: { inputs: 1 } },
        limit: { by },
        work: { replicas: [{ cpu, done: { turn: 1e9 } }], loads: [] },
      },
    ]);
  const { kind, reason } = leadOf(of("own", {}), of("other", costs), 0, { ratio: 0.2, low: 0.2, high: 0.2 });
  expect(reason ?? kind).toBe(verdict);
});
