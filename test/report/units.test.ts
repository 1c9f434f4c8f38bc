import { describe, expect, test } from "vitest";
import { harnessOptions, timeUnits } from "../../src/bench/plan/state/harness-options.ts";
import { numericAxis } from "../../src/report/figures/value-axis.ts";
import { valueNamed } from "../../src/report/series/spoken.ts";
import { panelName, valueText } from "../../src/report/series/sweep-points.ts";
import { differenceText } from "../../src/report/terminal/comparison-summary.ts";
import { header } from "../../src/report/terminal/header.ts";
import { run } from "./fixture.ts";

describe.each(["jitter", "diskSync"] as const)("%s", (name) => {
  test.each([
    ["15", 15],
    ["15ms", 15_000],
    ["1.5 ms", 1500],
    ["500µs", 500],
    ["10s", 10_000_000],
    ["1e3", 1000],
    ["11s", undefined],
    ["1.5", undefined],
    ["-1ms", undefined],
    ["5 bytes", undefined],
  ])("reads %s as %s µs", (text, micros) => expect(harnessOptions[name].parse(text)).toBe(micros));
});

test("every option that accepts a time is listed with the unit in which it stores it", () => {
  const units = Object.entries(harnessOptions).flatMap(([name, option]) => {
    const value = option.parse("1s");
    return value === undefined ? [] : [[name, value === 1000 ? "ms" : "µs"]];
  });
  expect(Object.fromEntries(units)).toEqual(timeUnits);
});

test.each([
  [[{ nonDefault: { diskSync: 15, jitter: 1500, think: 5 } }], "diskSync=15µs, jitter=1.5ms, think=5ms"],
  [
    [4000, 6000, 10_000].map((requestTimeout) => ({ nonDefault: { requestTimeout } })),
    "requestTimeout=4000ms to 10000ms",
  ],
  [
    [{ options: { think: 3, "run.think": 5 }, nonDefault: { "mine.think": 3, "run.think": 5 } }],
    "mine.think=3, run.think=5ms",
  ],
  [[{ options: { shift: 3, "run.shift": 3 }, nonDefault: { shift: 3 } }], "shift=3"],
])("the header of %j has %s", (changes, expected) => {
  expect(header(changes.map((each) => run(0, each))).split("\n")).toContain(`non-default options: ${expected}`);
});

test("labels have the unit", () => {
  expect([valueText("jitter", 500), valueText("jitter", "1ms"), valueText("batch", 5)]).toEqual(["500 µs", "1ms", "5"]);
  expect([panelName({ jitter: 15 }), panelName({ diskSync: 15 })]).toEqual(["jitter 15 µs", "diskSync 0.015 ms"]);
  expect(valueNamed("diskSync", 1000)).toBe("syncs of 1 ms");
  expect(numericAxis("diskSync", [100, 10_000], [])).toMatchObject({
    axis: { title: "time of a sync (ms), log scale", labelExpr: expect.stringContaining("datum.value / 1000") },
  });
  expect(JSON.stringify(numericAxis("jitter", [0, 500], []))).toContain("jitter (µs)");
  expect([7, "7ms"].map((value) => valueNamed("epsilon", value).split(" of ")[1])).toEqual(["7 ms", "7ms"]);
  expect(differenceText({ name: "options.jitter", a: "0", b: "500" })).toBe("jitter is 0µs in A, 500µs in B");
});
