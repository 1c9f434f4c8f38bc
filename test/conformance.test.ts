/** Every folder of protocols/, by path: through the door that a stranger's protocol takes. */
import { describe, expect, it } from "vitest";
import { protocolSuite } from "paxbench/testing";
import { listPlugins, resolvePlugin } from "../src/plugins/modules.ts";
import { byTier } from "./support/tiers.ts";

const suites = await Promise.all(
  listPlugins("protocol").map(async (name) => ({
    name,
    cases: await protocolSuite(resolvePlugin("protocol", name, "."), { seeds: byTier(3, 50) }),
  })),
);

describe.each(suites)("$name", ({ cases }) => {
  it.each(cases)("$name", async ({ run }) => {
    await expect(run()).resolves.toBeUndefined();
  });
});
