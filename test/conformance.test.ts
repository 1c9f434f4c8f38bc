/** Every folder of protocols/, by path: through the door that a stranger's protocol takes. */
import { describe, expect, it } from "vitest";
import { protocolSuite } from "paxbench/testing";
import { listPlugins, resolvePlugin } from "../src/hosts/plugins/modules.ts";
import { byTier, everyNth } from "./support/tiers.ts";

const suites = await Promise.all(
  listPlugins("protocol").map(async (name) => {
    const remarks: string[] = [];
    const options = { seeds: byTier(2, 10), onRemark: (remark: string) => remarks.push(remark) };
    return { name, remarks, cases: await protocolSuite(resolvePlugin("protocol", name, "."), options) };
  }),
);

describe.each(suites)("$name", ({ name, cases, remarks }) => {
  // The quick tier gives every protocol its random faults, and a seventh of the other cases.
  const some = new Set(everyNth(7, cases));
  it.each(cases.filter((each) => some.has(each) || each.name.startsWith("random faults")))("$name", async ({ run }) => {
    await expect(run()).resolves.toBeUndefined();
    // Without PreVote and CheckQuorum, a Raft server that cannot hear the leader keeps deposing it.
    expect(remarks.splice(0).filter((remark) => name !== "raft" || !remark.includes("interrupting"))).toEqual([]);
  });
});
