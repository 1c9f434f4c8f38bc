/** How the keys of a workload are cut into ranges. */
import { createRandom } from "paxbench";
import { describe, expect, test } from "vitest";
import { keysOf } from "../../../src/sdk/core/operation.ts";
import { rangeOf } from "../../../src/sdk/core/ranges.ts";
import { planOf } from "../../../src/bench/plan/plan.ts";
import { cut } from "../../../src/bench/plan/draft/splits.ts";
import { loadWorkload } from "../../../src/hosts/plugins/modules.ts";
import { flagsOf } from "../../support/flags.ts";
import { seeds } from "../../support/seeds.ts";
import { simulation } from "../../support/kinds.ts";

const loadsOf = (weights, splits) => {
  const loads = Array.from({ length: splits.length + 1 }, () => 0);
  for (const [key, weight] of weights) loads[rangeOf(splits, key)] += weight;
  return loads;
};

/** Tries every way to cut the weights, and returns the lowest load of a busiest range. */
const best = (weights, ranges) =>
  ranges === 1
    ? weights.reduce((a, b) => a + b)
    : Math.min(
        ...weights
          .slice(ranges - 1)
          .map((_, last) => Math.max(best(weights.slice(0, last + 1), 1), best(weights.slice(last + 1), ranges - 1))),
      );

test("no range is empty, and no other cut has a lighter busiest range", simulation, () => {
  for (const seed of seeds(5000)) {
    const random = createRandom(seed, "weights");
    const own = Array.from({ length: 1 + random.below(11) }, () => 1 + random.below(10 ** (1 + random.below(3))));
    const weights = new Map(own.map((weight, key) => [String.fromCodePoint(97 + key), weight]));
    const ranges = 1 + random.below(own.length);
    const loads = loadsOf(weights, cut(weights, ranges));
    expect({ seed, ranges: loads.filter((load) => load > 0).length, busiest: Math.max(...loads) }).toEqual({
      seed,
      ranges,
      busiest: best(own, ranges),
    });
  }
});

test("a hot key gets a range to itself, and the others share the rest", () => {
  const weights = new Map("abcdefghi".split("").map((key) => [key, key === "d" ? 100 : 1]));
  expect(loadsOf(weights, cut(weights, 4))).toEqual([3, 100, expect.toBeOneOf([2, 3]), expect.toBeOneOf([2, 3])]);
});

/** Returns each range's share of operations that the sample has not seen: other draws, and five times as many. */
const sharesOf = async (flags) => {
  const plan = await planOf(flagsOf({ clients: "20", ...flags }), ".");
  const workload = await loadWorkload(plan.workload.url);
  const [clients, each] = [60, 1700];
  const weights = new Map();
  for (let client = 0; client < clients; client++) {
    const env = { client, clients, site: client % 3, sites: 3, random: createRandom(plan.seed, `client ${client}`) };
    const source = workload.create(env, plan.workload.options);
    for (let sequence = 0; sequence < each; sequence++) {
      const { operation } = source.next(sequence);
      const key = keysOf(operation)?.[0] ?? operation.key;
      weights.set(key, (weights.get(key) ?? 0) + 1 / (clients * each));
    }
  }
  return { shares: loadsOf(weights, plan.partitioning.splits), hottest: Math.max(...weights.values()) };
};

describe("the ranges of a built-in workload", () => {
  const workloads = [
    { workload: "conflict" },
    { workload: "conflict", conflict: "0.2" },
    { workload: "ycsb", set: ["mix=d"] },
    ...["a", "b", "c", "e", "f"].map((mix) => ({ workload: "ycsb", set: [`mix=${mix}`] })),
    ...["zipf", "conflict-fantoch", "conflict-paxi", "conflict-revisited"].map((workload) => ({ workload })),
    // No cut can follow a hot spot that moves.
    { workload: "hotspot", set: ["every=1000000", "hot=100"] },
    { workload: "mixed", set: ["txns=0", "keys=100"] },
  ];

  test.each(workloads)("get the same share, within one key: %o", simulation, async (flags) => {
    for (const seed of seeds(2)) {
      const { shares, hottest } = await sharesOf({ ...flags, partitions: "4", seed: String(seed) });
      for (const share of shares) expect(Math.abs(share - 0.25)).toBeLessThan(0.02 + Math.min(hottest, 0.03));
    }
  });

  test.each([
    [{ workload: "one-key" }, /^--partitions 4: .* use 1 key in \d+ operations; use at most as many/],
    [{ conflict: "1" }, /use 1 key in/],
    [{ workload: "zipf", set: ["keys=3"] }, /use 3 keys in/],
  ])("need a key each: %o", async (flags, message) => {
    await expect(sharesOf({ ...flags, partitions: "4" })).rejects.toMatchObject({
      name: "UsageError",
      message: expect.stringMatching(message),
    });
  });
});
