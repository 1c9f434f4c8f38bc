/** Every folder of protocols/, by path: through the door that a stranger's protocol takes. */
import { describe, expect, it } from "vitest";
import { protocolSuite, type ConformanceCase } from "paxbench/testing";
import { listPlugins, resolvePlugin } from "../src/hosts/plugins/modules.ts";
import { simulation } from "./support/kinds.ts";
import { raftAndEPaxos, wide } from "./support/wide.ts";

const hasPatterns = ({ name }: ConformanceCase): boolean => name.startsWith("link patterns");

/** With these cases, the quick tests take every protocol through conflicts, a crash and all checkers. */
const quick = /survive the codec|^three replicas$|every command on one key|a leader that dies, with a disk/;

/**
 * Every protocol meets these cases every time, and the random faults among them draw what most other cases are about. Only Raft
 * and EPaxos meet the others too. mutants/conformance.simulation.test.ts has overlapping reads and changes of members for some more.
 */
const always =
  /^random faults|are refused|^two replicas|a leader that (?:stays|dies)|a follower that dies|the whole cluster|cut off for a while|several requests|^link patterns|^progress under load: links|narrow link/;

const optionsOf = (protocol: string, { name }: ConformanceCase): object => {
  if (quick.test(name)) return {};
  // Every run has short walks of the recorded seeds, in mutants/recorded-seeds.simulation.test.ts and extras/fuzz/coverage.test.ts.
  if (name.includes("short walks")) return wide;
  return always.test(name) || raftAndEPaxos(protocol) ? simulation : wide;
};

describe.each(listPlugins("protocol"))("%s", async (name) => {
  const remarks: string[] = [];
  const suiteOf = (seeds: number) =>
    protocolSuite(resolvePlugin("protocol", name, "."), { seeds, onRemark: (remark) => remarks.push(remark) });
  // The seeds also set the share of link patterns. scenarios/link-patterns.simulation.test.ts runs more of those.
  const cases = [...(await suiteOf(5)).filter((each) => !hasPatterns(each)), ...(await suiteOf(2)).filter(hasPatterns)];

  for (const each of cases)
    it.each([each])("$name", optionsOf(name, each), async () => {
      await expect(each.run()).resolves.toBeUndefined();
      expect(remarks.splice(0)).toEqual([]);
    });
});
