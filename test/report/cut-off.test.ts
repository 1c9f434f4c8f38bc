import { expect, test } from "vitest";
import { compareResults } from "../../src/bench/analysis/comparison.ts";
import { leadOf, sampleOf } from "../../src/bench/analysis/lead.ts";
import { longestWait } from "../../src/bench/result/metric.ts";
import { csvOf } from "../../src/bench/result/result-csv.ts";
import { throughputMeasure, waitMeasure } from "../../src/report/series/measures.ts";
import { answersOf } from "../../src/report/terminal/answer.ts";
import { decidedBy, figuresOf, run, sourceOf } from "./fixture.ts";

const events = [{ atMs: 1000, fault: { type: "cut", from: 0, to: 1 } }];

/** Returns five repeats in which the first `cutOff` sites wait for 5 s, and the others for about `wait` ms. */
const runsOf = (protocol, wait, cutOff, site = {}) =>
  [0, 1, 2, 3, 4].map((repeat) => {
    const usual = run(protocol, {
      repeat,
      seed: repeat + 1,
      warmupMs: 2000 + 100 * repeat,
      extraWarmupMs: 100 * repeat,
      scenario: "ring",
      faults: { events, injected: { cut: 1 }, excluded: {}, recoveredAfterMs: null },
      failureDetection: { replicas: "none", clientTimeoutMs: 2000 },
      timeline: { windowMs: 100, completed: Array(100).fill(10) },
    });
    const sites = usual.sites.map((one, index) => {
      const response = { ...one.latencyMs.response, max: index < cutOff ? 5000 : wait + repeat };
      const latencyMs = { ...one.latencyMs, response };
      return { ...one, latencyMs, healthy: true, cutOff: index < cutOff, stalls: [], ...site };
    });
    return { ...usual, sites, longestWaitMs: longestWait.of({ ...usual, sites }) };
  });

const leadBetween = (a, b, measure = waitMeasure) => leadOf(sampleOf(measure, a), sampleOf(measure, b));

test("the wait covers the sites that were cut off, also in the CSV file of a result that stored less", () => {
  const [first] = runsOf(0, 900, 2);
  const [names, values] = csvOf([{ ...first, longestWaitMs: 900 }], [])
    .split("\n")
    .map((line) => line.split(","));
  expect([first.longestWaitMs, values[names.indexOf("longestWaitMs")]]).toEqual([5000, "5000"]);
});

test.each([
  [0, 0, { kind: "ahead" }],
  [2, 0, { kind: "undecided", reason: "cutOff" }],
  [2, 2, { kind: "undecided", reason: "cutOff" }],
  [0, 2, { kind: "undecided", reason: "cutOff" }],
])("the wait with %i sites cut off, against %i, is %j", (ours, theirs, lead) =>
  expect(leadBetween(runsOf(0, 900, ours), runsOf(1, 2000, theirs))).toMatchObject(lead),
);

const hitting = (target, runs) =>
  runs.map((one) => ({ ...one, sites: one.sites.with(target, { ...one.sites[target], healthy: false }) }));

test.each([
  [0, { kind: "ahead" }],
  [1, { kind: "undecided", reason: "targets" }],
])("the wait with the target 0, against one with the target %i, is %j", (theirs, lead) => {
  expect(leadBetween(hitting(0, runsOf(0, 900, 0)), hitting(theirs, runsOf(1, 2000, 0)))).toMatchObject(lead);
});

test("other measures cover all sites, so they are ranked", () =>
  expect(leadBetween(runsOf(0, 900, 2), runsOf(0, 2000, 0), throughputMeasure).reason).not.toBe("cutOff"));

test("compare gives no verdict on a wait if a healthy site was cut off", () => {
  const [{ metrics }] = compareResults(runsOf(0, 2000, 0), runsOf(0, 900, 2)).points;
  expect(metrics.find(({ metric }) => metric === "longestWait")).toMatchObject({
    verdict: "unclear",
    reason: "cutOff",
  });
});

test("the table is then the whole answer, and the figure says what the wait may include", () => {
  const result = decidedBy("longestWait", [...runsOf(0, 900, 2), ...runsOf(1, 1500, 0), ...runsOf(2, 3000, 0)]);
  const [{ parts }] = answersOf(result);
  expect(parts.flatMap(({ table }) => table?.cells.slice(1) ?? []).map((row) => row.slice(1))).toEqual([
    ["Virginia and Oregon", "5,000 (5,000)"],
    ["–", "1,502 (1,504)"],
    ["–", "3,002 (3,004)"],
  ]);
  expect(parts.flatMap(({ sentences }) => sentences)).toEqual([]);
  expect(JSON.stringify(figuresOf(sourceOf(result))[0])).toContain("may include the clients' timeout of 2 s");
});
