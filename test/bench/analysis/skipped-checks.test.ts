import { expect, test } from "vitest";
import type { RunResult } from "../../../src/bench/result/result.ts";
import { skippedChecks } from "../../../src/bench/analysis/skipped-checks.ts";
import { readResult } from "../../../src/bench/read-result.ts";
import { saved } from "../../support/saved.ts";
import { resultOf, run } from "../../report/fixture.ts";

/** Returns the reasons given for a run in which these checks have no verdict. */
const told = (checks: string, changes: Partial<RunResult> = {}): string[] => {
  const names = checks.split(" ");
  const verdicts = { ...run(0).checks, ...changes.checks };
  const unknown = Object.fromEntries(names.map((name) => [name, "unknown"]));
  return skippedChecks(run(0, { ...changes, checks: { ...verdicts, ...unknown } })).map(
    ({ check, applies, why }) => `${applies ? "?" : "–"} ${check}: ${why}`,
  );
};
const warning = (rule: "history" | "lagging"): Partial<RunResult> => ({ warnings: [{ rule, detail: "" }] });
const withoutExecutions = (write: number): Partial<RunResult> => ({
  unexamined: ["ledger"],
  throughputByOperation: { read: 100, write },
});

test.each<readonly [string, string, Partial<RunResult>, readonly string[]]>([
  ["no history was asked for", "linearizable", {}, ["? linearizable: needs --history"]],
  ["a history was too hard", "linearizable", warning("history"), ["? linearizable: not decided"]],
  ["a protocol that never calls commit", "agreement", {}, ["– agreement: no decisions reported"]],
  ["a check without a reason of its own", "newer", {}, ["? newer: not decided"]],
  ["a yardstick", "ledger leaders", {}, ["– ledger: no order promised", "– leaders: no leader"]],
  ["real time", "invariants", { simulated: false }, ["? invariants: needs --transport sim"]],
  ["a cluster that elected before", "leaders", { simulated: false }, ["? leaders: any election was before this run"]],
  ["nothing was answered", "leaders", { completed: 0 }, ["? leaders: no reply in the measured time"]],
  ["a replica at work", "converged", warning("lagging"), ["? converged: a replica was still at work"]],
  ["one replica left", "converged", { gone: [0, 1, 2, 3] }, ["? converged: fewer than two replicas left"]],
  ["open requests", "durable", { unknown: 1 }, ["? durable: requests left open"]],
  ["an interruption", "converged durable", {}, ["? converged: cut short", "? durable: cut short"]],
  ["another system", "ledger", { external: true }, ["– ledger: not seen from outside"]],
  ["no reads", "reads", { unexamined: ["reads"] }, ["– reads: nothing to examine"]],
  ["no replies", "reads", { unexamined: ["reads"], completed: 0 }, ["? reads: nothing to examine"]],
  ["reads that stayed open", "reads", { unexamined: ["reads"], unknown: 3 }, ["? reads: nothing to examine"]],
  ["rejected writes", "ledger", { ...withoutExecutions(0), failed: 3 }, ["? ledger: nothing to examine"]],
  ["only reads beside the log", "ledger", withoutExecutions(0), ["– ledger: nothing to examine"]],
  ["writes that no follower executed", "ledger", withoutExecutions(5), ["? ledger: nothing to examine"]],
  [
    "a power cut",
    "ledger",
    { checks: { ...run(0).checks, durable: false } },
    ["? ledger: acknowledged writes were lost before"],
  ],
])("%s", (_, checks, changes, expected) => expect(told(checks, changes)).toEqual(expected));

const places = {
  openChanges: (open: object) => ({ before: [0], after: [0, 1], sinceMs: 0, ...open }),
  openRequests: (open: object) => ({ range: 0, requests: 1, ...open }),
  moves: (open: object) => ({ range: 0, source: 0, target: 1, fromMs: 0, toMs: null, frozenMs: null, open }),
};

test.each([
  [{ cause: "overload", reason: "in other words" }, /overloaded/],
  [{ cause: "noQuorum", reason: "in other words" }, /no quorum/],
  // Up to 3.0.0, results have only the sentence.
  [{ reason: "the cluster was overloaded" }, /overloaded/],
  [{ reason: "partition 1 has no quorum (replicas 0, 1 are down)" }, /no quorum/],
  [{ reason: "the run was interrupted" }, /interrupted/],
])("a stored result in which work stayed open with %j", (excuse, why) => {
  for (const [field, make] of Object.entries(places)) {
    const open = { [field]: [make({ stuck: false, ...excuse })] };
    const faults = { injected: {}, excluded: {}, events: [], recoveredAfterMs: null, ...open };
    const [read] = readResult(saved(JSON.stringify(resultOf(run(0, { faults })))), ".").runs;
    expect(told("liveness", read)).toEqual([expect.stringMatching(why)]);
  }
});
