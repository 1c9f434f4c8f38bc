/** A sample of the link patterns, each after another one, while clients also read. ../campaigns/link-patterns.ts runs all. */
// @module-tag simulation
import { expect, test } from "vitest";
import { failingPatterns, subjects } from "./link-patterns.ts";
import { wide } from "../support/wide.ts";

test.each(subjects)("%s %j serves after a change from one link pattern to another", wide, async (name, options) => {
  expect(await failingPatterns(name, options, { changing: true })).toEqual([]);
});

test.each(subjects.filter(([name]) => name === "mencius"))(
  "%s %j serves after a change to the patterns that once stalled it",
  async (name, options) => {
    expect(await failingPatterns(name, options, { changing: true, onlyRegressions: true })).toEqual([]);
  },
);
