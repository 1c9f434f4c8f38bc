/** Sums up the checks in one line, or in one for each group of protocols whose verdicts differ. */
import { lostQuorum } from "../../bench/result/accidents.ts";
import type { RunResult } from "../../bench/result/result.ts";
import { skippedChecks, stalenessOf } from "../../bench/result/skipped-checks.ts";
import { withoutRule } from "../../bench/result/warning-rules.ts";
import { range } from "../findings/words.ts";
import { checksThat, checkTitle, isBaseline, isConclusive, needsSimulator, skipOf } from "../verdict.ts";
import { violations } from "./summary.ts";
import { prose, red, terminalWidth } from "./terminal.ts";

export const briefVerdict = (runs: readonly RunResult[], width = terminalWidth()): string[] =>
  [...Map.groupBy(runs, keyOf).values()].map((own) => {
    const [mark, text] = verdictOf(own[0]!);
    const scope = scopeOf(own, runs);
    if (mark === "✗") return red(prose(`✗ ${scope}${text}`, width));
    return prose(mark === "?" ? `? ${scope}${text}` : `✓ ${scope}${passed(own)}${text}`, width);
  });

/** Runs share a ✓ only if they passed the same checks, apart from the one that needs a leader. */
const keyOf = (run: RunResult): string => {
  const [mark, text] = verdictOf(run);
  const held = mark === "✓" ? checksThat("held", [run]).filter((check) => check !== "leaders") : [];
  return [mark, text, ...held].join(" ");
};

/** Shows the first line of the first violation of each check, because the later ones mostly follow from it. */
export const briefViolations = (runs: readonly RunResult[]): string[] =>
  violations(
    runs.map((run) => ({
      ...run,
      violations: [...Map.groupBy(run.violations, ({ check }) => check)].map(([check, [first]]) => ({
        check,
        detail: first!.detail.split("\n")[0]!,
      })),
    })),
  );

/** Returns a prefix that names some of the runs, or nothing if they are all. */
export const scopeOf = (some: readonly RunResult[], all: readonly RunResult[]): string => {
  if (some.length === all.length) return "";
  const names = [...Map.groupBy(some, ({ protocol }) => protocol)].map(([name, { length }]) => {
    const total = all.filter(({ protocol }) => protocol === name).length;
    return length === total ? name : `${name} (${length} of ${total} runs)`;
  });
  return `${names.join(", ")}: `;
};

const verdictOf = (run: RunResult): readonly [mark: "✓" | "✗" | "?", text: string] => {
  const failed = checksThat("failed", [run]);
  if (failed.length > 0) return ["✗", `checks failed: ${failed.map(checkTitle).join(", ")}`];
  if (isBaseline(run)) return ["?", "no check failed, but a baseline promises no order"];
  if (!isConclusive(run)) return ["?", `no check failed, but ${doubts(run).join("; ")}`];
  const { length } = skippedChecks(run).filter(needsSimulator);
  return ["✓", guarantee(run) + (length === 0 ? "" : `; ${length} more only in the simulator`)];
};

const passed = (runs: readonly RunResult[]): string => {
  const count = range(runs.map((run) => checksThat("held", [run]).length));
  // Protocols have different numbers of checks, and a range would read as if some had failed.
  return count.includes(" to ") ? "all checks passed" : `${count} ${count === "1" ? "check" : "checks"} passed`;
};

/** Readers take ✓ to mean linearizable, so the line always says how much of that was checked. */
const guarantee = (run: RunResult): string => {
  const skip = skipOf(run, "linearizable");
  if (skip !== null) return `, without linearizable (${skip.why})`;
  const serializable = run.checks.serializable === true && stalenessOf(run) === 0 ? " and serializable" : "";
  return `, linearizable${serializable} on ${run.sample ? "a sample" : "the whole history"}`;
};

const doubts = (run: RunResult): string[] => {
  const history = run.warnings.filter(({ rule }) => rule === "history");
  const skips = skippedChecks(run).filter(
    (skip) => skip.applies && !needsSimulator(skip) && skip.why !== "not decided",
  );
  return [
    ...(lostQuorum(run) ? ["the quorum was lost"] : []),
    ...(run.completed === 0 ? ["no request got a reply in the measured time"] : []),
    ...history.map(withoutRule),
    ...[...Map.groupBy(skips, ({ why }) => why)].map(
      ([why, own]) =>
        `${own.map(({ check }) => checkTitle(check)).join(", ")} ${own.length === 1 ? "was" : "were"} not checked (${why})`,
    ),
  ];
};
