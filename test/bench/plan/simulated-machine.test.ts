import { expect, test } from "vitest";
import { planOf } from "../../../src/bench/plan/plan.ts";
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
