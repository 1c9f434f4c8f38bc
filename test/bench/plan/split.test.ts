import { expect, test } from "vitest";
import { planOf } from "../../../src/bench/plan/plan.ts";
import { loadSettingsOf, runsOf } from "../../../src/bench/plan/planned.ts";
import { flagsOf } from "../../support/flags.ts";

test.each([
  [{ transport: "tcp" }, "auto"],
  [{ transport: "sim" }, "auto"],
  [{ topology: "even-20ms" }, "always"],
  [{ scenario: "follower-slow" }, "always"],
  [{ topology: "even-20ms", set: ["split=never"] }, "never"],
])("with %j, replicas get the rule %s for hot keys", async (flags, split) => {
  const plan = await planOf(flagsOf(flags), ".");
  expect(loadSettingsOf(plan, runsOf(plan)[0]).split).toBe(split);
});
