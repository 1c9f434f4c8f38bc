/** The cases of `paxbench test` for the nodes of `exec:`. */
import { join } from "node:path";
import { second } from "../sdk/core/ids.ts";
import { drawnRun, faultless, fixedCases, type FaultyRun } from "../hosts/exec/faults.ts";
import { errorFor } from "../extras/testing/case.ts";
import type { Suite } from "../extras/testing/cases.ts";
import { wholeOf } from "../extras/testing/order.ts";
import { quoted } from "../sdk/text/shell.ts";
import { keepEvidence, NodeRuns } from "./exec-runs.ts";

export interface CaseListener {
  readonly onRemark: (remark: string) => void;
  readonly onNote: (note: string) => void;
  /** The case does not apply to these nodes. */
  readonly onSkip: (reason: string) => void;
}

/** A case throws if it fails. Ctrl-C simply ends the process, and the nodes with it. */
export const nodeSuite = async (
  protocol: string,
  set: readonly string[],
  seeds: number,
  { onRemark, onNote, onSkip }: CaseListener,
  folder = join("results", "test"),
): Promise<Suite> => {
  const runs = await NodeRuns.of({ protocol, workload: "lin-kv", clients: "2", set }, new AbortController().signal);
  const typed = [`-p ${quoted(protocol)}`, ...set.map((setting) => `--set ${quoted(setting)}`)].join(" ");
  /** A node that misbehaves in one case would do so in most, and each would wait for its time limit. */
  let misbehaviour: string | null = null;

  const check = async (
    name: string,
    run: FaultyRun,
    replay = `paxbench test ${typed} --only ${quoted(name)}`,
  ): Promise<void> => {
    if (misbehaviour !== null) throw new Error(`${name}: not run, because ${misbehaviour}`);
    const verdict = (await runs.run(run))!;
    const { finding, ended, remarks = [], note } = verdict;
    if (finding === null) {
      if (ended!.result.checks.linearizable === "unknown")
        throw new Error(`${name}: linearizability was not decided: ${ended!.outcome.history?.undecided}`);
      for (const remark of remarks) onRemark(remark);
      if (note !== undefined) onNote(note);
      return;
    }
    if (ended === null && run.steps.length === 0) misbehaviour = "a node has misbehaved without any fault";
    const path = join(folder, `${runs.name}-${name.replaceAll(" ", "-")}`);
    const evidence = [...runs.whyRestarted(run), ...(await keepEvidence(verdict, path, replay)).lines];
    throw errorFor(
      [finding],
      [`${name}: ${finding.kind}: ${finding.detail}`, ...evidence, `replay: ${replay}`].join("\n"),
    );
  };
  const restarts = async (name: string): Promise<boolean> => {
    if (runs.restarts === undefined) await check(name, faultless(3));
    return runs.restarts!;
  };

  const fixed = fixedCases.map(({ name, run, secondRun, needs }) => ({
    name,
    run: async () => {
      if (needs === "restarts" && !(await restarts(name)))
        return onSkip("the nodes keep no files in their folders; --set restarts=true runs it");
      if (needs === "duplicates" && !runs.duplicates)
        return onSkip("Maelstrom duplicates no message; --set duplicates=true runs it");
      await check(name, run);
      if (secondRun !== undefined) await check(name, secondRun);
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
  return { turns: [...fixed, { name, run: drawn }].map(wholeOf), awaitsInstall: false };
};
