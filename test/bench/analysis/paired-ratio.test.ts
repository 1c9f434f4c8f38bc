import { expect, test } from "vitest";
import { readResult } from "../../../src/bench/read-result.ts";
import { metricNamed } from "../../../src/bench/result/metric.ts";
import { pairedOf } from "../../../src/bench/analysis/paired.ts";
import { pairedRatio } from "../../../src/bench/analysis/paired-ratio.ts";
import { resultOf } from "../../report/fixture.ts";
import { pairedRuns } from "../../report/live-runs.ts";
import { folderWith } from "../../support/saved.ts";

const [steady, noisy] = [
  [1.2, 1.22, 1.19],
  [0.8, 1.1, 0.95],
];
const interval = { ratio: expect.closeTo(1.2, 2), low: expect.closeTo(1.17, 2), high: expect.closeTo(1.24, 2) };

const threeStarts = (speeds) => pairedRuns(speeds).filter(({ repeat }) => repeat < 3);

const expectSteadyLead = (runs) => {
  const [first, second] = ["protocol-0", "protocol-1"].map((name) => runs.filter(({ protocol }) => protocol === name));
  expect(pairedRatio(metricNamed("throughput"), second, first)).toMatchObject(interval);
  expect(pairedOf(runs)[0].throughput).toMatchObject(interval);
};

test.each([[[]], [[noisy]], [[noisy, noisy]], [[steady]]])(
  "a pair has the same interval beside the ratios %j",
  (others) => {
    expectSteadyLead(threeStarts([steady, ...others]));
  },
);

test("a result of version 0.7.0 opens with the ratios of all protocols, which change no interval", () => {
  const runs = threeStarts([steady, noisy]).map((run, _, all) => {
    const start = all.filter(({ repeat }) => repeat === run.repeat);
    const block = Object.fromEntries(start.map(({ protocol, pairing }) => [protocol, pairing.ratios]));
    return { ...run, pairing: { ...run.pairing, block } };
  });
  const result = readResult("result.json", folderWith({ "result.json": JSON.stringify(resultOf(...runs)) }));
  expect(result.runs.map(({ pairing }) => pairing)).toEqual(runs.map(({ pairing }) => pairing));
  expectSteadyLead(result.runs);
});
