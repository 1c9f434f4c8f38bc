import { expect, test } from "vitest";
import type { RunResult } from "../../../src/bench/result/result.ts";
import { skippedChecks } from "../../../src/bench/analysis/skipped-checks.ts";
import { run } from "../../report/fixture.ts";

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
  [
    "a power cut",
    "ledger",
    { checks: { ...run(0).checks, durable: false } },
    ["? ledger: acknowledged writes were lost before"],
  ],
])("%s", (_, checks, changes, expected) => expect(told(checks, changes)).toEqual(expected));
