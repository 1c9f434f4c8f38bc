/** The cases of `paxbench test` for the nodes of `exec:`. */
import { join } from "node:path";
import { second } from "../sdk/core/ids.ts";
import { drawnRun, faultless, fixedCases, type FaultyRun } from "../hosts/exec/faults.ts";
import { nodeName } from "../hosts/exec/node.ts";
import type { ConformanceCase } from "../extras/testing/suite.ts";
import { quoted } from "../sdk/text/shell.ts";
import { keepEvidence, NodeRuns, weakEvidenceOf, type Verdict } from "./exec-runs.ts";

type Ended = NonNullable<Verdict["ended"]>;

/** A case throws if it fails. Unlike a remark, a note is good news. Ctrl-C simply ends the process, and the nodes with it. */
export const nodeSuite = async (
  protocol: string,
  set: readonly string[],
  seeds: number,
  onRemark: (remark: string) => void,
  onNote: (note: string) => void,
  folder = join("results", "test"),
): Promise<ConformanceCase[]> => {
  const runs = await NodeRuns.of({ protocol, workload: "lin-kv", clients: "2", set }, new AbortController().signal);
  const typed = [`-p ${quoted(protocol)}`, ...set.map((setting) => `--set ${quoted(setting)}`)].join(" ");
  /** A node that misbehaves in one case would do so in most, and each would wait for its time limit. */
  let misbehaviour: string | null = null;

  const check = async (
    name: string,
    run: FaultyRun,
    replay = `paxbench test ${typed} --only ${quoted(name)}`,
  ): Promise<Ended> => {
    if (misbehaviour !== null) throw new Error(`${name}: not run, because ${misbehaviour}`);
    const verdict = (await runs.run(run))!;
    const { finding, ended } = verdict;
    if (finding === null) {
      if (ended!.result.checks.linearizable === "unknown")
        throw new Error(`${name}: linearizability was not decided: ${ended!.outcome.history?.undecided}`);
      if (!ended!.outcome.programs!.haveRecovered) onRemark("the others did not serve after a node had crashed");
      const remark = weakEvidenceOf(verdict);
      if (remark !== null) onRemark(remark);
      return ended!;
    }
    if (ended === null && run.steps.length === 0) misbehaviour = "a node has misbehaved without any fault";
    const path = join(folder, `${runs.name}-${name.replaceAll(" ", "-")}`);
    const evidence = [...runs.whyRestarted(run), ...(await keepEvidence(verdict, path, replay)).lines];
    throw new Error([`${name}: ${finding.kind}: ${finding.detail}`, ...evidence, `replay: ${replay}`].join("\n"));
  };
  const restarts = async (name: string): Promise<boolean> => {
    if (runs.restarts === undefined) await check(name, faultless(3));
    return runs.restarts!;
  };
  const sayWhetherServed = ({ steps, replicas, healedAt, losesNodes }: FaultyRun, { result, outcome }: Ended): void => {
    const { haveRecovered, writersInFault } = outcome.programs!;
    const fault = result.faults?.events[0]?.fault;
    if (fault === undefined || !haveRecovered) return;
    // The leader is a guess, so the text names the nodes.
    const hit: readonly unknown[] =
      fault.type === "partition" ? fault.groups[0]! : "replica" in fault ? [fault.replica] : [];
    if (hit.includes("all")) return;
    const others = Array.from({ length: replicas }, (_, node) => node).filter((node) => !hit.includes(node));
    const majority = `the majority (${others.map(nodeName).join(", ")})`;
    if (losesNodes || others.some((node) => writersInFault.includes(node)))
      onNote(`${majority} served during the fault`);
    else onRemark(`${majority} served no write during the ${(healedAt - steps[0]!.at) / second} s of the fault`);
  };

  const fixed = fixedCases.map(({ name, run, secondRun, needs }) => ({
    name,
    run: async () => {
      if (needs === "restarts" && !(await restarts(name)))
        return onRemark("not run, because the nodes keep no files in their folders; --set restarts=true runs it");
      if (needs === "duplicates" && !runs.duplicates)
        return onRemark("not run, because Maelstrom duplicates no message; --set duplicates=true runs it");
      const ended = await check(name, run);
      if (secondRun !== undefined) await check(name, secondRun);
      sayWhetherServed(run, ended);
    },
  }));
  const name = "random faults";
  const drawn = async (): Promise<void> => {
    const limits = {
      replicas: undefined,
      duration: 6 * second,
      restarts: await restarts(name),
      duplicates: runs.duplicates,
    };
    for (let seed = 1; seed <= seeds; seed++)
      await check(name, drawnRun(seed, limits), `paxbench fuzz ${typed} --seed ${seed} --seeds 1`);
  };
  return [...fixed, { name, run: drawn }];
};
