/** Gives the rule for a run's length latencies of known distributions. */
import { expect, test } from "vitest";
import { planOf } from "../../../src/bench/plan/plan.ts";
import { parseThreshold } from "../../../src/bench/analysis/threshold.ts";
import { isInDoubt } from "../../../src/bench/run/doubt.ts";
import { createHistogram } from "../../../src/cluster/measure/histograms.ts";
import { merged } from "../../../src/cluster/measure/latency.ts";
import { flagsOf } from "../../support/flags.ts";

const plan = await planOf(flagsOf({ sites: "us-east-1,us-west-2,eu-west-1" }), ".");

/** Each site has `count` requests. They take 100 ms, except that `slow` of those at the first site take 300 ms. */
function doubts(count, slow, doubt) {
  const sites = plan.sites.map((_, site) => {
    const histogram = createHistogram();
    histogram.recordValueWithCount(100_000, count - (site === 0 ? slow : 0));
    if (site === 0 && slow > 0) histogram.recordValueWithCount(300_000, slow);
    return histogram;
  });
  const recorder = { counts: { completed: 3 * count }, latencies: (_, site) => sites[site] ?? merged(sites) };
  return isInDoubt({ ...plan, doubt: { usual: 0, measure: "worstSite.response.p99", ...doubt } }, recorder, 10_000_000);
}

test("one of five seeds needs a fifth of the requests", () => {
  expect([700, 750].map((count) => doubts(count, 0, {}))).toEqual([true, false]);
  expect([140, 150].map((count) => doubts(count, 0, { seeds: 5 }))).toEqual([true, false]);
});

test("every site that counts needs the fewest replies, and the most end the doubt about a figure", () => {
  expect([1000, 1200].map((count) => doubts(count, 0, { replies: [1100, 2000] }))).toEqual([true, false]);
  expect([1900, 2000].map((count) => doubts(count, 20, { replies: [1100, 2000] }))).toEqual([true, false]);
  expect(doubts(1900, 20, { sites: plan.sites.slice(1) })).toBe(false);
});

test("a run with a known p99 goes on for its mean", () => {
  expect([[], ["siteMean.mean"]].map((others) => doubts(1000, 500, { others }))).toEqual([false, true]);
});

test.each([
  [12, false],
  [17, true],
  // The error of five seeds would rule out that the threshold holds, but this seed alone would then leave it open.
  [30, true],
  [40, false],
])("with %i of 2,000 requests beyond a bound on the p99, one of five seeds goes on: %s", (slow, goesOn) => {
  const doubt = { thresholds: [parseThreshold("worstSite.response.p99<200ms")], replies: [1, 1500], seeds: 5 };
  expect(doubts(2000, slow, doubt)).toBe(goesOn);
  expect(doubts(2000, slow, { ...doubt, sites: plan.sites.slice(1) })).toBe(false);
});
