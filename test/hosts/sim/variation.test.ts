import { expect, test } from "vitest";
import { variationOf } from "../../../src/hosts/sim/variation.ts";
import { mean } from "../../../src/sdk/core/lists.ts";

const draws = (time, seed = 1, actor = "0") => {
  const vary = variationOf({ seed, varies: true }, actor);
  return Array.from({ length: 5000 }, () => vary(time));
};

test("times vary by up to a fifth, in whole µs", () => {
  expect([Math.min(...draws(100)), Math.max(...draws(100))]).toEqual([80, 120]);
  expect(draws(100).every(Number.isInteger)).toBe(true);
});

test.each([1, 3, 5000])("a time of %d µs keeps its mean", (time) => {
  expect(Math.abs(mean(draws(time)) / time - 1)).toBeLessThan(0.01);
});

test("work that takes no time stays free", () => {
  expect(new Set(draws(0))).toEqual(new Set([0]));
});

test("the seed and the actor choose the times", () => {
  expect(draws(100)).toEqual(draws(100));
  expect(draws(100)).not.toEqual(draws(100, 2));
  expect(draws(100)).not.toEqual(draws(100, 1, "1"));
});
