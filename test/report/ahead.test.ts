import { expect, test } from "vitest";
import { seeds } from "../support/tiers.ts";
import { challengeLeads } from "./ahead.ts";

test("other seeds and another order of the sites reverse no lead", { timeout: 300_000 }, async () => {
  const experiments = seeds(3, 25);
  let total = 0;
  for (const seed of experiments) {
    const { leads, reversed } = await challengeLeads(seed);
    expect(reversed).toEqual([]);
    total += leads;
  }
  // A rule that never names a winner would also pass.
  expect(total).toBeGreaterThanOrEqual(experiments.length / 2);
});
