import { expect, test } from "vitest";
import { compareResults } from "../../src/bench/analysis/comparison.ts";
import { leadOf, sampleOf } from "../../src/bench/analysis/lead.ts";
import { longestWait } from "../../src/bench/result/metric.ts";
import { throughputMeasure, waitMeasure } from "../../src/report/series/measures.ts";
import { answersOf } from "../../src/report/terminal/answer.ts";
import { alertsIn, decidedBy, figuresOf, run, sourceOf, standingOf } from "./fixture.ts";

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

test("the wait leaves out the sites that were cut off, unless all were, or the result does not say", () => {
  const all = [runsOf(0, 900, 2), runsOf(0, 900, 5), runsOf(0, 900, 2, { cutOff: undefined })];
  expect(all.map(([first]) => first.longestWaitMs)).toEqual([900, 5000, 5000]);
});

test.each([
  [2, 0, { kind: "undecided", reason: "cutOff" }],
  [2, 2, { kind: "ahead" }],
  [0, 2, { kind: "ahead" }],
])("the shorter wait with %i sites cut off, against %i, is %j", (ours, theirs, lead) =>
  expect(leadBetween(runsOf(0, 900, ours), runsOf(1, 2000, theirs))).toMatchObject(lead),
);

test("other measures cover all sites, so they are ranked", () =>
  expect(leadBetween(runsOf(0, 900, 2), runsOf(0, 2000, 0), throughputMeasure).reason).not.toBe("cutOff"));

test("a protocol that stopped does not keep one that cut off sites from being the best", () => {
  const timeline = { windowMs: 100, completed: Array(100).fill(10).fill(0, 10) };
  const stopped = runsOf(2, 9000, 0).map((one) => ({ ...one, timeline }));
  const entries = [runsOf(0, 900, 2), runsOf(1, 2000, 2), stopped].map((runs, at) => ({ name: "abc"[at], runs }));
  expect(standingOf(waitMeasure, entries).best.map(({ name }) => name)).toEqual(["a"]);
});

test("compare does not call a wait better that leaves out more sites", () => {
  const [{ metrics }] = compareResults(runsOf(0, 2000, 0), runsOf(0, 900, 2)).points;
  expect(metrics.find(({ metric }) => metric === "longestWait")).toMatchObject({
    verdict: "unclear",
    reason: "cutOff",
  });
});

test("the answer, its caption and its figure count the sites, name the timeout, and star the best of the others", () => {
  const runs = [...runsOf(0, 900, 2), ...runsOf(1, 1500, 0), ...runsOf(2, 3000, 0, { maxIncludesTimeout: true })];
  const result = decidedBy("longestWait", runs);
  const [answer] = answersOf(result);
  const { cells, caption } = answer.parts[1].table;
  expect(cells.slice(1).map(([, cell]) => cell)).toEqual(["†902", "*1,502", "3,002"]);
  const figure = JSON.stringify(figuresOf(sourceOf(result))[0]);
  expect(figure).toContain("(2 sites cut off)");
  expect(answer.parts[0].table.cells[1]).toEqual([cells[1][0], "5 of 5", "Virginia, Oregon"]);
  for (const text of [caption.join(" "), figure]) expect(text).toContain(`2 sites for ${cells[1][0]}.`);
  for (const text of [alertsIn(answer).join(" "), caption.join(" "), figure]) {
    expect(text).toMatch(new RegExp(`clients' timeout of at least 2 s[^.]*: ${cells[3][0]}\\.`));
  }
});
