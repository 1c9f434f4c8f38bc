/** Mistakes in the execution of a pruned dependency graph. */
import type { Mutant } from "./mutant.ts";

const drawnGraphs = {
  file: "test/protocols/epaxos/execution.test.ts",
  test: "are executed as the definition says, with the first seeds",
};
const interruptedGraphs = {
  ...drawnGraphs,
  test: "keep their order through proposed no-ops, trimming, restarts and snapshots, with the first seeds",
};

const mutant = (
  id: number,
  what: string,
  file: string,
  find: string,
  replace: string,
  schedule = drawnGraphs,
): Mutant => ({
  id: `PR-${id}`,
  protocol: "epaxos",
  what,
  edits: [{ file: `src/sdk/kit/instances/${file}.ts`, find, replace }],
  caughtBy: [],
  bound: null,
  schedule,
});

export const pruning: readonly Mutant[] = [
  mutant(
    1,
    "an edge is pruned although its target does not depend on its source",
    "pruning",
    "other.deps[leader]! < number || ",
    "",
  ),
  mutant(2, "both edges of a pair are pruned", "pruning", " || bySeq(other, instance) < 0", ""),
  mutant(
    3,
    "a read stands for the later instances of its leader",
    "pruning",
    "!other.command.readOnly && (!isScan",
    "(!isScan",
  ),
  mutant(
    4,
    "for a scan, a write of one key stands for all later instances",
    "pruning",
    "(!isScan || touchesEveryKey(other.command))",
    "true",
  ),
  mutant(
    5,
    "the lowest seq goes first, also before its leader's earlier command",
    "pruning",
    "this.edgesOf(instance)[0]!.leader !== instance.leader",
    "true",
  ),
  mutant(
    6,
    "an instance is executed while an earlier one of its leader is open",
    "pruning",
    "Math.max(deps[leader]!, number - 1)",
    "deps[leader]!",
  ),
  mutant(7, "only some of the dependencies must be committed", "pruning", "index < last;", "false;", {
    ...drawnGraphs,
    test: "although it has no edge to it",
  }),
  mutant(
    8,
    "a component is found with edges from before an execution",
    "execution",
    "if (executions === this.#executions)",
    "",
  ),
  mutant(
    9,
    "instances keep waiting although their path to the blocker is gone",
    "execution",
    "executions !== this.#executions",
    "false",
  ),
  mutant(10, "new commands keep becoming rivals of a recovery", "space", "this.#interference.expect(instance);", "", {
    file: "test/protocols/epaxos/try-pre-accept.test.ts",
    test: "an undecided replica makes new commands depend on the instance",
  }),
  mutant(
    11,
    "a restart searches the instances that its snapshot has executed",
    "state",
    "this.#skipCovered();\n    this.#execution.resume();",
    "this.#execution.resume();",
    interruptedGraphs,
  ),
  mutant(
    12,
    "a snapshot's receiver searches the instances that it has executed",
    "state",
    "reject(command);\n    this.#skipCovered();",
    "reject(command);",
    interruptedGraphs,
  ),
  mutant(
    13,
    "a snapshot comes without the commits that are not executed",
    "state",
    "if (instance.isCommitted) yield",
    "if (this.#isExecuted(instance)) yield",
    interruptedGraphs,
  ),
  mutant(
    14,
    "an instance is ready although a no-op among its deps is only proposed",
    "pruning",
    "this.#interference.openNoops",
    "[]",
    interruptedGraphs,
  ),
  mutant(
    15,
    "an instance is not searched when its predecessor is executed",
    "execution",
    "this.#woken.push(successor)",
    "void successor",
  ),
  mutant(
    16,
    "a backlog is searched again after each execution",
    "execution",
    "this.#pruned?.predecessorOf(instance)",
    "undefined",
    { ...drawnGraphs, test: "that it waits for" },
  ),
];
