import { inflateSync } from "node:zlib";
import { HistogramLogReader } from "hdr-histogram-js";
import { expect, test } from "vitest";
import { siteCurvesOf, siteLogOf } from "../../../src/bench/run/site-histograms.ts";
import { createHistogram } from "../../../src/cluster/measure/histograms.ts";
import { summarize } from "../../../src/cluster/measure/latency.ts";
import { run, siteNames } from "../../report/fixture.ts";

const histogramOf = (counts: Record<number, number>) => {
  const histogram = createHistogram();
  for (const [micros, count] of Object.entries(counts)) histogram.recordValueWithCount(Number(micros), count);
  return histogram;
};

/** The first site is fast, and has nine times the requests of the second. The others have no clients. */
const histograms = [{ 1000: 9000 }, { 2000: 1000 }, {}, {}, {}].map(histogramOf);

const runWith = (changes = {}, ofSite: (at: number) => object = () => ({})) => {
  const sites = run(0).sites.map((site, at) => ({
    ...site,
    latencyMs: { ...site.latencyMs, response: summarize(histograms[at]) },
    ...ofSite(at),
  }));
  return { ...run(0), sites, ...changes };
};

const text = siteLogOf(runWith(), (site) => histograms[site]);

/** Returns the percentiles, as whole numbers, between which the curve goes from 1 to 2 ms, and the one at which it ends. */
const stepsOf = (result) => {
  const [{ points }] = siteCurvesOf(result, text);
  const step = points.findIndex(({ ms }) => ms === 2);
  return [points[step - 1], points[step], points.at(-1)].map(({ percentile }) => Math.round(percentile));
};

test("HdrHistogram's own reader gets every site's histogram back", () => {
  const wide = histogramOf({ 0: 1, 1: 2, 3: 2 ** 33, 2047: 1, 2049: 5, 123_456: 300, 3_000_000_000: 1 });
  const all = [wide, ...histograms.slice(1)];
  const reader = new HistogramLogReader(
    siteLogOf(runWith(), (site) => all[site]),
    64,
  );
  for (const [site, histogram] of all.entries()) {
    const read = reader.nextIntervalHistogram();
    expect(decodeURIComponent(read.tag)).toBe(siteNames[site]);
    expect(summarize(read)).toEqual(summarize(histogram));
  }
  expect(reader.nextIntervalHistogram()).toBeNull();
});

test("the header has no index offset and a scale of 1, without which HdrHistogram for Rust refuses it", () => {
  const plain = inflateSync(Buffer.from(/HISTF.*/.exec(text)[0], "base64").subarray(8));
  expect([plain.readUInt32BE(8), plain.readDoubleBE(32)]).toEqual([0, 1]);
});

test("sites count equally, however many requests they had, and the curve ends before the slowest ten", () => {
  expect(stepsOf(runWith())).toEqual([50, 53, 99]);
  const [{ points }] = siteCurvesOf(runWith(), text);
  expect(points.at(-1).percentile).toBeGreaterThan(99.4);
  expect(points.at(-1).percentile).toBeLessThanOrEqual(99.5);
});

test("a site counts by its shares", () => {
  expect(stepsOf(runWith({ clientSites: [0, 0, 0, 1].map((site) => siteNames[site]) }))).toEqual([75, 77, 100]);
});

const unanswered = (site: number) => runWith({ unknown: 1000 }, (at) => ({ unanswered: at === site ? 1000 : 0 }));

test("unanswered requests are the slowest of their site, also if it has no others", () => {
  expect(stepsOf(unanswered(1))).toEqual([50, 53, 73]);
  expect(stepsOf(unanswered(2))).toEqual([29, 34, 65]);
});

test("where sites do not differ, the pooled distribution is the answer's", () => {
  expect(
    siteCurvesOf(
      runWith({}, () => ({ floorMs: null })),
      text,
    ),
  ).toEqual([]);
});

test.each([
  ["lacks a site", text.replace(/Tag=.*\n/, "")],
  ["is cut off", text.slice(0, -10)],
  ["has a changed character", text.replace(/(HISTF.{20})(.)/, (_, before, one) => before + (one === "A" ? "B" : "A"))],
])("a file that %s is damaged", (_, damaged) => expect(siteCurvesOf(runWith(), damaged)).toBeNull());
