/** Every folder of protocols/, by path: through the door that a stranger's protocol takes. */
import { describe, expect, it } from "vitest";
import { protocolSuite, type ConformanceCase } from "paxbench/testing";
import { listPlugins, resolvePlugin } from "../src/hosts/plugins/modules.ts";
import { byTier, everyNth } from "./support/tiers.ts";

const hasPatterns = ({ name }: ConformanceCase): boolean => name.startsWith("link patterns");

const suites = await Promise.all(
  listPlugins("protocol").map(async (name, index) => {
    const remarks: string[] = [];
    const suiteOf = (seeds: number) =>
      protocolSuite(resolvePlugin("protocol", name, "."), { seeds, onRemark: (remark) => remarks.push(remark) });
    // The seeds also set the share of link patterns. scenarios/link-patterns.long.test.ts runs more of those.
    const patterns = (await suiteOf(byTier(1, 2))).filter(hasPatterns);
    const all = [...(await suiteOf(byTier(1, 5))).filter((each) => !hasPatterns(each)), ...patterns];
    // In the quick tier every protocol gets its random faults, and they share the other cases among them.
    const some = everyNth(13, all, index);
    return { name, remarks, cases: all.filter((each) => some.includes(each) || each.name.startsWith("random faults")) };
  }),
);

describe.each(suites)("$name", ({ name, cases, remarks }) => {
  it.each(cases)("$name", async ({ run }) => {
    await expect(run()).resolves.toBeUndefined();
    // Without PreVote and CheckQuorum, a Raft server that cannot hear the leader keeps deposing it.
    expect(remarks.splice(0).filter((remark) => name !== "raft" || !remark.includes("interrupting"))).toEqual([]);
  });
});
