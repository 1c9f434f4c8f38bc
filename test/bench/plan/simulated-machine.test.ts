import { expect, test } from "vitest";
import { planOf } from "../../../src/bench/plan/plan.ts";
import { runsOf } from "../../../src/bench/plan/planned.ts";
import { replayOf } from "../../../src/bench/plan/replay.ts";
import { withStatedCosts } from "../../../src/bench/plan/migrations/stored-settings.ts";
import { optionsOf } from "../../../src/bench/run/terms.ts";
import { flagsOf } from "../../support/flags.ts";
import { expectUsageError } from "../../support/refusal.ts";

const planWith = (setting: string, flags = {}) => planOf(flagsOf({ set: [setting], ...flags }), import.meta.dirname);

test.each([
  ["nicMbps=100", { transport: "inproc" }, "--transport sim"],
  ["nicMbps=100", { transport: "tcp", topology: "lan-100mbps" }, "--transport sim"],
  ["nicMbps=-1", {}, "nicMbps"],
  ["nicMbps=0.01", {}, "nicMbps"],
  ["nicMbps=1Gbit", {}, "nicMbps"],
  ["syncBlocks=true", { transport: "tcp", durability: "fsync" }, "--transport sim"],
  ["syncBlocks=true", {}, "--durability fsync"],
  ["syncBlocks=true", { durability: "wal", scenario: "leader-crash" }, "--durability fsync"],
])("%s with %j is refused", (setting, flags, subject) => expectUsageError(planWith(setting, flags), subject));

test.each(["nicMbps=0", "syncBlocks=false"])("%s is allowed in a live run, and not listed", async (setting) => {
  const plan = await planWith(setting, { transport: "inproc" });
  expect(optionsOf(plan, plan.protocols[0]!)).not.toHaveProperty(setting.split("=")[0]!);
});

test.each([
  [{}, 0, undefined],
  [{ topology: "lan-100mbps" }, 100, "measured"],
  [{ topology: "lan-10gbps@S7", replicas: "4" }, 10_000, "measured"],
  [{ topology: "lan-10gbps", set: ["nicMbps=20"], costs: "even" }, 20, "even"],
  [{ topology: "lan-100mbps", set: ["nicMbps=0"] }, 0, undefined],
  [{ topology: "lan-100mbps", costs: "none" }, 100, undefined],
  [{ set: ["nicMbps=20", "cores=2"] }, 20, "measured"],
])("%j has cards of %d Mbit/s and the costs %s, also in its replay", async (flags, mbps, costs) => {
  const plan = await planOf(flagsOf(flags), import.meta.dirname);
  expect([plan.harness.nicMbps, plan.topology!.mbps, plan.costs?.name]).toEqual([mbps, undefined, costs]);
  expect(plan.costs?.implied ?? false).toBe(costs === "measured");
  expect(/--costs (\w+)/.exec(replayOf(plan, runsOf(plan)[0]!))?.[1]).toBe(flags.costs);
});

test("a live run refuses a topology with cards", () =>
  expectUsageError(planOf(flagsOf({ topology: "lan-100mbps", transport: "tcp" }), "."), "--transport sim"));

test("cores need costs", () => expectUsageError(planWith("cores=2", { costs: "none" }), "--costs"));

test("a stored sweep that had cards and no costs says so in its replays", async () => {
  const plan = withStatedCosts({ ...(await planWith("nicMbps=20")), costs: null });
  expect(replayOf(plan, runsOf(plan)[0]!)).toContain("--costs none");
});
