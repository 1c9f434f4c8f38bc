/** Every folder of protocols/, by path: through the door that a stranger's protocol takes. */
import { describe, expect, it } from "vitest";
import { protocolSuite } from "paxbench/testing";
import { listPlugins, resolvePlugin } from "../src/plugins/modules.ts";
import { byTier, everyNth } from "./support/tiers.ts";

const suites = await Promise.all(
  listPlugins("protocol").map(async (name) => ({
    name,
    cases: await protocolSuite(resolvePlugin("protocol", name, "."), { seeds: byTier(3, 50) }),
  })),
);

describe.each(suites)("$name", ({ cases }) => {
  // The quick tier gives every protocol its random faults, and a third of the other cases.
  const some = new Set(everyNth(3, cases));
  it.each(cases.filter((each) => some.has(each) || each.name.startsWith("random faults")))("$name", async ({ run }) => {
    await expect(run()).resolves.toBeUndefined();
  });
});
