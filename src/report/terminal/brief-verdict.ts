/** Sums up the checks in one line, or in one for each group of protocols whose verdicts differ. */
import { lostQuorum } from "../../bench/analysis/accidents.ts";
import type { RunResult } from "../../bench/result/result.ts";
import { skippedChecks } from "../../bench/analysis/skipped-checks.ts";
import { withoutRule } from "../../bench/analysis/warning-rules.ts";
import { shownBy } from "../findings/shown.ts";
import { checksThat, checkTitle, failedTitle, isBaseline, isConclusive, needsSimulator } from "../verdict.ts";
import { violations } from "./summary.ts";
import { prose, red, terminalWidth } from "./terminal.ts";

export const briefVerdict = (runs: readonly RunResult[], width = terminalWidth()): string[] =>
  [...Map.groupBy(runs, (run) => verdictOf(run).join()).values()].map((own) => {
    const [mark, text] = verdictOf(own[0]!);
    if (mark === "✓") return prose(`✓ ${shownBy(own, runs).join(" ")}`, width);
    const line = prose(`${mark} ${scopeOf(own, runs)}${text}`, width);
    return mark === "✗" ? red(line) : line;
  });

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
  if (failed.length > 0) return ["✗", `checks failed: ${failed.map(failedTitle).join(", ")}`];
  if (isBaseline(run)) return ["?", "no check failed, but a baseline promises no order"];
  if (!isConclusive(run)) return ["?", `no check failed, but ${doubts(run).join("; ")}`];
  return ["✓", ""];
};

const doubts = (run: RunResult): string[] => {
  const quorum = lostQuorum(run) ? ["the quorum was lost"] : [];
  // The other doubts would follow from this one.
  if (run.completed === 0) return [...quorum, "no request got a reply in the measured time"];
  const history = run.warnings.filter(({ rule }) => rule === "history");
  const skips = skippedChecks(run).filter(
    (skip) => skip.applies && !needsSimulator(skip) && skip.why !== "not decided",
  );
  return [
    ...quorum,
    ...history.map(withoutRule),
    ...[...Map.groupBy(skips, ({ why }) => why)].map(
      ([why, own]) =>
        `${own.map(({ check }) => `"${checkTitle(check)}"`).join(", ")} ${own.length === 1 ? "was" : "were"} not checked (${why})`,
    ),
  ];
};
