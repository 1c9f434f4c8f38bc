import { describe, expect, it } from "vitest";
import { parseShard } from "../../src/sdk/text/shard.ts";
import { planSweep, sweepJobs } from "../../src/bench/sweep/plan.ts";
import { runDefaults } from "../../src/bench/plan/state/flags.ts";

describe("--shard", () => {
  it("counts from 1, and takes 0 for the last part", () => {
    expect(["3/16", "16/16", "0/16", " 1 / 1"].map((text) => parseShard(text).part)).toEqual([3, 16, 16, 1]);
  });

  it.each(["3", "17/16", "-1/4", "1/0", "1/2/3", "1.5/4", "a/b", ""])("refuses %j", (text) => {
    expect(() => parseShard(text)).toThrow(/allowed: K\/N/);
  });
});

it("shards of a sweep keep the live runs of a point together", async () => {
  const flags = { ...runDefaults, protocol: ["raft,epaxos"], set: [] };
  const plan = await planSweep({ flags, typed: new Set(), vary: ["clients=1..3"], staysUnpaired: true }, ".");
  const shares = [1, 2].map((part) => sweepJobs({ ...plan, shard: { part, of: 2 } }).map(({ index }) => index));
  expect(shares).toEqual([
    [0, 1, 4, 5],
    [2, 3],
  ]);
});
