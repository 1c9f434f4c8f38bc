import { UsageError } from "paxbench";
import { describe, expect, test } from "vitest";
import { checkThresholds, parseThreshold } from "../../../src/bench/analysis/threshold.ts";
import { run } from "../../report/fixture.ts";

const held = (text: string, changes = {}): boolean => checkThresholds([parseThreshold(text)], run(0, changes))[0]!.held;

test.each<readonly [string, boolean]>([
  ["throughput>12000", true],
  ["throughput > 13000", false],
  ["response.p50<1s", true],
  ["response.p50<1us", false],
  ["fastRate>=0.81", true],
  ["fastRate>0.81", false],
  ["unknown<=0", true],
  ["longestStall<=120ms", true],
  ["longestStall<120ms", false],
])("%s: %s", (text, expected) => expect(held(text)).toBe(expected));

test("what a run has not got keeps no bound", () => {
  expect(checkThresholds([parseThreshold("fastRate<2")], run(1))).toEqual([
    { threshold: "fastRate<2", measured: null, unit: "", held: false },
  ]);
});

test("a response that never came is longer than any bound", () => {
  const { count } = run(0).latencyMs.response;
  const open = Math.ceil(count / 50);
  expect(["p50", "p90", "p99", "max"].map((point) => held(`response.${point}<10m`, { unknown: open }))).toEqual([
    true,
    false,
    false,
    false,
  ]);
  expect(held("response.p50<10m", { failed: 2 * count })).toBe(false);
});

describe("a mistake is one line that says what is allowed", () => {
  test.each<readonly [string, RegExp]>([
    ["", /^--threshold : allowed: a metric, one of < <= > >=, and a value/],
    ["response.p99", /^--threshold response\.p99: allowed: a metric/],
    ["response.p99=5ms", /allowed: a metric, one of/],
    [
      "response.p98<5ms",
      /no metric response\.p98 \(did you mean response\.p9\d\?\); allowed: throughput, commit\.mean, /,
    ],
    ["response.p99<5", /5 is not a time; allowed for response\.p99: a number with us, ms, s or m$/],
    ["throughput>5k", /5k is not a number; throughput has the unit ops\/s, which is left out$/],
    ["fastRate>many", /many is not a number; fastRate has no unit$/],
  ])("%s", (text, message) => {
    expect(() => parseThreshold(text)).toThrow(UsageError);
    expect(() => parseThreshold(text)).toThrow(message);
  });
});

describe("where sites differ", () => {
  const whole = run(0);
  const at = (site: string, p99: number, throughputOpsPerSec: number, more = {}) => ({
    ...whole.sites[0]!,
    site,
    throughputOpsPerSec,
    latencyMs: { ...whole.latencyMs, response: { ...whole.latencyMs.response, p99, ...more } },
  });
  const { latencyMs } = at("", 70, 0);
  const sites = [at("near", 1, 900), at("far", 152, 10), at("idle", 0, 0, { count: 0 })];
  const verdict = (text: string, changes = {}) =>
    checkThresholds([parseThreshold(text)], {
      ...whole,
      latencyMs,
      sites,
      clientSites: ["near", "far"],
      ...changes,
    })[0];

  test.each([
    ["response.p99<100ms", true, 70, "far", 152],
    ["worstSite.response.p99<100ms", false, 152, "far", 152],
    ["worstSite.response.p99>2ms", false, 1, "near", 1],
    ["worstSite.throughput>50", false, 10, "far", 10],
  ])("%s names the site that misses it", (text, isHeld, measured, site, there) => {
    expect(verdict(text)).toMatchObject({ held: isHeld, measured, missedAt: [{ site, measured: there }] });
  });

  test.each(["worstSite.response.p99<200ms", "throughput>1000"])("%s names none", (text) => {
    expect(verdict(text)).toMatchObject({ held: true });
    expect(verdict(text)).not.toHaveProperty("missedAt");
  });

  test("a site without any reply misses every bound", () => {
    const silent = [
      { ...sites[0]!, unanswered: 0 },
      { ...sites[2]!, unanswered: 1 },
    ];
    expect(verdict("worstSite.response.p99<1m", { sites: silent, unknown: 1 })).toMatchObject({
      held: false,
      missedAt: [{ site: "idle", measured: null }],
    });
  });
});
